//! What the programs have in common: how they are told to stop, and what can be written on their command lines.

pub(crate) mod parallel;
mod values;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub use parallel::{cores, in_parallel};
pub use values::{fading, seconds, topology};

/// The layout of a program's help. Its examples come first, but they are given as `after_help`, because that is what
/// man pages include.
pub(crate) const EXAMPLES_FIRST: &str = "{about}{after-help}\n\n{usage-heading} {usage}\n\n{all-args}";

/// Colours for plots that people with any sight tell apart (Okabe & Ito 2008), as red, green and blue.
pub const COLOURS: [[u8; 3]; 7] = [
    [0, 114, 178],
    [213, 94, 0],
    [0, 158, 115],
    [204, 121, 167],
    [230, 159, 0],
    [86, 180, 233],
    [110, 110, 110],
];

/// Prints a line as `println!` does, but does not panic if the reader has gone, as `head` does. Control characters
/// from files are spelt out.
macro_rules! outln {
    ($($text:tt)*) => {{
        use std::io::Write as _;
        if let Err(error) = writeln!(std::io::stdout(), "{}", fleet_files::text::printable(&format!($($text)*))) && error.kind() != std::io::ErrorKind::BrokenPipe {
            $crate::program::errln!("error: the output cannot be written: {error}");
            std::process::exit(1);
        }
    }};
}

/// The same for `eprintln!`.
macro_rules! errln {
    ($($text:tt)*) => {{
        use std::io::Write as _;
        let _ = writeln!(std::io::stderr(), "{}", fleet_files::text::printable(&format!($($text)*)));
    }};
}
pub(crate) use {errln, outln};

/// A flag that becomes true on SIGINT, SIGTERM and SIGHUP. A second signal does not wait for the end of what takes long:
/// it ends the program at once, with 130.
///
/// # Errors
/// If the system lets nobody listen.
pub fn stop_on_signal() -> Result<Arc<AtomicBool>, ctrlc::Error> {
    let stop = Arc::new(AtomicBool::new(false));
    let seen = stop.clone();
    ctrlc::set_handler(move || {
        if seen.swap(true, Ordering::Relaxed) {
            std::process::exit(130);
        }
    })?;
    Ok(stop)
}

/// Whether a file can be written to `path`, which `option` names, before an hour is spent on it.
///
/// # Errors
/// Why not, in words that name both.
pub fn check_writable(option: &str, path: &Path) -> Result<(), String> {
    let folder = path
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty())
        .unwrap_or(Path::new("."));
    let refuse = |why: String| Err(format!("{option} {}: {why}", path.display()));
    if path.as_os_str().is_empty() {
        refuse("names no file".into())
    } else if path.is_dir() {
        refuse("is a folder: name a file in it".into())
    } else if !folder.is_dir() {
        refuse(format!("there is no folder {}", folder.display()))
    } else {
        Ok(())
    }
}
