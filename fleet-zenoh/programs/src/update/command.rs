//! A command from the robot's settings. It runs without a shell.

use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use super::at;

/// Bytes that are read from the end of the output.
const TAIL: u64 = 1_024;

pub(super) struct Hook {
    /// Never empty.
    pub(super) words: Vec<String>,
    pub(super) timeout: Duration,
    /// Where the output goes. Unlike a pipe, a file outlives a robot that the command restarts.
    pub(super) log: PathBuf,
}

impl Hook {
    /// Replaces the placeholders, runs the command, and returns the last line that it printed.
    pub(super) fn run(&self, values: &[(&str, &str)]) -> Result<String, String> {
        let fill = |word: &String| {
            values
                .iter()
                .fold(word.clone(), |word, (name, value)| word.replace(name, value))
        };
        let (program, errors) = (
            PathBuf::from(fill(&self.words[0])),
            self.log.with_extension("err"),
        );
        let mut command = Command::new(&program);
        command
            .args(self.words[1..].iter().map(fill))
            .stdin(Stdio::null());
        command.stdout(File::create(&self.log).map_err(at(&self.log))?);
        command.stderr(File::create(&errors).map_err(at(&errors))?);
        // Ctrl-C must not interrupt an installation.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let name = Path::new(program.file_name().unwrap_or_default());
        match command
            .spawn()
            .and_then(|child| self.wait(child))
            .map_err(at(name))?
        {
            Some(status) if status.success() => Ok(last_line(&self.log)),
            Some(status) => Err(at(name)(format!("{status}: {}", last_line(&errors)))),
            None => Err(at(name)("did not end within update.timeout")),
        }
    }

    fn wait(&self, mut child: Child) -> std::io::Result<Option<ExitStatus>> {
        let began = Instant::now();
        while began.elapsed() < self.timeout {
            if let Some(status) = child.try_wait()? {
                return Ok(Some(status));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        // The robot returns to work, so the children of a script must not go on installing.
        #[cfg(unix)]
        let _ = nix::sys::signal::killpg(
            nix::unistd::Pid::from_raw(child.id().cast_signed()),
            nix::sys::signal::SIGKILL,
        );
        child.kill()?;
        child.wait().map(|_| None)
    }
}

fn last_line(path: &Path) -> String {
    let mut bytes = Vec::new();
    // Output that cannot be read counts as empty.
    let _ = File::open(path).and_then(|mut file| {
        file.seek(SeekFrom::Start(fs::metadata(path)?.len().saturating_sub(TAIL)))?;
        file.take(TAIL).read_to_end(&mut bytes)
    });
    String::from_utf8_lossy(&bytes)
        .trim()
        .lines()
        .last()
        .unwrap_or_default()
        .to_owned()
}
