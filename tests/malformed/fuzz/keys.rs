//! Fuzz target for terminal input: chunking does not change the decoded keys, and any key can be looked up in any pane.

use crate::malformed::fuzz::corpus;
use crate::support::choices::Choices;
use crate::support::choices::random;
use granary::cluster::Setup;
use granary::session::Simulation;
use granary::tui::screen::panes::PANES;
use granary::tui::state::App;
use granary::tui::toolkit::input::decode::Decoder;
use granary::tui::toolkit::input::{Input, PASTE_MAX};
use granary::tui::view_model::keymap::meaning;

const EXECUTIONS: usize = 30_000;

#[test]
fn any_bytes_decode_the_same_in_chunks_of_any_size() {
    let corpus = corpus("keys");
    random!(300, EXECUTIONS, |input| {
        let mut choices = Choices::of(input);
        let mut app = App::new(Simulation::new(Setup::default()));
        app.ui.opened.pane = Some(PANES[choices.below(PANES.len())].pane);
        let moment = app.view();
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
