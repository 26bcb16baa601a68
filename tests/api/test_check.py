"""Lists a small crate, changes it, and looks at what the check says. Each crate goes through the real rustdoc."""

import contextlib
import io
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from check import check, lists_of, main, write_lists
from surface import KNOWN_FORMATS, Surface

RUSTDOC = Path(__file__).resolve().parent / "rustdoc"

RELEASE = """
pub mod log {
    pub struct Entry { pub term: u64 }
    impl Entry { pub fn term(&self) {} }
    #[derive(Clone)] pub struct Index(pub u64);
    impl Index { pub const fn plus<N: Copy>(self, count: N) -> Option<Self> { None } }
    impl Iterator for Index { type Item = u8; fn next(&mut self) -> Option<Self::Item> { None } }
    pub struct Log { pub base: u64, entries: Vec<Entry> }
    impl Log { pub fn cut(&mut self) {} }
    pub enum Role { Follower, Leader { since: u64 } }
    #[non_exhaustive] pub enum Event { Voted(u8) }
    pub trait Host { fn send(&self); fn flush(&self) {} }
    #[doc(hidden)] pub const LIMIT: u8 = 1;
    pub use std::sync::Arc;
}
"""


class CheckTest(unittest.TestCase):
    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)
        write_lists(self.folder, lists_of(self.surface_of(RELEASE), set()))

    def lists(self) -> str:
        return "".join(file.read_text() for file in sorted(self.folder.glob("*.txt")))

    def surface_of(self, source: str) -> Surface:
        (self.folder / "raft.rs").write_text(source)
        subprocess.run([RUSTDOC, "--edition=2024", "--out-dir=.", "raft.rs"], cwd=self.folder, check=True)
        crate = json.loads((self.folder / "raft.json").read_bytes())
        if crate["format_version"] not in KNOWN_FORMATS:
            self.skipTest("the format of rustdoc's JSON is unknown")
        return Surface(crate)

    def run_check(self, source: str, may_add: bool) -> tuple[bool, str]:
        """Whether the check passes, and what it prints."""
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            passes = check(self.surface_of(source), self.folder, may_add)
        return passes, printed.getvalue()

    def changed(self, old: str, new: str) -> str:
        self.assertEqual(RELEASE.count(old), 1)
        return RELEASE.replace(old, new)

    def test_a_break_fails_and_cannot_be_written(self) -> None:
        breaks = [
            ("pub fn cut", "pub fn truncate", "raft::log::Log::cut fn"),
            ("pub const LIMIT", "const LIMIT", "raft::log::LIMIT const"),
            ("pub use std::sync::Arc;", "", "raft::log::Arc type"),
            ("pub base", "base", "raft::log::Log.base field"),
            ("pub fn term", "fn term", "raft::log::Entry::term fn"),
            ("pub term: u64", "pub term: u64, pub index: u64", "raft::log::Entry: +index"),
            ("pub term: u64", "pub term: u64, index: u64", "raft::log::Entry: can no longer be named whole"),
            ("Index(pub u64)", "Index(pub u64, u8)", "raft::log::Index: can no longer be named whole"),
            ("pub enum Role", "#[non_exhaustive] pub enum Role", "raft::log::Role: can no longer be named whole"),
            ("Follower,", "Follower, Candidate,", "raft::log::Role: +Candidate"),
            ("Follower,", "Follower {},", "raft::log::Role::Follower: +struct -unit"),
            ("since: u64", "since: u64, #[doc(hidden)] term: u64", "raft::log::Role::Leader: +term"),
            ("Voted(u8)", "Voted(u8, u8)", "raft::log::Event::Voted: +1"),
            ("fn flush(&self) {}", "fn flush(&self);", "raft::log::Host: +flush"),
            ("cut(&mut self)", "cut(&mut self, at: u64)", "now: method(&mut raft::log::Log, u64)"),
            ("term(&self)", "term(&mut self)", "now: method(&mut raft::log::Entry)"),
            ("send(&self)", "send(&self) -> bool", "now: method(&Self) -> bool"),
            ("Option<Self>", "Option<Entry>", "-> option::Option<raft::log::Entry>"),
            ("N: Copy", "N: Copy + Send", "T0: marker::Copy + marker::Send"),
            ("const fn", "fn", "raft::log::Index::plus const"),
            ("since: u64", "since: u32", "raft::log::Role::Leader.since u64"),
            ("LIMIT: u8", "LIMIT: u16", "raft::log::LIMIT u8"),
            ("std::sync::Arc", "std::rc::Rc as Arc", "now: is rc::Rc"),
            ("#[derive(Clone)]", "", "raft::log::Index implements clone::Clone"),
            ("Vec<Entry>", "std::rc::Rc<Entry>", "raft::log::Log implements marker::Send"),
            ("type Item = u8", "type Item = u16", "iter::Iterator; Item = u8"),
            ("pub trait", "pub enum Vote { Yes } pub trait", "#[non_exhaustive]:\n  raft::log::Vote"),
            ("pub trait", "pub struct Vote(pub u8); pub trait", "#[non_exhaustive]:\n  raft::log::Vote"),
            ("#[non_exhaustive]", "", "#[non_exhaustive]:\n  raft::log::Event"),
        ]
        lists = self.lists()
        for old, new, line in breaks:
            with self.subTest(line):
                passes, printed = self.run_check(self.changed(old, new), may_add=True)
                self.assertFalse(passes)
                self.assertIn(line, printed)
                self.assertEqual(self.lists(), lists)

    def test_an_addition_fails_until_it_is_written(self) -> None:
        source = self.changed("Voted(u8)", "Voted(u8), Won").replace("pub base", "pub last: u64, pub base")
        passes, printed = self.run_check(source, may_add=False)
        self.assertFalse(passes)
        self.assertIn("raft::log::Event::Won variant", printed)
        self.assertIn("raft::log::Log.last field", printed)
        self.assertTrue(self.run_check(source, may_add=True)[0])
        self.assertTrue(self.run_check(source, may_add=False)[0])
        self.assertFalse(self.run_check(RELEASE, may_add=False)[0])

    def test_a_type_that_can_grow_or_a_shorter_path_can_be_added(self) -> None:
        source = RELEASE + "#[non_exhaustive] pub enum Vote { Yes } pub struct Lease(u8); pub use log::Index;"
        for may_add in (True, False):
            passes, printed = self.run_check(source, may_add)
            self.assertTrue(passes, printed)

    def test_a_move_or_a_forwarder_changes_no_line(self) -> None:
        moved = self.changed("pub mod log", "mod room")
        names = "Arc, Entry, Event, Host, Index, LIMIT, Role"
        renamed = moved.replace("struct Log", "struct RaftLog").replace("impl Log", "impl RaftLog")
        forwarder = "fn truncate(&mut self) {} } impl Log { #[doc(hidden)] pub fn cut(&mut self) { self.truncate() }"
        sources = [
            moved + "mod old { pub mod log { pub use crate::room::*; } } #[doc(hidden)] pub use old::*;",
            renamed + f"pub mod log {{ pub use crate::room::{{{names}, RaftLog as Log}}; }}",
            renamed + f"pub mod log {{ pub use crate::room::{{{names}}}; pub type Log = crate::room::RaftLog; }}",
            self.changed("pub fn cut(&mut self) {}", forwarder),
            self.changed("<N: Copy>(self, count: N) -> Option<Self>", "<M>(self, n: M) -> Option<Index> where M: Copy"),
        ]
        for source in sources:
            with self.subTest(source):
                passes, printed = self.run_check(source, may_add=False)
                self.assertTrue(passes, printed)

    def test_an_unknown_format_is_left_out_and_says_so(self) -> None:
        future = self.folder / "future.json"
        future.write_text('{"format_version": 9999}')
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            self.assertEqual(main(future, self.folder), 0)
        self.assertIn("LEFT OUT", printed.getvalue())
