//! Sentences tell long keys and values apart.

use crate::support::window::scenarios::after;

#[test]
fn sentences_show_where_two_commands_differ() {
    let mut window = after(3, "elect s1; settle; isolate s1").sized(200, 50);
    window.line("submit s1 city=Frankfurt_am_Main_Germany city=Frankfurt_am_Main_Hessen");
    window
        .line("elect s2; settle; heal; tick 4")
        .sees("Germany and city=..")
        .sees("Main_Hessen (#2-3");
    let url = |name| format!("\"https://example.org/docs/chapter/one/section/{name}\"");
    window.line(&format!("submit a={} a={}; settle", url("old"), url("new")));
    window.sees("section/old with ok").sees("section/new with ok").sees("section/new\" (48 bytes)");
}
