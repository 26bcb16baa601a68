//! Completions in real shells: what is typed, and what the line holds after Tab.

use crate::support::cli::{Folder, commands_below, long_options, run};
use crate::support::environment::clean_command;
use crate::support::left_out::is_installed;
use crate::support::process::OutputOrTimeout;

/// The words after the program's name, and what the last one becomes. The folder has the files of [`folder`].
const CASES: &[(&str, &str)] = &[
    ("jud", "judge"),
    ("late-ap", "late-append"),
    ("mine.p", "mine.play"),
    ("lessons/first-el", "lessons/first-election"),
    ("figure-7 --pri", "--print"),
    ("mine.play --print --at en", "end"),
    ("--print late-ap", "late-append"),
    ("figure-7 late-ap", "late-ap"),
    ("--last late-ap", "late-append"),
    ("--color alw", "always"),
    ("--color=alw", "--color=always"),
    ("--theme=da", "--theme=dark"),
    ("--color=never late-ap", "late-append"),
    ("--last=2 --pri", "--print"),
    ("--svg=mine.p", "--svg=mine.play"),
    ("--svg=two\\ w", "--svg=two words.log"),
    ("run --break=one-vote-per", "--break=one-vote-per-term"),
    ("run --do x=1 --tra", "--trace"),
    ("--speed x25", "x256"),
    ("--seed mine.p", "mine.p"),
    ("--svg two", "two words.log"),
    ("--merge mine.play two", "two words.log"),
    ("--merge mine.play mine.play --pri", "--print"),
    ("run figure-7 late-ap", "late-append"),
    ("run figure-7 --tra", "--trace"),
    ("run judge --tra", "--trace"),
    ("run --break one-vote-per", "one-vote-per-term"),
    ("run --wal mine.p", "mine.p"),
    ("run --wal s1 mine.p", "mine.play"),
    ("run --wal s1 late-ap", "late-ap"),
    ("run --wal s1 s1.wal late-ap", "late-append"),
    ("find late-ap", "late-ap"),
    ("find leader late-ap", "late-append"),
    ("serve late-ap", "late-ap"),
    ("serve mine.p", "mine.p"),
    ("serve 1 --at a:1,b:2 --mov", "--moved"),
    ("serve 1 --data clus", "clusters"),
    ("serve 1 --data mine.p", "mine.p"),
    ("judge late-ap", "late-ap"),
    ("judge two", "two words.log"),
    ("judge two\\ w", "two words.log"),
    ("judge --field a=b mine.play two", "two words.log"),
    ("members rem", "remove"),
    ("members --data clusters rem", "remove"),
    ("members remove 1 --da", "--data"),
    ("members remove lea", "lea"),
    ("backup mine.p", "mine.play"),
    ("backup late-ap", "late-ap"),
    ("backup store --from clus", "clusters"),
    ("restore two", "two words.log"),
    ("drive -- ./mine.p", "./mine.play"),
    ("grade lessons/first-el", "lessons/first-election"),
    ("grade mine.play late-ap", "late-ap"),
    ("lessons --guide first-el", "first-election"),
    ("plays late-ap", "late-append"),
    ("plays mine.p", "mine.p"),
    ("completions zs", "zsh"),
    ("help jud", "judge"),
    ("help your", "your-raft"),
    ("help lang", "language"),
];

/// Words that only the shell understands, and the file in the home folder that they name.
const EXPANDED_CASES: &[(&str, &str)] = &[
    ("run ~/mine.p", "mine.play"),
    ("judge $HOME/mine.p", "mine.play"),
    ("judge \"two w", "two words.log"),
    ("run 'two w", "two words.log"),
];

/// The listed cases, and every option of the help without its last letter.
fn cases() -> Vec<(String, String)> {
    let mut cases: Vec<_> =
        CASES.iter().map(|(typed, last)| ((*typed).to_owned(), (*last).to_owned())).collect();
    for command in commands_below(&[]).into_iter().chain([Vec::new()]) {
        let options = long_options(&command);
        for option in &options {
            let start = &option[..option.len() - 1];
            if options.iter().filter(|other| other.starts_with(start)).count() == 1 {
                cases.push((format!("{} --{start}", command.join(" ")), format!("--{option}")));
            }
        }
    }
    assert!(cases.len() > CASES.len() + 80);
    cases
}

/// A few files, and the completions for `shell` as `_granary-tui`.
fn folder(shell: &str) -> Folder {
    let script = run(&["completions", shell]).out;
    let files =
        [("mine.play", &b""[..]), ("two words.log", b""), ("_granary-tui", script.as_bytes())];
    let folder = Folder::with(&files);
    std::fs::create_dir(folder.path("clusters")).expect("a folder can be made");
    folder
}

/// Types each case into an interactive shell, in which a function in place of the program prints its last argument.
#[cfg(unix)]
fn assert_completes(shell: &[&str], set_up: &str) {
    let folder = folder(shell[0]);
    let home = folder.path_string("");
    let env = [("HOME", home.as_str()), ("INPUTRC", "/dev/null"), ("PS1", "ready> ")];
    let mut pty = crate::support::pty::Pty::open_with(200, 50, shell, &env);
    let mut enter = |keys: &str, end: &str| {
        pty.wait_until("the prompt", |screen| screen.contents().trim_end().ends_with("ready>"));
        pty.clear_screen();
        pty.press(keys);
        pty.wait_for(end);
        pty.shown()
    };
    // At a Tab, the shell calls the same name, and needs the real program.
    let stand_in = concat!(
        r#"granary-tui() { if [ -n "$GRANARY_COMPLETE" ]; then command granary-tui "$@"; return; fi; "#,
        r#"for last; do :; done; printf '<%s>\n' "$last" done; }"#
    );
    enter(&format!("cd; {set_up}; {stand_in}; granary-tui\r"), "<done>");
    for (typed, last) in cases() {
        let shown = enter(&format!("granary-tui {typed}\t\r"), "<done>");
        // A folder gets a slash, and in zsh an option with a value gets an equals sign.
        let has_last = ["", "/", "="].iter().any(|end| shown.contains(&format!("<{last}{end}>")));
        assert!(has_last, "{typed}: expected {last}:\n{shown}");
    }
    for (typed, file) in EXPANDED_CASES {
        let shown = enter(&format!("granary-tui {typed}\t\r"), "<done>");
        let paths = [format!("{home}/{file}"), (*file).to_owned()];
        assert!(paths.iter().any(|path| shown.contains(&format!("<{path}>"))), "{typed}:\n{shown}");
    }
    pty.kill();
}

#[cfg(unix)]
#[test]
fn bash_completes_each_word_by_its_place() {
    if is_installed("bash") {
        assert_completes(&["bash", "--norc", "--noprofile"], r#"eval "$(cat _granary-tui)""#);
    }
}

#[cfg(unix)]
#[test]
fn zsh_completes_each_word_by_its_place() {
    if is_installed("zsh") {
        let set_up = r#"autoload compinit; compinit -u -D; eval "$(cat _granary-tui)""#;
        assert_completes(&["zsh", "-f"], set_up);
    }
}

#[cfg(unix)]
#[test]
fn zsh_finds_the_completions_in_its_function_path() {
    if is_installed("zsh") {
        assert_completes(&["zsh", "-f"], "fpath=(~ $fpath); autoload compinit; compinit -u -D");
    }
}

#[cfg(unix)]
#[test]
fn fish_completes_each_word_by_its_place() {
    if !is_installed("fish") {
        return;
    }
    let folder = folder("fish");
    let cases = cases();
    let script = "source _granary-tui
        for typed in $argv; complete -C \"granary-tui $typed\"; echo '<done>'; end";
    let mut fish = clean_command("fish");
    fish.args(["--no-config", "-c", script, "--"]).args(cases.iter().map(|(typed, _)| typed));
    fish.args(EXPANDED_CASES.iter().map(|(typed, _)| typed));
    let ran = fish.current_dir(folder.path("")).env("HOME", folder.path("")).output_or_timeout();
    let ran = ran.expect("it is installed");
    assert_eq!(String::from_utf8_lossy(&ran.stderr), "");
    let output = String::from_utf8_lossy(&ran.stdout);
    let answers: Vec<_> = output.split_terminator("<done>\n").collect();
    assert_eq!(answers.len(), cases.len() + EXPANDED_CASES.len());
    for ((typed, file), answer) in EXPANDED_CASES.iter().zip(&answers[cases.len()..]) {
        assert!(answer.contains(file), "{typed}: {answer}");
    }
    for ((typed, last), answer) in cases.iter().zip(answers) {
        let word = typed.rsplit(' ').next().unwrap_or_default();
        let start = if typed.contains('\\') { "" } else { word };
        // Fish also lists what merely contains the letters, but does not choose it over these.
        let offers = answer.lines().filter_map(|line| line.split('\t').next());
        let offers: Vec<_> = offers.filter(|offer| offer.starts_with(start)).collect();
        let completed = if let [offer] = offers[..] { offer } else { word };
        assert_eq!(completed.trim_end_matches('/'), last, "{typed}: {answer}");
    }
}

#[test]
fn other_shells_get_the_commands_and_options() {
    for shell in ["elvish", "powershell"] {
        let script = run(&["completions", shell]).out;
        for word in ["--budget", "--no-mouse", "--salvage", "restore"] {
            assert!(script.contains(word), "{shell}: {word}");
        }
    }
    assert_eq!(run(&["completions", "tcsh"]).code, 2);
}
