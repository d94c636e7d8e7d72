//! Runs the sites on all cores, and stores each result as it comes.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io::{IsTerminal, Write, stderr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

use fleet_simulator::program::in_parallel;
use fleet_simulator::study::Failure;

use super::draw::Site;
use super::output;
use super::record::{Mode, Records};
use super::run::Run;
use super::study::Study;
use crate::args::Args;

/// Adds the runs that `records` lacks. Returns what went wrong: a fault at one site does not stop the others.
pub(super) fn run(study: &Study, records: &mut Records, args: &Args, stop: &AtomicBool) -> Vec<String> {
    let mut sites: Vec<&Site> = study.sites.iter().collect();
    // No core should be left alone with a long run at the end.
    sites.sort_by_key(|site| !site.has_long_run);
    let (records, mut faults) = (Mutex::new(records), Vec::new());
    let one = |site: &&Site| Some(run_site(study, site, &records, args, stop).err());
    let Ok(()) = in_parallel(&sites, args.threads(), stderr().is_terminal(), one, |_, fault| {
        faults.extend(fault);
        Ok::<(), Infallible>(())
    });
    faults
}

fn run_site(
    study: &Study,
    site: &Site,
    records: &Mutex<&mut Records>,
    args: &Args,
    stop: &AtomicBool,
) -> Result<(), String> {
    let records = || records.lock().unwrap_or_else(PoisonError::into_inner);
    let next = || study.next(site, &records());
    // A longer run goes on where the shorter one has ended.
    let mut paused: BTreeMap<(Mode, usize), Run<'_>> = BTreeMap::new();
    while !stop.load(Ordering::Relaxed)
        && let Some(key) = next()
    {
        let named = |error: Failure| format!("{}: {error}", output::name(key));
        let mut run = match paused.remove(&(key.mode, key.robots)) {
            Some(run) if run.seconds <= key.seconds => run,
            _ => {
                let scenario = study.scenario(site, key, &records()).map_err(named)?;
                Run::start(site, key.mode, &scenario).map_err(named)?
            }
        };
        let Some(record) = run.go(key, stop).map_err(named)? else {
            break;
        };
        if key.mode == Mode::Fleet {
            paused.insert((key.mode, key.robots), run);
        }
        // A terminal has the bar.
        if !args.quiet && !stderr().is_terminal() {
            let _ = writeln!(stderr(), "{}: {} delivered", output::name(key), record.done());
        }
        let mut records = records();
        records.add(record);
        args.json.iter().try_for_each(|path| records.write(path))?;
    }
    Ok(())
}
