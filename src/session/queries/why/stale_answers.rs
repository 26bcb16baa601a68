//! Explains a stale answer to a read by the write that had replaced it.

use super::lost_writes::WriteHistory;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::RequestId;
use crate::sim::explain::why::Answer;
use crate::sim::explain::wording::names::{distinct_in_sentence, request_as_noun};
use crate::sim::play::requests::RequestRecord;

impl WriteHistory<'_> {
    fn record(&self, request: RequestId) -> Option<&RequestRecord> {
        self.history.current_run().requests().iter().rfind(|record| record.id == request)
    }

    /// Says which write had replaced a read's answer: `x=2 (#3) was acknowledged at tick 7, before the read began`. `None`
    /// unless the answer is stale.
    pub(crate) fn replacing_write(&self, read: RequestId) -> Option<String> {
        let write = self.record(read)?.replacing_write()?;
        let run = self.history.current_run();
        let name = request_as_noun(&write.what, &|bytes| distinct_in_sentence(run, bytes));
        let index = write.index;
        Some(match write.acknowledged {
            Some((_, tick)) => {
                format!("{name} (#{index}) was acknowledged at tick {tick}, before the read began")
            }
            None => format!("{name} (#{index}) was done before the read began"),
        })
    }

    /// Turns the account of how a read was answered into one of why that answer is stale, if it is.
    pub(super) fn with_staleness(&self, read: RequestId, answer: Answer) -> Answer {
        let (Some(record), Some(write)) = (self.record(read), self.replacing_write(read)) else {
            return answer;
        };
        let Some(server) = record.node else { return answer };
        let mut stale = Answer::new(format!("why is {server}'s answer to {read} stale?"));
        stale.add_reason(format!("{write}, but {server} had not applied it"));
        stale.reasons.extend(answer.reasons);
        if matches!(record.what, Request::Peek { .. }) {
            stale
                .add_reason("`peek` promises nothing, so this is no alarm; `read` waits for proof");
        }
        stale
    }
}
