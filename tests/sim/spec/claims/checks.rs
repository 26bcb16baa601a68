//! What the rows show of a consistency check, compared with the servers' logs: the marked entries, the remarks on a
//! rejection, and the leader's `nextIndex`.

use super::super::state::Verdict;
use super::coverage::Coverage;
use super::pane_text::{numbers, numbers_after, remarks_on};
use granary::cluster::{ClusterView, NodeView};
use granary::ids::{Index, NodeId};
use granary::tui::toolkit::picture::placed::{Highlight, Part, Placed};
use granary::tui::toolkit::picture::{Compared, Picture};

pub const MARKED: &str = "compared entry";
pub const MISSING: &str = "remark on a missing entry";
pub const OTHER_TERM: &str = "remark on another term";
pub const NEXT_INDEX: &str = "remark on nextIndex";
pub const HOOK: &str = "hook at nextIndex";
pub const HOOK_AFTER_LOG: &str = "hook after the last entry";

pub fn check(
    picture: &Picture<'_>,
    rows: &Placed,
    cluster: ClusterView<'_>,
    coverage: &mut Coverage,
) -> Verdict {
    let mut judge = Judge { picture, rows, cluster, coverage };
    judge.marks()?;
    cluster.nodes().try_for_each(|node| {
        let remarks = remarks_on(rows, node.id().0);
        let verdict = remarks.lines().try_for_each(|remark| judge.remark(node, remark));
        verdict.map_err(|why| format!("{}: {why}", node.id()))
    })
}

struct Judge<'a> {
    picture: &'a Picture<'a>,
    rows: &'a Placed,
    cluster: ClusterView<'a>,
    coverage: &'a mut Coverage,
}

fn term_at(node: NodeView<'_>, index: u64) -> Option<u64> {
    node.log().term_at(Index(index)).map(|term| term.0)
}

/// The servers of `s1,3-5`.
fn servers_in(names: &str) -> Vec<NodeId> {
    let runs = names.split(',').map(numbers);
    runs.flat_map(|run| run[0]..=run[run.len() - 1]).map(NodeId).collect()
}

impl<'a> Judge<'a> {
    fn node(&self, id: NodeId) -> NodeView<'a> {
        self.cluster.node(id).expect("the rows name only servers that exist")
    }

    /// The `prevLogIndex` and `prevLogTerm` that a follower is said to check.
    fn prev_for(&self, follower: NodeId) -> Result<[u64; 2], String> {
        let compared = self.picture.comparison.as_ref().map(|it| &it.compared);
        let Some(Compared::Append { checks, .. }) = compared else {
            return Err("no append is checked".to_owned());
        };
        let check = checks.iter().find(|it| it.follower == follower).ok_or("it checks nothing")?;
        Ok([check.prev.index.0, check.prev.term.0])
    }

    fn marks(&mut self) -> Verdict {
        let comparison = self.picture.comparison.as_ref();
        for entry in &self.rows.entries {
            let (server, index) = (entry.server, *entry.indexes.end());
            let is_compared = comparison.is_some_and(|it| it.marks.contains(&(server, index)));
            let is_chosen = self
                .picture
                .selection
                .is_some_and(|it| (it.server, it.index) == (server, Some(index)));
            let is_marked = entry.highlight.is_some();
            let is_snapshot = index <= self.node(server).log().base().index;
            let is_right = is_snapshot || is_marked == (is_compared || is_chosen);
            demand!(is_right, "the mark of {server}'s #{index} is wrong");
            if entry.highlight == Some(Highlight::Rejected) {
                let [prev_index, prev_term] = self.prev_for(server)?;
                let differs = entry.term.is_some_and(|term| term.0 != prev_term);
                demand!(index.0 == prev_index && differs, "{server}'s #{index} is not rejected");
            }
            if is_compared {
                self.coverage.judged(MARKED);
            }
        }
        Ok(())
    }

    fn remark(&mut self, node: NodeView<'_>, remark: &str) -> Verdict {
        if let Some(said) = numbers_after(remark, "has no #") {
            let is_missing = node.log().last_index().0 < said[0];
            demand!(is_missing && self.prev_for(node.id())?[0] == said[0], "`{remark}` is false");
            self.coverage.judged(MISSING);
        }
        if remark.contains(", not ") && !remark.contains("deleted") {
            self.other_term(node, remark)?;
        }
        let Some((_, rest)) = remark.split_once("nextIndex for ") else { return Ok(()) };
        let (names, index) = rest.split_once(" is ").expect("it has an index");
        let index = Index(numbers(index)[0]);
        for follower in servers_in(names) {
            let next = node.progress(follower).map(|progress| progress.next_index);
            demand!(next == Some(index), "its nextIndex for {follower} is {next:?}");
        }
        self.coverage.judged(NEXT_INDEX);
        self.hook(node.id(), remark, index)
    }

    /// Judges `s1,2 have term 1 at #4, not 2` and its shorter forms.
    fn other_term(&mut self, node: NodeView<'_>, remark: &str) -> Verdict {
        let (servers, rest) = match remark.split_once(" have ") {
            Some((names, rest)) => (servers_in(names), rest),
            None => (vec![node.id()], remark.split_once("has ").map_or(remark, |(_, it)| it)),
        };
        for server in servers {
            let [index, term] = self.prev_for(server)?;
            let own = term_at(self.node(server), index).ok_or("it has no such entry")?;
            let expected =
                if rest.contains('#') { vec![own, index, term] } else { vec![own, term] };
            demand!(own != term && numbers(rest) == expected, "`{remark}` is false for {server}");
        }
        self.coverage.judged(OTHER_TERM);
        Ok(())
    }

    /// A remark that hangs has its hook at one end. That is below its index, or after the logs.
    fn hook(&mut self, server: NodeId, remark: &str, index: Index) -> Verdict {
        let labels = || self.rows.labels.iter().filter(|it| it.part == Part::Remark(server));
        let words = labels().position(|it| it.text.starts_with("nextIndex for")).expect("a label");
        let is_hook = |text: &str| text.trim().chars().count() == 1 && text.chars().count() == 3;
        let ends = [words.checked_sub(2), Some(words + 2)].into_iter().flatten();
        let hook = ends.filter_map(|end| labels().nth(end)).find(|it| is_hook(&it.text));
        let Some(hook) = hook.filter(|it| remark.contains(&it.text)) else { return Ok(()) };
        let x = hook.area.x + 1;
        if let Some(column) = self.rows.column_of(index) {
            let is_below = (column.x..column.x + column.width).contains(&x);
            demand!(is_below, "the hook is not at #{index}");
            self.coverage.judged(HOOK);
        } else if let Some(last) = self.rows.columns.last().filter(|_| x >= self.rows.logs_x) {
            // Logs that fill the width leave only their last cells.
            let end = (last.x + last.width).min(self.rows.area.right() - 2);
            let is_after = last.indexes.end().0 + 1 == index.0 && x >= end;
            demand!(is_after, "the hook is not after #{}", index.0 - 1);
            self.coverage.judged(HOOK_AFTER_LOG);
        }
        Ok(())
    }
}
