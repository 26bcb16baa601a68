//! Small file systems for servers, on which a test can fill the disk.

use super::cluster::Cluster;
use crate::support::environment::{clean_command, temp_folder};
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::{Child, Stdio};
use tempfile::TempDir;

pub const NO_UNSHARE: &str = "`unshare`, or no right to mount with it";

/// A small file system in memory. Any user may mount one in a namespace of their own, and reach it through `/proc`.
pub struct SmallDisk {
    /// The disk exists for as long as this process does.
    holder: Child,
    pub path: PathBuf,
    _mount_point: TempDir,
}

impl SmallDisk {
    /// Puts a server's folder on a new disk. `None`: this system allows no such namespaces.
    pub fn under(cluster: &Cluster, server: usize, size: &str) -> Option<Self> {
        let script = format!("mount -t tmpfs -o size={size},nr_inodes=64 tmpfs \"$0\"");
        let disk = Self::mount(&["--map-root-user"], &script, NO_UNSHARE)?;
        disk.link(cluster, server);
        Some(disk)
    }

    /// Puts each of the first `servers` on a disk of its own.
    pub fn under_each(cluster: &Cluster, servers: usize, size: &str) -> Option<Vec<Self>> {
        (1..=servers).map(|server| Self::under(cluster, server, size)).collect()
    }

    /// Like [`Self::under`], for an ext4 disk that reserves half of its blocks for root. Only root can mount it.
    pub fn half_reserved_under(cluster: &Cluster, server: usize, size: &str) -> Option<Self> {
        let script = format!(
            "PATH=$PATH:/usr/sbin:/sbin && truncate -s {size} \"$0/image\" && mkfs.ext4 -q -m 50 \"$0/image\" && \
             mount -o loop \"$0/image\" \"$0\" && rmdir \"$0/lost+found\""
        );
        let disk = Self::mount(&[], &script, "`mkfs.ext4`, or no right to mount its image")?;
        disk.link(cluster, server);
        Some(disk)
    }

    /// Runs a script that mounts a disk at `$0`. If that fails, reports the test as left out for want of `missing`.
    fn mount(options: &[&str], script: &str, missing: &str) -> Option<Self> {
        let mount_point = temp_folder();
        let script = format!("{script} && echo mounted && exec cat");
        let mut command = clean_command("unshare");
        command.args(options).args(["--mount", "sh", "-c", &script]).arg(mount_point.path());
        let Ok(holder) = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn() else {
            left_out(missing);
            return None;
        };
        let path = format!("/proc/{}/root{}", holder.id(), mount_point.path().display()).into();
        let mut disk = Self { holder, path, _mount_point: mount_point };
        let output = disk.holder.stdout.take().expect("it is piped");
        if BufReader::new(output).lines().next().is_none() {
            left_out(missing);
            return None;
        }
        Some(disk)
    }

    /// Makes the disk a server's folder. If the server has a folder already, its files are moved to the disk.
    fn link(&self, cluster: &Cluster, server: usize) {
        let folder = cluster.folder(server);
        if folder.exists() {
            let mut command = clean_command("sh");
            command.args(["-c", "cp \"$0\"/* \"$1\" && rm -r \"$0\""]).arg(&folder).arg(&self.path);
            assert!(command.output_or_timeout().expect("the shell runs").status.success());
        }
        fs::create_dir_all(cluster.data_dir()).expect("a folder can be made");
        symlink(&self.path, folder).expect("a link can be made");
    }

    /// Writes a file that will be deleted later. Returns whether the disk had room for all of it.
    ///
    /// Another process writes it, because a process that another test forks would inherit our descriptor for a moment.
    /// Deleting the file would then free no space.
    pub fn write(&self, name: &str, bytes: usize) -> bool {
        let mut command = clean_command("sh");
        command
            .args(["-c", &format!("head -c {bytes} /dev/zero > \"$0\"")])
            .arg(self.path.join(name));
        command.output_or_timeout().expect("the shell runs").status.success()
    }

    /// Takes all the room that is left.
    pub fn fill(&self) {
        assert!(!self.write("filler", 1 << 30), "the disk is small");
    }

    /// Takes all inodes, so that files can still grow, but creating one fails as on a full disk. Returns the folder to
    /// delete when the fault should end.
    pub fn forbid_new_files(&self) -> PathBuf {
        let folder = self.path.join("inodes");
        fs::create_dir(&folder).expect("a folder can be made");
        let has_failed = (0..64).any(|name| File::create(folder.join(name.to_string())).is_err());
        assert!(has_failed);
        folder
    }

    pub fn fill_except(&self, bytes: usize) {
        assert!(self.write("spared", bytes));
        self.fill();
        fs::remove_file(self.path.join("spared")).expect("it can be deleted");
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}
