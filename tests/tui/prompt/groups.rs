//! Groups of servers, at `p` and after `:partition`.

use super::{assert_refused, assert_runs, elected};

#[test]
fn every_spelling_gives_the_same_split_at_both_prompts() {
    let spellings = [
        "1,2|3,4,5",
        "12/345",
        "12 345",
        "1,2 3,4,5",
        "s1,s2 s3,s4,s5",
        "{1,2} {3,4,5}",
        "1-2|3-5",
        "1,2",
        "1 2",
        "s1 s2",
        "S2, leader",
        "node 1 and node 2",
        "1 2, 3 4 5",
        "12,345",
        "12-345",
        "[[1, 2], [3, 4, 5]]",
        "s1 s2 vs rest",
    ];
    for groups in spellings {
        for (key, line) in [("p", groups.to_owned()), (":", format!("partition {groups}"))] {
            let mut window = elected(5);
            window.type_at(key, &line).sees("splits the network into s1 s2 | s3 s4 s5");
            window.keys("Enter").sees("split s1,2 │ s3-5");
        }
    }
    assert_runs(":", &[("split 31 24 5; tick 2", "partition s1 s3 | s2 s4 | s5; tick 2")]);
}

#[test]
fn a_split_that_cuts_nothing_or_is_ambiguous_is_refused() {
    assert_refused(
        "p",
        &[
            ("1 2 3 4 5", "at least two groups"),
            ("1-5", "at least two groups"),
            ("1, 2 and 3", "put | between"),
            ("1-s99999999999", "there is no s6"),
            ("heal", "press Esc, then H"),
            ("isolate 3", "press Esc, then 3 then i"),
        ],
    );
    assert_refused(":", &[("partition s1 s2 s3 s4 s5", "at least two groups")]);
}

#[test]
fn the_example_fits_the_size_of_the_cluster() {
    elected(3).keys("p").sees("such as 1|23:");
    elected(8).keys("p 9 Enter").sees("there is no s9: type groups such as 1234|5678");
    elected(1).keys("p 1 Enter").sees("no link to cut");
}
