//! Replays a recording from its files. The time grows with the inputs; the memory is that of the node and one file.

use std::io::Write;
use std::mem;
use std::path::Path;

use flate2::write::DeflateDecoder;
use fleet_core::node::{Replay, ReplayError};
use fleet_core::{Config, Euclidean, Event, Travel};
use fleet_encryption::Keys;
use serde::{Deserialize, Serialize};

use super::files::{self, RECORDING};
use super::line::crc;
use super::map::PackedMap;
use super::read::{ReadError, damaged_at, load, unreadable};
use super::recording::{HEAD, MAGIC, MAGIC_OF_FORMAT_2, Record};
use crate::traffic::TrafficTable;

/// How a recording ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Ending {
    /// Without an end mark: the process still runs, was killed, or could not write; or the last file is lost.
    #[default]
    Open,
    /// The process stopped in good order.
    Stopped,
    /// The recording reached its limit, and the process went on.
    Full,
}

/// A run that was read to its end. If it was [`compared`](Self::compared), its replay made the recorded decisions.
#[derive(Clone, PartialEq, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Replayed {
    /// The number of the run.
    pub run: u32,
    /// The release that recorded it.
    pub release: String,
    /// Whether the decisions were repeated. A recording of release 0.1 has frames of another wire format, so only that
    /// release can repeat them. Its inputs, decisions and awards then count as 0.
    pub compared: bool,
    /// The seconds that the recording covers.
    pub seconds: f64,
    /// The number of frames, timeouts and commands that the node got.
    pub inputs: u64,
    /// The number of frames that the node sent and entries that it stored.
    pub decisions: u64,
    /// The number of tasks that the node gave to robots.
    pub awards: u64,
    /// How the recording ends.
    pub ending: Ending,
}

/// Returns the numbers of the runs that have a recording in `folder`.
///
/// # Errors
/// If the folder cannot be read.
pub fn recorded_runs(folder: &Path) -> Result<Vec<u32>, ReadError> {
    let parts = files::list(folder, RECORDING).map_err(|error| unreadable(folder, error))?;
    Ok(parts
        .chunk_by(|a, b| a.run == b.run)
        .map(|run| run[0].run)
        .collect())
}

/// Replays one run, and passes each event of the replayed node to `each`.
///
/// # Errors
/// If a file is missing, unreadable or damaged, or the decisions differ.
pub fn replay(
    folder: &Path,
    run: u32,
    keys: &Keys,
    mut each: impl FnMut(&Event),
) -> Result<Replayed, ReadError> {
    let mut parts = files::list(folder, RECORDING).map_err(|error| unreadable(folder, error))?;
    parts.retain(|part| part.run == run);
    if parts.is_empty() {
        return Err(unreadable(folder, format!("has no recording of run {run}")));
    }
    let mut player = Player {
        replay: Replay::default(),
        map: PackedMap::None,
        travel: Box::new(Euclidean),
        decompressor: DeflateDecoder::new(Vec::new()),
        chain: 0,
        config: None,
        start: None,
        result: Replayed {
            run,
            compared: true,
            ..Replayed::default()
        },
        each: &mut each,
    };
    for (part, number) in parts.iter().zip(1..) {
        if part.number != number {
            return Err(ReadError::Damaged(format!(
                "{}: the file before it is missing",
                part.path.display()
            )));
        }
        player.play_file(&part.path, keys, number == 1)?;
    }
    Ok(player.result)
}

struct Player<'a> {
    replay: Replay,
    map: PackedMap,
    travel: Box<dyn Travel>,
    decompressor: DeflateDecoder<Vec<u8>>,
    chain: u32,
    config: Option<Box<Config>>,
    start: Option<f64>,
    result: Replayed,
    each: &'a mut dyn FnMut(&Event),
}

impl Player<'_> {
    fn play_file(&mut self, path: &Path, keys: &Keys, is_first: bool) -> Result<(), ReadError> {
        let (content, damage) = load(path, keys)?;
        let magic: &[u8] = match is_first {
            true if content.starts_with(MAGIC_OF_FORMAT_2) => {
                self.result.compared = false;
                MAGIC_OF_FORMAT_2
            }
            true => MAGIC,
            false => &[],
        };
        if content
            .iter()
            .zip(magic)
            .any(|(found, expected)| found != expected)
        {
            return Err(unreadable(
                path,
                "does not start like a recording of format 2 or 3",
            ));
        }
        let mut at = magic.len();
        // A frame that the file ends in was being written. If more files follow, their checksums fail.
        while let Some(head) = content.get(at..at + HEAD) {
            let damaged = || ReadError::Damaged(damaged_at(path, at));
            let [length, check, chain] = [0, 1, 2].map(|k| u32::from_le_bytes(head.as_chunks().0[k]));
            if crc(0, &head[..4]) != check {
                return Err(damaged());
            }
            let Some(payload) = content[at + HEAD..].get(..length as usize) else {
                break;
            };
            let record = self.unpack(payload, chain).ok_or_else(damaged)?;
            self.play(record, path)?;
            at += HEAD + payload.len();
        }
        damage.map_or(Ok(()), |damage| Err(ReadError::Damaged(damage)))
    }

    fn unpack(&mut self, payload: &[u8], chain: u32) -> Option<Record> {
        if crc(mem::replace(&mut self.chain, chain), payload) != chain {
            return None;
        }
        self.decompressor.write_all(payload).ok()?;
        self.decompressor.flush().ok()?;
        postcard::from_bytes(&mem::take(self.decompressor.get_mut())).ok()
    }

    fn play(&mut self, record: Record, path: &Path) -> Result<(), ReadError> {
        let result = &mut self.result;
        if let Record::Inputs { at, .. } = record {
            result.seconds = at - *self.start.get_or_insert(at);
        }
        match record {
            Record::End(ending) => result.ending = ending,
            Record::Start { release, .. } if !result.compared => result.release = release,
            _ if !result.compared => {}
            Record::Start { release, map } => {
                self.travel = map
                    .travel()
                    .ok_or_else(|| unreadable(path, format!("its map needs release {release}")))?;
                (self.map, result.release) = (map, release);
            }
            Record::Traffic(json) => {
                let table = serde_json::from_str::<TrafficTable>(&json).ok();
                let rules = table.and_then(|table| table.rules(&self.map.site()?).ok());
                let unknown =
                    || unreadable(path, format!("its traffic rules need release {}", result.release));
                self.replay = Replay::default().with_movement(rules.ok_or_else(unknown)?.rules().clone());
            }
            Record::Config(json) => {
                let unknown = |error| {
                    unreadable(
                        path,
                        format!("its settings need release {}: {error}", result.release),
                    )
                };
                self.config = Some(serde_json::from_str(&json).map_err(unknown)?);
            }
            Record::Inputs { mut recording, .. } => {
                recording.config = self.config.take();
                let events = self.replay.play(&recording, &mut *self.travel).map_err(|error| {
                    let Replayed { seconds, release, .. } = &result;
                    let text = format!(
                        "{}: second {seconds:.0}, recorded by {release}: {error}",
                        path.display()
                    );
                    match error {
                        ReplayError::Diverged { .. } => ReadError::Diverged(text),
                        _ => ReadError::Unreadable(text),
                    }
                })?;
                (result.inputs, result.decisions) = (self.replay.inputs(), self.replay.decisions());
                for event in &events {
                    result.awards += u64::from(matches!(event, Event::Awarded(_)));
                    (self.each)(event);
                }
            }
        }
        Ok(())
    }
}
