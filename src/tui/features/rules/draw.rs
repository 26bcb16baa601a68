//! Rule list: the optional features, and every rule with its section and description. A tick means that it is in force.

use super::switchable::{FEATURES, Feature};
use crate::raft::node::rules::Rule;
use crate::raft::node::{RULES, RuleName};
use crate::sim::cluster::ClusterView;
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
pub(super) enum ListLine {
    Heading(&'static str),
    Feature(&'static Feature),
    Rule(&'static Rule),
}

impl ListLine {
    fn searchable_text(self) -> String {
        match self {
            Self::Heading(_) => String::new(),
            Self::Feature(feature) => format!("{} {}", feature.brief, feature.description()),
            Self::Rule(rule) => format!("{} {} {}", rule.word, rule.brief, rule.sentence),
        }
    }
}

/// The features, and then every rule, starting with [`BASIC_RULES`].
fn lines() -> impl Iterator<Item = ListLine> {
    let basic_rules = BASIC_RULES.iter().map(|name| name.row());
    let other_rules = RULES.iter().filter(|rule| !BASIC_RULES.contains(&rule.name));
    std::iter::once(ListLine::Heading("Features"))
        .chain(FEATURES.iter().map(ListLine::Feature))
        .chain([ListLine::Heading("Begin with these")])
        .chain(basic_rules.map(ListLine::Rule))
        .chain([ListLine::Heading("All others")])
        .chain(other_rules.map(ListLine::Rule))
}

/// The line of the first rule that satisfies a predicate.
pub(super) fn find_line(predicate: impl Fn(&Rule) -> bool) -> Option<usize> {
    lines().position(|line| matches!(line, ListLine::Rule(rule) if predicate(rule)))
}

fn sheet(view: &View<'_>) -> Sheet {
    let rows = lines().map(|line| match line {
        ListLine::Heading(heading) => SheetRow::Group(heading.to_owned()),
        ListLine::Feature(feature) => feature_row(view, feature),
        ListLine::Rule(rule) => rule_row(view, rule),
    });
    let description = match selected_line(view.ui) {
        Some(ListLine::Feature(feature)) => feature.description(),
        Some(ListLine::Rule(rule)) => description(rule),
        Some(ListLine::Heading(_)) | None => String::new(),
    };
    Sheet {
        caption: caption(view.cluster),
        rows: rows.collect(),
        description: Some(description),
        ..Sheet::titled("Rules")
    }
}

fn caption(cluster: ClusterView<'_>) -> String {
    let total = RULES.len();
    let in_force_count = RULES.iter().filter(|rule| is_in_force(cluster, rule.name)).count();
    match cluster.rules().off().count() {
        _ if in_force_count == total => format!("all {total} are in force"),
        0 => format!("{in_force_count} of {total} in force"),
        off_count => format!("{in_force_count} of {total} in force, {off_count} switched off"),
    }
}

fn is_in_force(cluster: ClusterView<'_>, rule: RuleName) -> bool {
    cluster.rules().is_on(rule) && Feature::missing_for(rule, &cluster.setup().node).is_none()
}

/// The line under the cursor, if the rule list is open.
pub(super) fn selected_line(ui: &Ui) -> Option<ListLine> {
    if ui.top_pane() != Some(Pane::Rules) {
        return None;
    }
    lines().nth(ui.pane_scroll(Pane::Rules).cursor)
}

/// Whether the rule or the setting under the cursor is off.
pub(crate) fn is_off(view: &View<'_>) -> bool {
    match selected_line(view.ui) {
        Some(ListLine::Feature(feature)) => !feature.is_set(&view.cluster.setup().node),
        Some(ListLine::Rule(rule)) => !is_in_force(view.cluster, rule.name),
        Some(ListLine::Heading(_)) | None => false,
    }
}

pub(super) fn play_name(rule: RuleName) -> String {
    format!("rules/{rule}")
}

fn feature_row(view: &View<'_>, feature: &Feature) -> SheetRow {
    let signs = view.theme.signs;
    let settings = &view.cluster.setup().node;
    SheetRow::Item {
        sign: if feature.is_in_force(settings) { signs.yes } else { signs.free }.to_string(),
        name: feature.brief.to_owned(),
        remark: feature.value(settings),
        alert: None,
    }
}

fn rule_row(view: &View<'_>, rule: &Rule) -> SheetRow {
    let signs = view.theme.signs;
    let is_on = view.cluster.rules().is_on(rule.name);
    let (sign, remark) = match Feature::missing_for(rule.name, &view.cluster.setup().node) {
        _ if !is_on => (signs.no, "off".to_owned()),
        Some(feature) => (signs.free, format!("needs {}", feature.name)),
        None => (signs.yes, String::new()),
    };
    SheetRow::Item {
        sign: sign.to_string(),
        name: rule.brief.to_owned(),
        remark,
        alert: (!is_on).then(|| view.theme.warning()),
    }
}

fn description(rule: &Rule) -> String {
    let Rule { word, source, sentence, .. } = rule;
    format!("{word} ({source}): {sentence} It protects this guarantee: {}.", guarded(rule))
}
