//! Fuzz target for terminal input: chunking does not change the decoded keys, and any key can be looked up in any pane.

use crate::malformed::fuzz::corpus;
use crate::support::choices::{Choices, random};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::OVERLAYS;
use granary::tui::screen::panes::PANES;
use granary::tui::state::Pane;
use granary::tui::toolkit::input::decode::Decoder;
use granary::tui::toolkit::input::{Input, PASTE_MAX};
use granary::tui::view_model::keymap::meaning;
use std::collections::BTreeSet;

const EXECUTIONS: usize = 30_000;

fn window_for_each_overlay() -> Vec<TestWindow> {
    let mut windows = vec![TestWindow::shipped("figure-8"), TestWindow::of(3)];
    windows[1].line("break majority; isolate s1; elect s1; elect s2; settle");
    let others = ["", "Enter", ": be s1 Enter : tick 50 Enter", ": logs 1/1 Enter"];
    for keys in OVERLAYS.iter().map(|(_, key)| *key).chain(others) {
        let mut window = TestWindow::of(3);
        window.keys(keys);
        windows.push(window);
    }
    let top_panes: BTreeSet<_> = windows.iter().filter_map(|it| it.app.ui.top_pane()).collect();
    assert_eq!(
        top_panes.len(),
        PANES.iter().filter(|row| row.pane >= Pane::Text).count(),
        "{top_panes:?}"
    );
    windows
}

#[test]
fn any_bytes_decode_the_same_in_chunks_of_any_size() {
    let corpus = corpus("keys");
    let windows = window_for_each_overlay();
    random!(300, EXECUTIONS, |input| {
        let mut choices = Choices::of(input);
        let moment = windows[choices.below(windows.len())].app.view();
        let piece = choices.below(7) + 1;
        let mut bytes = Vec::new();
        for _ in 0..choices.below(4) {
            bytes.extend(&corpus[choices.below(corpus.len())]);
        }
        choices.mutate(&mut bytes);
        bytes.extend(choices.rest());
        // Ctrl-C alone in a chunk ends a paste whose end mark may be lost, so chunking does matter for it.
        bytes.retain(|byte| *byte != 0x03);
        let (mut whole, mut pieces) = (Vec::new(), Vec::new());
        let (mut first, mut second) = (Decoder::default(), Decoder::default());
        first.feed(&bytes, &mut whole);
        bytes.chunks(piece).for_each(|chunk| second.feed(chunk, &mut pieces));
        // Twice, because even after the Esc key the decoder waits for a late remainder.
        for _ in 0..2 {
            first.settle(&mut whole);
            second.settle(&mut pieces);
        }
        assert_eq!(whole, pieces);
        assert_eq!(first.timeout(), None, "nothing is begun any more");
        assert!(whole.len() <= bytes.len());
        for input in &whole {
            match input {
                Input::Key(key) => {
                    let _ = meaning(*key, &moment);
                }
                Input::Paste(text) => assert!(text.len() <= PASTE_MAX),
                _ => {}
            }
        }
        // The next key must be decoded, whatever came before.
        let mut next = Vec::new();
        first.feed(b"q", &mut next);
        assert_eq!(next.len(), 1);
    });
}
