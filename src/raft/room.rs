//! Makes spare room in a list before it is needed, and gives it back afterwards. Knows nothing of what lists hold.

/// Less memory than this is not worth a call to the allocator.
const BYTES_MIN: usize = 256;

/// Makes room for one more item, and gives the list back. `push` alone builds an item, makes room and then copies the
/// item there, and a processor waits where it reads in wide words what it has just written in narrow ones. After this,
/// the item is built where it stays.
#[inline(always)]
pub fn with_room<T>(list: &mut Vec<T>) -> &mut Vec<T> {
    // A loop, so that the compiler knows what holds after it.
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

/// Gives back the room that a finished list does not need, unless that is too little to be worth the time.
pub fn trim<T>(list: &mut Vec<T>) {
    if (list.capacity() - list.len()) * size_of::<T>() >= BYTES_MIN {
        list.shrink_to_fit();
    }
}

/// Appends bytes to a list that will keep growing. It grows by `BYTES_MIN` at least, which saves the small reallocations.
#[inline(always)]
pub fn append(list: &mut Vec<u8>, bytes: &[u8]) {
    if list.capacity() - list.len() < bytes.len() {
        list.reserve(bytes.len().max(BYTES_MIN));
    }
    list.extend_from_slice(bytes);
}
