//! Hands a parsed file to the reader of its format.

use super::{
    Format, Options, Source, building, geojson, lif, nav_graph, occupancy, plain, plant_model, rmf_geojson,
    rmf_site,
};
use crate::layout::Draft;

impl Source<'_> {
    pub(super) fn map(&self, options: &Options) -> Result<Draft, String> {
        let (root, mut draft) = (self.root(), Draft::default());
        match self.format {
            Format::Occupancy => occupancy::read(self, options, &mut draft),
            Format::RouteGraph => geojson::read(&root, options, &mut draft),
            Format::Lif => lif::read(&root, options, &mut draft),
            Format::Building => building::read(&root, options, &mut draft),
            Format::NavGraph => nav_graph::read(&root, options, &mut draft),
            Format::MovingAi => plain::cells(&root.text()?, options, &mut draft),
            Format::Roads => plain::roads(&root, options, &mut draft),
            Format::PlantModel => plant_model::read(&root, &mut draft),
            Format::RmfSite => rmf_site::read(&root, options, &mut draft),
            Format::RmfGeoJson => rmf_geojson::read(&root, options, &mut draft),
            Format::Site | Format::Packed => Err("is a site file: name the map itself".to_owned()),
        }?;
        draft.settle_names();
        draft.remark_on_keys();
        Ok(draft)
    }
}
