//! Helpers for the benchmarks: CPU time, and the output format `name value unit  min= max= n=`.

/// This thread's CPU time, in seconds.
#[cfg(unix)]
pub fn cpu_seconds() -> f64 {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ThreadCPUTime);
    std::time::Duration::try_from(time).expect("CPU time is not negative").as_secs_f64()
}

/// Real time, in seconds, because reading a thread's CPU time on Windows needs unsafe code.
#[cfg(not(unix))]
pub fn cpu_seconds() -> f64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map_or(0.0, |since| since.as_secs_f64())
}

/// Prints the median, minimum and maximum of `figures`.
pub fn report(name: &str, unit: &str, decimals: usize, figures: &[f64]) {
    let mut figures = figures.to_vec();
    figures.sort_by(f64::total_cmp);
    let (min, max, n) = (figures[0], figures[figures.len() - 1], figures.len());
    println!(
        "{name} {:.decimals$} {unit}  min={min:.decimals$} max={max:.decimals$} n={n}",
        figures[n / 2]
    );
}
