//! Gives a body one command at a time, and judges its answers. No I/O: each call returns the line to send.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use fleet_core::TaskId;

use super::protocol::{Act, Answer, Command, Control, End, Term, ToBody, shortened};
use crate::body::Doing;

/// How often in a row a command may expire unrenewed before it counts as failed.
const EXPIRIES: u32 = 10;
/// For how many tasks the last work with a load is remembered. A robot keeps fewer commitments.
const REMEMBERED: usize = 64;

/// A task, and the number of a stop at which the load changes.
pub(super) type LoadStop = (TaskId, usize);

/// What the robot's loop allows: `left`, from the moment at which the body sent the state line `seq`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Permit {
    pub(super) seq: u64,
    pub(super) left: Duration,
}

/// The command that the body has not answered yet.
#[derive(Debug)]
struct Open {
    term: Term,
    /// Whether the command is still the first of the queue.
    is_wanted: bool,
    halted: Option<Instant>,
    loads: Option<LoadStop>,
    load_before: Option<f64>,
}

/// What has become of work that changes the load, unless the load is as before.
#[derive(Clone, Debug)]
enum Outcome {
    Done(Option<String>),
    Unknown(String),
}

#[derive(Debug, Default)]
pub(super) struct Commands {
    /// The commands for the latest order of the robot's loop.
    queue: VecDeque<Act>,
    /// What the work in the queue does to the load.
    loads: Option<LoadStop>,
    open: Option<Open>,
    last_id: u64,
    expiries: u32,
    may_be_docked: bool,
    failure: Option<String>,
    knows_outcome: bool,
    result: Option<String>,
    /// The loop starts halted work again, and the body's `done` can cross the halt. A load must not be picked twice.
    outcomes: VecDeque<(LoadStop, Outcome)>,
}

impl Commands {
    /// An earlier process may have left a robot with a battery on its charger.
    pub(super) fn new(has_battery: bool) -> Self {
        Commands {
            may_be_docked: has_battery,
            ..Commands::default()
        }
    }

    /// Replaces all commands. Returns the halt for the one that the body has.
    pub(super) fn replace(
        &mut self,
        acts: Vec<Act>,
        loads: Option<LoadStop>,
        now: Instant,
    ) -> Option<ToBody> {
        let undocks = self.may_be_docked && acts.first().is_some_and(|act| *act != Act::Dock);
        self.queue = undocks.then_some(Act::Undock).into_iter().chain(acts).collect();
        (self.loads, self.expiries, self.failure, self.result) = (loads, 0, None, None);
        self.open.as_mut()?.is_wanted = false;
        self.halt(now)
    }

    /// Returns the line that is due: the next command, more time for the open one, or its halt if it lacks a `permit`.
    /// `load` is that of the body's latest line.
    pub(super) fn next(&mut self, permit: Option<Permit>, load: Option<f64>, now: Instant) -> Option<ToBody> {
        let Some(Permit { seq, left }) = permit else {
            return self.halt(now);
        };
        let seconds = left.as_millis() as f64 / 1000.0;
        if let Some(open) = &mut self.open {
            (open.halted.is_none() && seq > open.term.seq).then_some(())?;
            open.term = Term {
                seq,
                seconds,
                ..open.term
            };
            return Some(ToBody::Control(Control::Continue(open.term)));
        }
        let act = self.queue.front()?.clone();
        let loads = self.loads.filter(|_| matches!(act, Act::Work(_)));
        if let Some((_, outcome)) = self.outcomes.iter().find(|(stop, _)| Some(*stop) == loads) {
            self.end_work(outcome.clone());
            return None;
        }
        self.may_be_docked |= act == Act::Dock;
        self.last_id += 1;
        let id = self.last_id;
        let term = Term { id, seq, seconds };
        self.open = Some(Open {
            term,
            is_wanted: true,
            halted: None,
            loads,
            load_before: load,
        });
        Some(ToBody::Command(Command { act, term }))
    }

    pub(super) fn answered(&mut self, answer: &Answer) {
        let Some(open) = self.open.take_if(|open| open.term.id == answer.id) else {
            return;
        };
        let why = match (&answer.why, answer.is) {
            (Some(why), End::Failed) => shortened(why),
            (None, End::Failed) => "the body has failed, and has not said why".to_owned(),
            (_, end) => format!("the body has answered `{end}` in the middle of its work"),
        };
        let is_as_before = answer.load.is_some() && answer.load == open.load_before;
        let outcome = match answer.is {
            End::Done => Some(Outcome::Done(answer.result.clone())),
            _ => (!is_as_before).then(|| Outcome::Unknown(why.clone())),
        };
        if let Some((stop, outcome)) = open.loads.zip(outcome) {
            return self.remember(stop, outcome, open.is_wanted);
        }
        match answer.is {
            _ if !open.is_wanted => {}
            End::Done => {
                self.may_be_docked &= self.queue.pop_front() != Some(Act::Undock);
                (self.result, self.expiries) = (answer.result.clone(), 0);
            }
            End::Failed => self.fail(why),
            End::Stopped | End::Expired if open.halted.is_some() => {}
            End::Stopped | End::Expired => {
                self.expiries += 1;
                if self.expiries >= EXPIRIES {
                    self.fail(format!("the body has let a command expire {EXPIRIES} times"));
                }
            }
        }
    }

    /// The connection is gone, and no answer will come.
    pub(super) fn disconnected(&mut self) {
        if let Some(Open {
            loads: Some(stop),
            is_wanted,
            ..
        }) = self.open.take()
        {
            let why = "the body was lost in the middle of its work".to_owned();
            self.remember(stop, Outcome::Unknown(why), is_wanted);
        }
    }

    pub(super) fn forget(&mut self, task: TaskId) {
        self.outcomes.retain(|((other, _), _)| *other != task);
    }

    /// Ends the latest order, with the load as it was.
    pub(super) fn fail(&mut self, why: String) {
        self.queue.clear();
        (self.failure, self.knows_outcome) = (Some(why), true);
    }

    pub(super) fn doing(&self) -> Doing {
        match &self.failure {
            _ if self.open.is_some() || !self.queue.is_empty() => Doing::Busy,
            Some(why) => Doing::Failed(why.clone()),
            None => Doing::Finished,
        }
    }

    /// The command that is open or next.
    pub(super) fn current(&self) -> Option<&Act> {
        self.queue.front()
    }

    /// The open command, if it has this `id` and no later order has replaced it.
    pub(super) fn wanted(&self, id: u64) -> Option<&Act> {
        self.open
            .as_ref()
            .filter(|open| open.is_wanted && open.term.id == id)?;
        self.current()
    }

    /// Since when the body owes the answer to a halt.
    pub(super) fn halted(&self) -> Option<Instant> {
        self.open.as_ref()?.halted
    }

    pub(super) const fn knows_outcome(&self) -> bool {
        self.knows_outcome
    }

    pub(super) const fn take_result(&mut self) -> Option<String> {
        self.result.take()
    }

    fn halt(&mut self, now: Instant) -> Option<ToBody> {
        let open = self.open.as_mut().filter(|open| open.halted.is_none())?;
        open.halted = Some(now);
        Some(ToBody::Control(Control::Halt { id: open.term.id }))
    }

    fn remember(&mut self, stop: LoadStop, outcome: Outcome, is_wanted: bool) {
        self.forget(stop.0);
        self.outcomes.push_front((stop, outcome.clone()));
        self.outcomes.truncate(REMEMBERED);
        if is_wanted {
            self.end_work(outcome);
        }
    }

    fn end_work(&mut self, outcome: Outcome) {
        self.queue.clear();
        match outcome {
            Outcome::Done(result) => self.result = result,
            Outcome::Unknown(why) => (self.failure, self.knows_outcome) = (Some(why), false),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::protocol::Work;
    use super::*;

    const PICK: LoadStop = (TaskId::from_u128(1), 0);

    fn permit(seq: u64) -> Option<Permit> {
        let left = Duration::from_micros(700_900);
        Some(Permit { seq, left })
    }

    fn answer(id: u64, is: End, load: Option<f64>) -> Answer {
        let (why, result) = (None, None);
        Answer {
            id,
            is,
            why,
            result,
            load,
        }
    }

    /// Orders the pick, and returns whether the body gets it.
    fn pick(commands: &mut Commands) -> bool {
        let work = Work {
            name: "box".into(),
            stop: 0,
            epoch: 1,
            action: None,
            parameters: None,
            service: 1.0,
            load: vec![1.0],
            task: serde_json::Value::Null,
        };
        commands.replace(vec![Act::Work(work)], Some(PICK), Instant::now());
        commands.next(permit(1), Some(0.0), Instant::now()).is_some()
    }

    fn halted_in_a_pick() -> Commands {
        let mut commands = Commands::new(false);
        assert!(pick(&mut commands));
        let halt = commands.replace(Vec::new(), None, Instant::now());
        assert_eq!(halt, Some(ToBody::Control(Control::Halt { id: 1 })));
        assert_eq!(commands.doing(), Doing::Busy);
        commands
    }

    #[test]
    fn a_pick_whose_done_crosses_the_halt_is_not_repeated() {
        let mut commands = halted_in_a_pick();
        assert!(!pick(&mut commands), "the body has not answered yet");
        commands.answered(&answer(1, End::Done, None));
        assert_eq!(commands.next(permit(2), None, Instant::now()), None);
        assert_eq!(commands.doing(), Doing::Finished);
        commands.forget(PICK.0);
        assert!(pick(&mut commands));
    }

    #[test]
    fn a_halted_pick_starts_again_only_if_the_load_is_as_before() {
        for (load, starts) in [(Some(0.0), true), (Some(1.0), false), (None, false)] {
            let mut commands = halted_in_a_pick();
            commands.answered(&answer(1, End::Stopped, load));
            assert_eq!(pick(&mut commands), starts);
            assert_eq!(
                matches!(commands.doing(), Doing::Failed(_)) && !commands.knows_outcome(),
                !starts
            );
        }
    }

    #[test]
    fn a_pick_without_an_answer_stays_in_doubt() {
        let mut commands = halted_in_a_pick();
        commands.disconnected();
        for _ in 0..2 {
            assert!(!pick(&mut commands));
            assert!(matches!(commands.doing(), Doing::Failed(_)) && !commands.knows_outcome());
        }
    }

    #[test]
    fn only_a_permit_starts_or_prolongs_a_command() {
        let (mut commands, now) = (Commands::new(false), Instant::now());
        commands.replace(vec![Act::Dock], None, now);
        assert_eq!(commands.next(None, None, now), None);
        let term = Term {
            id: 1,
            seq: 4,
            seconds: 0.7,
        };
        let dock = ToBody::Command(Command { act: Act::Dock, term });
        assert_eq!(commands.next(permit(4), None, now), Some(dock));
        assert_eq!(commands.next(permit(4), None, now), None);
        let more = Control::Continue(Term { seq: 5, ..term });
        assert_eq!(commands.next(permit(5), None, now), Some(ToBody::Control(more)));
        assert_eq!(
            commands.next(None, None, now),
            Some(ToBody::Control(Control::Halt { id: 1 }))
        );
        assert_eq!(commands.next(permit(6), None, now), None);
    }

    #[test]
    fn an_expired_command_is_sent_again_but_not_for_ever() {
        let (mut commands, now) = (Commands::new(false), Instant::now());
        commands.replace(vec![Act::Dock], None, now);
        for id in 1..=u64::from(EXPIRIES) {
            assert!(matches!(
                commands.next(permit(id), None, now),
                Some(ToBody::Command(_))
            ));
            commands.answered(&answer(id - 1, End::Done, None));
            commands.answered(&answer(id, End::Expired, None));
        }
        assert!(matches!(commands.doing(), Doing::Failed(_)));
    }
}
