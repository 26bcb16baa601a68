//! Shell completions, made from the definition of the command line.
//!
//! A generated script cannot offer "a command or a file", or "a file or a built-in play". So at each Tab, bash, zsh and
//! fish run this program with [`VARIABLE`] set, and clap's engine answers.

use super::topics;
use crate::cli::commands::lessons;
use crate::cli::exit::{SUCCESS, USAGE_ERROR};
use crate::cli::output::{self, Output};
use crate::session::all_shipped;
use clap::{Arg, Command, ValueHint};
use clap_complete::engine::{ArgValueCompleter, PathCompleter, ValueCompleter};
use clap_complete::env::{Bash, EnvCompleter, Fish, Zsh};
use clap_complete::{CompleteEnv, CompletionCandidate, Shell};
use std::ffi::{OsStr, OsString};

/// The environment variable in which a shell that asks for completions gives its name.
const VARIABLE: &str = "GRANARY_COMPLETE";
const PROGRAM: &str = "granary-tui";

// The engine expands no variables and closes no quotes, and zsh would escape its `~`. These additions to its scripts
// leave such words to the shell's own completion of files.
// Bash also splits a word at `=` and `:`, and replaces only the last part. The engine needs whole words.
const BASH_FILES: &str = r#"_granary_tui() {
    if [[ $2 == \$* ]]; then compopt -o default 2> /dev/null; return; fi
    local line=" $COMP_LINE" part whole=() option=
    for part in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
        if [[ $line == [[:space:]]* ]]; then whole+=("$part"); else whole[${#whole[@]}-1]+=$part; fi
        line=${line#*"$part"}
    done
    local COMP_WORDS=("${whole[@]}") COMP_CWORD=$((${#whole[@]} - 1))
    if [[ ${whole[COMP_CWORD]} == --*=* ]]; then option=${whole[COMP_CWORD]%%=*}=; fi
    _clap_complete_granary_tui "$1" "$option${2#"$option"}"
    COMPREPLY=("${COMPREPLY[@]#"$option"}")
}
"#;
/// If zsh autoloads the script from `$fpath`, it does so at the first Tab, so the script must also complete that word.
const ZSH_FILES: &str = r#"_granary-tui() {
    if [[ $words[CURRENT] == [~\$\"\']* ]]; then _files; else _clap_dynamic_completer_granary_tui "$@"; fi
}
compdef _granary-tui granary-tui
if [[ $funcstack[1] == _granary-tui ]]; then _granary-tui "$@"; fi
"#;
const FISH_FILES: &str = r#"complete -c granary-tui -F -n 'commandline -ct | string match -qr "^[\$\x22\x27]"'
"#;

/// Prints the script that sets up a shell's completions.
pub fn print(mut program: Command, shell: Shell) -> u8 {
    let script = match shell {
        // Without `-o filenames`, bash would not escape the spaces in a file's name.
        Shell::Bash => {
            let script = registration(&Bash).replace("complete -o", "complete -o filenames -o");
            (script.replace("-F _clap_complete_granary_tui", "-F _granary_tui") + BASH_FILES).into()
        }
        Shell::Zsh => (registration(&Zsh) + ZSH_FILES).into(),
        Shell::Fish => (registration(&Fish) + FISH_FILES).into(),
        // The others get a fixed list. The engine's script for PowerShell would evaluate the unfinished line.
        _ => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut program, PROGRAM, &mut script);
            script
        }
    };
    Output::open().write_raw(&script);
    SUCCESS
}

fn registration(shell: &dyn EnvCompleter) -> String {
    let mut script = Vec::new();
    shell
        .write_registration(VARIABLE, PROGRAM, PROGRAM, PROGRAM, &mut script)
        .expect("a vector can be written");
    String::from_utf8_lossy(&script).into_owned()
}

/// If a shell asks for the completions of `args`, prints them and returns the exit code.
pub fn answer_shell(program: fn() -> Command, args: &[OsString]) -> Option<u8> {
    let engine = CompleteEnv::with_factory(|| with_completers(program(), &program())).var(VARIABLE);
    // Pass no folder, so that the engine adds no files itself. `Offers` lists them.
    match engine.try_complete(args, None) {
        Ok(has_answered) => has_answered.then_some(SUCCESS),
        Err(error) => {
            output::print_error(error.to_string().trim_end());
            Some(USAGE_ERROR)
        }
    }
}

fn with_completers(command: Command, program: &Command) -> Command {
    let with_completer = |arg: Arg| {
        // The engine knows an enum's values.
        if !arg.get_possible_values().is_empty() {
            return arg;
        }
        let names = arg.get_value_names().unwrap_or_default();
        let offers = names.iter().map(|name| offer(name, arg.get_value_hint(), program)).collect();
        arg.add(ArgValueCompleter::new(Offers(offers)))
    };
    command.mut_args(with_completer).mut_subcommands(|command| with_completers(command, program))
}

/// What can be typed as one value.
struct Offer {
    words: Vec<String>,
    paths: Option<PathCompleter>,
}

/// Chooses what to offer by the value's name, and otherwise by its hint.
fn offer(value_name: &str, hint: ValueHint, program: &Command) -> Offer {
    let plays = || all_shipped().map(|play| play.name).collect();
    let (words, paths) = match (value_name, hint) {
        ("FILE.play" | "EXERCISE.play", _) => (plays(), Some(PathCompleter::any())),
        ("PLAY", _) => (plays(), None),
        ("LESSON", _) => (lessons::names().collect(), None),
        ("MOMENT", _) => (vec!["start", "end"], None),
        ("TOPIC", _) => (topics(program), None),
        ("IMAGE", _)
        | (_, ValueHint::FilePath | ValueHint::AnyPath | ValueHint::CommandWithArguments) => {
            (Vec::new(), Some(PathCompleter::any()))
        }
        (_, ValueHint::DirPath) => (Vec::new(), Some(PathCompleter::dir())),
        _ => (Vec::new(), None),
    };
    Offer { words: words.into_iter().map(str::to_owned).collect(), paths }
}

/// One offer for each value of an argument. The last one also serves all further values.
struct Offers(Vec<Offer>);

impl ValueCompleter for Offers {
    fn complete(&self, typed: &OsStr) -> Vec<CompletionCandidate> {
        self.complete_at(0, typed)
    }

    fn complete_at(&self, index: usize, typed: &OsStr) -> Vec<CompletionCandidate> {
        let Some(Offer { words, paths }) = self.0.get(index).or(self.0.last()) else {
            return Vec::new();
        };
        // The shell passes the word as it is typed, such as `My\ Doc`.
        let unescaped = typed.to_str().and_then(shlex::split).unwrap_or_default();
        let typed = if let [word] = &unescaped[..] { word.as_ref() } else { typed };
        let words =
            words.iter().filter(|word| word.as_bytes().starts_with(typed.as_encoded_bytes()));
        let paths = paths.iter().flat_map(|paths| paths.complete(typed));
        words.map(CompletionCandidate::new).chain(paths).collect()
    }
}
