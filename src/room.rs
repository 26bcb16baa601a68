//! Adds to a list without copying.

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
