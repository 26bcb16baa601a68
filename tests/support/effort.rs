//! Short and long forms of the random and exhaustive tests. `GRANARY_LONG=1` selects the long ones.

/// The size of a test: its number of seeds, runs or states.
pub fn short_or_long<T>(short: T, long: T) -> T {
    if is_long() { long } else { short }
}

pub fn is_long() -> bool {
    std::env::var_os("GRANARY_LONG").is_some()
}
