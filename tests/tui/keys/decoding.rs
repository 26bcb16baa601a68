//! Decoding of the terminal's bytes into keys, pastes and replies.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::tui::toolkit::input::decode::{
    ANSWER_TIMEOUT, Decoder, KEY_TIMEOUT, PASTE_TIMEOUT, REST_TIMEOUT,
};
use granary::tui::toolkit::input::{Input, Key, KeyCode, PASTE_MAX};

fn decode(bytes: &[u8]) -> Vec<Input> {
    let mut decoder = Decoder::default();
    let mut inputs = Vec::new();
    decoder.feed(bytes, &mut inputs);
    wait(&mut decoder, u64::MAX, &mut inputs);
    let has_background = inputs.iter().any(|input| matches!(input, Input::Background { .. }));
    assert_eq!(decoder.take_background_color().is_some(), has_background);
    assert_eq!(decoder, Decoder::default(), "after a silence nothing is left");
    inputs
}

/// Lets `time` microseconds pass without input.
fn wait(decoder: &mut Decoder, time: u64, inputs: &mut Vec<Input>) {
    let mut guard = LoopGuard::new("the decoder to settle");
    while decoder.timeout().is_some_and(|timeout| timeout <= time) {
        guard.count();
        decoder.settle(inputs);
    }
}

fn plain(code: KeyCode) -> Input {
    Input::Key(Key::plain(code))
}

fn letter(letter: char) -> Input {
    Input::Key(Key::char(letter))
}

fn alt(letter: char) -> Input {
    Input::Key(Key::char(letter).with_alt())
}

fn ctrl(letter: char) -> Input {
    Input::Key(Key::ctrl(letter))
}

/// Characters and control characters, with the bytes that terminals send for them.
fn characters() -> Vec<(&'static [u8], Input)> {
    vec![
        (b"a", letter('a')),
        (b"?", letter('?')),
        ("é".as_bytes(), letter('é')),
        ("日".as_bytes(), letter('日')),
        ("🐦".as_bytes(), letter('🐦')),
        (b"\r", plain(KeyCode::Enter)),
        (b"\n", plain(KeyCode::Enter)),
        (b"\t", plain(KeyCode::Tab)),
        (b"\x7f", plain(KeyCode::Backspace)),
        (b"\x08", plain(KeyCode::Backspace)),
        (b"\x1b", plain(KeyCode::Esc)),
        (b"\x03", ctrl('c')),
        (b"\x1a", ctrl('z')),
        (b"\x00", ctrl(' ')),
        (b"\x1f", ctrl('_')),
        (b"\x1bx", alt('x')),
        (b"\x1b[", alt('[')),
        (b"\x1bO", alt('O')),
        (b"\x1b]", alt(']')),
    ]
}

/// Special keys, mouse events and a paste, with their escape sequences.
fn sequences() -> Vec<(&'static [u8], Input)> {
    vec![
        (b"\x1b[A", plain(KeyCode::Up)),
        (b"\x1bOA", plain(KeyCode::Up)),
        (b"\x1b[D", plain(KeyCode::Left)),
        (b"\x1b[H", plain(KeyCode::Home)),
        (b"\x1b[1~", plain(KeyCode::Home)),
        (b"\x1bOF", plain(KeyCode::End)),
        (b"\x1bOw", plain(KeyCode::End)),
        (b"\x1b[3~", plain(KeyCode::Delete)),
        (b"\x1b[5~", plain(KeyCode::PageUp)),
        (b"\x1b[6~", plain(KeyCode::PageDown)),
        (b"\x1b[Z", plain(KeyCode::BackTab)),
        (b"\x1bOP", plain(KeyCode::Function(1))),
        (b"\x1b[11~", plain(KeyCode::Function(1))),
        (b"\x1b[[A", plain(KeyCode::Function(1))),
        (b"\x1b[24~", plain(KeyCode::Function(12))),
        (b"\x1b[97;5u", ctrl('a')),
        (b"\x1b[27;5;99~", ctrl('c')),
        (b"\x1b[27u", plain(KeyCode::Esc)),
        (b"\x1b[97;2u", letter('A')),
        (b"\x1b[1;5C", Input::Key(Key { code: KeyCode::Right, ctrl: true, alt: false })),
        (b"\x1b[1;3D", Input::Key(Key { code: KeyCode::Left, ctrl: false, alt: true })),
        // rxvt, and PuTTY in its rxvt mode.
        (b"\x1b[7$", plain(KeyCode::Home)),
        (b"\x1b[3$", plain(KeyCode::Delete)),
        (b"\x1b[23$", plain(KeyCode::Function(11))),
        (b"\x1b[8^", Input::Key(Key { code: KeyCode::End, ctrl: true, alt: false })),
        (b"\x1b[5@", Input::Key(Key { code: KeyCode::PageUp, ctrl: true, alt: false })),
        (b"\x1b[a", plain(KeyCode::Up)),
        (b"\x1b[c", plain(KeyCode::Right)),
        (b"\x1bOd", Input::Key(Key { code: KeyCode::Left, ctrl: true, alt: false })),
        // Konsole and older terminals.
        (b"\x1bO2R", plain(KeyCode::Function(3))),
        (b"\x1bO1;2P", plain(KeyCode::Function(1))),
        (b"\x1bO5C", Input::Key(Key { code: KeyCode::Right, ctrl: true, alt: false })),
        (b"\x1b[<0;1;1M", Input::Click { column: 0, row: 0 }),
        (b"\x1b[<0;80;24M", Input::Click { column: 79, row: 23 }),
        (b"\x1b[<64;3;2M", Input::Wheel { up: true, column: 2, row: 1 }),
        (b"\x1b[<65;3;2M", Input::Wheel { up: false, column: 2, row: 1 }),
        (b"\x1b[200~one\x1b[2two\x1b\x1b[201~", Input::Paste("one\x1b[2two\x1b".to_owned())),
    ]
}

#[test]
fn terminal_bytes_decode_to_their_keys() {
    for (bytes, input) in characters().into_iter().chain(sequences()) {
        assert_eq!(decode(bytes), [input], "{}", bytes.escape_ascii());
    }
}

#[test]
fn no_sequence_swallows_the_key_after_it() {
    for (bytes, input) in sequences() {
        assert_eq!(
            decode(&[bytes, b"q"].concat()),
            [input, letter('q')],
            "{}",
            bytes.escape_ascii()
        );
    }
    assert_eq!(decode(b"\x1bOk\x1bOm"), [letter('+'), letter('-')]);
    // Here `$` is not the end: these are replies to a query for a mode.
    assert_eq!(decode(b"\x1b[4;2$y\x1b[?2026;2$yq"), [letter('q')]);
}

#[test]
fn the_keypad_and_the_arrows_work_in_application_mode() {
    let characters = "pqrstuvxyjklmnoX".bytes().zip("012345689*+,-./=".chars().map(letter));
    let named = [KeyCode::Enter, KeyCode::Up, KeyCode::Down, KeyCode::Right, KeyCode::Left];
    for (final_byte, input) in characters.chain("MABCD".bytes().zip(named.map(plain))) {
        assert_eq!(decode(&[0x1b, b'O', final_byte]), [input]);
    }
}

#[test]
fn keys_decode_the_same_byte_by_byte() {
    for (bytes, input) in characters().into_iter().chain(sequences()) {
        let mut decoder = Decoder::default();
        let mut inputs = Vec::new();
        for byte in bytes {
            decoder.feed(&[*byte], &mut inputs);
        }
        decoder.settle(&mut inputs);
        assert_eq!(inputs, [input], "{}", bytes.escape_ascii());
    }
}

#[test]
fn a_sequence_split_by_a_slow_link_is_not_read_as_typed_keys() {
    let on_a_terminal =
        sequences().into_iter().filter(|(bytes, _)| !bytes.starts_with(b"\x1b[200~"));
    for (bytes, input) in on_a_terminal {
        for place in 1..bytes.len() {
            let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
            decoder.feed(&bytes[..place], &mut inputs);
            wait(&mut decoder, 60_000, &mut inputs);
            decoder.feed(&bytes[place..], &mut inputs);
            // By then a lone ESC counts as the Esc key.
            inputs.retain(|input| place > 1 || *input != plain(KeyCode::Esc));
            let is_esc = input == plain(KeyCode::Esc);
            assert!(is_esc || inputs == [input.clone()], "{} at {place}", bytes.escape_ascii());
        }
    }
}

#[test]
fn keys_typed_after_the_esc_timeout_are_plain_keys() {
    for keys in ["[", "[[", "x", "OO", "H", "]]"] {
        let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
        decoder.feed(b"\x1b", &mut inputs);
        wait(&mut decoder, KEY_TIMEOUT, &mut inputs);
        decoder.feed(keys.as_bytes(), &mut inputs);
        let typed = [plain(KeyCode::Esc)].into_iter().chain(keys.chars().map(letter));
        assert_eq!(inputs, typed.collect::<Vec<_>>());
    }
}

#[test]
fn background_colour_replies_are_decoded_in_every_format() {
    let light = [
        "\x1b]11;rgb:ffff/ffff/ffff\x07",
        "\x1b]11;rgb:fd/f6/e3\x1b\\",
        "\x1b]11;rgba:f/f/f/f\x1b\\",
        "\x1b]11;rgb:000/fff/000\x07",
    ];
    let dark = ["\x1b]11;rgb:0000/2b2b/3636\x07", "\x1b]11;rgb:0/0/f\x07"];
    let unclear = [
        "\x1b]10;rgb:f/f/f\x07",
        "\x1b]11;rgb:f/f\x07",
        "\x1b]11;rgb:fffff/f/f\x07",
        "\x1b]11;rgb:f/f/fx\x07",
    ];
    for answer in light {
        assert_eq!(decode(answer.as_bytes()), [Input::Background { is_light: true }], "{answer:?}");
    }
    for answer in dark {
        assert_eq!(
            decode(answer.as_bytes()),
            [Input::Background { is_light: false }],
            "{answer:?}"
        );
    }
    for answer in unclear {
        assert_eq!(decode(answer.as_bytes()), [], "{answer:?}");
    }
}

#[test]
fn a_partial_sequence_waits_longer_while_a_reply_is_expected() {
    let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
    decoder.awaits_answer = true;
    decoder.feed(b"\x1b", &mut inputs);
    assert_eq!(decoder.timeout(), Some(ANSWER_TIMEOUT));
    decoder.feed(b"]11;rgb:f/f", &mut inputs);
    assert_eq!(decoder.timeout(), Some(PASTE_TIMEOUT));
    decoder.feed(b"/f\x07\x1b[?6", &mut inputs);
    assert!(decoder.awaits_answer);
    decoder.feed(b"2;22c", &mut inputs);
    assert!(!decoder.awaits_answer);
    assert_eq!(inputs, [Input::Background { is_light: true }]);
}

#[test]
fn unknown_sequences_are_dropped_and_the_next_key_is_decoded() {
    let nothing: [&[u8]; 20] = [
        b"\x1b[24;80R",
        b"\x1b[?62;22c",
        b"\x1b[?2026;2$y",
        b"\x1b]10;rgb:0/0/0\x1b\\",
        b"\x1b]0;t\x07",
        b"\x1bP1$r0m\x1b\\",
        b"\x1b_a\x1b\\",
        b"\x1b[<0;0;0M",
        b"\x1b[<35;1;1M",
        b"\x1b[<0;1;1m",
        b"\x1b[<0;99999;1M",
        b"\x1b[<0;99999999999999999999999;1M",
        b"\x1b[M\x00\xff\x1b",
        b"\x1b[999~",
        b"\x1b[1114112u",
        b"\x1b[;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;;A",
        b"\x1b[12\x18",
        b"\x80\xbf\xff\xc0",
        b"\xed\xa0\x80",
        "\u{9b}".as_bytes(),
    ];
    for bytes in nothing {
        let with_key = [bytes, b"q"].concat();
        assert_eq!(decode(&with_key), [letter('q')], "{}", bytes.escape_ascii());
    }
}

#[test]
fn the_decoder_recovers_from_esc_followed_by_any_two_bytes() {
    for first in 0..=255 {
        for second in 0..=255 {
            let mut decoder = Decoder::default();
            let mut inputs = Vec::new();
            decoder.feed(&[0x1b, first, second], &mut inputs);
            decoder.settle(&mut inputs);
            inputs.clear();
            decoder.feed(b"q", &mut inputs);
            assert_eq!(inputs, [letter('q')], "{first:#x} {second:#x}");
        }
    }
}

#[test]
fn a_partial_key_times_out_sooner_than_a_partial_paste() {
    let mut decoder = Decoder::default();
    let mut inputs = Vec::new();
    assert_eq!(decoder.timeout(), None);
    decoder.feed(b"\x1b", &mut inputs);
    assert_eq!(decoder.timeout(), Some(KEY_TIMEOUT));
    decoder.feed(b"[", &mut inputs);
    assert_eq!(decoder.timeout(), Some(REST_TIMEOUT));
    decoder.feed(b"200~quit", &mut inputs);
    assert_eq!(decoder.timeout(), Some(PASTE_TIMEOUT));
    decoder.settle(&mut inputs);
    assert_eq!(inputs, [Input::Paste("quit".to_owned())]);
    assert_eq!(decoder.timeout(), None);
}

#[test]
fn control_keys_right_after_esc_are_separate_keys() {
    let esc = plain(KeyCode::Esc);
    assert_eq!(decode(b"\x1b\x03"), [esc.clone(), ctrl('c')]);
    assert_eq!(decode(b"\x1b\x1b[\x03"), [esc, ctrl('c')]);
    let word = Input::Key(Key::plain(KeyCode::Backspace).with_alt());
    assert_eq!(decode(b"\x1b\x7f\x1b\x08"), [word.clone(), word]);
}

#[test]
fn ctrl_c_ends_a_paste_whose_end_mark_was_lost() {
    let lost = Input::Paste("quit".to_owned());
    let mut decoder = Decoder::default();
    let mut inputs = Vec::new();
    decoder.feed(b"\x1b[200~quit", &mut inputs);
    decoder.feed(b"\x03", &mut inputs);
    assert_eq!(inputs, [lost.clone(), ctrl('c')], "it comes alone: a key");
    assert_eq!(decode(b"\x1b[200~quit\x03"), [lost, ctrl('c')], "nothing comes behind it");
    let whole = Input::Paste("a\u{3}".to_owned());
    assert_eq!(decode(b"\x1b[200~a\x03\x1b[201~"), [whole], "a whole paste is only text");
}

#[test]
fn a_paste_is_cut_at_its_limit() {
    let bytes = [b"\x1b[200~".as_slice(), &vec![b'x'; PASTE_MAX * 3], b"\x1b[201~q"].concat();
    assert_eq!(decode(&bytes), [Input::Paste("x".repeat(PASTE_MAX)), letter('q')]);
}

fn send_bytes<'a>(window: &'a mut TestWindow, bytes: &[u8]) -> &'a mut TestWindow {
    for input in decode(bytes) {
        window.send(&input);
    }
    window
}

#[test]
fn a_key_with_alt_does_not_discard_the_typed_line() {
    for enter in ["\x1b\r", "\x1b\n", "\x1b[13;3u"] {
        let mut window = TestWindow::of(3);
        send_bytes(window.keys(": tick 17"), enter.as_bytes());
        // The same bytes may mean Esc and then Enter, so the line must not run yet.
        assert_eq!(window.view().now().0, 0, "{enter:?}");
        assert_eq!(window.keys("Enter").view().now().0, 17, "{enter:?}");
    }
    // Tab, and then Up, Delete and End as PuTTY and rxvt send them.
    for key in ["\x1b\t", "\x1b\x1b[A", "\x1b\x1b[3~", "\x1b\x1bOw"] {
        let mut window = TestWindow::of(3);
        send_bytes(window.keys(": tick 17"), key.as_bytes()).sees("tick 17");
        assert!(window.app.ui.prompt.is_open(), "{key:?}");
    }
}

#[test]
fn outside_a_text_field_a_key_right_after_esc_is_a_second_key() {
    for key in ["s", "\r", "\t", "\x1b[B"] {
        let frame_after = |chunks: &[&str]| {
            let mut window = TestWindow::of(3);
            window.keys("L").layout();
            for input in chunks.iter().flat_map(|chunk| decode(chunk.as_bytes())) {
                window.app.update(&input);
            }
            window.finish_work();
            window.shown()
        };
        assert_eq!(frame_after(&[&format!("\x1b{key}")]), frame_after(&["\x1b", key]));
    }
}
