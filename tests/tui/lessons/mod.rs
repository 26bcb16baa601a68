//! Lessons and challenges: questions, tasks, solutions and hand-ins.

mod choices;
mod clicks;
mod detours;
mod giveaways;
mod hand_ins;
mod hints;
mod list;
mod playthrough;
mod practice;
mod questions;
mod results;
mod several_goals;
mod solutions;
mod task_conditions;
mod tasks;
