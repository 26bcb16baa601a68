//! Panic injection, for testing what a panic leaves behind. It is inactive unless these variables are set.
//!
//! `GRANARY_PANIC_ON_KEY` is the panic message, and its first character is the key that triggers it. `GRANARY_PANIC_IN`
//! says where: `loop` (the default), when the main loop takes the key; `frame`, while the next frame is drawn; `reader`, on
//! the input thread; `signals`, on the signal thread at the first resize after the key.

use std::env;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

struct PanicRequest {
    place: String,
    text: String,
}

static REQUEST: OnceLock<Option<PanicRequest>> = OnceLock::new();

static IS_PRESSED: AtomicBool = AtomicBool::new(false);

/// Panics if a panic was requested for this place, and its key has been pressed.
pub(super) fn panic_if_asked(place: &str) {
    let Some(request) = REQUEST.get_or_init(read) else {
        return;
    };
    let is_here = request.place == place && IS_PRESSED.swap(false, Ordering::SeqCst);
    assert!(!is_here, "GRANARY_PANIC_ON_KEY asked for it: {}", request.text);
}

/// Like [`panic_if_asked`], but first checks `bytes` for the key.
pub(super) fn panic_if_typed(place: &str, bytes: &[u8]) {
    let Some(request) = REQUEST.get_or_init(read) else {
        return;
    };
    if request.text.as_bytes().first().is_some_and(|key| bytes.contains(key)) {
        IS_PRESSED.store(true, Ordering::SeqCst);
    }
    panic_if_asked(place);
}

fn read() -> Option<PanicRequest> {
    let text = env::var("GRANARY_PANIC_ON_KEY").ok()?;
    Some(PanicRequest { place: env::var("GRANARY_PANIC_IN").unwrap_or("loop".to_owned()), text })
}
