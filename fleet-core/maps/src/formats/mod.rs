//! The formats of maps, and which one a file has.

mod building;
mod draft;
mod foreign;
mod frames;
mod geojson;
mod image;
mod lif;
mod lif_rules;
mod names;
mod nav_graph;
mod nurbs;
mod occupancy;
mod options;
mod order;
mod plain;
mod plant_limits;
mod plant_model;
mod rmf_geojson;
mod rmf_site;
mod site;
mod source;
mod tree;
mod xml;
mod yaml;

use std::fmt;
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::Path;

use crate::layout::Draft;
use options::Options;
pub(crate) use options::Reading;
use source::{Source, parse};

/// The most bytes of a picture or a MovingAI map.
const BYTES: u64 = 256 << 20;

/// Returns the content of a file, or why it cannot be read.
pub type Files<'a> = &'a dyn Fn(&Path) -> Result<Vec<u8>, String>;

/// The format of a map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Format {
    /// The YAML file of Nav2's map server, with a PGM or PNG picture.
    Occupancy,
    /// The GeoJSON file of Nav2's route server.
    RouteGraph,
    /// The Layout Interchange Format of the VDMA.
    Lif,
    /// A `.building.yaml` of Open-RMF's traffic editor.
    Building,
    /// A navigation graph of Open-RMF.
    NavGraph,
    /// Cells, as in the MovingAI benchmarks.
    MovingAi,
    /// A road map, written as a [`RoadMapSpec`](fleet_core::travel::RoadMapSpec).
    Roads,
    /// A file that names maps, and adds options, places and lifts to them.
    Site,
    /// What [`SiteMap::pack`](crate::SiteMap::pack) makes.
    Packed,
    /// A plant model of openTCS, in XML.
    PlantModel,
    /// A `.site.json` of Open-RMF's site editor.
    RmfSite,
    /// A building of Open-RMF, exported as GeoJSON.
    RmfGeoJson,
}

impl Format {
    /// Returns the format of a file with this content, or `None` if it is no map or too broken to tell.
    pub fn of(bytes: &[u8]) -> Option<Format> {
        parse(bytes).ok().map(|(format, _)| format)
    }
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Format::Occupancy => "Nav2 occupancy map",
            Format::RouteGraph => "Nav2 route graph",
            Format::Lif => "LIF layout",
            Format::Building => "Open-RMF building",
            Format::NavGraph => "Open-RMF navigation graph",
            Format::MovingAi => "MovingAI map",
            Format::Roads => "road map",
            Format::Site => "site file",
            Format::Packed => "packed map",
            Format::PlantModel => "openTCS plant model",
            Format::RmfSite => "Open-RMF site",
            Format::RmfGeoJson => "Open-RMF GeoJSON",
        })
    }
}

pub(crate) fn read(path: &Path, files: Files<'_>, reading: Reading) -> Result<(Format, Draft), String> {
    let source = Source::open(path.to_owned(), files)?;
    let mut draft = match source.format {
        Format::Site => site::read(&source, reading)?,
        _ => source.map(&Options {
            reading,
            ..Options::default()
        })?,
    };
    draft.settle_marks();
    draft.settle_types();
    Ok((source.format, draft))
}

pub(crate) fn from_disk(path: &Path) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let length = File::open(path).and_then(|file| match file.metadata()?.len() {
        length if length > BYTES => Ok(length),
        // A pipe does not tell its length.
        _ => Ok(file.take(BYTES + 1).read_to_end(&mut bytes)? as u64),
    });
    match length {
        Ok(length) if length > BYTES => Err(format!(
            "is larger than the {} MiB that can be read: crop the map, or use larger cells",
            BYTES >> 20
        )),
        Ok(_) => Ok(bytes),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Err("there is no such file: check the path".to_owned())
        }
        Err(error) => Err(format!("cannot be read: {error}")),
    }
}
