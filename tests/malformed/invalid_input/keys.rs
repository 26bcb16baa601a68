//! Invalid terminal input: the corpus of keys, and floods that arrive in chunks.

use crate::malformed::invalid_input::{assert_cheap, replay};
use granary::tui::toolkit::input::decode::Decoder;
use granary::tui::toolkit::input::{Input, Key, PASTE_MAX};

/// The size of one read.
const PIECE: usize = 4096;

fn decoded(bytes: &[u8]) -> Vec<Input> {
    let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
    decoder.feed(bytes, &mut inputs);
    settle(&mut decoder, &mut inputs);
    inputs
}

/// Ends the input. Twice, because even after the Esc key the decoder waits for a late remainder.
fn settle(decoder: &mut Decoder, inputs: &mut Vec<Input>) {
    for _ in 0..2 {
        decoder.settle(inputs);
    }
    assert_eq!(decoder.timeout(), None);
}

fn describe(bytes: &[u8]) -> String {
    let words: Vec<_> = decoded(bytes).iter().map(word).collect();
    if words.is_empty() { "nothing".to_owned() } else { words.join(", ") }
}

fn word(input: &Input) -> String {
    match input {
        Input::Key(key) => {
            let held = match (key.ctrl, key.alt) {
                (true, true) => "Ctrl-Alt-",
                (true, false) => "Ctrl-",
                (false, true) => "Alt-",
                (false, false) => "",
            };
            format!("{held}{:?}", key.code)
        }
        other => format!("{other:?}"),
    }
}

#[test]
fn the_key_corpus_decodes_as_its_golden_file_says() {
    replay("keys", describe);
}

/// Feeds bytes in chunks. Returns the number of inputs, and the most that came from one chunk.
fn feed_in_chunks(bytes: &[u8]) -> (usize, usize) {
    let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
    let (mut count, mut most) = (0, 0);
    for piece in bytes.chunks(PIECE) {
        decoder.feed(piece, &mut inputs);
        count += inputs.len();
        most = most.max(inputs.len());
        inputs.clear();
    }
    decoder.settle(&mut inputs);
    count += inputs.len();
    // The decoder must have recovered.
    inputs.clear();
    decoder.feed(b"q", &mut inputs);
    assert_eq!(inputs, [Input::Key(Key::char('q'))], "the next key is heard");
    (count, most)
}

#[test]
fn a_sequence_with_a_million_parameters_is_dropped_quickly() {
    for opener in
        ["\u{1b}[", "\u{1b}]", "\u{1b}P", "\u{1b}_", "\u{1b}^", "\u{1b}X", "\u{1b}[<", "\u{1b}[?"]
    {
        for filler in ["1", "1;", ";", ":", "9"] {
            let bytes = format!("{opener}{}", filler.repeat(1_000_000 / filler.len()));
            let (count, _) = assert_cheap(opener, || feed_in_chunks(bytes.as_bytes()));
            assert_eq!(count, 0, "{opener:?} {filler}");
        }
    }
}

#[test]
fn a_bracketed_paste_of_ten_mebibytes_is_one_paste_within_the_limit() {
    let text = "x".repeat(10 << 20);
    for bytes in [
        format!("\u{1b}[200~{text}\u{1b}[201~"),
        format!("\u{1b}[200~{text}"),
        format!("\u{1b}[200~{}\u{1b}[201~", "\u{1b}[201".repeat(1 << 20)),
        format!("\u{1b}[200~{}\u{1b}[201~", "\u{1b}[200~".repeat(1 << 20)),
    ] {
        let inputs = decoded(bytes.as_bytes());
        let [Input::Paste(kept)] = &inputs[..] else {
            panic!("a paste is one input, not {}", inputs.len());
        };
        assert!(kept.len() <= PASTE_MAX);
    }
}

#[test]
fn an_unbracketed_paste_is_decoded_chunk_by_chunk() {
    for letter in ["q", "\r", "漢", "\u{1b}", "\u{9b}", "\u{3}"] {
        let bytes = letter.repeat((10 << 20) / letter.len());
        let (count, most) = feed_in_chunks(bytes.as_bytes());
        assert!(count <= bytes.len() && most <= PIECE, "{letter:?}");
    }
}

#[test]
fn a_mebibyte_of_invalid_utf_8_is_decoded_quickly() {
    for byte in 0x80..=0xff {
        let bytes = vec![byte; 1 << 20];
        assert_cheap("a row of one byte", || feed_in_chunks(&bytes));
    }
}
