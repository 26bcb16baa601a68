//! Capacity helpers for `Vec`s on hot paths.

/// Less memory than this is not worth a call to the allocator.
const TRIM_BYTES_MIN: usize = 256;

/// Reserves capacity for one more item, so that the following `push` builds the item in place. A plain `push` builds it
/// on the stack and then copies it, which causes store-forwarding stalls. This saves about a tenth of the instructions
/// of an idle tick.
#[inline(always)]
pub fn with_spare<T>(list: &mut Vec<T>) -> &mut Vec<T> {
    // A loop, so that the compiler can prove that there is capacity afterwards.
    while list.len() == list.capacity() {
        grow(list);
    }
    list
}

#[cold]
#[inline(never)]
fn grow<T>(list: &mut Vec<T>) {
    list.reserve(1);
}

/// Releases the spare capacity of a finished list, unless there is too little to be worth the time.
pub fn trim<T>(list: &mut Vec<T>) {
    if (list.capacity() - list.len()) * size_of::<T>() >= TRIM_BYTES_MIN {
        list.shrink_to_fit();
    }
}
