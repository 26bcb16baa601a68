//! The regions of Network, found by flood-filling the drawn cells: one per group, with that group's servers and messages.

use crate::support::card_reader::{Card, cards_in};
use crate::support::window::blank_app;
use crate::support::window::frame_text::{blank, text};
use crate::support::window::live::{LiveWindow, SECOND};
use crate::support::window::scenarios::after;
use granary::cluster::Setup;
use granary::session::Simulation;
use granary::tui::cluster_panes::network;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The group of each server. Groups are numbered from 0, in the order of their first servers.
type Partition = Vec<usize>;

/// Areas of Network in small and large windows.
const AREAS: [(u16, u16); 6] = [(29, 13), (29, 9), (51, 16), (51, 23), (62, 30), (80, 21)];

fn partitions(servers: usize) -> Vec<Partition> {
    let mut partitions = vec![vec![0]];
    for _ in 1..servers {
        let extend = |known: Partition| {
            (0..=group_count(&known)).map(move |group| [&known[..], &[group]].concat())
        };
        partitions = partitions.into_iter().flat_map(extend).collect();
    }
    partitions
}

fn group_count(partition: &[usize]) -> usize {
    partition.iter().max().map_or(0, |last| last + 1)
}

fn names(partition: &[usize], group: usize) -> String {
    let members = (1..).zip(partition).filter(|(_, own)| **own == group);
    members.map(|(id, _)| format!("s{id}")).collect::<Vec<_>>().join(" ")
}

/// Whether each group's servers are neighbours in numerical order. Every partition is drawn like one of these.
fn is_contiguous(partition: &[usize]) -> bool {
    let neighbours = partition.iter().zip(partition.iter().cycle().skip(1));
    neighbours.filter(|(one, next)| one != next).count() <= group_count(partition)
}

fn run(simulation: &mut Simulation, line: &str) {
    simulation.queue_line(line).expect("the line is valid");
    simulation.run_until_idle();
}

/// A split cluster without timers or messages, which would cover parts of the walls.
pub fn split(partition: &[usize]) -> Simulation {
    let mut setup = Setup { nodes: partition.len() as u64, ..Setup::paper() };
    setup.node.election_ticks = None;
    let mut simulation = Simulation::new(setup);
    let groups: Vec<_> = (0..group_count(partition)).map(|group| names(partition, group)).collect();
    if groups.len() > 1 {
        run(&mut simulation, &format!("partition {}", groups.join(" | ")));
    }
    simulation
}

pub struct Picture {
    buffer: Buffer,
    pub cells: Vec<char>,
    server_count: usize,
}

pub fn is_line(cell: char) -> bool {
    matches!(cell, '⠁'..='⣿' | '╳' | '#' | 'x' | ':')
}

impl Picture {
    pub fn of(simulation: &Simulation, (width, height): (u16, u16), is_ascii: bool) -> Self {
        let mut app = blank_app();
        app.preferences.theme = Theme::new(Palette::Never, is_ascii);
        let mut buffer = blank(Rect::new(0, 0, width, height));
        (network::PANE.draw)(&app.view_of(simulation), buffer.area, &mut buffer);
        let cells = buffer.content.iter().filter_map(|cell| cell.symbol().chars().next()).collect();
        Self { buffer, cells, server_count: simulation.view().node_count() }
    }

    /// The index of the cell at which a server's card begins, after its bracket.
    pub fn card_start(&self, slot: usize) -> usize {
        self.index_of(&self.cards()[slot])
    }

    fn index_of(&self, card: &Card) -> usize {
        usize::from(card.area.y * self.buffer.area.width + card.area.x + 1)
    }

    fn cards(&self) -> Vec<Card> {
        let rows: Vec<_> =
            self.cells.chunks(self.buffer.area.width.into()).map(<[_]>::to_vec).collect();
        cards_in(&rows, self.server_count).unwrap_or_else(|| panic!("{}", text(&self.buffer)))
    }

    /// Checks that each group has one region, and that there is no other. Returns the group of each cell.
    pub fn regions(&self, partition: &[usize]) -> Vec<Option<usize>> {
        let width = usize::from(self.buffer.area.width);
        // A wall that passed behind a card would let the fill through.
        let is_open = |cell: usize| !is_line(self.cells[cell]);
        let seats: Vec<_> = self.cards().iter().map(|card| self.index_of(card)).collect();
        let neighbours = |cell: usize| {
            let beside = [cell.wrapping_sub(1), cell + 1]
                .into_iter()
                .filter(move |it| it / width == cell / width);
            beside
                .chain([cell.wrapping_sub(width), cell + width])
                .filter(|it| *it < self.cells.len())
        };
        let mut regions = vec![None; self.cells.len()];
        for (slot, &group) in partition.iter().enumerate() {
            let is_first = !partition[..slot].contains(&group);
            let expected = if is_first { None } else { Some(group) };
            assert_eq!(regions[seats[slot]], expected, "{partition:?}\n{}", text(&self.buffer));
            let mut pending = vec![seats[slot]];
            // Bounded: each cell is filled once.
            while let Some(cell) = pending.pop() {
                if regions[cell].is_none() && is_open(cell) {
                    regions[cell] = Some(group);
                    pending.extend(neighbours(cell));
                }
            }
        }
        // Lines are a whole cell thick here, so they can enclose slivers. A region has a cell that touches no line.
        let is_stray = |cell: usize| {
            regions[cell].is_none()
                && is_open(cell)
                && neighbours(cell).filter(|it| is_open(*it)).count() == 4
        };
        assert!(!(0..regions.len()).any(is_stray), "an empty region in\n{}", text(&self.buffer));
        regions
    }
}

#[test]
fn every_partition_of_up_to_nine_servers_has_one_region_per_group() {
    let all: Vec<_> = (1..=9).flat_map(partitions).collect();
    assert_eq!(all.len(), 26_442, "the sum of the Bell numbers");
    for partition in all {
        Picture::of(&split(&partition), AREAS[0], false).regions(&partition);
    }
}

#[test]
fn at_every_size_messages_stay_in_the_region_of_their_group() {
    let shapes = (2..=9).flat_map(partitions).filter(|it| it.len() <= 5 || is_contiguous(it));
    for (number, partition) in shapes.enumerate() {
        let is_ascii = number % 3 == 0;
        let quiet = split(&partition);
        let regions = AREAS.map(|area| Picture::of(&quiet, area, is_ascii).regions(&partition));
        for group in 0..group_count(&partition) {
            let mut busy = quiet.clone();
            // Every link within the group gets a message with a long trail. A single server's messages are all lost.
            let members = names(&partition, group);
            let wait = if members.contains(' ') { "; tick 9" } else { "" };
            run(&mut busy, &format!("set delay 10; elect {members}{wait}"));
            for (area, regions) in AREAS.into_iter().zip(&regions) {
                let picture = Picture::of(&busy, area, is_ascii);
                for (index, (&cell, region)) in picture.cells.iter().zip(regions).enumerate() {
                    let is_message = is_line(cell) || cell == '✗';
                    let is_elsewhere = region.is_some_and(|region| region != group);
                    assert!(
                        !(is_message && is_elsewhere),
                        "{members}: cell {index} of {area:?} in\n{}",
                        text(&picture.buffer)
                    );
                }
            }
        }
    }
}

#[test]
fn servers_change_places_only_if_their_groups_require_it() {
    let seats = |partition: &[usize]| {
        let picture = Picture::of(&split(partition), AREAS[0], false);
        (0..partition.len()).map(|slot| picture.card_start(slot)).collect::<Vec<_>>()
    };
    for partition in partitions(6) {
        assert_eq!(seats(&partition) == seats(&[0; 6]), is_contiguous(&partition), "{partition:?}");
    }
}

#[test]
fn servers_glide_to_their_group_unless_motion_is_off() {
    for (keys, glides) in [("", true), ("Z", false)] {
        let mut window = LiveWindow::of(after(5, "tick 20").without_colors().app);
        window.press(keys).press(":split 13|245\r").run_for(SECOND);
        let row_of_s3 = |frame| text(frame).lines().position(|line| line.contains("[● s3"));
        let mut rows: Vec<_> =
            window.0.device.frames.iter().filter_map(|(_, it)| row_of_s3(it)).collect();
        rows.dedup();
        assert!(if glides { rows.len() > 3 } else { rows.len() == 2 }, "{rows:?}");
        assert_eq!(window.0.wait(), None, "the window sleeps afterwards");
    }
}

#[test]
fn a_cut_within_a_group_is_marked_on_its_link() {
    let marks = |line| after(5, line).sized(120, 40).shown().matches('╳').count();
    assert_eq!(marks("split 13|245; cut s2 s5"), marks("split 13|245") + 2);
}

#[test]
fn a_wall_has_crosses_only_without_colours() {
    let mut window = after(5, "split 12|345");
    window.misses("╳");
    assert_eq!(window.without_colors().shown().matches('╳').count(), 2);
}

#[test]
fn no_wall_is_drawn_while_a_message_will_still_cross_it() {
    let mut window = after(3, "elect s1; lose s1->*; lose *->s1").without_colors();
    // At first each of the four directions has its own cross. The two walls have one each.
    assert_eq!(window.shown().matches('╳').count(), 4);
    assert_eq!(window.line("tick 3").shown().matches('╳').count(), 2);
}

#[test]
fn one_or_two_servers_sit_in_the_middle() {
    for partition in [&[0][..], &[0, 0]] {
        let card = Picture::of(&split(partition), (29, 13), false).cards()[0].area;
        assert!(card.x.abs_diff(29 - card.right()) <= 1, "{card}");
    }
}

#[test]
fn counts_in_network_say_what_they_count() {
    let mut window = after(5, "elect s1; tick; step").sized(120, 30);
    window.sees("2 of 5 votes").sees("▮▮▯ 2 votes").sees("─ 3 in flight");
    window.keys("Esc").sees("─ 3 in flight");
}
