//! The colours in which real terminals show a cell, and their contrast.

use granary::tui::toolkit::svg::indexed_colors;
use ratatui::style::{Color, Modifier, Style};
use std::sync::LazyLock;

pub type Rgb = [u8; 3];

#[derive(Clone, Copy)]
pub struct Terminal {
    pub name: &'static str,
    pub foreground: &'static str,
    pub background: &'static str,
    /// The sixteen ANSI colours.
    ansi: &'static str,
}

pub const XTERM: Terminal = Terminal {
    name: "xterm",
    foreground: "000000",
    background: "ffffff",
    ansi: "000000 cd0000 00cd00 cdcd00 0000ee cd00cd 00cdcd e5e5e5 7f7f7f ff0000 00ff00 ffff00 5c5cff ff00ff 00ffff ffffff",
};

/// Default colours, read from screenshots of the terminals in Debian 12.
pub const TERMINALS: [Terminal; 8] = [
    XTERM,
    Terminal { name: "xterm -rv", foreground: "ffffff", background: "000000", ..XTERM },
    Terminal {
        name: "PuTTY",
        foreground: "bbbbbb",
        background: "000000",
        ansi: "000000 bb0000 00bb00 bbbb00 0000bb bb00bb 00bbbb bbbbbb 555555 ff5555 55ff55 ffff55 5555ff ff55ff 55ffff ffffff",
    },
    Terminal {
        name: "urxvt",
        foreground: "000000",
        background: "ffffff",
        ansi: "000000 cd0000 00cd00 cdcd00 0000cd cd00cd 00cdcd e5e5e5 4d4d4d ff0000 00ff00 ffff00 0000ff ff00ff 00ffff ffffff",
    },
    Terminal {
        name: "Xfce",
        foreground: "ffffff",
        background: "000000",
        ansi: "000000 aa0000 00aa00 aa5500 0000aa aa00aa 00aaaa aaaaaa 555555 ff5555 55ff55 ffff55 5555ff ff55ff 55ffff ffffff",
    },
    Terminal {
        name: "Konsole",
        foreground: "fcfcfc",
        background: "232627",
        ansi: "232627 ed1515 11d116 f67400 1d99f3 9b59b6 1abc9c fcfcfc 7f8c8d c0392b 1cdc9a fdbc4b 3daee9 8e44ad 16a085 ffffff",
    },
    Terminal {
        name: "kitty",
        foreground: "dddddd",
        background: "000000",
        ansi: "000000 cc0403 19cb00 cecb00 0d73cc cb1ed1 0dcdcd dddddd 767676 f2201f 23fd00 fffd00 1a8fff fd28ff 14ffff ffffff",
    },
    Terminal {
        name: "Alacritty",
        foreground: "c5c8c6",
        background: "1d1f21",
        ansi: "1d1f21 cc6666 b5bd68 f0c674 81a2be b294bb 8abeb7 c5c8c6 666666 d54e53 b9ca4a e7c547 7aa6da c397d8 70c0b1 eaeaea",
    },
];

#[rustfmt::skip]
const ANSI: [Color; 16] = [
    Color::Black, Color::Red, Color::Green, Color::Yellow, Color::Blue, Color::Magenta, Color::Cyan, Color::Gray,
    Color::DarkGray, Color::LightRed, Color::LightGreen, Color::LightYellow, Color::LightBlue, Color::LightMagenta,
    Color::LightCyan, Color::White,
];

impl Terminal {
    pub fn with_colors(
        self,
        name: &'static str,
        foreground: &'static str,
        background: &'static str,
    ) -> Self {
        Self { name, foreground, background, ..self }
    }

    /// The contrast of text in this style, whether or not the terminal shows bold as bright.
    pub fn text_contrast(&self, style: Style) -> f64 {
        let has = |modifier| style.add_modifier.contains(modifier);
        let color = style.fg.unwrap_or_default();
        let bright = match ANSI.iter().position(|ansi| *ansi == color) {
            Some(index) if has(Modifier::BOLD) => ANSI[index | 8],
            _ => color,
        };
        let [normal, bright] = [color, bright].map(|color| {
            let mut text = self.resolve(color, self.foreground);
            let mut fill = self.resolve(style.bg.unwrap_or_default(), self.background);
            if has(Modifier::REVERSED) {
                std::mem::swap(&mut text, &mut fill);
            }
            if has(Modifier::DIM) {
                // A third of the way to the background.
                text =
                    [0, 1, 2].map(|channel| text[channel] - text[channel] / 3 + fill[channel] / 3);
            }
            contrast(text, fill)
        });
        normal.min(bright)
    }

    /// The contrast between a fill and the terminal's background.
    pub fn fill_contrast(&self, fill: Color) -> f64 {
        contrast(self.resolve(fill, self.background), rgb(self.background))
    }

    fn resolve(&self, color: Color, default: &str) -> Rgb {
        static INDEXED: LazyLock<Vec<Rgb>> =
            LazyLock::new(|| indexed_colors().split('#').skip(1).map(rgb).collect());
        match color {
            Color::Indexed(index) => INDEXED[usize::from(index)],
            Color::Rgb(red, green, blue) => [red, green, blue],
            _ => {
                let named = ANSI.iter().zip(self.ansi.split(' ')).find(|(ansi, _)| **ansi == color);
                rgb(named.map_or(default, |(_, hex)| hex))
            }
        }
    }
}

pub fn rgb(hex: &str) -> Rgb {
    [0, 2, 4]
        .map(|start| u8::from_str_radix(&hex[start..start + 2], 16).expect("it is hexadecimal"))
}

/// The contrast ratio, as WCAG defines it.
fn contrast(first: Rgb, second: Rgb) -> f64 {
    let [first, second] = [first, second].map(|color| {
        let [red, green, blue] = color.map(|channel| {
            let value = f64::from(channel) / 255.0;
            if value <= 0.04045 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
        });
        0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05
    });
    first.max(second) / first.min(second)
}
