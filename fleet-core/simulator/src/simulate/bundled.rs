//! The names of `--scenario`.

use clap::ValueEnum;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};

use crate::readers::{Options, Origin, ReadError};
use crate::scenario::{Bundled, Operations, Scenario, Site, read_toml};

const LIFTS: (&str, &str) = ("lifts.toml", include_str!("../../scenarios/lifts.toml"));

/// A scenario with levels needs a [`Site`], which [`Bundled::read`] cannot return.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Choice {
    Flat(Bundled),
    Lifts,
}

impl Choice {
    pub(super) fn parser() -> impl TypedValueParser<Value = Choice> {
        let lifts =
            PossibleValue::new("lifts").help("50 robots that share two lifts, a bay and four chargers");
        let names = Bundled::ALL
            .iter()
            .filter_map(Bundled::to_possible_value)
            .chain([lifts]);
        PossibleValuesParser::new(names)
            .map(|name| Bundled::from_str(&name, false).map_or(Choice::Lifts, Choice::Flat))
    }

    /// Returns whether `--scenario` takes this name.
    pub(super) fn exists(name: &str) -> bool {
        name == "lifts" || Bundled::from_str(name, false).is_ok()
    }

    pub(super) fn operations(self, scenario: &Scenario, site: Option<&Site>) -> Operations {
        let (name, text) = match self {
            Choice::Flat(bundled) => bundled.file(),
            Choice::Lifts => LIFTS,
        };
        Operations::read(name, text, scenario, site).expect("the bundled scenarios are tested")
    }

    pub(super) fn read(self, options: &Options) -> Result<(Scenario, Option<Site>), ReadError> {
        if let Choice::Flat(bundled) = self {
            return Ok((bundled.read_with(options)?, None));
        }
        let file = |name: &str| {
            let text = match name.rsplit(['/', '\\']).next() {
                Some("site.toml") => include_str!("../../scenarios/lifts/site.toml"),
                Some("ground.map") => include_str!("../../scenarios/lifts/ground.map"),
                Some("upper.map") => include_str!("../../scenarios/lifts/upper.map"),
                _ => return Err(Origin::file(name).wrong("is not bundled")),
            };
            Ok((name.to_owned(), text.into()))
        };
        read_toml(LIFTS.0, LIFTS.1, options, &file)
    }
}
