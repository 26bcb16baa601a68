//! Input decoding, tick and frame pacing, and detection of the terminal's capabilities.

use crate::support::loops::LoopGuard;
use granary::tui::decode::{ANSWER_TIMEOUT, Decoder, KEY_TIMEOUT, PASTE_TIMEOUT, REST_TIMEOUT};
use granary::tui::input::{Input, Key, KeyCode, PASTE_MAX};
use granary::tui::pace::{
    BATCH_TIME, BatchSizer, CATCH_UP_MAX, FRAME_MIN, FrameLimiter, SPEEDS, Speed, TickPacer,
};
use granary::tui::terminal_info::{ColorChoice, ColorDepth, TerminalInfo};

fn decode(bytes: &[u8]) -> Vec<Input> {
    let mut decoder = Decoder::default();
    let mut inputs = Vec::new();
    decoder.feed(bytes, &mut inputs);
    wait(&mut decoder, u64::MAX, &mut inputs);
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
    let characters = "pqrstuvwxyjklmnoX".bytes().zip("0123456789*+,-./=".chars().map(letter));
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
    assert_eq!(decode(b"\x1b\r"), [esc, plain(KeyCode::Enter)]);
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

const FOUR_A_SECOND: Speed = SPEEDS[2];

#[test]
fn ticks_fall_due_by_elapsed_time_regardless_of_polling() {
    let mut often = TickPacer::start(0);
    let mut count = 0;
    for now in (0..=10_000_000).step_by(7_000) {
        count += often.due(now, FOUR_A_SECOND);
    }
    assert_eq!(count, 39, "the 40th is due at 10 s, and the last question came before");
    assert_eq!(count + often.due(10_000_000, FOUR_A_SECOND), 40);
}

#[test]
fn exactly_one_tick_is_due_after_the_announced_wait() {
    for speed in SPEEDS {
        let mut pace = TickPacer::start(5);
        let mut now = 5;
        for _ in 0..100 {
            let wait = pace.until_next(now, speed).expect("the speed is not 0");
            assert!(wait > 0);
            assert_eq!(pace.due(now + wait - 1, speed), 0, "{}", speed.label);
            now += wait;
            assert_eq!(pace.due(now, speed), 1, "{}", speed.label);
        }
    }
}

#[test]
fn catching_up_after_a_long_sleep_is_limited() {
    let hour = 3_600_000_000;
    for speed in SPEEDS {
        let mut pace = TickPacer::start(0);
        let most = (CATCH_UP_MAX * speed.ticks_per_1000_s / 1_000_000_000).max(1);
        assert_eq!(pace.due(hour, speed), most, "{}", speed.label);
        assert_eq!(pace.due(hour, speed), 0);
    }
}

#[test]
fn a_speed_change_keeps_the_elapsed_fraction_of_a_tick() {
    let mut pace = TickPacer::start(0);
    assert_eq!(pace.due(200_000, FOUR_A_SECOND), 0);
    let twice = SPEEDS[3];
    assert_eq!(pace.until_next(200_000, twice), Some(25_000));
    assert_eq!(pace.due(225_000, twice), 1);
}

#[test]
fn a_tick_resumes_where_it_was_after_a_suspend() {
    let mut pace = TickPacer::start(0);
    assert_eq!(pace.due(200_000, FOUR_A_SECOND), 0);
    pace.restart(60_000_000);
    assert_eq!(pace.due(60_000_000, FOUR_A_SECOND), 0);
    assert_eq!(pace.until_next(60_000_000, FOUR_A_SECOND), Some(50_000));
}

#[test]
fn frames_are_limited_to_thirty_per_second_and_the_first_is_immediate() {
    let mut frames = FrameLimiter::default();
    let drawn = (0..1_000_000).step_by(1000).filter(|&now| {
        let may = frames.wait(now) == 0;
        if may {
            frames.drawn(now);
        }
        may
    });
    assert_eq!(drawn.count(), 30);
    assert_eq!(frames.wait(5_000_000), 0);
    frames.drawn(5_000_000);
    assert_eq!(frames.wait(5_000_001), FRAME_MIN - 1);
}

#[test]
fn pacing_survives_a_clock_that_jumps_back_or_to_its_maximum() {
    let mut pace = TickPacer::start(1_000_000);
    assert_eq!(pace.due(0, FOUR_A_SECOND), 0);
    assert!(pace.due(u64::MAX, SPEEDS[8]) >= 1);
    let stopped = Speed { label: "x0", ticks_per_1000_s: 0 };
    assert_eq!(TickPacer::start(0).until_next(5, stopped), None);
}

#[test]
fn the_tick_batch_grows_and_shrinks_to_fit_its_time_budget() {
    let mut batch = BatchSizer::default();
    let took = |ticks: u64, per_tick: u64| ticks * per_tick;
    let mut had = Vec::new();
    for per_tick in [10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 5_000, 5_000, 5_000, 5_000, 5_000] {
        let ticks = batch.of(u64::MAX);
        batch.took(ticks, took(ticks, per_tick));
        had.push(ticks);
    }
    assert_eq!(had[..9], [1, 2, 4, 8, 16, 32, 64, 64, 64]);
    assert!(had.iter().take(10).all(|ticks| took(*ticks, 10) < BATCH_TIME));
    for _ in 0..10 {
        let ticks = batch.of(u64::MAX);
        batch.took(ticks, took(ticks, BATCH_TIME));
    }
    assert_eq!(batch.of(u64::MAX), 1, "one tick passes, however long it takes");
    assert_eq!(batch.of(0), 0);
}

fn terminal_info(no_color: &str, colorterm: &str, term: &str) -> TerminalInfo {
    let set = |value: &str| (value != "-").then(|| value.to_owned());
    TerminalInfo {
        no_color: set(no_color),
        colorterm: set(colorterm),
        term: set(term),
        ..TerminalInfo::default()
    }
}

#[test]
fn colours_follow_the_option_then_no_color_then_the_terminal() {
    use ColorChoice::{Always, Auto, Never as NoColour};
    use ColorDepth::{Many, Never, Sixteen};
    let table = [
        (Auto, "-", "-", "xterm-256color", Many),
        (Auto, "-", "-", "xterm", Sixteen),
        (Auto, "-", "truecolor", "xterm", Many),
        (Auto, "-", "24bit", "screen", Many),
        (Auto, "-", "-", "xterm-kitty", Many),
        (Auto, "-", "-", "alacritty", Many),
        (Auto, "-", "-", "tmux-direct", Many),
        (Auto, "-", "-", "linux", Sixteen),
        (Auto, "-", "-", "vt100", Never),
        (Auto, "-", "-", "xterm-mono", Never),
        (Auto, "-", "-", "dumb", Never),
        (Auto, "-", "truecolor", "-", Never),
        (Auto, "1", "truecolor", "xterm-256color", Never),
        (Auto, "", "-", "xterm-256color", Many),
        (Always, "1", "-", "xterm-256color", Many),
        (Always, "1", "-", "vt100", Sixteen),
        (Always, "-", "-", "-", Sixteen),
        (NoColour, "-", "truecolor", "xterm-256color", Never),
    ];
    for (choice, no_color, colorterm, term, depth) in table {
        let around = terminal_info(no_color, colorterm, term);
        assert_eq!(around.color_depth(choice), depth, "{choice:?} {around:?}");
    }
}

#[test]
fn a_locale_that_is_not_utf_8_gets_ascii() {
    let table = [
        ("-", "-", "en_US.UTF-8", false),
        ("-", "-", "vi_VN", true),
        ("-", "-", "de_DE.utf8", false),
        ("-", "-", "C", true),
        ("-", "-", "-", true),
        ("-", "-", "ru_RU.KOI8-R", true),
        ("C", "-", "en_US.UTF-8", true),
        ("", "C.UTF-8", "C", false),
        ("POSIX", "C.UTF-8", "C.UTF-8", true),
        ("C.UTF-8", "C", "C", false),
    ];
    for (lc_all, lc_ctype, lang, is_ascii) in table {
        let set = |value: &str| (value != "-").then(|| value.to_owned());
        let around = TerminalInfo {
            lc_all: set(lc_all),
            lc_ctype: set(lc_ctype),
            lang: set(lang),
            ..TerminalInfo::default()
        };
        assert_eq!(around.is_ascii_only(), is_ascii, "{around:?}");
    }
}

#[test]
fn a_locale_name_without_a_charset_falls_back_to_the_charmap() {
    let table = [("vi_VN", true), ("sr_RS@latin", true), ("de_DE.utf8", false), ("C", false)];
    for (name, hides) in table {
        let lang = Some(name.to_owned());
        let mut around = TerminalInfo { lang, ..TerminalInfo::default() };
        assert_eq!(around.hides_charset(), hides, "{name}");
        around.charmap = Some("UTF-8\n".to_owned());
        assert!(!around.is_ascii_only(), "{name}");
    }
    assert!(!TerminalInfo::default().hides_charset());
}

#[test]
fn the_linux_console_gets_ascii() {
    for (term, is_ascii) in
        [("linux", true), ("linux-16color", true), ("screen.linux", true), ("xterm", false)]
    {
        let lang = Some("C.UTF-8".to_owned());
        let around = TerminalInfo { lang, ..terminal_info("-", "-", term) };
        assert_eq!(around.is_ascii_only(), is_ascii, "{term}");
    }
}

#[test]
fn a_terminal_without_cursor_movement_is_detected_from_term() {
    assert!(terminal_info("-", "-", "xterm").can_move_a_cursor());
    for term in ["dumb", "", "-"] {
        assert!(!terminal_info("-", "-", term).can_move_a_cursor());
    }
}
