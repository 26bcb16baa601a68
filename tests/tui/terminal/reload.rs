//! Reloading the open play when its file is saved, in the ways that editors save.

use crate::support::cli::Folder;
use crate::support::look::{ClockState, shows_tick};
use crate::support::pty::{PROGRAM, Pty};
use std::fs;

const FILE: &str = "Größe 2.play";
const PLAY: &str = "title \"Trees\"\ncluster 3\nnote \"Ash.\"\nelect s2\nsettle\nnote \"Birch.\"\n\
                    submit Oak=7\nsettle\nnote \"Cedar.\"\n";

struct EditedPlay {
    pty: Pty,
    folder: Folder,
}

fn start(folder: &Folder, words: &[&str]) -> Pty {
    let state = folder.path_string("state");
    let mut pty =
        Pty::open_with(120, 30, &[&[PROGRAM], words].concat(), &[("XDG_STATE_HOME", &state)]);
    pty.wait_for_window();
    pty
}

impl EditedPlay {
    fn open(play: &str, options: &[&str]) -> Self {
        let folder = Folder::with(&[(FILE, play.as_bytes())]);
        Self { pty: start(&folder, &[&[&*folder.path_string(FILE)], options].concat()), folder }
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

    /// Waits for a frame at `tick` that has all of `texts`.
    fn sees_at(&mut self, tick: u64, texts: &[&str]) -> &mut Self {
        self.pty.wait_for_frame_where(&format!("tick {tick} with {texts:?}"), |shown| {
            shows_tick(shown, tick) && texts.iter().all(|text| shown.contains(text))
        });
        self
    }

    /// Quits, and resumes with `--last`.
    fn resumed(mut self) -> Self {
        self.press("\x03");
        assert_eq!(self.pty.end().code, 0);
        let mut pty = start(&self.folder, &["--last"]);
        pty.wait_for_clock(ClockState::Paused);
        Self { pty, folder: self.folder }
    }
}

#[test]
fn the_play_stays_at_the_same_text_or_the_nearest_earlier_one() {
    let mut editor = EditedPlay::at_birch();
    let mut play = PLAY.replace("elect", "note \"Alder.\"\nelect").replace("Cedar", "Cherry");
    editor.save(&play).sees(&["Birch.", "3 of 4", "reloaded Größe 2.play"]);
    play = play.replace("Birch", "Beech").replace("note \"Ash.\"", "");
    editor.save(&play).sees(&["Beech.", "2 of 3"]);
    editor.save(&play.replace("note \"Beech.\"", "")).sees(&["Alder.", "1 of 2"]);
}

#[test]
fn textbook_applies_to_each_version_of_the_play_and_to_a_new_cluster() {
    let mut editor = EditedPlay::open(PLAY, &["--textbook", "--at", "line 7"]);
    editor.sees(&["Figure 2"]).save(&PLAY.replace("Birch", "Beech")).sees(&["Beech.", "Figure 2"]);
    editor.press(":new 7\r").sees(&["a new Figure 2 cluster"]);
}

#[test]
fn every_way_of_saving_is_noticed() {
    let mut editor = EditedPlay::at_birch();
    let (path, draft) = (editor.folder.path(FILE), editor.folder.path("draft"));
    let modified = path.metadata().and_then(|file| file.modified()).expect("it has a time");
    fs::write(&draft, PLAY.replace("Birch", "Beech")).expect("there is room for a file");
    fs::File::open(&draft).and_then(|file| file.set_modified(modified)).expect("it is ours");
    fs::rename(&draft, &path).expect("it is ours");
    editor.sees(&["Beech."]).save("").sees(&["Beech.", "missing, empty"]);
    let from_windows = format!("\u{feff}{}", PLAY.replace('\n', "\r\n"));
    editor.save(&from_windows).sees(&["Birch.", " reloaded Größe"]);
    fs::remove_file(&path).expect("it is ours");
    editor.sees(&["Birch.", "missing, empty"]).save(&PLAY.replace("Birch", "Box")).sees(&["Box."]);
}

#[test]
fn an_error_is_shown_with_its_line_and_the_place_is_kept() {
    let mut editor = EditedPlay::at_birch();
    let edited = PLAY.replace("Birch", "Beech");
    editor
        .save(&edited.replace("elect", "elct"))
        .sees(&["not reloaded: Größe 2.play:4:1:", "Birch."]);
    editor.save(&edited.replace("elect", "expect leader")).sees(&[
        "line 4: ",
        "`expect leader s2` fails",
        "Beech.",
    ]);
}

#[test]
fn a_user_who_has_acted_is_asked_and_keeps_their_run() {
    let mut editor = EditedPlay::at_birch();
    editor.press(":tick 17\r").sees_at(17, &[]);
    editor.save(&PLAY.replace("Birch", "Beech")).sees_at(17, &["type :reload"]);
    editor.press(":reload\r").sees_at(0, &["Beech."]);
    editor.press("NNu").sees_at(17, &[]).press("R").sees_at(0, &["type :reload"]);
}

#[test]
fn a_play_from_the_prompt_reloads_in_the_presenter_view_and_spares_a_typed_line() {
    let folder = Folder::with(&[(FILE, PLAY.as_bytes())]);
    let line = format!(":open {}\r", folder.path_string("Größe 2"));
    let mut editor = EditedPlay { pty: start(&folder, &[]), folder };
    editor
        .press(&line)
        .sees(&["Press n"])
        .press("nV")
        .sees(&["1 of 3"])
        .press(":cra")
        .sees(&[":cra"]);
    // Give the window time to reload, which it must not do yet. Any longer pause works too.
    editor.save(&PLAY.replace("Ash", "Aspen")).pty.read_for(std::time::Duration::from_secs(1));
    editor.press("sh").sees(&[":crash"]).press("\x1b").sees(&["Aspen.", "reloaded"]);
    assert!(
        !editor.pty.shown().contains(ClockState::Paused.label()),
        "it still presents:\n{}",
        editor.pty.shown()
    );
}

#[test]
fn a_question_stays_open_and_a_guess_is_kept() {
    let play = "ask \"Who leads?\" | \"s1\" \"No votes.\" | *\"Nobody\"\nanswer \"Not yet.\"\n";
    let mut editor = EditedPlay::open(play, &["--at", "line 2"]);
    let play = play.replace("Who leads", "Who rules");
    editor.save(&play).sees(&["Who rules?", "Nobody"]);
    // A question that has only just appeared ignores answers. Any longer pause works too.
    editor.pty.read_for(std::time::Duration::from_secs(1));
    editor.press("a").sees(&["No votes."]);
    editor.save(&play.replace("Not yet", "Soon")).sees(&["reloaded", "No votes."]);
}

#[test]
fn a_recording_keeps_its_page_and_a_play_without_texts_its_end() {
    let recording = format!("# Saved by granary-tui: what was done\n{PLAY}");
    let mut editor =
        EditedPlay::open(&recording.replace("note \"Ash.\"", "crash s3\nnote \"Ash.\""), &[]);
    editor.press("n").sees(&["Ash."]);
    editor.save(&recording.replace("note \"Ash.\"", "crash s3\nnote \"Aspen.\"")).sees(&["Aspen."]);
    EditedPlay::open("tick 3\n", &["--at", "end"]).save("tick 3\ntick 4\n").sees_at(7, &[]);
}

#[test]
fn saving_onto_the_open_file_does_not_reload_it() {
    let mut editor = EditedPlay::at_birch();
    let path = editor.folder.path_string(FILE);
    editor.press(&format!(":save {path}\r")).sees(&["already exists"]);
    editor.press(&format!("\x15{path}\r")).sees(&["saved as"]);
    // Give the window time to reload, which it must not do. Any longer pause works too.
    editor.pty.read_for(std::time::Duration::from_secs(1));
    editor.sees(&["saved as", "2 of 3"]).save(&PLAY.replace("Birch", "Beech")).sees(&["Beech."]);
}

#[test]
fn all_versions_share_one_session_which_resumes_the_latest() {
    for (keys, old, new) in [("", "Birch", "Beech"), ("N", "Ash", "Aspen")] {
        let mut editor = EditedPlay::at_birch();
        editor.save(&PLAY.replace("Trees", "Woods")).sees(&["Woods"]).press(keys).sees(&[old]);
        editor.save(&PLAY.replace(old, new)).sees(&[new]);
        let mut editor = editor.resumed();
        editor.sees(&[new]);
        assert_eq!(editor.folder.path("state/granary").read_dir().expect("it exists").count(), 1);
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_window_sleeps_again_once_it_has_left_the_file() {
    let mut editor = EditedPlay::at_birch();
    editor.press(":open figure-7\r").sees(&["Figure 7"]);
    super::assert_sleeps_then_quit(editor.pty);
    super::assert_sleeps_then_quit(Pty::opened(&["figure-7"]));
}

#[test]
fn the_header_marks_an_old_version_until_it_is_replaced() {
    let mut editor = EditedPlay::at_birch();
    editor.save("elct s1").sees(&["not reloaded"]).press("n").sees(&["Cedar.", "OLD VERSION"]);
    editor.save(&PLAY.replace("Cedar", "Cherry")).sees(&["Cherry."]);
    assert!(!editor.pty.shown().contains("OLD VERSION"));
    editor.press(":tick 17\r").sees_at(17, &[]).save(PLAY).sees(&["type :reload"]);
    editor.press(":tick\r").sees_at(18, &["OLD VERSION"]);
}

#[test]
fn the_place_outlasts_a_half_written_file_until_the_user_moves() {
    let up_to = |word| PLAY.split_once(word).expect("the play has it").0;
    let mut editor = EditedPlay::open(PLAY, &["--at", "end"]);
    editor.save(up_to("elect")).sees(&["Ash.", "1 of 1"]);
    editor.save(up_to("submit")).sees(&["Birch.", "2 of 2"]);
    editor.save(&PLAY.replace("Cedar", "Cherry")).sees(&["Cherry.", "3 of 3"]);
    editor.save(up_to("submit")).sees(&["Birch.", "2 of 2"]).press("N").sees(&["Ash."]);
    editor.save(PLAY).sees(&["Ash.", "1 of 3"]);

    let mut editor = EditedPlay::open("tick 3\ntick 4\ntick 5\n", &["--at", "line 3"]);
    editor.sees_at(7, &[]).save("tick 3\n").sees_at(3, &[]);
    editor.save("tick 3\ntick 4\ntick 5\n").sees_at(7, &[]);
}
