//! Writes a recording, format 3.
//!
//! The files of a run hold [`MAGIC`] once, then frames: `length 4 | CRC-32 of the length 4 | CRC-32 4 | payload`. The
//! last checksum covers all payloads of the run so far. The payloads are one deflate stream, flushed after each
//! [`Record`].
//!
//! Format 2 has the same layout. Its inputs hold frames of wire format 1, which only release 0.1 can play.

use std::io::Write;
use std::mem;

use flate2::Compression;
use flate2::write::DeflateEncoder;
use fleet_core::node::Recording;
use serde::{Deserialize, Serialize};

use super::files::{RECORDING, Series};
use super::line::crc;
use super::map::PackedMap;
use super::{Ending, Map, Options};
use crate::traffic::TrafficTable;

pub(super) const MAGIC: &[u8] = b"fleet replay 3\n";
pub(super) const MAGIC_OF_FORMAT_2: &[u8] = b"fleet replay 2\n";
/// Bytes of a frame before its payload.
pub(super) const HEAD: usize = 12;

#[derive(Serialize, Deserialize)]
pub(super) enum Record {
    Start {
        release: String,
        map: PackedMap,
    },
    Inputs {
        at: f64,
        recording: Recording,
    },
    End(Ending),
    /// The settings for the next inputs. They are JSON, so that a release with more settings can read them.
    Config(String),
    /// The table `[traffic]` as JSON. It follows the start, and only at a site with traffic control.
    Traffic(String),
}

/// Returns `table` with the parking places that it leaves to the map, since a packed map has no marks.
fn with_parking(table: &TrafficTable, map: &Map) -> TrafficTable {
    let mut table = table.clone();
    if let Map::Site(map) = map
        && table.parking.is_empty()
        && map.parking().next().is_some()
        && let Ok(rules) = table.rules(map)
    {
        table.parking = rules.parking().to_vec();
    }
    table
}

pub(super) struct RecordingWriter {
    files: Series,
    /// Less than half of the room, so that a restart does not delete the run that led to it.
    limit: u64,
    compressor: DeflateEncoder<Vec<u8>>,
    chain: u32,
}

impl RecordingWriter {
    pub(super) fn create(options: &Options, keep: u64, run: u32, map: &Map) -> Result<Self, String> {
        let files = Series::new(options, RECORDING, keep, run);
        let mut writer = RecordingWriter {
            limit: keep / 2 - 2 * files.file_bytes(),
            files,
            compressor: DeflateEncoder::new(Vec::new(), Compression::new(3)),
            chain: 0,
        };
        let release = env!("CARGO_PKG_VERSION").to_owned();
        let frame = writer.frame(&Record::Start {
            release,
            map: map.pack(),
        });
        writer.files.write(&[MAGIC, &frame].concat())?;
        if let Some(table) = &options.traffic {
            let table = with_parking(table, map);
            let json = serde_json::to_string(&table).expect("settings are serialisable");
            let frame = writer.frame(&Record::Traffic(json));
            writer.files.write(&frame)?;
        }
        Ok(writer)
    }

    /// Returns the writer unless the recording has ended.
    pub(super) fn add(mut self, at: f64, mut recording: Recording) -> Result<Self, String> {
        if let Some(config) = recording.config.take() {
            let json = serde_json::to_string(&config).expect("settings are serialisable");
            let frame = self.frame(&Record::Config(json));
            self.files.write(&frame)?;
        }
        let frame = self.frame(&Record::Inputs { at, recording });
        self.files.write(&frame)?;
        if self.files.written < self.limit {
            return Ok(self);
        }
        self.close(Ending::Full)?;
        Err("the recording has used its half of events.keep_recordings".to_owned())
    }

    pub(super) fn close(mut self, ending: Ending) -> Result<(), String> {
        let frame = self.frame(&Record::End(ending));
        self.files.write(&frame)?;
        self.files.close()
    }

    fn frame(&mut self, record: &Record) -> Vec<u8> {
        let bytes = postcard::to_vec(record).expect("records are serialisable");
        let compressed = self
            .compressor
            .write_all(&bytes)
            .and_then(|()| self.compressor.flush());
        compressed.expect("a vector takes all bytes");
        let payload = mem::take(self.compressor.get_mut());
        self.chain = crc(self.chain, &payload);
        let length = payload.len() as u32;
        let head = [length, crc(0, &length.to_le_bytes()), self.chain].map(u32::to_le_bytes);
        [head.as_flattened(), &payload].concat()
    }
}
