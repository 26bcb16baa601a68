//! Keys and values survive in printed commands and on slides. `tui::prompts::client` covers the prompt and JSON.

use crate::support::cli::run;
use crate::support::environment::clean_command;
use crate::support::process::OutputOrTimeout;

fn slide(key: &str, value: &str) -> String {
    let statements = format!("cluster 1; elect s1; submit set \"{key}\" \"{value}\"");
    run(&["--do", &statements, "--logs-only", "--svg", "-"]).out
}

#[test]
fn a_slide_keeps_spaces_and_puts_the_key_on_the_left() {
    let svg = slide("To", "a   b");
    assert!(svg.contains("To=a   b") && svg.contains("xml:space=\"preserve\""), "{svg}");
    for key in ["שלום", "سلام"] {
        assert!(slide(key, "5").contains(&format!(">{key}&#x200e;=5<")), "{key}");
    }
}

#[test]
fn a_box_on_a_slide_is_as_wide_as_its_text_in_arial() {
    for (sign, thousandths) in [("@", 1015), ("%", 889), ("W", 944), ("—", 1000), ("щ", 823)] {
        let svg = slide(sign, &sign.repeat(12));
        let (_, rest) = svg.rsplit_once(" width=\"").expect("there is a box");
        let width: usize = rest.split('"').next().unwrap().parse().expect("it is a number");
        let equals_sign = 584;
        let text_width = (rest.matches(sign).count() * thousandths + equals_sign) * 18 / 1000;
        assert!((100..=width).contains(&text_width), "{sign}: {text_width} in {width}");
    }
}

#[cfg(unix)]
#[test]
fn every_shell_reads_a_quoted_word_as_it_was() {
    use granary::session::saved::saving::in_shell_quotes;
    let pieces = ["\\", "'", "\"", "n", " $i", "^é!", ""];
    let mut texts = vec![String::new()];
    for _ in 0..4 {
        texts =
            texts.iter().flat_map(|text| pieces.map(|piece| format!("{text}{piece}"))).collect();
    }
    let words: Vec<_> = texts.iter().map(|text| in_shell_quotes(text)).collect();
    let script = format!("printf '%s\\n' {}", words.join(" "));
    for shell in ["bash", "zsh", "fish"] {
        if crate::support::left_out::is_installed(shell) {
            let output = clean_command(shell).args(["-c", &script]).output_or_timeout().unwrap();
            assert!(String::from_utf8_lossy(&output.stdout).lines().eq(&texts), "{shell}");
        }
    }
}

#[test]
fn the_printed_manual_has_no_escapes_of_markdown_tables() {
    let page = run(&["help", "window"]).out;
    assert!(page.contains("`12|345`") && !page.contains("\\|"), "{page}");
}

#[test]
fn json_tells_a_tab_from_its_escape() {
    let play = "cluster 1\nelect s1\nnote \"a\tb\"\nsubmit set \"a\tb\" 1\nsubmit set \"a\\\\tb\" 2\nsettle";
    let out =
        crate::support::cli::run_with(&["run", "--json", "--state", "-"], play.as_bytes()).out;
    assert!(out.contains(r#""kv":{"a\tb":"1","a\\tb":"2"}"#), "{out}");
    assert!(out.contains(r#""text":"a\tb""#), "{out}");
}
