//! Formats sizes for messages to the operator.

/// Formats a size, such as `512 bytes`, `37 KiB` or `1024 MiB`.
pub fn size_text(bytes: u64) -> String {
    match bytes {
        ..10_240 => format!("{bytes} bytes"),
        10_240..10_485_760 => format!("{} KiB", bytes >> 10),
        _ => format!("{} MiB", bytes >> 20),
    }
}
