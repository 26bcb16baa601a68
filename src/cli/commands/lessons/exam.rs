//! A practice problem on paper: a sheet with blanks, and its key.
//!
//! A student sees all questions at once, so the sheet shows only the logs that each question needs. The other servers'
//! logs could show how the repair in another question ends.

use super::question::{print_blank, print_choices, print_question};
use super::state_table;
use crate::cli::output::Output;
use crate::cli::wrap::paragraph;
use crate::raft::ids::NodeSet;
use crate::session::OpenPlay;
use crate::session::Simulation;
use crate::sim::cluster::{Cluster, ClusterView, NodeView};
use crate::sim::play::pointing::{pointed_servers, without_pointing};
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::sim::play::{Instruction, Play, Question};

/// Whether a question cannot be answered without its choices.
fn needs_choices(question: &Question) -> bool {
    question.text.to_lowercase().contains("which of these")
}

/// Prints everything below the title.
pub fn print_sheet(play: Play, out: &mut Output) {
    if let Some(about) = &play.about {
        out.line("");
        paragraph("", about, out);
    }
    let start = Cluster::new(play.setup.clone());
    print_start(start.view(), out);
    let mut number = 0;
    for_each_instruction(play, |instruction, now| {
        let Instruction::Ask(question) = instruction else { return };
        number += 1;
        print_question(number, question, out);
        print_changes(question, start.view(), now, out);
        if needs_choices(question) {
            print_choices(question, out);
        } else {
            print_blank("Answer", out);
        }
        print_blank("Because", out);
    });
}

/// Runs a play, and calls `visit` with each instruction and the cluster after it.
fn for_each_instruction(play: Play, mut visit: impl FnMut(&Instruction, ClusterView<'_>)) {
    let mut simulation = Simulation::open(OpenPlay::new("", play));
    while simulation.queue_next_statement() {
        simulation.run_until_idle();
        let Some((open_play, statements_done)) = simulation.play() else { break };
        visit(&open_play.play.statements[statements_done - 1].what, simulation.view());
    }
}

/// Prints the changed logs of the servers that a question points at. A teacher's own question may point at none, and
/// then gets every server that has changed in any way.
fn print_changes(
    question: &Question,
    start: ClusterView<'_>,
    now: ClusterView<'_>,
    out: &mut Output,
) {
    let pointed = pointed_servers(&question.text, now.node_count());
    let state = |node: NodeView<'_>| (node.role(), node.hard_state().term, node.commit_index());
    let has_changed = |node: &NodeView<'_>| {
        start.node(node.id()).is_none_or(|old| {
            old.log().last() != node.log().last()
                || (pointed.is_empty() && state(old) != state(*node))
        })
    };
    let changed: NodeSet = now.nodes().filter(has_changed).map(NodeView::id).collect();
    let shown = if pointed.is_empty() { changed } else { changed.intersection(pointed) };
    if !shown.is_empty() {
        print_table(
            "The cluster has run on. For this question only, use this state:",
            now,
            shown,
            out,
        );
    } else if !changed.is_empty() {
        let nodes = now.nodes().filter(|node| pointed.contains(node.id()));
        let sentences = nodes.map(|node| {
            format!(
                " {} is in term {}, and still has its starting log.",
                node.id(),
                node.hard_state().term
            )
        });
        paragraph(
            "     ",
            &format!("The cluster has run on.{}", sentences.collect::<Vec<_>>().concat()),
            out,
        );
    }
}

fn print_start(view: ClusterView<'_>, out: &mut Output) {
    print_table("The starting logs:", view, view.nodes().map(NodeView::id).collect(), out);
}

fn print_table(heading: &str, view: ClusterView<'_>, servers: NodeSet, out: &mut Output) {
    out.line("");
    paragraph("     ", heading, out);
    for line in state_table::lines_of_terms(view, servers) {
        out.line(&line);
    }
}

/// Prints everything below the summary: each question with its answer and its common mistakes, and then a list of the
/// answers.
pub fn print_key(play: Play, out: &mut Output) {
    let start = Cluster::new(play.setup.clone());
    print_start(start.view(), out);
    let mut answers = Vec::new();
    for_each_instruction(play, |instruction, now| match instruction {
        Instruction::Ask(question) => {
            let answer = choice_text(question, question.right);
            print_question(answers.len() + 1, question, out);
            print_changes(question, start.view(), now, out);
            paragraph("     Answer: ", &answer, out);
            print_mistakes(question, out);
            answers.push(answer);
        }
        Instruction::Answer(_) => {
            let text = instruction.words().map_or("", |text| text);
            paragraph("     Explanation: ", &without_pointing(text), out);
        }
        _ => {}
    });
    out.line("");
    out.line("Answers:");
    for (number, answer) in (1..).zip(answers) {
        paragraph(&format!("{number:>3}  "), &answer, out);
    }
}

fn print_mistakes(question: &Question, out: &mut Output) {
    for (index, choice) in
        question.choices.iter().enumerate().filter(|(index, _)| *index != question.right)
    {
        paragraph("     Wrong: ", &choice_text(question, index), out);
        if let Some(reply) = &choice.reply {
            paragraph("            ", reply, out);
        }
    }
}

/// A choice has its letter only if the sheet shows one.
fn choice_text(question: &Question, index: usize) -> String {
    let text = &question.choices[index].text;
    if needs_choices(question) {
        format!("{} ({text})", ANSWER_LETTERS[index])
    } else {
        text.to_string()
    }
}
