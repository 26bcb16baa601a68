//! Reloading the open play when its file is saved, in the ways that editors save.

use crate::support::cli::Folder;
use crate::support::pty::{PROGRAM, Pty};
use std::fs;

const FILE: &str = "Größe 2.play";
const PLAY: &str = "title \"Trees\"\ncluster 3\nnote \"Ash.\"\nelect s2\nsettle\nnote \"Birch.\"\n\
                    submit Oak=7\nsettle\nnote \"Cedar.\"\n";

struct Desk {
    pty: Pty,
    folder: Folder,
}

fn start(folder: &Folder, words: &[&str]) -> Pty {
    let state = folder.word("state");
    let mut pty =
        Pty::open_with(120, 30, &[&[PROGRAM], words].concat(), &[("XDG_STATE_HOME", &state)]);
    pty.wait_for_frame("PAUSED");
    pty
}

impl Desk {
    fn open(play: &str, options: &[&str]) -> Self {
        let folder = Folder::with(&[(FILE, play.as_bytes())]);
        Self { pty: start(&folder, &[&[&*folder.word(FILE)], options].concat()), folder }
    }

    fn at_birch() -> Self {
        Self::open(PLAY, &["--at", "line 7"])
    }

    fn save(&mut self, text: &str) -> &mut Self {
        fs::write(self.folder.path(FILE), text).expect("there is room for a file");
        self
    }

    fn press(&mut self, keys: &str) -> &mut Self {
        self.pty.press(keys);
        self
    }

    fn sees(&mut self, texts: &[&str]) -> &mut Self {
        self.pty.wait_until(&texts.join(", "), |screen| {
            texts.iter().all(|text| screen.contents().contains(text))
        });
        self
    }

    /// Quits, and resumes with `--last`.
    fn resumed(mut self) -> Self {
        self.press("\x03");
        assert_eq!(self.pty.end().code, 0);
        Self { pty: start(&self.folder, &["--last"]), folder: self.folder }
    }
}

#[test]
fn the_play_stays_at_the_same_text_or_the_nearest_earlier_one() {
    let mut desk = Desk::at_birch();
    let mut play = PLAY.replace("elect", "note \"Alder.\"\nelect").replace("Cedar", "Cherry");
    desk.save(&play).sees(&["Birch.", "3 of 4", "reloaded Größe 2.play"]);
    play = play.replace("Birch", "Beech").replace("note \"Ash.\"", "");
    desk.save(&play).sees(&["Beech.", "2 of 3"]);
    desk.save(&play.replace("note \"Beech.\"", "")).sees(&["Alder.", "1 of 2"]);
}

#[test]
fn textbook_applies_to_each_version_of_the_play_and_to_a_new_cluster() {
    let mut desk = Desk::open(PLAY, &["--textbook", "--at", "line 7"]);
    desk.sees(&["Figure 2"]).save(&PLAY.replace("Birch", "Beech")).sees(&["Beech.", "Figure 2"]);
    desk.press(":new 7\r").sees(&["a new Figure 2 cluster"]);
}

#[test]
fn every_way_of_saving_is_noticed() {
    let mut desk = Desk::at_birch();
    let (path, draft) = (desk.folder.path(FILE), desk.folder.path("draft"));
    let modified = path.metadata().and_then(|file| file.modified()).expect("it has a time");
    fs::write(&draft, PLAY.replace("Birch", "Beech")).expect("there is room for a file");
    fs::File::open(&draft).and_then(|file| file.set_modified(modified)).expect("it is ours");
    fs::rename(&draft, &path).expect("it is ours");
    desk.sees(&["Beech."]).save("").sees(&["Beech.", "missing, empty"]);
    let from_windows = format!("\u{feff}{}", PLAY.replace('\n', "\r\n"));
    desk.save(&from_windows).sees(&["Birch.", " reloaded Größe"]);
    fs::remove_file(&path).expect("it is ours");
    desk.sees(&["Birch.", "missing, empty"]).save(&PLAY.replace("Birch", "Box")).sees(&["Box."]);
}

#[test]
fn an_error_is_shown_with_its_line_and_the_place_is_kept() {
    let mut desk = Desk::at_birch();
    let edited = PLAY.replace("Birch", "Beech");
    desk.save(&edited.replace("elect", "elct"))
        .sees(&["not reloaded: Größe 2.play:4:1:", "Birch."]);
    desk.save(&edited.replace("elect", "expect leader")).sees(&[
        "line 4: ",
        "`expect leader s2` fails",
        "Beech.",
    ]);
}

#[test]
fn a_user_who_has_acted_is_asked_and_keeps_their_run() {
    let mut desk = Desk::at_birch();
    desk.press(":tick 17\r").sees(&["tick   17"]);
    desk.save(&PLAY.replace("Birch", "Beech")).sees(&["type :reload", "tick   17"]);
    desk.press(":reload\r").sees(&["Beech.", "tick    0"]);
    desk.press("NNu").sees(&["tick   17"]).press("R").sees(&["tick    0", "type :reload"]);
}

#[test]
fn a_play_from_the_prompt_reloads_in_the_presenter_view_and_spares_a_typed_line() {
    let folder = Folder::with(&[(FILE, PLAY.as_bytes())]);
    let line = format!(":open {}\r", folder.word("Größe 2"));
    let mut desk = Desk { pty: start(&folder, &[]), folder };
    desk.press(&line).sees(&["Press n"]).press("nV:cra").sees(&["1 of 3", ":cra"]);
    desk.save(&PLAY.replace("Ash", "Aspen")).pty.read_for(std::time::Duration::from_secs(1));
    desk.press("sh").sees(&[":crash"]).press("\x1b").sees(&["Aspen.", "reloaded"]);
    assert!(!desk.pty.shown().contains("PAUSED"), "{}", desk.pty.shown());
}

#[test]
fn a_question_stays_open_and_a_guess_is_kept() {
    let play = "ask \"Who leads?\" | \"s1\" \"No votes.\" | *\"Nobody\"\nanswer \"Not yet.\"\n";
    let mut desk = Desk::open(play, &["--at", "line 2"]);
    let play = play.replace("Who leads", "Who rules");
    desk.save(&play).sees(&["Who rules?", "Nobody"]);
    // A question that has only just appeared ignores answers.
    desk.pty.read_for(std::time::Duration::from_secs(1));
    desk.press("a").sees(&["No votes."]);
    desk.save(&play.replace("Not yet", "Soon")).sees(&["reloaded", "No votes."]);
}

#[test]
fn a_recording_keeps_its_page_and_a_play_without_texts_its_end() {
    let recording = format!("# Saved by granary-tui: what was done\n{PLAY}");
    let mut desk = Desk::open(&recording.replace("note \"Ash.\"", "crash s3\nnote \"Ash.\""), &[]);
    desk.press("n").sees(&["Ash."]);
    desk.save(&recording.replace("note \"Ash.\"", "crash s3\nnote \"Aspen.\"")).sees(&["Aspen."]);
    Desk::open("tick 3\n", &["--at", "end"]).save("tick 3\ntick 4\n").sees(&["tick    7"]);
}

#[test]
fn saving_onto_the_open_file_does_not_reload_it() {
    let mut desk = Desk::at_birch();
    let path = desk.folder.word(FILE);
    desk.press(&format!(":save {path}\r")).sees(&["already exists"]);
    desk.press(&format!("\x15{path}\r")).sees(&["saved as"]);
    desk.pty.read_for(std::time::Duration::from_secs(1));
    desk.sees(&["saved as", "2 of 3"]).save(&PLAY.replace("Birch", "Beech")).sees(&["Beech."]);
}

#[test]
fn all_versions_share_one_session_which_resumes_the_latest() {
    for (keys, old, new) in [("", "Birch", "Beech"), ("N", "Ash", "Aspen")] {
        let mut desk = Desk::at_birch();
        desk.save(&PLAY.replace("Trees", "Woods")).sees(&["Woods"]).press(keys).sees(&[old]);
        desk.save(&PLAY.replace(old, new)).sees(&[new]);
        let mut desk = desk.resumed();
        desk.sees(&[new]);
        assert_eq!(desk.folder.path("state/granary").read_dir().expect("it exists").count(), 1);
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_window_sleeps_again_once_it_has_left_the_file() {
    let mut desk = Desk::at_birch();
    desk.press(":open figure-7\r").sees(&["Figure 7"]);
    super::sleeps_and_ends(desk.pty);
    super::sleeps_and_ends(Pty::opened(&["figure-7"]));
}

#[test]
fn the_header_marks_an_old_version_until_it_is_replaced() {
    let mut desk = Desk::at_birch();
    desk.save("elct s1").sees(&["not reloaded"]).press("n").sees(&["Cedar.", "OLD VERSION"]);
    desk.save(&PLAY.replace("Cedar", "Cherry")).sees(&["Cherry."]);
    assert!(!desk.pty.shown().contains("OLD VERSION"));
    desk.press(":tick 17\r").sees(&["tick   17"]).save(PLAY).sees(&["type :reload"]);
    desk.press(":tick\r").sees(&["tick   18", "OLD VERSION"]);
}

#[test]
fn the_place_outlasts_a_half_written_file_until_the_user_moves() {
    let up_to = |word| PLAY.split_once(word).expect("the play has it").0;
    let mut desk = Desk::open(PLAY, &["--at", "end"]);
    desk.save(up_to("elect")).sees(&["Ash.", "1 of 1"]);
    desk.save(up_to("submit")).sees(&["Birch.", "2 of 2"]);
    desk.save(&PLAY.replace("Cedar", "Cherry")).sees(&["Cherry.", "3 of 3"]);
    desk.save(up_to("submit")).sees(&["Birch.", "2 of 2"]).press("N").sees(&["Ash."]);
    desk.save(PLAY).sees(&["Ash.", "1 of 3"]);

    let mut desk = Desk::open("tick 3\ntick 4\ntick 5\n", &["--at", "line 3"]);
    desk.sees(&["tick    7"]).save("tick 3\n").sees(&["tick    3"]);
    desk.save("tick 3\ntick 4\ntick 5\n").sees(&["tick    7"]);
}
