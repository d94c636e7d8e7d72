//! What time it is for people, which a node must be told.

use super::clocks::{Clocks, Reading};
use super::process::Process;
use crate::config::Config;
use crate::context::{CALENDARS_AGREE, Calendar, Context};
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, TaskId};
use crate::message::{Between, Introduction, Message};
use crate::output::{Event, Outbox};
use crate::task::Task;
use crate::time::{Time, UtcTime};

/// The task, if the calendar decides when it is done.
pub(crate) fn timed(task: &Task) -> Option<TaskId> {
    let times = [task.release(), task.due(), task.deadline()];
    times.iter().any(Option::is_some).then(|| task.id())
}

/// Compares the calendar of this node with those of the others.
pub(crate) struct Timekeeper<'a> {
    pub(crate) clocks: &'a mut Clocks,
    pub(crate) calendar: &'a mut Calendar,
    pub(crate) me: &'a mut Process,
    pub(crate) out: &'a mut Outbox,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) config: &'a Config,
}

impl Timekeeper<'_> {
    pub(crate) fn set(&mut self, now: Time, utc: UtcTime) {
        let before = *self.calendar;
        self.calendar.set(now, utc);
        let step = self.calendar.own.saturating_sub(before.own);
        self.clocks.follow_drift(step, now, self.config);
        if !self.clocks.is_empty() {
            self.vote_on_calendar(now, before);
            if before.own.abs_diff(self.calendar.own) > CALENDARS_AGREE {
                // The calendars of the others may have been set too.
                self.me.gate.introduce_soon(now);
            }
        }
        self.follow_calendar(now);
    }

    /// Takes note of the calendar that another node tells. Returns whether that node must be asked for it again.
    pub(crate) fn receive(&mut self, now: Time, from: NodeId, other: &Introduction) -> bool {
        if !self.me.gate.asks() || !self.calendar.is_set() {
            return false;
        }
        let Some(reading) = Reading::among(&other.settings) else {
            return false;
        };
        let shown = match (self.config.is_witness(self.me.id), other.inside) {
            (true, _) => reading.own,
            (false, true) => reading.fleet,
            // A witness that is still at the gate has not compared its calendar.
            (false, false) => return false,
        };
        // An answer to another process of this name repeats a time of another clock.
        let is_answer = self.me.gate.is_answered_by(other);
        let asked = if is_answer { reading.asked } else { None };
        let seen = (shown, asked.map(Time::from_micros));
        let before = *self.calendar;
        // The answer to a question may be lost. Until it comes, a robot must not be ahead of its witness.
        let usual = match asked.is_some() || self.config.is_witness(self.me.id) {
            true => before.ahead(),
            false => i64::MIN,
        };
        let heard = self.clocks.receive(from, seen, usual, now, self.config);
        if heard.is_news {
            self.vote_on_calendar(now, before);
        }
        if *self.calendar != before {
            self.follow_calendar(now);
        }
        heard.must_ask
    }

    /// Makes the node go by the calendar that wins. Until now it had `before`.
    fn vote_on_calendar(&mut self, now: Time, before: Calendar) {
        let own = self.calendar.own;
        let verdict = self.clocks.vote(self.me.id, own, before.ahead(), self.config);
        (self.calendar.fleet, self.me.gate.doubts_calendar) = (verdict.ahead, verdict.is_doubtful);
        self.calendar.is_disputed = verdict.is_disputed;
        let error = |calendar: Calendar| calendar.own.saturating_sub(calendar.ahead());
        if error(before).abs_diff(error(*self.calendar)) > CALENDARS_AGREE {
            let (own, fleet) = (self.calendar.own_at(now), self.calendar.at(now).utc);
            self.out.event(Event::CalendarCorrected { own, fleet });
        }
        if before.ahead().abs_diff(self.calendar.ahead()) > CALENDARS_AGREE {
            self.me.gate.introduce_soon(now); // robots follow a witness
        }
    }

    fn follow_calendar(&mut self, now: Time) {
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.handle_calendar(self.calendar.at(now));
        }
    }
}

/// What this node tells others of its calendar, in answer to `question` if there is one.
pub(crate) fn reading(calendar: Calendar, now: Time, question: Option<&Introduction>) -> Option<Reading> {
    let question = question.and_then(|other| Reading::among(&other.settings));
    calendar.is_set().then(|| Reading {
        own: calendar.own_at(now),
        fleet: calendar.at(now).utc,
        sent: now.as_micros(),
        asked: question.map(|question| question.sent),
    })
}

/// Looks for tasks with times, as long as this node does not know what time it is.
pub(crate) fn see_times(calendar: &mut Calendar, message: &Message, cx: &mut Context<'_>) {
    if calendar.is_set() {
        return;
    }
    let found = match message {
        Message::Announce(lots) => lots.iter().find_map(|lot| timed(&lot.task)),
        Message::Award(award) => timed(&award.lot.task),
        Message::Tasks { tasks, .. } => {
            let mut content = tasks.iter().filter_map(|posting| posting.content.as_ref());
            content.find_map(|(task, _)| timed(task))
        }
        Message::Witness(_, Between::Records { records, .. }) => {
            records.iter().find_map(|record| timed(&record.task))
        }
        _ => None,
    };
    miss(calendar, found, cx);
}

/// Tells the application, once, that this node needs the calendar for a task.
pub(crate) fn miss(calendar: &mut Calendar, task: Option<TaskId>, cx: &mut Context<'_>) {
    if let Some(task) = task
        && calendar.begin_to_miss()
    {
        cx.out.event(Event::CalendarUnset(task));
    }
}
