//! The figures of the Raft paper on the command line.

use crate::support::cli::run;
use crate::support::look::focused_heading;
use granary::session::course::figures;

#[test]
fn every_figure_opens_by_its_name() {
    for number in 1..=figures::COUNT {
        let ran = run(&["--print", &format!("figure-{number}")]);
        assert!(
            ran.out.contains(&focused_heading(&[&format!("Figure {number}: ")])),
            "{number}: {}{}",
            ran.out,
            ran.err
        );
    }
    assert!(run(&["--print", "Fig. 4"]).out.contains("─ States ─"));
    assert!(run(&["figure", "7", "--print"]).out.contains(&focused_heading(&["Figure 7: "])));
    let ran = run(&["figure-17"]);
    assert!(ran.code == 2 && ran.err.contains("Figures 1 to 16"), "{}", ran.err);
}

#[test]
fn figure_16_is_measured_and_printed_beside_the_papers_numbers() {
    let ran = run(&["figure-16", "--ascii"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert!(ran.out.is_ascii() && ran.out.lines().all(|line| line.len() <= 80), "{}", ran.out);
    assert!(ran.out.lines().count() < 24, "it fits a terminal:\n{}", ran.out);
    let rows = |start: &'static str| ran.out.lines().filter(move |line| line.starts_with(start));
    let median = |start| -> u64 {
        let row = rows(start).next().expect("the timeout is measured");
        row.split_whitespace().nth_back(1).and_then(|word| word.parse().ok()).expect("a median")
    };
    // The sentence about what both show must hold for the numbers above it.
    assert!(rows("150-150").all(|row| row.contains("10 s")), "{}", ran.out);
    assert!(median("150-155") < 2000 && median("150-200") < median("150-155"), "{}", ran.out);
    // No follower times out before half of the shortest timeout has passed, and an election takes a round trip.
    assert!(median("150-300") > 75 + 14 && median("12-24") > 6 + 14, "{}", ran.out);
    let beside = rows("150-155").nth(1).expect("it is compared");
    assert!(beside.contains("287 ms") && beside.contains(&format!(" {} ms", median("150-155"))));
}
