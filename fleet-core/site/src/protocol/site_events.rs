//! The events of commands that concern no task, in words for the timeline. A site and the simulator write the same ones.

use fleet_core::UtcTime;

use super::{ChangeFloor, Drained, Freed, HaltRecord, Paused, PoseConfirmed, TaskEvent, Verb};

/// A sentence names this many robots, and counts the others.
const NAMED: usize = 10;

impl TaskEvent {
    /// Creates the event of a command with this `verb` that concerns no task. The event has no id yet.
    pub fn of_site(at: UtcTime, by: &str, verb: &str, robot: Option<&str>, words: String) -> Self {
        TaskEvent {
            what: TaskEvent::SITE.to_owned(),
            at: at.as_secs_f64(),
            action: Some(verb.to_owned()),
            robot: robot.map(str::to_owned),
            reason: Some(words),
            by: Some(by.to_owned()),
            ..TaskEvent::default()
        }
    }

    /// Creates the event of a robot that is retired, or of an alert that is acknowledged. `subject` is its name. Other
    /// verbs have no such event.
    pub fn of_edit(at: UtcTime, by: &str, verb: Verb, subject: &str) -> Option<Self> {
        let (robot, words) = match verb {
            Verb::Retire => (Some(subject), format!("Retired {subject}")),
            Verb::Acknowledge => (None, format!("Acknowledged the alert {subject}")),
            _ => return None,
        };
        Some(TaskEvent::of_site(at, by, verb.name(), robot, words))
    }
}

impl Paused {
    /// Says which robots were halted or resumed. Returns `None` if the command was only about tasks.
    pub fn words_of_halts(&self) -> Option<String> {
        let halt = |halt: &HaltRecord| {
            let whom = match halt.all {
                true => "the whole site".to_owned(),
                false => some(&halt.robots),
            };
            let why = halt.why.as_ref().map(|why| format!(" ({why})"));
            format!("{whom}{}", why.unwrap_or_default())
        };
        let ended = Vec::from_iter(self.ended.iter().map(halt));
        Some(match &self.halt {
            Some(given) => format!("Halted {}", halt(given)),
            None if !ended.is_empty() => format!("Ended the halt of {}", ended.join(", and of ")),
            None if self.robots.is_empty() => return None,
            None if self.how == Verb::Resume.name() => format!("Resumed {}", some(&self.robots)),
            None => format!("Halted {}", some(&self.robots)),
        })
    }
}

impl Drained {
    /// Says which robots were taken out of service, or put back.
    pub fn words(&self) -> String {
        match self.how {
            Some(_) => format!("Took {} out of service", some(&self.robots)),
            None => format!("Returned {} to service", some(&self.robots)),
        }
    }
}

impl Freed {
    /// Says which resources were released.
    pub fn words(&self) -> String {
        format!("Released {}, held by {}", some(&self.resources), self.robot)
    }
}

impl PoseConfirmed {
    /// Says whose poses were confirmed.
    pub fn words(&self) -> String {
        format!("Confirmed the pose of {}", some(&self.robots))
    }
}

impl ChangeFloor {
    /// Says what the command has done.
    pub fn words(&self) -> String {
        match (&self.remove, &self.close, &self.open) {
            (Some(robot), ..) => format!("Took {robot} off the floor"),
            (_, Some(name), _) => format!("Closed the area {name}"),
            (.., Some(name)) => format!("Opened the area {name}"),
            _ => "Started traffic control".to_owned(),
        }
    }
}

fn some(names: &[String]) -> String {
    let (first, others) = names.split_at(names.len().min(NAMED));
    match others.len() {
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}
