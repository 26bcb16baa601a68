//! Writes frames as a deck of slides: one HTML file that loads nothing.

use super::svg::{DefaultColors, Picture, pixel_size, svg, xml_text};
use crate::raft::text::checksum;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::fmt::Write;

const STYLE: &str = include_str!("style.css");
const SCRIPT: &str = include_str!("script.js");

pub(crate) struct Deck {
    colors: DefaultColors,
    /// The HTML of each slide.
    slides: Vec<String>,
    /// The first frame's area, which gives the printed pages their shape.
    area: Option<Rect>,
}

impl Deck {
    pub(crate) fn new(colors: DefaultColors) -> Self {
        Self { colors, slides: Vec::new(), area: None }
    }

    /// Adds a slide with its alternative text. It is an image, because inline SVGs would share their colour classes.
    pub(crate) fn push(&mut self, frame: Buffer, text: &str) {
        self.area.get_or_insert(frame.area);
        let number = self.slides.len() + 1;
        let text = xml_text(text).replace('"', "&quot;");
        let url = data_url(&svg(&[Picture { frame, tenths: 0 }], self.colors));
        self.slides.push(format!("<img id=\"{number}\" alt=\"{text}\" src='{url}'>\n"));
    }

    pub(crate) fn into_html(self, title: &str) -> String {
        let [width, height] = pixel_size(self.area.unwrap_or_default());
        let html = format!(
            "<!DOCTYPE html>\n<!-- {blank} -->\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             <link rel=\"icon\" href=\"data:,\">\n<title>{title}</title>\n\
             <style>\nhtml {{ background: {ground} }}\n\
             @page {{ size: {width}px {height}px; margin: 0 }}\n{STYLE}</style>\n\
             <main aria-live=\"polite\">\n{slides}</main>\n<script>\n{SCRIPT}</script>\n</html>\n",
            blank = checksum::BLANK,
            title = xml_text(title),
            ground = self.colors.ground,
            slides = self.slides.concat(),
        );
        checksum::fill_in(&html, checksum::SLIDES)
    }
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
