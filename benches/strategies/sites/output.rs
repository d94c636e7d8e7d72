//! The tables of the drawn sites.

use fleet_simulator::study::Table;

use super::draw::Site;
use super::laws::{self, LAWS, Verdict};
use super::ratios::{self, Ratio};
use super::record::{Key, Mode, Record, Records};
use super::study::Study;

pub(super) fn text(study: &Study, records: &Records, baseline: &Records) -> String {
    let ratios = Ratio::all(records, baseline);
    let parts = [
        Some(sites(study, records)),
        Some(laws(study, records)),
        ratios_by_site(study, &ratios),
        ratios::summary(study, &ratios),
        bid_errors(study, records),
        shifts(study, records),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join("\n")
}

/// Names a run for people.
pub(super) fn name(key: Key) -> String {
    let mode = match key.mode {
        Mode::Fleet => "",
        Mode::Ghosts => " as ghosts",
        Mode::Nearest => " by the nearest",
        Mode::FleetStream => " with a stream",
        Mode::NearestStream => " by the nearest with a stream",
        Mode::Shift => " for a shift",
    };
    let scan = key
        .scan
        .map(|number| format!(", scan {number}"))
        .unwrap_or_default();
    format!(
        "site {}{scan}, {} robots{mode}, {} s",
        key.site, key.robots, key.seconds
    )
}

/// One value for each fleet, side by side.
fn by_fleet(study: &Study, site: &Site, value: impl Fn(Key) -> Option<String>) -> String {
    let values = study
        .fleets
        .iter()
        .map(|robots| value(study.key(site, Mode::Fleet, *robots)));
    let values: Vec<String> = values
        .map(|value| format!("{:>4}", value.as_deref().unwrap_or("-")))
        .collect();
    values.join(" ")
}

fn sites(study: &Study, records: &Records) -> String {
    let rate = |run: &Record| format!("{:.0}", run.per_hour());
    let row = |site: &Site| {
        let long = study.long_run(site).and_then(|key| records.get(key));
        let mut row = vec![
            site.seed.to_string(),
            site.kind.name().into(),
            site.strategy.into(),
            by_fleet(study, site, |key| records.get(key).map(rate)),
            long.map(rate).unwrap_or_default(),
            by_fleet(study, site, |key| {
                Some(format!("{:.0}", records.get(key)?.set_out?))
            }),
        ];
        row.extend(study.verdicts(site, records).map(|verdict| word(&verdict).into()));
        row
    };
    let heads = [
        "site",
        "floor",
        "strategy",
        "orders an hour",
        "long",
        "set out, s",
        "law 1",
        "law 2",
        "law 3",
        "law 4",
    ];
    let table = Table::new(3, heads, study.sites.iter().map(row));
    let fleets: Vec<String> = study.fleets.iter().map(usize::to_string).collect();
    format!(
        "Drawn sites: {} s with {} robots\n\n{}\n",
        study.seconds,
        fleets.join(", "),
        table.text()
    )
}

const fn word(verdict: &Verdict) -> &'static str {
    match verdict {
        Verdict::Holds => "holds",
        Verdict::Unknown => "-",
        Verdict::Doubted(..) => "miss?",
        Verdict::Fails(_) => "FAILS",
    }
}

fn laws(study: &Study, records: &Records) -> String {
    let all: Vec<_> = study
        .sites
        .iter()
        .map(|site| study.verdicts(site, records))
        .collect();
    let mut text = String::new();
    for (k, law) in LAWS.iter().enumerate() {
        let verdicts = all.iter().map(|verdicts| &verdicts[k]);
        let held = verdicts.clone().filter(|it| matches!(it, Verdict::Holds)).count();
        text += &match verdicts
            .clone()
            .filter(|it| !matches!(it, Verdict::Unknown))
            .count()
        {
            0 => format!("Law {}, {law}: not judged\n", k + 1),
            judged => format!("Law {}, {law}: holds on {held} of {judged}\n", k + 1),
        };
        for verdict in verdicts {
            if let Some(miss) = verdict.miss()
                && let Some(run) = miss.runs.last()
            {
                text += &format!("  {} {}: {}\n", word(verdict), name(*run), miss.why);
            }
        }
    }
    if all.iter().flatten().any(|it| matches!(it, Verdict::Doubted(..))) {
        text += "A \"miss?\" counts only if a run of three times the length has it too.\n";
    }
    text
}

fn ratios_by_site(study: &Study, ratios: &[Ratio<'_>]) -> Option<String> {
    let keys: Vec<Key> = study.sites.iter().flat_map(|site| study.pass(site)).collect();
    let is_shown =
        |ratio: &&Ratio<'_>| ratio.is_shown_by_site() && keys.iter().any(|key| ratio.of(*key).is_some());
    let shown: Vec<&Ratio<'_>> = ratios.iter().filter(is_shown).collect();
    let row = |site: &Site| {
        let cell = |ratio: &&Ratio<'_>| by_fleet(study, site, |key| Some(format!("{:.2}", ratio.of(key)?)));
        let names = [site.seed.to_string(), site.kind.name().into()];
        names.into_iter().chain(shown.iter().map(cell)).collect()
    };
    let heads = ["site", "floor"]
        .into_iter()
        .chain(shown.iter().map(|ratio| ratio.name));
    let table = Table::new(2, heads, study.sites.iter().map(row));
    (!shown.is_empty()).then(|| table.text() + "\n")
}

/// How well bids foretold their times, in the runs of the usual length that have the fleet's own allocation.
fn bid_errors(study: &Study, records: &Records) -> Option<String> {
    let line = |(mode, work): (Mode, &str)| {
        let keys = study.sites.iter().flat_map(|site| study.keys(site, mode));
        let errors = keys.filter_map(|key| Some((records.get(key)?.bid_error?, key)));
        let mut errors: Vec<(f64, Key)> = errors.collect();
        errors.sort_by(|a, b| a.0.total_cmp(&b.0));
        let ((usual, _), (most, key)) = (errors.get(errors.len() / 2)?, errors.last()?);
        Some(format!(
            "With {work}, the median bid missed its time by {usual:.0} %; at most by {most:.0} % (site {}, {} robots).\n",
            key.site, key.robots
        ))
    };
    let modes = [(Mode::Fleet, "a backlog"), (Mode::FleetStream, "a stream")];
    let text: String = modes.into_iter().filter_map(line).collect();
    (!text.is_empty()).then_some(text)
}

fn shifts(study: &Study, records: &Records) -> Option<String> {
    let runs = study
        .sites
        .iter()
        .filter_map(|site| records.get(study.shift(site)?));
    let line = |run: &Record| {
        format!(
            "{}: {} delivered, {} of {} critical orders late; {}\n",
            name(run.key),
            run.done(),
            run.overdue,
            run.in_time + run.overdue,
            laws::nobody_is_needed([run]).unwrap_or_else(|| LAWS[3].into()),
        )
    };
    let text: String = runs.map(line).collect();
    (!text.is_empty()).then_some(text)
}
