//! Which runs a site needs, and in which order.

use fleet_simulator::study::Failure;

use super::draw::Site;
use super::laws::{self, Verdict};
use super::record::{Key, Mode, Record, Records};
use super::shift;

/// A stream brings this share of what the nearest robot delivers from a backlog, and a shift of what the fleet does.
const STREAM: f64 = 0.8;

pub(super) struct Study {
    pub(super) sites: Vec<Site>,
    /// Ascending, and not empty.
    pub(super) fleets: Vec<usize>,
    pub(super) seconds: u32,
    /// What runs beside the fleet.
    pub(super) others: Vec<Mode>,
    pub(super) is_one_pass: bool,
    pub(super) has_shift: bool,
}

impl Study {
    /// The run of the usual length.
    pub(super) fn key(&self, site: &Site, mode: Mode, robots: usize) -> Key {
        Key {
            site: site.seed,
            scan: site.scan(),
            mode,
            robots,
            seconds: self.seconds,
        }
    }

    /// Three hours, where the others take 40 minutes.
    pub(super) fn long_run(&self, site: &Site) -> Option<Key> {
        let largest = self.fleets.last()?;
        site.has_long_run.then(|| Key {
            seconds: self.seconds * 9 / 2,
            ..self.key(site, Mode::Fleet, *largest)
        })
    }

    /// Eight hours, where the others take 40 minutes.
    pub(super) fn shift(&self, site: &Site) -> Option<Key> {
        let largest = self.fleets.last()?;
        self.has_shift.then(|| Key {
            seconds: self.seconds * 12,
            ..self.key(site, Mode::Shift, *largest)
        })
    }

    /// The runs by which the laws are judged first.
    pub(super) fn pass(&self, site: &Site) -> Vec<Key> {
        self.keys(site, Mode::Fleet).chain(self.long_run(site)).collect()
    }

    pub(super) fn verdicts(&self, site: &Site, records: &Records) -> [Verdict; 4] {
        laws::judge(&self.pass(site), records)
    }

    /// The run that the site needs next. Short and small ones come first: they may settle a law.
    pub(super) fn next(&self, site: &Site, records: &Records) -> Option<Key> {
        let mut pass = self.pass(site);
        // The long run comes by there in any case.
        let on_the_way = self
            .long_run(site)
            .map(|long| self.key(site, Mode::Fleet, long.robots));
        pass.extend(on_the_way.map(laws::longer));
        let mut longer = Vec::new();
        for verdict in self.verdicts(site, records) {
            if let (Verdict::Doubted(_, keys), false) = (verdict, self.is_one_pass) {
                longer.extend(keys);
            }
        }
        let others = self
            .others
            .iter()
            .flat_map(|mode| self.keys(site, *mode))
            .chain(self.shift(site))
            .collect();
        [pass, longer, others].into_iter().find_map(|keys| {
            let missing = keys.into_iter().filter(|key| records.get(*key).is_none());
            missing.min_by_key(|key| (key.mode, key.seconds, key.robots))
        })
    }

    /// The scenario for a run, with orders for as long as it may have to go on.
    pub(super) fn scenario(&self, site: &Site, key: Key, records: &Records) -> Result<String, Failure> {
        let rate = |mode| {
            STREAM
                * records
                    .get(self.key(site, mode, key.robots))
                    .map_or(0.0, Record::per_hour)
        };
        Ok(match key.mode {
            Mode::Fleet => {
                let long = self.long_run(site).filter(|long| long.robots == key.robots);
                let seconds = long.map_or(self.seconds, |long| long.seconds);
                let factor = if self.is_one_pass { 1 } else { laws::LONGER };
                site.with_backlog(key.robots, factor * seconds)
            }
            Mode::Ghosts | Mode::Nearest => site.with_backlog(key.robots, key.seconds),
            Mode::FleetStream | Mode::NearestStream => {
                site.with_stream(key.robots, key.seconds, rate(Mode::Nearest))
            }
            Mode::Shift => shift::scenario(site, key.robots, key.seconds, rate(Mode::Fleet))?,
        })
    }

    pub(super) fn keys(&self, site: &Site, mode: Mode) -> impl Iterator<Item = Key> {
        self.fleets
            .iter()
            .map(move |robots| self.key(site, mode, *robots))
    }
}
