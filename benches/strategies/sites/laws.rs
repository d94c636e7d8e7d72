//! The four laws, judged from the records of a site.

use super::record::{Key, Record, Records};

pub(super) const LAWS: [&str; 4] = [
    "more robots do no harm",
    "the rate lasts",
    "urgency wins",
    "nobody is needed",
];
/// A miss of the first three laws counts if a run of this many times the length has it too.
pub(super) const LONGER: u32 = 3;

pub(super) enum Verdict {
    Holds,
    /// Runs are missing, or there are no two fleets to compare.
    Unknown,
    /// These longer runs must tell whether the miss counts.
    Doubted(Miss, Vec<Key>),
    Fails(Miss),
}

pub(super) struct Miss {
    pub(super) runs: Vec<Key>,
    pub(super) why: String,
}

impl Verdict {
    pub(super) const fn miss(&self) -> Option<&Miss> {
        match self {
            Verdict::Doubted(miss, _) | Verdict::Fails(miss) => Some(miss),
            Verdict::Holds | Verdict::Unknown => None,
        }
    }
}

/// Says why these runs miss a law, if they do.
type Law<const RUNS: usize> = fn([&Record; RUNS]) -> Option<String>;

/// Judges a site by the runs of its first `pass`, and by the longer ones that there are.
pub(super) fn judge(pass: &[Key], records: &Records) -> [Verdict; 4] {
    let pairs = pass
        .iter()
        .flat_map(|large| pass.iter().map(|small| [*small, *large]));
    let pairs = pairs.filter(|[small, large]| small.robots < large.robots);
    let longer = pass
        .iter()
        .map(|key| longer(*key))
        .filter(|key| records.get(*key).is_some());
    [
        worst(pairs.map(|pair| confirmed([no_harm; 2], pair, records))),
        worst(
            pass.iter()
                .map(|key| confirmed([rate_lasts, rate_recovers], [*key], records)),
        ),
        worst(
            pass.iter()
                .map(|key| confirmed([urgency_wins; 2], [*key], records)),
        ),
        worst(
            pass.iter()
                .copied()
                .chain(longer)
                .map(|key| at_once(nobody_is_needed, [key], records)),
        ),
    ]
}

pub(super) const fn longer(key: Key) -> Key {
    Key {
        seconds: LONGER * key.seconds,
        ..key
    }
}

/// One miss that counts settles a law, so that other doubts need no longer run.
fn worst(verdicts: impl Iterator<Item = Verdict>) -> Verdict {
    let rank = |verdict: &Verdict| match verdict {
        Verdict::Fails(_) => 0,
        Verdict::Doubted(..) => 1,
        Verdict::Unknown => 2,
        Verdict::Holds => 3,
    };
    verdicts.min_by_key(rank).unwrap_or(Verdict::Unknown)
}

fn confirmed<const RUNS: usize>(
    [law, of_longer]: [Law<RUNS>; 2],
    keys: [Key; RUNS],
    records: &Records,
) -> Verdict {
    let again = keys.map(longer);
    match (at_once(law, keys, records), at_once(of_longer, again, records)) {
        (Verdict::Fails(miss), Verdict::Unknown) => Verdict::Doubted(miss, again.to_vec()),
        (Verdict::Fails(_), second) => second,
        (first, _) => first,
    }
}

fn at_once<const RUNS: usize>(law: Law<RUNS>, keys: [Key; RUNS], records: &Records) -> Verdict {
    let found: Vec<&Record> = keys.iter().filter_map(|key| records.get(*key)).collect();
    match found.try_into().map(law) {
        Err(_) => Verdict::Unknown,
        Ok(None) => Verdict::Holds,
        Ok(Some(why)) => Verdict::Fails(Miss {
            runs: keys.to_vec(),
            why,
        }),
    }
}

fn no_harm([small, large]: [&Record; 2]) -> Option<String> {
    let (few, many) = (small.per_hour(), large.per_hour());
    (10.0 * many < 9.0 * few || many == 0.0).then(|| {
        format!(
            "they deliver {many:.0} an hour, and {} robots {few:.0}",
            small.key.robots
        )
    })
}

fn rate_lasts([run]: [&Record; 1]) -> Option<String> {
    decline(run, 1, "middle")
        .or_else(|| (run.blocked > 0).then(|| format!("{} blocked at the end", run.blocked)))
}

/// The run that missed is the first third of the longer one. After a collapse for good, the other two are equal.
fn rate_recovers([run]: [&Record; 1]) -> Option<String> {
    rate_lasts([run]).or_else(|| decline(run, 0, "first"))
}

fn decline(run: &Record, third: usize, name: &str) -> Option<String> {
    let [before, last] = [third, 2].map(|k| f64::from(run.delivered[k]) / run.not_charging[k].max(0.01));
    if last == 0.0 {
        return Some("the last third delivers nothing".into());
    }
    (last < 0.85 * before)
        .then(|| format!("the last third delivers {:.2} of the {name} third", last / before))
}

fn urgency_wins([run]: [&Record; 1]) -> Option<String> {
    let (in_time, overdue) = (u64::from(run.in_time), u64::from(run.overdue));
    let all = in_time + overdue;
    (10 * in_time < 9 * all).then(|| format!("{in_time} of {all} critical orders in time"))
}

pub(super) fn nobody_is_needed([run]: [&Record; 1]) -> Option<String> {
    let counts = [
        ("empty batteries", run.ran_empty),
        ("stranded loads", run.stranded),
        ("failed tasks", run.failed),
    ];
    let found = counts.iter().filter(|(_, count)| *count > 0);
    let found: Vec<String> = found.map(|(what, count)| format!("{what}: {count}")).collect();
    (!found.is_empty()).then(|| found.join(", "))
}
