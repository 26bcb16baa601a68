//! Shell completions, made from the definition of the command line.
//!
//! Clap's generated scripts cannot offer "a command or a file", or "a file or a built-in play". So bash, zsh and fish
//! each have a script template, which a module fills in from [`syntax`].

mod bash;
mod fish;
mod syntax;
mod zsh;

use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use clap::Command;
use clap_complete::Shell;

pub fn print(mut program: Command, shell: Shell) -> u8 {
    program.build();
    let commands = syntax::of(&program);
    let script = match shell {
        Shell::Bash => bash::script(&commands).into_bytes(),
        Shell::Zsh => zsh::script(&commands).into_bytes(),
        Shell::Fish => fish::script(&commands).into_bytes(),
        _ => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut program, &commands[0].path, &mut script);
            script
        }
    };
    Output::open().write_raw(&script);
    SUCCESS
}
