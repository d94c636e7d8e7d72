//! The fleet beside ghosts, the nearest robot and a baseline.

use fleet_simulator::study::Table;

use super::draw::Site;
use super::record::{Key, Mode, Record, Records};
use super::study::Study;

/// In a mean, no ratio counts as more than this: one site that had collapsed must not hide all others.
const CAP: f64 = 3.0;

/// A figure of the fleet's runs, divided by that of other runs.
pub(super) struct Ratio<'a> {
    pub(super) name: &'static str,
    figure: Figure,
    ours: (&'a Records, Mode),
    theirs: (&'a Records, Mode),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Figure {
    Orders,
    Cost,
    SetOut,
    Cpu,
}

impl Figure {
    fn of(self, run: &Record) -> Option<f64> {
        match self {
            Figure::Orders => Some(run.done()),
            Figure::Cost => Some(run.cost),
            Figure::SetOut => run.set_out,
            Figure::Cpu => run.cpu_seconds,
        }
    }
}

impl<'a> Ratio<'a> {
    pub(super) fn all(records: &'a Records, baseline: &'a Records) -> [Self; 6] {
        let (fleet, before) = ((records, Mode::Fleet), (baseline, Mode::Fleet));
        let streams = [Mode::FleetStream, Mode::NearestStream].map(|mode| (records, mode));
        let new = |name, figure, [ours, theirs]: [_; 2]| Ratio {
            name,
            figure,
            ours,
            theirs,
        };
        let [ghosts, nearest] = [Mode::Ghosts, Mode::Nearest].map(|mode| (records, mode));
        [
            new("orders / baseline", Figure::Orders, [fleet, before]),
            new("time to set out / baseline", Figure::SetOut, [fleet, before]),
            new("CPU / baseline", Figure::Cpu, [fleet, before]),
            new("orders / ghosts", Figure::Orders, [fleet, ghosts]),
            new("orders / nearest", Figure::Orders, [fleet, nearest]),
            new("cost / nearest", Figure::Cost, streams),
        ]
    }

    pub(super) const fn is_shown_by_site(&self) -> bool {
        matches!(self.figure, Figure::Orders | Figure::Cost)
    }

    pub(super) fn of(&self, key: Key) -> Option<f64> {
        let figure = |(records, mode): (&Records, Mode)| self.figure.of(records.get(Key { mode, ..key })?);
        let (ours, theirs) = (figure(self.ours)?, figure(self.theirs)?);
        // Nothing is as much as nothing.
        Some(if ours == theirs { 1.0 } else { ours / theirs })
    }

    /// Sums up these runs, if any can be compared.
    fn row(&self, runs: &str, keys: impl Iterator<Item = Key>) -> Option<Vec<String>> {
        let mut ratios: Vec<(f64, u32)> = keys.filter_map(|key| Some((self.of(key)?, key.site))).collect();
        ratios.sort_by(|a, b| a.0.total_cmp(&b.0));
        let [least, most] =
            [ratios.first()?, ratios.last()?].map(|(ratio, site)| format!("{ratio:.2} (site {site})"));
        // Where less is better, a cap would hide a loss.
        let cap = if self.figure == Figure::Orders {
            CAP
        } else {
            f64::INFINITY
        };
        let logs: f64 = ratios.iter().map(|(ratio, _)| libm::log(ratio.min(cap))).sum();
        let mean = format!("{:.3}", libm::exp(logs / ratios.len() as f64));
        Some(vec![
            self.name.into(),
            runs.into(),
            ratios.len().to_string(),
            mean,
            least,
            most,
        ])
    }
}

/// The table over all sites, if there is anything to compare with.
pub(super) fn summary(study: &Study, ratios: &[Ratio<'_>]) -> Option<String> {
    let mut rows = Vec::new();
    for ratio in ratios {
        for robots in &study.fleets {
            let key = |site: &Site| study.key(site, Mode::Fleet, *robots);
            rows.extend(ratio.row(&format!("{robots} robots"), study.sites.iter().map(key)));
        }
        rows.extend(ratio.row("long", study.sites.iter().filter_map(|site| study.long_run(site))));
    }
    let heads = ["ratio", "runs", "sites", "geometric mean", "least", "most"];
    (!rows.is_empty()).then(|| {
        let table = Table::new(2, heads, rows).text();
        format!("{table}\n\nIn a mean, no ratio of orders counts as more than {CAP}.\n")
    })
}
