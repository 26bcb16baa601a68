//! How entries show their commands when room is short.

use super::{commands_of, entry_at};
use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use crate::support::window::scenarios::after;

#[test]
fn entries_keep_client_numbers_and_changes_of_members_when_the_log_is_long() {
    first_task("lessons/asked-twice").sees("y=3 c1:2").sees("y=4 c2:2");
    first_task("lessons/replacing-a-server").sees("-s1").sees("#9");
}

#[test]
fn writes_of_a_load_are_shown_whole() {
    let mut window = TestWindow::of(5);
    window.line("elect s1; load 3; tick 16").sees("load4=v4").sees("load5=v5").misses("lo…");
}

#[test]
fn a_command_is_shown_in_full_when_it_fits() {
    let mut window = after(5, "elect s1; settle; submit set x three").sized(120, 40);
    assert_eq!(commands_of(&mut window, 1), ["no-op", "x=three"]);
}

#[test]
fn an_entry_shows_its_command_if_it_fits_and_only_its_term_otherwise() {
    let mut window = after(5, "elect s1; settle; submit food=1; settle");
    assert_eq!(commands_of(&mut window, 1), ["no-op", "food=1"]);
    window.line("submit a=1 b=1 c=1 d=1 e=1; settle");
    assert_eq!(commands_of(&mut window, 1), ["a=1", "b=1", "c=1", "d=1", "e=1"]);
    assert_eq!(entry_at(&mut window, 1, 2).text, "");
}
