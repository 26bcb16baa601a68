//! Imitates other systems and failing disks, by replacing functions of the C library in a child process.

use super::cli::Folder;
use super::environment::{clean_command, inherited};
use super::left_out::{is_installed, left_out};
use super::process::OutputOrTimeout;

const NAME: &str = "preload.so";

/// A shared library in a temporary folder.
pub struct Preload {
    _folder: Folder,
    search_path: String,
}

impl Preload {
    /// Compiles C source. Returns `None` if the calling test has to be left out.
    pub fn build(source: &str) -> Option<Self> {
        if !cfg!(all(target_os = "linux", not(target_feature = "crt-static"))) {
            left_out("LD_PRELOAD");
            return None;
        }
        if !is_installed("cc") {
            return None;
        }
        let folder = Folder::with(&[("preload.c", source.as_bytes())]);
        let mut compiler = clean_command("cc");
        compiler.args(["-shared", "-fPIC", "preload.c", "-o", NAME]).current_dir(folder.path(""));
        let output = compiler.output_or_timeout().expect("the compiler starts");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let mut folders = vec![folder.path_string("")];
        folders.extend(inherited(&["LD_LIBRARY_PATH"]).map(|(_, path)| path.display().to_string()));
        Some(Self { _folder: folder, search_path: folders.join(":") })
    }

    /// The variables that load the library. Its folder is given separately, because `LD_PRELOAD` is split at spaces.
    pub fn variables(&self) -> [(&str, &str); 2] {
        [("LD_PRELOAD", NAME), ("LD_LIBRARY_PATH", &self.search_path)]
    }
}
