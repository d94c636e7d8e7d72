//! What is varied, and which cases that makes.

use std::fmt;
use std::time::Duration;

use clap::ValueEnum;
use fleet_core::sim::{Fading, Topology};
use fleet_simulator::instances::show_choice;
use fleet_simulator::study::distinct;

use crate::args::Args;
use crate::case::{Case, usual_bundle, usual_settle};
use crate::contender::Contender;

/// One thing that is varied, or two together: a table.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Axis {
    /// The share of messages that are lost.
    Loss,
    /// Which are lost, at each share.
    Fading,
    /// Who hears whom.
    Topology,
    /// How many robots there are.
    Robots,
    /// Over how long tasks arrive.
    Arrivals,
    /// How long a robot waits before it claims.
    Settle,
    /// How many tasks a robot chooses at a time.
    Bundle,
}

impl fmt::Display for Axis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        show_choice(self, f)
    }
}

impl Axis {
    /// What its table says, in words.
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Axis::Loss => "Share of messages lost",
            Axis::Fading => "Losses that hang together",
            Axis::Topology => "Who hears whom",
            Axis::Robots => "Number of robots",
            Axis::Arrivals => "Tasks that arrive over time",
            Axis::Settle => "Wait before a claim",
            Axis::Bundle => "Tasks chosen at a time",
        }
    }
}

/// All values of everything that can be varied.
#[derive(Clone, Debug)]
pub(crate) struct Axes {
    pub(crate) strategies: Vec<Contender>,
    pub(crate) losses: Vec<f64>,
    pub(crate) fadings: Vec<Fading>,
    pub(crate) topologies: Vec<Topology>,
    pub(crate) robots: Vec<usize>,
    pub(crate) arrivals: Vec<Duration>,
    pub(crate) settles: Vec<Duration>,
    pub(crate) bundles: Vec<usize>,
    /// The tables that are asked for, whatever they have in them.
    pub(crate) chosen: Option<Vec<Axis>>,
}

const BURST: Fading = Fading::GilbertElliott {
    burst: Duration::from_secs(1),
};
const FADES: Fading = Fading::Rayleigh {
    coherence: Duration::from_millis(500),
};

impl Axes {
    /// The lists of the command line, and else those of its preset.
    pub(crate) fn new(args: &Args) -> Self {
        let quick = args.quick;
        let topologies = [
            Topology::Full,
            Topology::Line,
            Topology::Ring,
            Topology::Star,
            Topology::Radio { range: 30.0 },
        ];
        let (robots, bundles): (&[usize], &[usize]) = match (quick, args.full) {
            (true, _) => (&[10, 20], &[usual_bundle()]),
            (_, true) => (&[10, 20, 50, 100, 200, 500], &[1, 3, 10, 30]),
            _ => (&[10, 20, 50, 100], &[usual_bundle()]),
        };
        let settles: &[Duration] = match (args.fit, quick) {
            (true, _) => &[usual_settle()],
            (_, true) => &[0, 300].map(Duration::from_millis),
            _ => &[0, 100, 300, 1000].map(Duration::from_millis),
        };
        let losses: &[f64] = if quick {
            &[0.0, 0.5]
        } else {
            &[0.0, 0.1, 0.3, 0.5, 0.9]
        };
        let fadings = [Fading::Independent, BURST, FADES];
        Axes {
            strategies: given_or(&args.strategies, Contender::value_variants()),
            losses: given_or(&args.losses, losses),
            fadings: given_or(&args.fadings, if quick { &fadings[..2] } else { &fadings }),
            topologies: given_or(
                &args.topologies,
                if quick { &topologies[..2] } else { &topologies },
            ),
            robots: given_or(&args.robots, robots),
            arrivals: given_or(&args.arrivals, &[0, 60].map(Duration::from_secs)),
            settles: given_or(&args.settle, settles),
            bundles: given_or(&args.bundle, bundles),
            chosen: args.axes.clone().map(distinct),
        }
    }

    pub(crate) fn least_robots(&self) -> usize {
        self.robots.iter().copied().min().unwrap_or(0)
    }

    /// The case that all others are around.
    pub(crate) fn base(&self, strategy: Contender) -> Case {
        // Where no list has 50, its last is the nearest, as in the quick one.
        let robots = match self.robots.last() {
            Some(last) if !self.robots.contains(&50) => *last,
            _ => 50,
        };
        Case {
            strategy,
            robots,
            loss: usual_or_first(&self.losses, 0.0),
            fading: usual_or_first(&self.fadings, Fading::Independent),
            topology: usual_or_first(&self.topologies, Topology::Full),
            arrivals: usual_or_first(&self.arrivals, Duration::ZERO),
            settle: usual_or_first(&self.settles, usual_settle()),
            bundle: usual_or_first(&self.bundles, usual_bundle()),
        }
    }

    /// The tables to make.
    pub(crate) fn tables(&self) -> Vec<Axis> {
        if let Some(chosen) = &self.chosen {
            return chosen.clone();
        }
        let varied = |axis: &Axis| match axis {
            Axis::Loss => self.losses.len() > 1,
            Axis::Fading => self.fadings.len() > 1 && self.losses.iter().any(|loss| *loss > 0.0),
            Axis::Topology => self.topologies.len() > 1,
            Axis::Robots => self.robots.len() > 1,
            Axis::Arrivals => self.arrivals.len() > 1,
            Axis::Settle => self.settles.len() > 1,
            Axis::Bundle => self.bundles.len() > 1,
        };
        Axis::value_variants().iter().copied().filter(varied).collect()
    }

    /// The cases of one table, in the order of its rows.
    pub(crate) fn cases(&self, axis: Axis) -> Vec<Case> {
        let strategies = self.strategies.iter();
        let bases: Vec<Case> = strategies.map(|strategy| self.base(*strategy)).collect();
        match axis {
            Axis::Loss => vary(&bases, &self.losses, |case, loss| case.loss = *loss),
            Axis::Fading => {
                let fadings = |cases: Vec<Case>| vary(&cases, &self.fadings, |case, it| case.fading = *it);
                let lossy = self.losses.iter().filter(|loss| **loss > 0.0);
                lossy.flat_map(|loss| fadings(with_loss(&bases, *loss))).collect()
            }
            Axis::Topology => vary(&bases, &self.topologies, |case, topology| {
                case.topology = topology.clone();
            }),
            Axis::Robots => vary(&bases, &self.robots, |case, robots| case.robots = *robots),
            Axis::Arrivals => vary(&bases, &self.arrivals, |case, span| case.arrivals = *span),
            Axis::Settle => {
                let settles =
                    |cases: &[Case]| vary(cases, &self.settles, |case, settle| case.settle = *settle);
                let base = bases.first().map_or(0.0, |base| base.loss);
                let half = self.losses.iter().copied().filter(|loss| *loss <= 0.5);
                let worst = half.fold(base, f64::max);
                let mut cases = settles(&bases);
                if worst > base {
                    cases.extend(settles(&with_loss(&bases, worst)));
                }
                cases
            }
            Axis::Bundle => vary(&bases, &self.bundles, |case, bundle| case.bundle = *bundle),
        }
    }
}

/// Each value of the `given` list once, or else the `usual` ones.
pub(crate) fn given_or<T: Clone + PartialEq>(given: &Option<Vec<T>>, usual: &[T]) -> Vec<T> {
    distinct(given.as_deref().unwrap_or(usual).iter().cloned())
}

/// Each of `bases` with each of `values`, those of one value together.
fn vary<T>(bases: &[Case], values: &[T], set: impl Fn(&mut Case, &T)) -> Vec<Case> {
    let mut cases = Vec::new();
    for value in values {
        for mut case in bases.iter().cloned() {
            set(&mut case, value);
            cases.push(case);
        }
    }
    cases
}

fn with_loss(bases: &[Case], loss: f64) -> Vec<Case> {
    vary(bases, &[loss], |case, loss| case.loss = *loss)
}

fn usual_or_first<T: Clone + PartialEq>(values: &[T], usual: T) -> T {
    match values.first() {
        Some(first) if !values.contains(&usual) => first.clone(),
        _ => usual,
    }
}
