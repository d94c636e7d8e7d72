//! What the command line asks to simulate.

use std::collections::BTreeMap;

use fleet_core::sim::Setup;
use fleet_core::{Point, Travel};

use super::args::Args;
use super::bundled::Choice;
use super::chargers;
use super::traffic::{Control, with_quick_ways};
use crate::readers::{self, Options, site};
use crate::run::Choices;
use crate::scenario::{Operations, Reveal, Scenario, Site};
use crate::study::Failure;

/// A scenario, and what a run needs beside it.
pub(super) struct Input {
    pub(super) scenario: Scenario,
    pub(super) site: Option<Site>,
    /// The position of the floor's origin at the site.
    pub(super) corner: Point,
    pub(super) control: Control,
}

impl Input {
    /// Reads the files that `args` name. Also returns what an operator does in the run.
    pub(super) fn read(args: &Args) -> Result<(Self, Operations), Failure> {
        if args.is_sweep() {
            return Err("this is one run: only the program `simulate` sweeps several".into());
        }
        Self::read_with(args, &args.options(), args.charger_counts().first().copied())
    }

    /// The same with these `options`, and this number of chargers.
    pub(super) fn read_with(
        args: &Args,
        options: &Options,
        charger_count: Option<usize>,
    ) -> Result<(Self, Operations), Failure> {
        let (mut input, mut operations) = Self::read_files(args, options)?;
        operations.slow_cores = args.slow_cores.or(operations.slow_cores);
        if args.at_release {
            submit_at_release(&mut input.scenario)?;
        }
        if let Some(count) = charger_count {
            chargers::keep(&mut input.scenario, count)?;
        }
        let site = input.site.as_ref();
        input.control = Control::new(&args.traffic, &operations.traffic, &mut input.scenario, site)?;
        // Only now, since traffic control keeps idle robots off the plain chargers.
        if charger_count.is_some() {
            chargers::give_queues(&mut input.scenario)?;
        }
        operations.check_ways(&input.scenario, input.control.is_on())?;
        Ok((input, operations))
    }

    fn read_files(args: &Args, options: &Options) -> Result<(Self, Operations), Failure> {
        let additions = args.additions();
        let file = args.file.as_deref();
        let missing = file.filter(|path| !path.exists()).and_then(|path| path.to_str());
        if let Some(name) = missing.filter(|name| Choice::exists(name)) {
            let hint = format!("to run the bundled scenario, write --scenario {name}");
            return Err(format!("{name}: there is no such file: {hint}").into());
        }
        if let Some(path) = file.filter(|path| site::is_settings(path, &additions, options)) {
            let read = site::read(path, &additions, options)?;
            return Ok((Input::new(read.scenario, read.site, read.corner), read.operations));
        }
        if additions.need_a_site() {
            let message = "--tasks FILE, --robot, --map and --start go with the settings of a site, as in: simulate orchestrator.toml --tasks tasks.csv";
            return Err(message.into());
        }
        let bundled = args.scenario.unwrap_or(Choice::Flat(Default::default()));
        let (scenario, site) = match file {
            Some(file) => readers::open_site(file, options)?,
            None if options.tasks.is_some() => {
                return Err("--tasks is for maps and published problems: name a file".into());
            }
            None => bundled.read(options)?,
        };
        let operations = match file {
            Some(file) => readers::open_operations(file, &scenario, site.as_ref())?,
            None => bundled.operations(&scenario, site.as_ref()),
        };
        let corner = site.as_ref().map(Site::corner).unwrap_or_default();
        Ok((Input::new(scenario, site, corner), operations))
    }

    fn new(scenario: Scenario, site: Option<Site>, corner: Point) -> Self {
        Input {
            scenario,
            site,
            corner,
            control: Control::None,
        }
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
        setup
    }
}

/// The fleet refuses a task that names an unknown one. So none comes before its predecessors or its team.
fn submit_at_release(scenario: &mut Scenario) -> Result<(), &'static str> {
    if scenario.reveal != Reveal::Timed {
        return Err("--at-release: tasks become known as the pool empties: leave this or the `pool` out");
    }
    let (tasks, mut followers) = (&mut scenario.tasks, BTreeMap::<_, Vec<usize>>::new());
    for (k, timed) in tasks.iter_mut().enumerate() {
        timed.at = timed.arrival();
        for named in timed.task.after().iter().chain(timed.task.team()) {
            followers.entry(*named).or_default().push(k);
        }
    }
    // From the latest task on, so that each needs to pass its time on only once.
    let mut next: Vec<usize> = (0..tasks.len()).collect();
    next.sort_by_key(|k| tasks[*k].at);
    while let Some(k) = next.pop() {
        for follower in followers.remove(&tasks[k].task.id()).unwrap_or_default() {
            tasks[follower].at = tasks[follower].at.max(tasks[k].at);
            next.push(follower);
        }
    }
    tasks.sort_by_key(|timed| timed.at);
    Ok(())
}
