//! Writes a deck of slides: one HTML file that loads nothing.
//!
//! A slide is a picture, and the same contents as text. The text is for small screens, zoom, search and screen readers.

use super::print;
use super::svg::{DefaultColors, Picture, bidi, pixel_size, svg, xml_text};
use crate::raft::text::checksum;
use crate::session::slide_show::PageCounter;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::Line;
use std::fmt::Write;

const STYLE: &str = include_str!("style.css");
const SCRIPT: &str = include_str!("script.js");
const TABLE_HEAD: &str = "<tr><th>server</th><th>role</th><th>term</th><th>log</th></tr>";
const BUTTONS: &str = "<nav hidden><button>Previous</button><button>Next</button></nav>";

/// All its texts must be free of control characters.
pub(crate) struct Slide {
    /// Its first row is the status line.
    pub(crate) frame: Buffer,
    /// Without a counter, the first paragraph is the heading.
    pub(crate) counter: Option<PageCounter>,
    pub(crate) paragraphs: Vec<Line<'static>>,
    /// The lines in each server's cells: its name, role, term and log.
    pub(crate) table: Vec<[Vec<String>; 4]>,
    /// What else the picture shows, such as the stores and the state of the network.
    pub(crate) facts: Vec<String>,
}

pub(crate) struct Deck {
    colors: DefaultColors,
    /// The HTML of the slides after the title.
    slides: String,
    /// The area of the first of those, which gives the printed pages their shape.
    area: Option<Rect>,
}

impl Deck {
    pub(crate) fn new(colors: DefaultColors) -> Self {
        Self { colors, slides: String::new(), area: None }
    }

    pub(crate) fn push(&mut self, slide: Slide) {
        self.area.get_or_insert(slide.frame.area);
        self.slides += &section(slide, self.colors);
    }

    pub(crate) fn into_html(self, title_slide: Slide, title: &str) -> String {
        let [width, height] = pixel_size(self.area.unwrap_or(title_slide.frame.area));
        let DefaultColors { ink, ground } = self.colors;
        let html = format!(
            "<!DOCTYPE html>\n<!-- {blank} -->\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             <link rel=\"icon\" href=\"data:,\">\n<title>{title}</title>\n\
             <style>\nhtml {{ background: {ground}; color: {ink}; --shape: {width} / {height} }}\n\
             @page {{ size: {width}px {height}px; margin: 0 }}\n{STYLE}</style>\n\
             <main aria-live=\"polite\">\n{first}{slides}</main>\n{BUTTONS}\n<script>\n{SCRIPT}</script>\n</html>\n",
            blank = checksum::BLANK,
            title = xml_text(title),
            first = section(title_slide, self.colors),
            slides = self.slides,
        );
        checksum::fill_in(&html, checksum::SLIDES)
    }
}

/// The picture is an image, because inline SVGs would share their colour classes.
fn section(slide: Slide, colors: DefaultColors) -> String {
    let Slide { frame, counter, paragraphs, table, facts } = slide;
    let mut paragraphs = paragraphs.iter().filter(|line| line.width() > 0).map(paragraph);
    let (id, mut text) = match &counter {
        Some(counter) => (counter.number.as_str(), format!("<h2>{counter}</h2>")),
        None => ("0", format!("<h1>{}</h1>", paragraphs.next().unwrap_or_default())),
    };
    text.extend(paragraphs.map(|paragraph| format!("<p>{paragraph}</p>")));
    let rows: String = table.into_iter().map(table_row).collect();
    let items: Vec<_> = facts.iter().map(|it| bidi::xml_commands(it)).collect();
    let list = if items.is_empty() {
        String::new()
    } else {
        format!("<ul><li>{}</li></ul>", items.join("</li><li>"))
    };
    let is_styled = false;
    let status = print::line(&frame, 0, is_styled);
    let status = xml_text(&status.split_whitespace().collect::<Vec<_>>().join(" "));
    let url = data_url(&svg(&[Picture { frame, tenths: 0 }], colors));
    format!(
        "<section id=\"{id}\"><div>{text}<table>{TABLE_HEAD}{rows}</table>{list}</div>\
         <img alt=\"The servers and their logs at {status}\" src='{url}'></section>\n"
    )
}

fn paragraph(line: &Line<'_>) -> String {
    let text = line.to_string();
    let html = bidi::xml_phrase(text.trim());
    let is_bold = line.style.add_modifier.contains(Modifier::BOLD);
    if is_bold { format!("<b>{html}</b>") } else { html }
}

fn table_row(cells: [Vec<String>; 4]) -> String {
    let [server, role, term, log] = cells.map(|lines| {
        lines.iter().map(|it| bidi::xml_commands(it)).collect::<Vec<_>>().join("<br>")
    });
    format!("<tr><th scope=\"row\">{server}</th><td>{role}</td><td>{term}</td><td>{log}</td></tr>")
}

/// A URL for an attribute in single quotes. It is shorter than with Base64.
fn data_url(svg: &str) -> String {
    let mut url = "data:image/svg+xml,".to_owned();
    for character in svg.chars() {
        if "%#&'<>\n".contains(character) {
            let _ = write!(url, "%{:02X}", u32::from(character));
        } else {
            url.push(character);
        }
    }
    url
}
