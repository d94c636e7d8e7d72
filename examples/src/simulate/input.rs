//! What the command line asks to simulate.

use std::time::Duration;

use fleet_core::sim::Setup;
use fleet_core::{Point, Travel};

use super::args::Args;
use super::bundled::Choice;
use super::traffic::{Control, with_quick_ways};
use crate::readers::{self, site};
use crate::run::Choices;
use crate::scenario::{Operations, Scenario, Site};

/// A scenario, and what a run needs beside it.
pub(super) struct Input {
    pub(super) scenario: Scenario,
    pub(super) site: Option<Site>,
    /// The position of the floor's origin at the site.
    pub(super) corner: Point,
    pub(super) control: Control,
    /// The time in which a battery charges, if the files tell it.
    charging_time: Option<Duration>,
}

impl Input {
    /// Reads the files that `args` name. Also returns what an operator does in the run.
    pub(super) fn read(args: &Args) -> Result<(Self, Operations), Box<dyn std::error::Error>> {
        let (mut input, operations) = Self::read_files(args)?;
        let site = input.site.as_ref();
        input.control = Control::new(&args.traffic, &operations.traffic, &mut input.scenario, site)?;
        operations.check_ways(&input.scenario, input.control.is_on())?;
        Ok((input, operations))
    }

    fn read_files(args: &Args) -> Result<(Self, Operations), Box<dyn std::error::Error>> {
        let (options, additions) = (args.options(), args.additions());
        let file = args.file.as_deref();
        if let Some(path) = file.filter(|path| site::is_settings(path, &additions, &options)) {
            let site::Simulated {
                scenario,
                site,
                corner,
                charging_time,
                traffic,
            } = site::read(path, &additions, &options)?;
            return Ok((
                Input {
                    scenario,
                    site,
                    corner,
                    control: Control::None,
                    charging_time: Some(charging_time),
                },
                Operations::of_traffic(traffic),
            ));
        }
        if additions.need_a_site() {
            let message = "--tasks FILE, --robot, --map and --start go with the settings of a site, as in: simulate orchestrator.toml --tasks tasks.csv";
            return Err(message.into());
        }
        let bundled = args.scenario.unwrap_or(Choice::Flat(Default::default()));
        let (scenario, site) = match file {
            Some(file) => readers::open_site(file, &options)?,
            None if options.robots.is_some() || options.tasks.is_some() => {
                return Err("--robots and --tasks are for maps and published problems: name a file".into());
            }
            None => bundled.read(options.seed),
        };
        let operations = match file {
            Some(file) => readers::open_operations(file, &scenario, site.as_ref())?,
            None => bundled.operations(&scenario, site.as_ref()),
        };
        Ok((
            Input {
                scenario,
                corner: site.as_ref().map(Site::corner).unwrap_or_default(),
                site,
                control: Control::None,
                charging_time: None,
            },
            operations,
        ))
    }

    pub(super) fn travel(&self, choices: &Choices) -> Box<dyn Travel + Send> {
        match &self.site {
            Some(site) => site.ways(choices.cache_bytes),
            None => choices.travel(&self.scenario.floor),
        }
    }

    /// Gives `setup` the ways that bodies drive, unless traffic control leads them.
    pub(super) fn for_bodies(&self, setup: Setup, operations: &Operations) -> Setup {
        match self.control.is_on() {
            true => setup,
            false => with_quick_ways(setup, &self.scenario.floor, self.site.as_ref(), operations.bodies),
        }
    }

    pub(super) fn setup(&self, choices: &Choices) -> Setup {
        let mut setup = choices.setup(&self.scenario);
        if let Some(site) = &self.site {
            setup.travel = site.travel(choices.cache_bytes);
        }
        setup.charging_time = self.charging_time.unwrap_or(setup.charging_time);
        setup
    }
}
