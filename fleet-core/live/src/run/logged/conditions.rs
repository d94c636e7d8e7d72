//! The health, the rollouts and the resources of a history, as parts of its report.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::health::Level;
use fleet_site::events::{Health, History, LogEvent, RolloutState, Update};

use super::roster::Roster;
use crate::report::{Fact, FleetEventKind, SummaryGroup};
use crate::run::log::Note;
use crate::run::resources::{ResourceLog, User};

/// The changes of health and of rollouts, as events of the fleet.
pub(super) fn notes(history: &History, start: f64) -> Vec<(f64, Note)> {
    let (mut notes, mut ailing) = (Vec::new(), BTreeSet::new());
    for line in &history.lines {
        let (kind, text) = match &line.entry {
            LogEvent::Health(health) if !health.problems.is_empty() => {
                ailing.insert(&health.node);
                problems(health)
            }
            LogEvent::Health(health) if ailing.remove(&health.node) => (
                FleetEventKind::Recovery,
                format!("{} is healthy again.", health.node),
            ),
            LogEvent::Rollout(rollout) => {
                let text = format!("Rollout of {}: {}.", rollout.version, stage(rollout));
                (fault_if(!rollout.reason.is_empty()), text)
            }
            LogEvent::Update(update) => {
                let Update {
                    robot,
                    version,
                    state,
                    fault,
                    ..
                } = &**update;
                (
                    fault_if(*fault),
                    format!("Update of {robot} to {version}: {state}."),
                )
            }
            _ => continue,
        };
        notes.push((line.at - start, Note::Text(kind, text)));
    }
    notes
}

fn problems(health: &Health) -> (FleetEventKind, String) {
    let problems = health.problems.iter();
    let problems: Vec<_> = problems
        .map(|it| format!("{} is {} ({})", it.check, it.level, it.message))
        .collect();
    let text = format!("Health of {}: {}.", health.node, problems.join("; "));
    (fault_if(health.level > Level::Warn), text)
}

pub(super) const fn fault_if(is_fault: bool) -> FleetEventKind {
    if is_fault {
        FleetEventKind::Fault
    } else {
        FleetEventKind::Note
    }
}

fn stage(rollout: &RolloutState) -> String {
    let stage = format!("{}, group {} of {}", rollout.stage, rollout.group, rollout.groups);
    match rollout.reason.as_str() {
        "" => stage,
        reason => format!("{stage}: {reason}"),
    }
}

/// The last stage of each rollout. `None` if there was none.
pub(super) fn rollouts(history: &History) -> Option<SummaryGroup> {
    let mut rows = Vec::<Fact>::new();
    for line in &history.lines {
        if let LogEvent::Rollout(rollout) = &line.entry {
            rows.pop_if(|last| last.label == rollout.version);
            rows.push(Fact::new(&rollout.version, &rollout.stage));
        }
    }
    let title = "Rollouts".into();
    (!rows.is_empty()).then_some(SummaryGroup { title, rows })
}

/// Who waited for which resource, and who held it.
pub(super) fn resources(history: &History, roster: &Roster<'_>) -> ResourceLog {
    let mut log = ResourceLog::of(history.resources.values().cloned().collect());
    // For each resource and robot: the request, and whether it is granted.
    let mut open = BTreeMap::<&str, BTreeMap<&String, (usize, bool)>>::new();
    for line in &history.lines {
        let LogEvent::Usage(usage) = &line.entry else {
            continue;
        };
        let Some(details) = history.resources.get(&usage.resource) else {
            continue;
        };
        let is_full = usage.holders.len() >= details.capacity as usize;
        let (now, open) = (line.at - roster.start, open.entry(&usage.resource).or_default());
        open.retain(|name, (request, is_granted)| {
            // A witness lists a holder as waiting until it has granted the slot itself. Only if others have all
            // slots, the holder has surely made a new request.
            let lasts =
                usage.holders.contains(name) || (usage.waiting.contains(name) && !(*is_granted && is_full));
            if !lasts {
                log.end(*request, now);
            }
            lasts
        });
        for name in usage.holders.iter().chain(&usage.waiting) {
            let user = match roster.robots.get(name.as_str()) {
                Some(robot) if !usage.watched.contains(name) => User::Robot(*robot),
                _ => User::Watched(fleet_site::names::readable(name)),
            };
            let wanted = || vec![usage.resource.clone()];
            let (request, is_granted) = open
                .entry(name)
                .or_insert_with(|| (log.ask(user, wanted(), now), false));
            if usage.holders.contains(name) && !std::mem::replace(is_granted, true) {
                log.grant(*request, wanted(), now);
            }
        }
    }
    log
}
