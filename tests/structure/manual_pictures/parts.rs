//! The diagram of the parts in `inside.md`. Its arrows come from the imports in `src`.

use super::check_both_themes;
use crate::structure::layers::imports_from;
use granary::tui::toolkit::svg::DefaultColors;
use granary::tui::toolkit::theme::Palette;
use std::fmt::Write;

struct Part {
    folder: &'static str,
    purpose: &'static str,
    /// The centre of its box, in pixels.
    x: i32,
    y: i32,
}

const PARTS: [Part; 7] = [
    Part { folder: "cli", purpose: "the command line", x: 320, y: 46 },
    Part { folder: "tui", purpose: "the window", x: 165, y: 136 },
    Part { folder: "serve", purpose: "a server process, for Redis clients", x: 475, y: 136 },
    Part { folder: "judge", purpose: "checks traces of other Rafts", x: 165, y: 226 },
    Part { folder: "session", purpose: "time travel, lessons and saving", x: 475, y: 226 },
    Part { folder: "sim", purpose: "cluster, plays, checks and searches", x: 320, y: 316 },
    Part { folder: "raft", purpose: "the protocol, its log and the store", x: 320, y: 406 },
];
const BOX_WIDTH: i32 = 280;
const BOX_HEIGHT: i32 = 52;
const CAPTION: &str =
    "A part may use every part that its arrows lead to, directly or through others.";

/// The pairs of a part and a part that it uses, leaving out those that follow from two other arrows.
fn arrows() -> Vec<(&'static Part, &'static Part)> {
    let uses = |user: &Part, used: &Part| {
        user.folder != used.folder && imports_from(user.folder, used.folder)
    };
    let mut arrows = Vec::new();
    for user in &PARTS {
        let direct: Vec<_> = PARTS.iter().filter(|used| uses(user, used)).collect();
        for used in &direct {
            if !direct.iter().any(|between| uses(between, used)) {
                arrows.push((user, *used));
            }
        }
    }
    arrows
}

fn draw(arrows: &[(&Part, &Part)], palette: Palette) -> String {
    let DefaultColors { ink, ground } = DefaultColors::of(palette);
    let (fill, line) =
        if palette == Palette::Light { ("#eef4fb", "#2462a8") } else { ("#1c2533", "#79b0f0") };
    let mut body = String::new();
    for (user, used) in arrows {
        // A slanting arrow leaves and enters off centre, so that no two arrowheads meet.
        let shift = (used.x - user.x).signum() * BOX_WIDTH / 5;
        let (start_x, start_y) = (user.x + shift, user.y + BOX_HEIGHT / 2);
        let (end_x, end_y) = (used.x - shift, used.y - BOX_HEIGHT / 2 - 2);
        let _ = writeln!(
            body,
            r#"<path d="M{start_x} {start_y}L{end_x} {end_y}" stroke="{line}" stroke-width="1.5" marker-end="url(#head)"/>"#
        );
    }
    for Part { folder, purpose, x, y } in PARTS {
        let (left, top) = (x - BOX_WIDTH / 2, y - BOX_HEIGHT / 2);
        let _ = writeln!(
            body,
            r#"<rect x="{left}" y="{top}" width="{BOX_WIDTH}" height="{BOX_HEIGHT}" rx="6" fill="{fill}" stroke="{line}"/>
<text x="{x}" y="{y}" dy="-4" font-weight="700">src/{folder}</text><text x="{x}" y="{y}" dy="15">{purpose}</text>"#
        );
    }
    format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 480" width="640" height="480" font-family="sans-serif" font-size="14" text-anchor="middle" fill="{ink}">
<marker id="head" refX="6" refY="3" markerWidth="6" markerHeight="6" orient="auto"><path d="M0 0L6 3L0 6z" fill="{line}"/></marker>
<rect width="100%" height="100%" rx="6" fill="{ground}"/>
{body}<text x="320" y="462">{CAPTION}</text>
</svg>
"#
    )
}

#[test]
fn the_diagram_shows_which_part_uses_which() {
    let page = include_str!("../../../assets/manual/inside.md");
    let (_, section) = page.split_once("\n## Parts\n").expect("the page has the heading");
    let (section, _) = section.split_once("\n## ").expect("another section follows");
    let rows = section.lines().filter_map(|line| line.strip_prefix("| `src/")?.split_once('`'));
    let table: Vec<_> = rows.map(|(folder, _)| folder).collect();
    assert_eq!(table.len(), PARTS.len());
    let row_of = |part: &Part| {
        table.iter().position(|folder| *folder == part.folder).expect("the table has the part")
    };
    let arrows = arrows();
    for (user, used) in &arrows {
        assert!(
            used.y > user.y,
            "the arrow from {} to {} must point down",
            user.folder,
            used.folder
        );
        assert!(row_of(used) < row_of(user), "the table must list {} first", used.folder);
    }
    check_both_themes("parts", |palette| draw(&arrows, palette));
}
