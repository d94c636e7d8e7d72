use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use fleet_core::Condition;
use fleet_site::protocol::{GetStatus, News, Received, Status};
use serde::Serialize;
use zenoh::Wait;
use zenoh::handlers::RingChannel;

use super::asker::Asker;
use super::{Failure, show};
use crate::out::outln;
use crate::stop;

/// News that wait to be shown; older ones go.
const ROOM: usize = 16_384;
const LOOK: Duration = Duration::from_millis(100);
/// Time between two looks at how many tasks are left.
const COUNT: Duration = Duration::from_secs(1);

/// What comes before the news, in their form.
#[derive(Serialize)]
struct FirstLine<'a> {
    what: &'a str,
    status: &'a [Received<Status>],
}

/// Prints the fleet's status and then its news, until it is interrupted or there is nothing left to do.
///
/// A driving robot has a new state every second, which would bury the news of tasks. So people get these lines only if
/// they ask for `positions`.
pub(super) fn watch(asker: &Asker, until_done: bool, positions: bool, json: bool) -> Result<(), Failure> {
    let stop = stop::when_told(false).map_err(Failure::Input)?;
    let client = asker.client();
    let key = format!("fleet/{}/news/**", client.fleet);
    let news = client
        .session
        .declare_subscriber(key)
        .with(RingChannel::new(ROOM))
        .wait();
    let news = news.map_err(|error| Failure::Silence(format!("news cannot be heard: {error}")))?;
    let mut status = asker.all(&GetStatus::default().with_halts())?;
    match json {
        true => show::as_json(&FirstLine {
            what: "status",
            status: &status,
        }),
        false => show::status(&status, false)?,
    }
    let mut counted = Instant::now();
    while !stop.load(Ordering::Relaxed) {
        if until_done && counted.elapsed() >= COUNT {
            status = asker.all(&GetStatus::default())?;
            counted = Instant::now();
        }
        let left = if until_done { left(&status) } else { Some(0) };
        if asker.is_late() {
            return match left {
                Some(0) => Ok(()),
                None => Err(Failure::NotYet(
                    "the time is over, and no orchestrator is ready".to_owned(),
                )),
                Some(left) => Err(Failure::NotYet(format!(
                    "the time is over, and {left} tasks are left"
                ))),
            };
        }
        let heard = news.recv_timeout(LOOK).ok().flatten();
        if let Some(news) = heard
            .and_then(|sample| serde_json::from_slice::<Received<News>>(&sample.payload().to_bytes()).ok())
        {
            crate::names::json::note(news.json());
            if json || positions || news.state.is_none() {
                show::answer(&news, json, |news| print_news(news));
            }
        } else if until_done && left == Some(0) {
            return Ok(());
        }
    }
    Ok(())
}

/// The number of tasks that have not ended. `None` while no orchestrator has its memory.
fn left(statuses: &[Received<Status>]) -> Option<usize> {
    let best = Status::best(statuses.iter().map(|status| &**status))?;
    best.is_ready().then(|| best.tasks.left())
}

fn print_news(news: &News) {
    let time = news.at.rem_euclid(86_400.0);
    let (hours, minutes, seconds) = ((time / 3600.0) as u32, (time / 60.0) as u32 % 60, time % 60.0);
    let state = news.state.as_ref();
    let what = match (news.what.as_str(), state) {
        (_, Some(state)) => show::does(state),
        ("gone", _) => format!("{}, and counts as lost", Condition::Silent { lost: true }.name()),
        ("drained", _) => Condition::Drained.name().to_owned(),
        (what, _) => what.to_owned(),
    };
    let words = [news.task.as_deref(), news.robot(), Some(&what)];
    let numbers = [
        ("x", state.and_then(|state| state.location.x).map(show::metres)),
        ("y", state.and_then(|state| state.location.y).map(show::metres)),
        ("cost", news.cost.map(show::points)),
    ];
    let mut line = format!("{hours:02}:{minutes:02}:{seconds:06.3}");
    line.extend(words.into_iter().flatten().map(|word| format!(" {word}")));
    line.extend(
        numbers
            .into_iter()
            .filter_map(|(name, number)| Some(format!(" {name} {}", number?))),
    );
    let reason = news.reason().or(state.and_then(|state| state.waits.as_deref()));
    line.extend(reason.map(|reason| format!(" reason {reason}")));
    for result in &news.results {
        line += &format!(
            "; result of stop {}: {}",
            result.stop.saturating_add(1),
            show::printable(&result.text)
        );
    }
    outln!("{line}");
}
