//! Help on `fuzz`: its profiles, faults, liveness goals and coverage counters, from the tables of `crate::sim::fuzz`.

use super::schema;
use crate::cli::wrap::{definition, wrapped};
use crate::raft::storage::DISK_FLAWS;
use crate::sim::fuzz::{FAULTS, GOALS, MARKS, PROFILES};

const NAME_COLUMNS: usize = 26;

pub fn page() -> String {
    let intro = "Each seed chooses a cluster, its settings and its kinds of faults. While the faults last, \
                 every step is checked against the invariants. Then the faults end for a random majority but not for the other \
                 servers, and that majority must make progress. Each finding is shortened and saved as a play. A seed's \
                 outcome depends on nothing but the seed and these options, so ranges of seeds can be shared out. The \
                 exit code is 0 if nothing was found, and 1 after a finding. It is also 1 if a run ran out of memory, or if \
                 the profile `long` or `soak` left a coverage counter at zero. It is 130 if the search was interrupted before any finding.";
    let mut lines = wrapped("", intro);
    let profiles = PROFILES.iter().map(|row| {
        let sentence = format!("{} {} ticks with faults.", row.sentence, row.ticks);
        (row.word, sentence)
    });
    push_table("The profiles:", profiles, &mut lines);
    lines.push(String::new());
    lines.push(
        "`granary-tui help faults` lists the faults, goals, counters and flaws of disks.\n"
            .to_owned(),
    );
    lines.push(schema::fuzz_page());
    lines.join("\n")
}

pub fn faults_page() -> String {
    let mut lines = vec!["What happens in the random runs of `granary-tui fuzz`.".to_owned()];
    let faults = FAULTS.iter().map(|row| (row.word, row.sentence.to_owned()));
    push_table("The faults and clients:", faults, &mut lines);
    let goals = GOALS.iter().map(|row| (row.word, row.sentence.to_owned()));
    push_table("What the majority must do:", goals, &mut lines);
    let marks = MARKS.iter().map(|row| (row.word, row.sentence.to_owned()));
    push_table("What is counted:", marks, &mut lines);
    let flaws = DISK_FLAWS.iter().map(|row| (row.word, row.sentence.to_owned()));
    push_table("The flaws of disks:", flaws, &mut lines);
    lines.join("\n") + "\n"
}

fn push_table<'a>(
    heading: &str,
    rows: impl Iterator<Item = (&'a str, String)>,
    lines: &mut Vec<String>,
) {
    lines.push(String::new());
    lines.push(heading.to_owned());
    for (word, sentence) in rows {
        definition(word, NAME_COLUMNS, &sentence, lines);
    }
}
