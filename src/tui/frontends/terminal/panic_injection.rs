//! Panic injection, for testing what a panic leaves behind. It is inactive unless these variables are set.
//!
//! `GRANARY_PANIC_ON_KEY` is the panic message, and its first character is the key that triggers it. `GRANARY_PANIC_IN`
//! says where: `loop` (the default), when the main loop takes the key; `frame`, while the next frame is drawn; `reader`, on
//! the input thread; `signals`, on the signal thread at the first resize after the key.

use std::env;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

struct PanicRequest {
    site: String,
    message: String,
}

static REQUEST: OnceLock<Option<PanicRequest>> = OnceLock::new();

static IS_KEY_PRESSED: AtomicBool = AtomicBool::new(false);

/// Panics if a panic was requested for this site, and its key has been pressed.
pub(super) fn panic_if_asked(site: &str) {
    let Some(request) = REQUEST.get_or_init(read_request) else { return };
    let must_panic = request.site == site && IS_KEY_PRESSED.swap(false, Ordering::SeqCst);
    assert!(!must_panic, "GRANARY_PANIC_ON_KEY asked for it: {}", request.message);
}

/// Like [`panic_if_asked`], but first checks `bytes` for the key.
pub(super) fn panic_if_typed(site: &str, bytes: &[u8]) {
    let Some(request) = REQUEST.get_or_init(read_request) else { return };
    if request.message.as_bytes().first().is_some_and(|key| bytes.contains(key)) {
        IS_KEY_PRESSED.store(true, Ordering::SeqCst);
    }
    panic_if_asked(site);
}

fn read_request() -> Option<PanicRequest> {
    let message = env::var("GRANARY_PANIC_ON_KEY").ok()?;
    let site = env::var("GRANARY_PANIC_IN").unwrap_or("loop".to_owned());
    Some(PanicRequest { site, message })
}
