//! The answer of a sweep, and its reasons.

use serde::Serialize;

use super::criterion::{Demand, percent};
use super::plan::Plan;
use super::row::{Row, Spread};
use super::sample::{Sample, Size};
use crate::simulate::figures::RELEASE;

/// A fleet that does this share of the best rate is as good as the best.
const NEARLY: f64 = 0.95;
/// From this share of the robots' time on, waiting is what holds a fleet back.
const CHOKED: f64 = 0.2;
/// Robots that are idle for this share of their time are not too few.
const IDLE: f64 = 0.4;
/// Fewer orders say little.
const FEW: usize = 30;

#[derive(Serialize)]
pub(super) struct Verdict {
    /// The fewest robots that keep up, with the fewest chargers for them.
    pub(super) smallest: Option<Size>,
    /// The size that `why` is about: the smallest, or else the one that comes closest.
    pub(super) best: Option<Size>,
    pub(super) text: String,
    pub(super) why: Vec<String>,
    pub(super) cautions: Vec<String>,
}

impl Verdict {
    pub(super) fn new(plan: &Plan, rows: &[Row], interrupted: bool) -> Self {
        let smallest = rows.iter().find(|row| row.keeps_up == Some(true));
        let best = smallest.or_else(|| closest(rows));
        let (text, why) = match best {
            None => ("No run has ended.".into(), Vec::new()),
            Some(row) if smallest.is_some() => {
                let mut text = format!("The smallest fleet that keeps up: {}.", row.size);
                if from_first_charge(row).is_some() {
                    text += " But its batteries have not settled, so it may not last a shift.";
                }
                (text, why_this(row, rows))
            }
            Some(_) if interrupted => ("No fleet has kept up with all seeds.".into(), Vec::new()),
            Some(row) if plan.criterion.sets_a_pace() || row.keeps_up.is_some() => {
                ("None of these fleets keeps up.".into(), why_none(plan, row, rows))
            }
            Some(row) => without_pace(row, rows),
        };
        let own = best.into_iter().flat_map(|row| cautions(plan, row, rows));
        Verdict {
            smallest: smallest.map(|row| row.size),
            best: best.map(|row| row.size),
            text: if interrupted {
                format!("Interrupted. So far: {text}")
            } else {
                text
            },
            why,
            cautions: plan.cautions.iter().cloned().chain(own).collect(),
        }
    }
}

/// Of the rows that do nearly the most, the least late, and then the smallest. Rows without a miss go first.
fn closest(rows: &[Row]) -> Option<&Row> {
    let all_miss = rows.iter().all(|row| row.keeps_up == Some(false));
    let fit = || {
        rows.iter()
            .filter(|row| row.error.is_none() && (all_miss || row.misses.is_empty()))
    };
    let most = fit().map(Row::rate).fold(0.0, f64::max);
    let late = |row: &Row| row.late_share.map_or(0.0, |share| share.mean);
    fit()
        .filter(|row| row.rate() >= NEARLY * most)
        .min_by(|a, b| late(a).total_cmp(&late(b)))
}

fn why_this(row: &Row, rows: &[Row]) -> Vec<String> {
    let Size { robots, chargers } = row.size;
    let fewer_robots = rows.iter().rfind(|it| it.size.robots < robots);
    let fewer_chargers = rows
        .iter()
        .rfind(|it| it.size.robots == robots && it.size < row.size);
    let mut why: Vec<String> = fewer_robots
        .into_iter()
        .chain(fewer_chargers)
        .filter_map(missed)
        .collect();
    let untried = fewer_robots.map_or(1, |it| it.size.robots + 1);
    if untried < robots {
        why.push(format!("Fewer may do: try --robots {untried}..{robots}."));
    }
    if let Some(other) = rows
        .iter()
        .find(|it| it.keeps_up == Some(true) && it.size.chargers < chargers)
    {
        why.push(format!("{} keep up too.", other.size));
    }
    let worse = rows
        .iter()
        .find(|it| it.size.robots > robots && it.size.chargers == chargers && !it.misses.is_empty());
    why.extend(
        worse
            .and_then(missed)
            .map(|words| format!("More robots do harm. {words}")),
    );
    why.extend(time(row));
    why
}

fn why_none(plan: &Plan, row: &Row, rows: &[Row]) -> Vec<String> {
    let mut why = vec![format!(
        "The closest is {}, at {:.0} orders an hour.",
        row.size,
        row.rate()
    )];
    why.extend(missed(row));
    if row.misses.iter().any(|miss| miss.kind == "unfinished") {
        let causes = row.runs.iter().flat_map(|run| &run.figures.unfinished_by_cause);
        why.extend(
            causes
                .max_by_key(|it| it.count)
                .map(|it| format!("Most of those left: {}.", it.cause)),
        );
    }
    match row
        .offered(plan)
        .filter(|rate| Some(*rate) < plan.criterion.target)
    {
        Some(rate) => why.push(format!(
            "Only {rate:.0} orders arrive in an hour: give more, or a lower --target."
        )),
        None => why.extend(limit(row, rows)),
    }
    why
}

fn without_pace(row: &Row, rows: &[Row]) -> (String, Vec<String>) {
    let faster = rows.iter().filter(|it| NEARLY * it.rate() > row.rate());
    let faults: Vec<String> = faster.filter_map(missed).collect();
    let others = if faults.is_empty() {
        "here"
    } else {
        "without a fault"
    };
    let text = format!(
        "{:.0} orders an hour with {}: no fleet {others} does much more.",
        row.rate(),
        row.size
    );
    let mut why = vec![format!(
        "It is the smallest with {} of the best rate.",
        percent(NEARLY)
    )];
    why.extend(faults);
    why.extend(limit(row, rows));
    why.push(
        "Nothing says how fast is fast enough. Give the orders an hour that you need with --target.".into(),
    );
    (text, why)
}

fn missed(row: &Row) -> Option<String> {
    let texts: Vec<&str> = row.misses.iter().map(|miss| miss.text.as_str()).collect();
    (!texts.is_empty()).then(|| format!("With {}, {}.", row.size, texts.join("; ")))
}

/// What keeps the site from doing more than `best`. That shows most in the largest fleet.
fn limit(best: &Row, rows: &[Row]) -> Vec<String> {
    let row = rows.iter().rfind(|row| row.error.is_none()).unwrap_or(best);
    let is_larger = row.size.robots > best.size.robots;
    // A robot that is early for an order has time to spare.
    let (early, costs): (Vec<_>, Vec<_>) = row.costs().into_iter().partition(|it| it.place == RELEASE);
    let early: f64 = early.iter().map(|it| it.share).sum();
    let of_kind = |kind: &str| {
        costs
            .iter()
            .filter(|it| it.kind == kind)
            .map(|it| it.share)
            .sum::<f64>()
    };
    let worst = costs.iter().max_by(|a, b| {
        of_kind(a.kind)
            .total_cmp(&of_kind(b.kind))
            .then(a.share.total_cmp(&b.share))
    });
    let is_choked = row.share("waiting") - early >= CHOKED;
    let limit = if is_choked { worst } else { None };
    let advice = match limit.map(|cost| (cost.kind, cost.place)) {
        Some(("charger", _)) => "The chargers are the limit: try more, or faster ones.".into(),
        _ if row.runs.iter().any(|run| run.ran_empty > 0) => {
            "Batteries run empty: try more chargers, or a larger `reserve`. Check that `capacity` is in joules.".into()
        }
        Some(("station", place)) => {
            format!("The limit is {place}: shorten the work there, or add a station.")
        }
        Some(("passage", place)) => format!("The limit is {place}: widen it, or add another way."),
        Some((_, place)) => format!("Robots hold each other up, most of all: {place}."),
        None if row.share("idle") + early >= IDLE => {
            "Robots are often idle, so look at the orders: their peaks, their due times, and who can do them."
                .into()
        }
        None if is_larger => "More robots gained little: see the report of one run.".into(),
        None => "Robots seldom wait: try more robots.".into(),
    };
    time(row).chain([advice]).collect()
}

/// Where the robots' time goes.
fn time(row: &Row) -> impl Iterator<Item = String> {
    let shown = |name: &str, share: f64| (share >= 0.005).then(|| format!("{name} {:.0} %", share * 100.0));
    let names = row.runs.iter().take(1).flat_map(Sample::time);
    let parts: Vec<String> = names
        .filter_map(|(name, _)| shown(name, row.share(name)))
        .collect();
    let places: Vec<String> = row
        .costs()
        .iter()
        .take(3)
        .filter_map(|it| shown(it.place, it.share))
        .collect();
    let lines = [
        (format!("The time of {}", row.size), parts),
        ("The costliest waits".into(), places),
    ];
    let lines = lines.into_iter().filter(|(_, parts)| !parts.is_empty());
    lines.map(|(title, parts)| format!("{title}: {}.", parts.join(", ")))
}

/// If the batteries have not settled with every seed, the share of the energy that was never charged back.
fn from_first_charge(row: &Row) -> Option<f64> {
    Spread::over(&row.runs, |run| (!run.settled).then_some(run.from_first_charge)).map(|share| share.mean)
}

/// Why the runs of `best` may not be like a whole day.
fn cautions(plan: &Plan, best: &Row, rows: &[Row]) -> impl Iterator<Item = String> {
    let is_pool = plan.criterion.demand == Demand::Pool;
    let dry = rows
        .iter()
        .find(|row| is_pool && row.runs.iter().any(|run| run.tasks.submitted == run.tasks.total));
    let is_short = best.runs.iter().any(|run| run.arrived < FEW.min(run.tasks.total));
    let mut rates = rows
        .iter()
        .flat_map(|row| &row.runs)
        .map(|run| run.figures.throughput);
    let all = [
        rates.any(|rate| rate.until <= rate.warm_up).then(|| "A run ended within its warm-up, so its rate is 0. Give a shorter --warm-up.".into()),
        from_first_charge(best).map(|share| format!("The batteries have not settled: {:.0} % of the energy was never charged back. Give the orders of a whole shift, or start the robots with a lower `level`.", share * 100.0)),
        dry.map(|row| format!("With {} the pool ran out of orders, which lowers the rate. Give it more.", row.size)),
        is_short.then(|| format!("Fewer than {FEW} orders arrived in a run. Give a longer --duration.")),
    ];
    all.into_iter().flatten()
}
