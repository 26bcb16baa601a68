//! One command turns the pages of a play and those of a saved run.

use granary::play::parse_play;
use granary::session::simulation::Direction::{Back, Forward};
use granary::session::simulation::PageKind::{Milestone, Text};
use granary::session::simulation::{Direction, Turned};
use granary::session::{At, OpenPlay, Page, Simulation};

fn open(statements: &str, at: At) -> Simulation {
    let play = parse_play(&format!("cluster 3\nset election off\n{statements}\n"));
    let mut simulation = Simulation::open(OpenPlay::new("test", play.expect("it is a play")));
    simulation.open_at(at);
    simulation.finish_opening().expect("the play runs");
    simulation
}

fn turn(simulation: &mut Simulation, direction: Direction) -> Turned {
    let turned = simulation.turn_page(direction).expect("the moment exists");
    simulation.run_until_idle();
    turned
}

fn leave(simulation: &mut Simulation) {
    simulation.queue_line("crash s3").expect("it is a statement");
    simulation.run_until_idle();
    assert_eq!(simulation.page(), Some(Page::LeftStory));
}

#[test]
fn the_pages_of_a_play_are_its_texts() {
    let mut play = open("elect s1\nnote \"First.\"\nflush\nnote \"Last.\"", At::Start);
    assert_eq!(turn(&mut play, Back), Turned::AtStart(Text));
    assert_eq!(turn(&mut play, Forward), Turned::To(Text));
    leave(&mut play);
    assert_eq!(turn(&mut play, Forward), Turned::BackOnPath(Text));
    assert_eq!(turn(&mut play, Forward), Turned::To(Text));
    assert_eq!(turn(&mut play, Forward), Turned::AtEnd(Text));
    assert_eq!(play.pages().text(), Some("Last."));
    assert_eq!(turn(&mut play, Back), Turned::To(Text));
    assert_eq!(play.pages().text(), Some("First."));
}

#[test]
fn the_pages_of_a_saved_run_are_its_milestones() {
    let mut run = open("elect s1\nsettle", At::StartWithStory);
    assert_eq!(turn(&mut run, Back), Turned::AtStart(Milestone));
    assert_eq!(turn(&mut run, Forward), Turned::To(Milestone));
    leave(&mut run);
    assert_eq!(turn(&mut run, Forward), Turned::BackOnPath(Milestone));
    assert_eq!(run.page(), Some(Page::Saved(1)));
    let page_count = run.pages().counts().expect("the run has pages").all;
    for _ in 1..page_count {
        assert_eq!(turn(&mut run, Forward), Turned::To(Milestone));
    }
    assert_eq!(turn(&mut run, Forward), Turned::AtEnd(Milestone));
    assert_eq!(run.page(), Some(Page::SavedEnd));
    assert_eq!(turn(&mut run, Back), Turned::To(Milestone));
    assert_eq!(run.page(), Some(Page::Saved(page_count - 1)));
}
