//! `compare --sites`: whole sites drawn from seeds, and four laws that a fleet should keep on each.

mod draw;
mod foretold;
mod laws;
mod lone;
mod options;
mod output;
mod ratios;
mod record;
mod run;
mod shift;
mod study;
mod watch;
mod work;

use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use fleet_simulator::program::stop_on_signal;
use fleet_simulator::study::{Failure, print};

pub(crate) use options::Options;

use crate::args::Args;
use draw::Site;
use laws::Verdict;
use record::{Key, Mode, Records};
use study::Study;

/// With `--check`, each run must deliver this share of its baseline.
const LEAST: f64 = 0.9;

/// Runs the sites, and prints and writes what came of them.
pub(crate) fn compare(options: &Options, args: &Args) -> Result<ExitCode, Failure> {
    let study = options.study(args);
    if let Some(folder) = &args.loads.write_scenarios {
        for site in &study.sites {
            write_scenarios(site, study.pass(site), folder)?;
        }
        if study.has_shift || study.others.contains(&Mode::FleetStream) {
            eprintln!(
                "note: no scenario is written for --stream or --shift: their rates of orders follow from a run"
            );
        }
        return Ok(ExitCode::SUCCESS);
    }
    let stop = stop_on_signal()?;
    let baseline = options.baseline.as_ref().map(|path| read_baseline(&study, path));
    let baseline = baseline.transpose()?.unwrap_or_default();
    let mut earlier = if options.resume {
        args.json.as_deref()
    } else {
        None
    };
    if let Some(path) = earlier.take_if(|path| !path.exists()) {
        let path = path.to_string_lossy();
        eprintln!(
            "note: there is no {} yet, so all runs begin anew",
            fleet_files::text::printable(&path)
        );
    }
    let mut records = earlier.map(Records::read).transpose()?.unwrap_or_default();
    let mut faults = work::run(&study, &mut records, args, &stop);
    if !args.quiet {
        print(&output::text(&study, &records, &baseline))?;
    }
    for site in &study.sites {
        let verdicts = study.verdicts(site, &records);
        let missed = verdicts
            .iter()
            .filter_map(Verdict::miss)
            .flat_map(|miss| miss.runs.clone());
        write_scenarios(site, BTreeSet::from_iter(missed), &options.failures)?;
        faults.extend(overlaps(site, &records));
        if args.loads.check {
            faults.extend(losses(&study.pass(site), &records, &baseline));
            faults.extend(records.of_site(site).filter_map(shift::fault));
        }
    }
    if stop.load(Ordering::Relaxed) {
        eprintln!(
            "interrupted: only the runs that had ended are there; with --json, --resume adds the others"
        );
        return Ok(ExitCode::from(130));
    }
    match faults.is_empty() {
        true => Ok(ExitCode::SUCCESS),
        false => Err(faults.join("; ").into()),
    }
}

fn read_baseline(study: &Study, path: &Path) -> Result<Records, String> {
    let baseline = Records::read(path).map_err(|why| format!("--baseline {why}"))?;
    let mut keys = study.sites.iter().flat_map(|site| study.pass(site));
    match keys.find(|key| baseline.get(*key).is_none()) {
        None => Ok(baseline),
        Some(key) => Err(format!(
            "--baseline {}: lacks the run of {}: give the --sites, --scan, --robots and --duration that it has",
            path.display(),
            output::name(key)
        )),
    }
}

fn write_scenarios(site: &Site, runs: impl IntoIterator<Item = Key>, folder: &Path) -> Result<(), String> {
    for Key { robots, seconds, .. } in runs {
        let name = format!("{robots}-robots-{seconds}-s.toml");
        let path = site.write(folder, &name, &site.with_backlog(robots, seconds))?;
        eprintln!("wrote {}", fleet_files::text::printable(&path.to_string_lossy()));
    }
    Ok(())
}

/// Throughput is worth nothing if bodies touch.
fn overlaps(site: &Site, records: &Records) -> impl Iterator<Item = String> {
    let runs = records
        .of_site(site)
        .filter(|run| run.key.mode != Mode::Ghosts && run.overlaps > 0);
    runs.map(|run| format!("{}: robots overlapped", output::name(run.key)))
}

/// The laws that a site misses, unless its baseline does too, and the runs that deliver too little.
fn losses(pass: &[Key], records: &Records, baseline: &Records) -> Vec<String> {
    let mut losses = Vec::new();
    let (now, before) = (laws::judge(pass, records), laws::judge(pass, baseline));
    for (law, (now, before)) in (1..).zip(now.into_iter().zip(before)) {
        if let Verdict::Fails(miss) = now
            && !matches!(before, Verdict::Fails(_))
        {
            losses.push(format!("site {} misses law {law}", miss.runs[0].site));
        }
    }
    let both = |key: &Key| records.get(*key).zip(baseline.get(*key));
    for (now, before) in pass.iter().filter_map(both) {
        let (name, now, before) = (output::name(now.key), now.done(), before.done());
        if now < LEAST * before {
            losses.push(format!("{name}: delivers {now}, and the baseline {before}"));
        }
    }
    losses
}
