//! What the status of one robot, or its silence, means for its current step.

use super::message::{Activity, Status};
use super::plan::Plan;
use super::state::{Fault, Outcome, Progress, Step};
use super::view::Seen;
use crate::planted::{self, Bug};

pub(super) enum Verdict {
    Wait,
    /// The robot has installed nothing, and is not to blame. Its turn comes again.
    Postpone,
    Install,
    Prove,
    End(Outcome),
}

const fn failed(fault: Fault) -> Verdict {
    Verdict::End(Outcome::Failed(fault))
}

/// Judges a robot in a rollout of the version `new`.
pub(super) fn judge(progress: &Progress, seen: &Seen<'_>, new: &str, plan: &Plan) -> Verdict {
    let status = seen.status.filter(|status| progress.is_confirmed(status));
    let is_late = seen.in_step.as_secs() >= plan.timeout.into();
    let is_overdue = seen.in_step.as_secs() >= (plan.timeout + plan.healthy_for).into();
    let verdict = match (progress.step, status) {
        (Step::Preparing, _) if seen.is_away(plan) => Verdict::Postpone,
        // A fault from before the installation says nothing about the new version.
        (Step::Preparing, _) if seen.is_ill() && !progress.reverts => Verdict::Postpone,
        (Step::Preparing, Some(status)) => preparing(progress, status),
        (Step::Installing, Some(status)) => installing(progress, status, new, is_late),
        (Step::Proving, Some(status)) => proving(progress, status, new, plan),
        _ => Verdict::Wait,
    };
    match (verdict, progress.step) {
        (Verdict::Wait, Step::Proving) if seen.is_silent(plan) => silent(),
        (Verdict::Wait, Step::Proving) if is_overdue => failed(Fault::Unhealthy),
        (Verdict::Wait, Step::Installing) if is_late && seen.is_silent(plan) => silent(),
        (Verdict::Wait, Step::Preparing | Step::Installing) if is_late && seen.is_fresh => {
            Verdict::End(Outcome::TimedOut)
        }
        (verdict, _) => verdict,
    }
}

fn silent() -> Verdict {
    match planted::is(Bug::SilenceIsSuccess) {
        true => Verdict::End(Outcome::Updated),
        false => failed(Fault::Silent),
    }
}

const fn preparing(progress: &Progress, status: &Status) -> Verdict {
    match status.activity {
        _ if status.boot != progress.boot => Verdict::Postpone,
        Activity::Idle => Verdict::Postpone,
        Activity::Busy => Verdict::Wait,
        Activity::Ready => Verdict::Install,
        Activity::Failed => Verdict::End(Outcome::Refused),
    }
}

fn installing(progress: &Progress, status: &Status, new: &str, is_late: bool) -> Verdict {
    let has_arrived = (status.version == new) != progress.reverts;
    match status.activity {
        Activity::Failed => failed(Fault::Installer),
        // The robot fell ill after the order, and does not begin.
        Activity::Ready if status.healthy_for.is_none() && !progress.reverts => Verdict::Postpone,
        Activity::Busy | Activity::Ready => Verdict::Wait,
        Activity::Idle if !has_arrived => failed(Fault::WrongVersion),
        Activity::Idle if progress.reverts => Verdict::End(Outcome::Updated),
        Activity::Idle if status.relapsed => failed(Fault::Unhealthy),
        Activity::Idle if status.healthy_for.is_some() => Verdict::Prove,
        Activity::Idle if is_late => failed(Fault::Unhealthy),
        Activity::Idle => Verdict::Wait,
    }
}

fn proving(progress: &Progress, status: &Status, new: &str, plan: &Plan) -> Verdict {
    if status.version != new {
        failed(Fault::WrongVersion)
    } else if status.boot != progress.boot {
        failed(Fault::Restarted)
    } else if status.relapsed {
        failed(Fault::Unhealthy)
    } else if status.healthy_for >= Some(plan.healthy_for) {
        Verdict::End(Outcome::Updated)
    } else {
        Verdict::Wait
    }
}
