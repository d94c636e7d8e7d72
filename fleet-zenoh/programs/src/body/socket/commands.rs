//! Gives a body one command at a time, and judges its answers. No I/O: each call returns the line to send.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use fleet_core::{Progress, TaskId};

use super::protocol::{Act, Answer, Command, Control, End, Goal, Term, ToBody, shortened};
use crate::body::Doing;

/// How often in a row a command may expire unrenewed before it counts as failed.
const EXPIRIES: u32 = 10;
/// For how many tasks the last work is remembered. A robot keeps fewer commitments.
const REMEMBERED: usize = 64;
/// The most points of one drive.
const POINTS: usize = 1024;

/// The stop of a task at which the body works.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct WorkAt {
    pub(super) task: TaskId,
    pub(super) stop: usize,
    pub(super) changes_load: bool,
    /// Whether the work must not be repeated if it may have happened.
    pub(super) has_effect: bool,
}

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
    /// The first line that was meant as the answer and was wrong, and when it came.
    misanswered: Option<(Instant, String)>,
    at: Option<WorkAt>,
    load_before: Option<f64>,
    /// How many of the drive's further points the body has got.
    extended: usize,
}

/// What has become of work that must not start again.
#[derive(Clone, Debug)]
enum Outcome {
    Done(Option<String>),
    Unknown(String),
}

#[derive(Debug, Default)]
pub(super) struct Commands {
    /// The commands for the latest order of the robot's loop.
    queue: VecDeque<Act>,
    /// Where the work in the queue is.
    at: Option<WorkAt>,
    /// The points after the first of the drive in the queue.
    further: Vec<Goal>,
    open: Option<Open>,
    last_id: u64,
    expiries: u32,
    may_be_docked: bool,
    failure: Option<String>,
    /// Whether the body has answered `failed` to a drive, and whether it has called that blocked.
    failed_drive: Option<bool>,
    knows_outcome: bool,
    result: Option<String>,
    /// The loop starts halted work again, and the body's `done` can cross the halt. A load must not be picked twice.
    outcomes: VecDeque<(WorkAt, Outcome)>,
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
    pub(super) fn replace(&mut self, acts: Vec<Act>, at: Option<WorkAt>, now: Instant) -> Option<ToBody> {
        let undocks = self.may_be_docked && acts.first().is_some_and(|act| *act != Act::Dock);
        self.queue = undocks.then_some(Act::Undock).into_iter().chain(acts).collect();
        (self.at, self.expiries, self.failure, self.result) = (at, 0, None, None);
        (self.further, self.failed_drive) = (Vec::new(), None);
        self.open.as_mut()?.is_wanted = false;
        self.halt(now)
    }

    /// Appends a point to the drive in the queue. Returns whether there is one with room for it.
    pub(super) fn extend(&mut self, to: Goal) -> bool {
        let has_room = matches!(self.queue.back(), Some(Act::Drive(_))) && self.further.len() + 1 < POINTS;
        self.further.extend(has_room.then_some(to));
        has_room
    }

    /// Returns the line with the next point that the body's open drive lacks.
    pub(super) fn next_extension(&mut self) -> Option<ToBody> {
        let drives = matches!(self.queue.front(), Some(Act::Drive(_)));
        let open = self
            .open
            .as_mut()
            .filter(|open| drives && open.is_wanted && open.halted.is_none())?;
        let (id, to) = (open.term.id, self.further.get(open.extended)?.clone());
        open.extended += 1;
        Some(ToBody::Control(Control::Extend { id, to }))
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
        let at = self.at.filter(|_| matches!(act, Act::Work(_)));
        if let Some((at, outcome)) = self.outcomes.iter().find(|(done, _)| Some(*done) == at).cloned() {
            // Only the fleet can tell when a load is no longer what this outcome says.
            self.outcomes.retain(|(other, _)| at.changes_load || *other != at);
            self.end_work(outcome);
            return None;
        }
        let puts_down = matches!(&act, Act::Work(work) if work.load.iter().any(|amount| *amount < 0.0));
        if puts_down && load == Some(0.0) {
            // The load has fallen off, or somebody has taken it. To go on would report it as delivered.
            self.end_work(Outcome::Unknown(
                "the body is to put a load down, and tells `load` 0".into(),
            ));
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
            misanswered: None,
            at,
            load_before: load,
            extended: 0,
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
        match (open.at, answer.is) {
            (Some(at), End::Done) if at.changes_load || !open.is_wanted => {
                return self.remember(at, Outcome::Done(answer.result.clone()), open.is_wanted);
            }
            (Some(at), _) if at.changes_load && !is_as_before => {
                return self.remember(at, Outcome::Unknown(why), open.is_wanted);
            }
            // No load shows how far an action has come, so only the body can say that.
            (Some(at), End::Failed) if at.has_effect && !at.changes_load && answer.not_done != Some(true) => {
                return self.remember(at, Outcome::Unknown(why), open.is_wanted);
            }
            _ => {}
        }
        match answer.is {
            _ if !open.is_wanted => {}
            End::Done => {
                self.may_be_docked &= self.queue.pop_front() != Some(Act::Undock);
                (self.result, self.expiries) = (answer.result.clone(), 0);
            }
            End::Failed => {
                let is_drive = matches!(self.queue.front(), Some(Act::Drive(_)));
                self.failed_drive = is_drive.then_some(answer.blocked == Some(true));
                self.fail(why);
            }
            End::Stopped | End::Expired if open.extended > 0 => self.break_off(),
            End::Stopped | End::Expired if open.halted.is_some() => {}
            End::Stopped | End::Expired => {
                self.expiries += 1;
                if self.expiries >= EXPIRIES {
                    self.fail(format!("the body has let a command expire {EXPIRIES} times"));
                }
            }
        }
    }

    /// The body has sent a wrong answer: to the command `id`, if that much could be read.
    pub(super) fn misanswered(&mut self, id: Option<u64>, why: String, now: Instant) {
        if let Some(open) = self
            .open
            .as_mut()
            .filter(|open| id.is_none_or(|id| id == open.term.id))
        {
            open.misanswered.get_or_insert((now, why));
        }
    }

    /// Lets the open command fail if a wrong answer came more than `patience` ago, and no right one. The body takes the
    /// command for answered, and would never answer again. Returns whether it has failed.
    pub(super) fn give_up(&mut self, patience: Duration, now: Instant) -> bool {
        let Some(Open {
            term,
            misanswered: Some((at, why)),
            ..
        }) = &self.open
        else {
            return false;
        };
        let is_over = now > *at + patience;
        if is_over {
            let why = Some(format!("the body's answer is wrong: {why}"));
            self.answered(&Answer {
                id: term.id,
                is: End::Failed,
                why,
                blocked: None,
                not_done: None,
                result: None,
                load: None,
            });
            self.failed_drive = None;
        }
        is_over
    }

    /// The connection is gone, and no answer will come.
    pub(super) fn disconnected(&mut self) {
        if !self.further.is_empty() {
            self.break_off();
        }
        if let Some(Open {
            at: Some(stop),
            is_wanted,
            ..
        }) = self.open.take()
            && stop.has_effect
        {
            let why = "the body was lost in the middle of its work".to_owned();
            self.remember(stop, Outcome::Unknown(why), is_wanted);
        }
    }

    /// The fleet knows what the body carries for `task`.
    pub(super) fn forget_load(&mut self, task: TaskId) {
        self.outcomes
            .retain(|(at, _)| at.task != task || !at.changes_load);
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

    pub(super) const fn classify(&self, reason: String) -> Progress {
        match self.failed_drive {
            Some(true) => Progress::Blocked(reason),
            Some(false) => Progress::Failed(reason),
            None => Progress::Impossible(reason),
        }
    }

    /// The command that is open or next.
    pub(super) fn current(&self) -> Option<&Act> {
        self.queue.front()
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

    /// Ends a drive of several points. To send it again would lead the body back to the first. The robot's loop gives it the
    /// rest of its way, from where it stands.
    fn break_off(&mut self) {
        self.queue.clear();
        self.further.clear();
    }

    fn halt(&mut self, now: Instant) -> Option<ToBody> {
        let open = self.open.as_mut().filter(|open| open.halted.is_none())?;
        open.halted = Some(now);
        Some(ToBody::Control(Control::Halt { id: open.term.id }))
    }

    fn remember(&mut self, stop: WorkAt, outcome: Outcome, is_wanted: bool) {
        self.outcomes.retain(|(other, _)| other.task != stop.task);
        // The robot loop learns of wanted work at once, and then only a load can outlast a person's decision.
        if stop.changes_load || !is_wanted {
            self.outcomes.push_front((stop, outcome.clone()));
            self.outcomes.truncate(REMEMBERED);
        }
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

    const PICK: WorkAt = WorkAt {
        task: TaskId::from_u128(1),
        stop: 0,
        changes_load: true,
        has_effect: true,
    };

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
            blocked: None,
            not_done: None,
            result,
            load,
        }
    }

    /// Orders the pick, and returns whether the body gets it.
    fn pick(commands: &mut Commands) -> bool {
        work(commands, PICK)
    }

    fn work(commands: &mut Commands, at: WorkAt) -> bool {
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
        commands.replace(vec![Act::Work(work)], Some(at), Instant::now());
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
        commands.forget_load(PICK.task);
        assert!(pick(&mut commands));
    }

    #[test]
    fn a_failed_action_is_in_doubt_unless_the_body_says_that_nothing_was_done() {
        for not_done in [None, Some(false), Some(true)] {
            let (mut commands, changes_load) = (Commands::new(false), false);
            assert!(work(&mut commands, WorkAt { changes_load, ..PICK }));
            commands.answered(&Answer {
                not_done,
                ..answer(1, End::Failed, None)
            });
            assert!(matches!(commands.doing(), Doing::Failed(_)));
            assert_eq!(commands.knows_outcome(), not_done == Some(true));
        }
    }

    #[test]
    fn other_work_whose_done_crosses_the_halt_counts_once() {
        let (mut commands, weld) = (
            Commands::new(false),
            WorkAt {
                changes_load: false,
                has_effect: false,
                ..PICK
            },
        );
        assert!(work(&mut commands, weld));
        commands.replace(Vec::new(), None, Instant::now());
        commands.answered(&answer(1, End::Done, None));
        commands.forget_load(weld.task);
        assert!(!work(&mut commands, weld));
        assert_eq!(commands.doing(), Doing::Finished);
        assert!(work(&mut commands, weld));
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
    fn a_wrong_answer_that_is_not_corrected_fails_its_command() {
        let (mut commands, now, second) = (Commands::new(false), Instant::now(), Duration::from_secs(1));
        assert!(pick(&mut commands));
        commands.misanswered(Some(7), "of another command".into(), now);
        assert!(!commands.give_up(second, now + 2 * second));
        commands.misanswered(None, "result: is no text".into(), now);
        assert!(!commands.give_up(second, now + second));
        assert!(commands.give_up(second, now + 2 * second));
        assert!(matches!(commands.doing(), Doing::Failed(why) if why.ends_with("is no text")));
        assert!(!commands.knows_outcome());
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
    fn a_drive_that_has_grown_is_never_sent_again() {
        let goal = |x| Goal {
            x,
            y: 0.0,
            heading: None,
            site: None,
            leeway: None,
        };
        let ends: [fn(&mut Commands); 2] = [
            |it| it.answered(&answer(1, End::Expired, None)),
            Commands::disconnected,
        ];
        for end in ends {
            let (mut commands, now) = (Commands::new(false), Instant::now());
            commands.replace(vec![Act::Drive(goal(1.0))], None, now);
            assert!(commands.extend(goal(2.0)));
            assert_eq!(commands.next_extension(), None, "the body has no drive yet");
            assert!(commands.next(permit(1), None, now).is_some());
            let line = ToBody::Control(Control::Extend { id: 1, to: goal(2.0) });
            assert_eq!([(); 2].map(|()| commands.next_extension()), [Some(line), None]);
            end(&mut commands);
            assert_eq!(
                (commands.next(permit(2), None, now), commands.doing()),
                (None, Doing::Finished)
            );
        }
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
