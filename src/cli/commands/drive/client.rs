//! Generates requests for `lin-kv`, Maelstrom's key-value workload. They only fill the logs: answers are not checked.

use rand::RngExt;
use rand::rngs::Xoshiro256PlusPlus;
use serde_json::{Value, json};

const KEY_COUNT: usize = 3;
/// The two limits on the pause after a request. Each applies half of the time.
const SHORT_PAUSE_MS_MAX: u64 = 40;
const LONG_PAUSE_MS_MAX: u64 = 300;

#[derive(Default)]
pub struct Client {
    request_count: u64,
    /// In milliseconds since the start of the run.
    next_due: u64,
    /// The value that the client last tried to store under each key, so that a `cas` can succeed.
    values: [u64; KEY_COUNT],
}

impl Client {
    /// The body of a request, if one is due. Many come in quick succession, so that appends can overtake each other.
    pub fn request(&mut self, now: u64, rng: &mut Xoshiro256PlusPlus) -> Option<Value> {
        if now < self.next_due {
            return None;
        }
        let pause_max = if rng.random() { SHORT_PAUSE_MS_MAX } else { LONG_PAUSE_MS_MAX };
        self.next_due = now + rng.random_range(1..=pause_max);
        self.request_count += 1;
        let id = self.request_count;
        let key = rng.random_range(0..KEY_COUNT);
        // A quarter of the requests are reads, a quarter compare-and-swaps, and the rest writes.
        let body = match rng.random_range(0..4) {
            0 => return Some(json!({"type": "read", "msg_id": id, "key": key})),
            1 => {
                json!({"type": "cas", "msg_id": id, "key": key, "from": self.values[key], "to": id})
            }
            _ => json!({"type": "write", "msg_id": id, "key": key, "value": id}),
        };
        self.values[key] = id;
        Some(body)
    }
}
