//! The lecturer's guide to each built-in lecture: how to present it, and what to say at each minute.

/// The part that all lectures share. `NAME` stands for the lecture's name, and the line `PLAN` for its plan.
const GUIDE: &str = include_str!("../../../../assets/lectures/guide.txt");

/// Each lecture's name and plan, in the order of the course.
const PLANS: [(&str, &str); 2] = [
    (FIRST, include_str!("../../../../assets/lectures/lecture.txt")),
    ("lecture-2", include_str!("../../../../assets/lectures/lecture-2.txt")),
];

pub const FIRST: &str = "lecture";

/// Returns `None` if no built-in lecture has this name.
pub fn text(name: &str) -> Option<String> {
    let (_, plan) = PLANS.iter().find(|(lecture, _)| *lecture == name)?;
    Some(GUIDE.replace("NAME", name).replace("PLAN\n", &format!("{plan}\n")))
}
