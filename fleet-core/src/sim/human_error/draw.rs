//! How it is drawn what people do to nodes: from numbers of its own, so that the storm stays as it was.

use std::time::Duration;

use super::{Astray, Incident, Odd, Slip};
use crate::ids::NodeId;
use crate::sim::draw::{Random, direction, time};
use crate::sim::mishap::Trouble;
use crate::sim::network::Partition;
use crate::sim::storm::{LAST, MENDED, Storm};

/// Sets apart what this is drawn from.
const SEED_SALT: u64 = 0x6173_7472_6179_2121;
/// Restart counts of programs that take them from the calendar are above this.
const CALENDAR: u32 = 1_000_000;

impl Astray {
    /// Adds mistakes of people to a storm, drawn from the seed of the storm. Its nodes ask the others before they take
    /// part.
    pub fn draw(storm: Storm) -> Self {
        let mut random = Random::new(storm.seed ^ SEED_SALT);
        let mut case = Astray {
            asks: true,
            ..Astray::from(storm)
        };
        if random.chance(0.25) {
            case.draw_swaps(&mut random);
            case.draw_folders(&mut random);
        } else {
            case.draw_settings(&mut random);
            case.draw_folders(&mut random);
            case.draw_twins(&mut random);
            case.draw_copies(&mut random);
        }
        case.draw_unreached(&mut random);
        case
    }

    /// Witnesses get the folders of another site. Only a majority of the others can tell which site is the right one.
    fn draw_swaps(&mut self, random: &mut Random) {
        let witnesses = self.storm.config.witnesses.clone();
        for _ in 0..(1 + random.below(3)) * u32::from(witnesses.len() >= 3) {
            let longest = (MENDED - LAST) / 2.0;
            let (restart, until) = (random.span(0.05, longest), random.span(1.0, longest));
            let (node, at) = (random.pick(&witnesses), random.between(0.0, LAST));
            self.incident(node, at, Slip::Swap { restart, until });
        }
    }

    /// Some robots, and fewer witnesses than a majority, have other settings. Witnesses get the right ones in the end.
    fn draw_settings(&mut self, random: &mut Random) {
        let (nodes, share) = (self.storm.nodes(), random.corner(0.0, 0.4));
        let witnesses = self.storm.config.witnesses.clone();
        for node in nodes.iter().filter(|node| !witnesses.contains(node)) {
            if random.chance(share) {
                self.odd.insert(*node, odd(random));
            }
        }
        let most = witnesses.len() as u32 / 2;
        let (first, count) = (random.below(witnesses.len() as u32), random.below(most + 1));
        for k in 0..count {
            let node = witnesses[((first + k) as usize) % witnesses.len()];
            let (mut from, odd) = (0.0, odd(random));
            if random.chance(0.5) {
                self.odd.insert(node, odd);
            } else {
                from = random.between(0.0, LAST);
                let (restart, odd) = (restart(random), Some(odd));
                self.incident(node, from, Slip::Settings { restart, odd });
            }
            let (at, restart) = (random.between(from, LAST), restart(random));
            self.incident(node, at, Slip::Settings { restart, odd: None });
        }
    }

    /// Data folders are lost, of witnesses as often as of robots.
    fn draw_folders(&mut self, random: &mut Random) {
        for _ in 0..random.below(4) {
            let (node, at) = (self.anybody(random), random.between(0.0, LAST));
            let restart = restart(random);
            let boot = boot(random, at);
            self.incident(node, at, Slip::Folder { restart, boot });
        }
    }

    /// Processes are started twice, each name once, some while the first one stands still or is cut off.
    fn draw_twins(&mut self, random: &mut Random) {
        let mut names: Vec<NodeId> = Vec::new();
        for _ in 0..random.below(3) {
            let (node, at) = (self.anybody(random), random.between(0.0, LAST));
            let what = Slip::Twin {
                boot: random.chance(0.6).then(|| boot(random, at)),
                until: random.span(0.5, MENDED - at),
                first: random.chance(0.5),
            };
            let (pause, cut) = (random.span(0.1, 15.0), random.corner(2.0, 40.0));
            let (direction, distress) = (direction(random), random.below(3));
            if names.contains(&node) {
                continue;
            }
            names.push(node);
            self.incident(node, at, what);
            let alone = self.storm.config.witnesses == [node];
            if alone {
                self.keep_reachable(node);
            }
            let from = (at - random.corner(0.0, 5.0)).max(0.0);
            if distress == 0 {
                self.storm.add_mishap(node, time(from), Trouble::Pause(pause));
            } else if distress == 1 && !alone {
                let during = time(from)..time(from + cut);
                self.storm
                    .partitions
                    .push(Partition::new(during, [node], direction));
            }
        }
    }

    /// Sometimes the whole site is restored from copies. The only witness has nobody to wait for.
    fn draw_copies(&mut self, random: &mut Random) {
        if self.storm.config.witnesses.len() > 1 && random.chance(0.5) {
            let longest = (MENDED - LAST) / 2.0;
            let (restart, trust) = (random.span(0.05, longest), random.span(0.05, longest));
            let (node, at) = (self.storm.config.witnesses[0], random.between(0.0, LAST));
            self.incident(node, at, Slip::Copies { restart, trust });
        }
    }

    /// The robots lose their way to a witness, most often to the first, which leads.
    fn draw_unreached(&mut self, random: &mut Random) {
        let witnesses = self.storm.config.witnesses.clone();
        for _ in 0..random.below(3) * u32::from(witnesses.len() > 1) {
            let seat = random.corner(0.0, 1.0) * random.corner(0.0, witnesses.len() as f64 - 1.0);
            let until = random.span(2.0, 40.0);
            let (node, at) = (witnesses[seat.round() as usize], random.between(0.0, LAST));
            self.incident(node, at, Slip::Unreached { until });
        }
    }

    /// Nobody could tell two processes of the only witness apart, or remember what one of them took, if nobody heard them.
    fn keep_reachable(&mut self, witness: NodeId) {
        let others = self.storm.nodes().len() - 1;
        self.storm.partitions.retain(|partition| {
            let together = match partition.nodes.contains(&witness) {
                true => partition.nodes.len() - 1,
                false => others - partition.nodes.len(),
            };
            together > 0
        });
    }

    fn anybody(&self, random: &mut Random) -> NodeId {
        let nodes = match random.chance(0.5) {
            true => self.storm.config.witnesses.clone(),
            false => self.storm.nodes(),
        };
        random.pick(&nodes)
    }

    fn incident(&mut self, node: NodeId, at: f64, what: Slip) {
        let at = time(at);
        self.incidents.push(Incident { node, at, what });
    }
}

/// By when a process that was stopped is there again.
fn restart(random: &mut Random) -> Duration {
    random.span(0.05, MENDED - LAST)
}

/// With which restart count a process begins that has no folder: an embedder's with 1, a program's with one that it takes
/// from the calendar.
fn boot(random: &mut Random, at: f64) -> u32 {
    match random.chance(0.5) {
        true => 1,
        false => CALENDAR + at as u32,
    }
}

fn odd(random: &mut Random) -> Odd {
    random.pick(&[Odd::Lease, Odd::Heartbeat, Odd::Order])
}
