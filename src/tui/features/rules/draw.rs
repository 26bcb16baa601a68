//! Rule list: every rule with its section and description, whether it is on, and the play that shows why it exists.

use crate::raft::node::rules::Rule;
use crate::raft::node::{RULES, RuleName};
use crate::tui::state::{Mode, Pane, Ui};
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::words::guarded;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Rules,
    name: "Rules",
    modes: &[Mode::Of(Pane::Rules), Mode::List, Mode::Everywhere],
    sheet: Some(sheet),
    texts: Some(|_| lines().map(ListLine::searchable_text).collect()),
    ..PANE_DEFAULTS
};

/// The rules that a first lecture on Raft covers, in that order.
const BASIC_RULES: [RuleName; 7] = [
    RuleName::OneVotePerTerm,
    RuleName::Majority,
    RuleName::NewerTermStepsDown,
    RuleName::CandidateUpToDate,
    RuleName::ConflictReplaced,
    RuleName::CommitOwnTermOnly,
    RuleName::AnswerWhenCommitted,
];

#[derive(Clone, Copy)]
enum ListLine {
    Heading(&'static str),
    Rule(&'static Rule),
}

impl ListLine {
    fn searchable_text(self) -> String {
        match self {
            Self::Heading(_) => String::new(),
            Self::Rule(rule) => format!("{} {} {}", rule.word, rule.brief, rule.sentence),
        }
    }
}

/// Every rule, starting with [`BASIC_RULES`].
fn lines() -> impl Iterator<Item = ListLine> {
    let basic_rules = BASIC_RULES.iter().map(|name| name.row());
    let other_rules = RULES.iter().filter(|rule| !BASIC_RULES.contains(&rule.name));
    std::iter::once(ListLine::Heading("Begin with these"))
        .chain(basic_rules.map(ListLine::Rule))
        .chain([ListLine::Heading("All others")])
        .chain(other_rules.map(ListLine::Rule))
}

/// The line of the first rule that satisfies a predicate.
pub(super) fn find_line(predicate: impl Fn(&Rule) -> bool) -> Option<usize> {
    lines().position(|line| matches!(line, ListLine::Rule(rule) if predicate(rule)))
}

fn sheet(view: &View<'_>) -> Sheet {
    let rules = view.cluster.rules();
    let rows = lines().map(|line| match line {
        ListLine::Heading(heading) => SheetRow::Group(heading.to_owned()),
        ListLine::Rule(rule) => rule_row(view, rule, rules.is_on(rule.name)),
    });
    let total = RULES.len();
    let caption = match rules.off().count() {
        0 => format!("all {total} are on"),
        1 => format!("1 of {total} is off"),
        off_count => format!("{off_count} of {total} are off"),
    };
    let description = selected_rule(view.ui).map_or(String::new(), |rule| description(rule.row()));
    Sheet {
        caption,
        rows: rows.collect(),
        description: Some(description),
        ..Sheet::titled("Rules")
    }
}

/// The rule under the cursor, if the rule list is open.
pub(super) fn selected_rule(ui: &Ui) -> Option<RuleName> {
    if ui.top_pane() != Some(Pane::Rules) {
        return None;
    }
    match lines().nth(ui.pane_scroll(Pane::Rules).cursor)? {
        ListLine::Heading(_) => None,
        ListLine::Rule(rule) => Some(rule.name),
    }
}

/// Whether the rule under the cursor is off.
pub(crate) fn is_off(view: &View<'_>) -> bool {
    selected_rule(view.ui).is_some_and(|rule| !view.cluster.rules().is_on(rule))
}

pub(super) fn play_name(rule: RuleName) -> String {
    format!("rules/{rule}")
}

fn rule_row(view: &View<'_>, rule: &Rule, is_on: bool) -> SheetRow {
    let signs = view.theme.signs;
    SheetRow::Item {
        sign: if is_on { signs.yes } else { signs.no }.to_string(),
        name: rule.brief.to_owned(),
        remark: if is_on { String::new() } else { "off".to_owned() },
        is_wrong: !is_on,
    }
}

fn description(rule: &Rule) -> String {
    let Rule { word, source, sentence, .. } = rule;
    format!("{word} ({source}): {sentence} It protects this guarantee: {}.", guarded(rule))
}
