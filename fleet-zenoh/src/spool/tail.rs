//! What is added to a file of lines, as items.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

use flate2::Crc;
use fleet_files::durable::numbered;

use super::disk::{Item, SpoolError};
use super::forward::Forwarder;
use super::name::{Name, NameError};
use super::pack::PART;

/// Bytes by which a file is known: its first line, or as much of it.
const HEAD: usize = 4_096;
/// Older files `<name>.1`, `<name>.2` and so on that are looked at.
const OLDER: u32 = 8;
/// Items of one look.
const ITEMS: usize = 64;

/// Puts the lines that are added to a file into a spool: whole lines, in order, each once.
///
/// The name of an item says what it contains: `<label>-<file>-<from>-<to>`. `<file>` is the checksum of the file's
/// first line. The item has the bytes from `<from>` to before `<to>`. Because an item is on disk whole or not at all,
/// no line is lost or put twice if the process ends. If the spool drops items, the names of the rest show the gap.
///
/// If the file is renamed to `<name>.1`, the tail reads it to its end before it begins the new file. The same holds for
/// `<name>.2` to `<name>.8`. A file that became shorter, or was replaced, is read from its beginning. So after a power
/// failure some lines can come a second time.
///
/// A line without a line end stays in the file until it has one. A line of more than 1 MiB is cut.
#[derive(Debug)]
pub struct Tail {
    path: PathBuf,
    label: Name,
    done: Option<Mark>,
}

/// Up to where it was put, in the file whose first line has this checksum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Mark {
    file: u32,
    to: u64,
}

/// Why [`Tail::put_into`] stopped. Lines that were not put stay in the file, and the next call puts them.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TailError {
    /// The file cannot be read.
    #[error("cannot read {}: {source}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The spool did not keep the lines.
    #[error(transparent)]
    Spool(#[from] SpoolError),
    /// The label is too long for the name of an item. That name also has two byte positions, which grow with the file.
    /// A label of up to 13 bytes always fits.
    #[error("`label` is too long: {0}")]
    Name(#[from] NameError),
}

/// What was added: an item to be.
#[derive(PartialEq, Eq, Debug)]
struct Chunk {
    file: u32,
    from: u64,
    lines: Vec<u8>,
}

/// A file, and the checksum of its first line.
type OpenFile = (File, u32);

impl Tail {
    /// Follows the file `path`, which need not exist yet. `last` is the [last item](super::Spool::last) of the spool:
    /// the tail continues after it. With `None` it begins at the start of the file. Put nothing else into this spool.
    pub fn new(path: &Path, label: Name, last: Option<&Item>) -> Self {
        let done = last.and_then(|item| Mark::read(item.name(), &label));
        Tail {
            path: path.to_owned(),
            label,
            done,
        }
    }

    /// Puts the lines that were added since the last call into the spool of `forwarder`, up to 64 MiB. Returns the
    /// number of new items.
    ///
    /// # Errors
    /// If the file cannot be read, or the spool does not keep the lines.
    pub fn put_into(&mut self, forwarder: &Forwarder) -> Result<usize, TailError> {
        for done in 0..ITEMS {
            let next = self.next().map_err(|source| TailError::File {
                path: self.path.clone(),
                source,
            })?;
            let Some(chunk) = next else { return Ok(done) };
            let to = chunk.from + chunk.lines.len() as u64;
            let Chunk { file, from, lines } = chunk;
            forwarder.put(&format!("{}-{file:08x}-{from}-{to}", self.label).parse()?, &lines)?;
            self.done = Some(Mark { file, to });
        }
        Ok(ITEMS)
    }

    /// The next lines to put.
    fn next(&self) -> io::Result<Option<Chunk>> {
        let mut newer: Option<OpenFile> = None;
        for number in 0..=OLDER {
            let Some((mut file, is)) = open(&numbered(&self.path, number))? else {
                continue;
            };
            match self.done {
                Some(done) if done.file == is && done.to <= file.metadata()?.len() => {
                    let more = chunk(&mut file, is, done.to)?;
                    // It was opened before this one: there is none in between, even if files were renamed meanwhile.
                    return match (more, newer) {
                        (None, Some((mut newer, is))) => chunk(&mut newer, is, 0),
                        (more, _) => Ok(more),
                    };
                }
                _ => newer = Some((file, is)),
            }
        }
        match open(&self.path)? {
            Some((mut file, is)) => chunk(&mut file, is, 0),
            None => Ok(None),
        }
    }
}

impl Mark {
    fn read(name: &str, label: &Name) -> Option<Self> {
        let rest = name.strip_prefix(label.as_str())?.strip_prefix('-')?;
        let mut parts = rest.splitn(3, '-');
        let file = u32::from_str_radix(parts.next()?, 16).ok()?;
        let (_, to) = (parts.next()?, parts.next()?);
        Some(Mark {
            file,
            to: to.parse().ok()?,
        })
    }
}

/// None if it is not there, or has no line yet.
fn open(path: &Path) -> io::Result<Option<OpenFile>> {
    let mut file = match File::open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        file => file?,
    };
    let mut head = Vec::new();
    (&mut file).take(HEAD as u64).read_to_end(&mut head)?;
    let end = head.iter().position(|byte| *byte == b'\n').map(|at| at + 1);
    let Some(end) = end.or((head.len() == HEAD).then_some(HEAD)) else {
        return Ok(None);
    };
    let mut crc = Crc::new();
    crc.update(&head[..end]);
    Ok(Some((file, crc.sum())))
}

/// The whole lines after `from`, as many as make an item. A line that is longer than that is cut.
fn chunk(file: &mut File, is: u32, from: u64) -> io::Result<Option<Chunk>> {
    file.seek(SeekFrom::Start(from))?;
    let mut lines = Vec::new();
    file.take(PART as u64).read_to_end(&mut lines)?;
    match lines.iter().rposition(|byte| *byte == b'\n') {
        Some(at) => lines.truncate(at + 1),
        None if lines.len() < PART => lines.clear(),
        None => {}
    }
    Ok((!lines.is_empty()).then_some(Chunk {
        file: is,
        from,
        lines,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn how_far_it_came_is_read_from_a_name() {
        let label: Name = "robot-log".parse().unwrap();
        let mark = Mark::read("robot-log-00c0ffee-12-345", &label);
        assert_eq!(
            mark,
            Some(Mark {
                file: 0x00c0_ffee,
                to: 345
            })
        );
        for name in [
            "robot-log",
            "robot-log-00c0ffee-12",
            "audit-00c0ffee-12-345",
            "robot-log-x-1-2",
        ] {
            assert_eq!(Mark::read(name, &label), None, "{name}");
        }
    }
}
