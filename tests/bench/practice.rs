//! Benchmark of generating the first thousand practice problems. Prints the median time of one, with the least and the
//! most, as `name value unit  min= max= n=`.
//!
//! Run it with `cargo bench --profile release --bench practice`.

mod figures;

use figures::{cpu_seconds, report};
use granary::session::course::practice::Problem;
use std::hint::black_box;

fn main() {
    let milliseconds = |number: u64| {
        let problem = Problem::with_name(&format!("practice {number}")).expect("it is a problem");
        let start = cpu_seconds();
        black_box(problem.text());
        (cpu_seconds() - start) * 1000.0
    };
    report("practice/generate", "ms", 2, &(1..=1000).map(milliseconds).collect::<Vec<_>>());
}
