//! What robots and the leader tell each other about floor.
//!
//! A robot holds floor under a *claim*. It makes a claim while it stands: "I am here, and will not use what I was granted
//! before". Within a claim, steps are only added, and have absolute numbers. So lost, late and repeated frames do no harm.

use alloc::string::String;
use alloc::vec::Vec;
use core::num::NonZeroU16;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use super::footprint::Size;
use crate::condition::{LoadMismatch, PoseDoubt};
use crate::context::Context;
use crate::ids::NodeId;
use crate::place::Point;
use crate::time::Time;
use crate::transport::{Class, Destination};

/// The kind of these frames.
pub(crate) const KIND: u8 = 72;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    /// A witness wants a report, to know that the robot keeps to grants.
    Ask,
    Report(Report),
    Answer(Answer),
    /// With the robot's restart count, and the time of its clock. It is sent also without traffic control.
    Body(u32, Time, BodyNews),
    /// The report of a robot whose body states its size.
    SizedReport(Report, Size),
    /// An answer with the leeway of each step. Only a robot that wants leeway gets it.
    WideAnswer(Answer, Vec<u16>),
    /// The report of a robot whose body may be outside its room.
    StrayReport(Report, Size, Sightings),
    /// As `Body`, for one that needs a person.
    TroubledBody(u32, Time, BodyNews, Trouble),
    /// A person has confirmed the pose that the robot doubts, with this restart count and under this number.
    ConfirmPose(u32, u32),
    /// An answer with the leeway and the speed limit of each step, if any has a limit.
    LimitedAnswer(Answer, Vec<(u16, SpeedLimit)>),
}

/// In millimetres a second.
pub(crate) type SpeedLimit = Option<NonZeroU16>;

/// Where a body may be without a claim: its last believed place, and the one that its robot doubts.
pub(crate) type Sightings = [Option<Point>; 2];

/// Why a body gets no command until a person acts. New variants come last.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Trouble {
    Fallen,
    Doubted(PoseDoubt),
    Manual,
}

/// What is unusual about a robot's body. It grants nothing, so a witness forgets it unless the robot repeats it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct BodyNews {
    /// Whether the body stops at the end of each drive, so that it needs long ones.
    pub(crate) stops_at_ends: bool,
    /// The latest drive of the present trip that could not go on.
    pub(crate) obstruction: Option<Obstruction>,
    pub(crate) mismatch: Option<LoadMismatch>,
    /// It travels beside the news, which earlier builds must still read.
    #[serde(skip)]
    pub(crate) trouble: Option<Trouble>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Obstruction {
    /// The numbers of the first and of the latest such drive of the trip. A process counts them.
    pub(crate) numbers: [u32; 2],
    /// Where the body has stopped, the next point of its granted way, and the goal of the trip.
    pub(crate) at: Point,
    pub(crate) towards: Option<Point>,
    pub(crate) goal: Option<Point>,
    pub(crate) words: String,
    /// Whether the body has yet to get past that spot, and whether it has been stopped for so long that people should know.
    pub(crate) is_there: bool,
    pub(crate) has_lasted: bool,
}

impl Obstruction {
    /// The most bytes of the body's words.
    pub(crate) const WORDS: usize = 200;
}

/// What a robot wants of the floor.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Intent {
    /// It works, charges or may not move, and so cannot make way.
    #[default]
    Stand,
    Idle,
    Goal(Point),
}

/// Names a claim.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct ClaimId {
    pub(super) table: u64,
    /// A table takes only the claim that follows the one that it has. So it refuses those that are late.
    pub(super) number: u32,
    /// Tells claims of one number apart, such as those of two processes.
    pub(super) ticket: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Claim {
    pub(super) id: ClaimId,
    /// Where the robot stood when it made the claim.
    pub(super) at: Point,
    /// The last step that it has finished.
    pub(super) reached: u32,
}

/// Orders the reports of one robot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Stamp {
    pub(crate) boot: u32,
    /// Counts the changes of the content. There can be several at one moment.
    pub(super) revision: u64,
    /// Only the robot compares this with a clock.
    pub(super) sent: Time,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    pub(crate) stamp: Stamp,
    pub(super) speed: OrderedFloat<f64>,
    pub(super) intent: Intent,
    pub(super) claim: Option<Claim>,
    /// These two travel beside the report, which earlier builds must still read.
    #[serde(skip)]
    pub(super) size: Size,
    #[serde(skip)]
    pub(super) sightings: Sightings,
    /// Whether the robot reads speed limits, if it has stated its features. The witness that receives the report adds this.
    #[serde(skip)]
    pub(crate) reads_limits: Option<bool>,
}

/// What the stored table has for a robot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Answer {
    /// The robot's latest claim. Its number is 0 if there was none.
    pub(super) claim: ClaimId,
    /// The stamp of the robot's latest report.
    pub(super) echo: Option<Stamp>,
    /// What has become of the goal of that report.
    pub(super) target: Option<Target>,
    pub(super) steps: Option<Steps>,
    /// How long trips take, in percent of the time for the shortest way on an empty floor. `None` until that is measured.
    pub(crate) pace: Option<u16>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Target {
    pub(super) goal: Point,
    /// Where the robot stands to serve the goal, if there is such a place.
    pub(super) vertex: Option<Point>,
    /// Whether another robot stands there, and cannot make way.
    pub(super) is_taken: bool,
}

/// A base, as points.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Steps {
    pub(super) tolerance: OrderedFloat<f64>,
    /// Where the step of the number `first` ends.
    pub(super) start: Point,
    pub(super) first: u32,
    pub(super) further: Vec<Step>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Step {
    /// The bends and the end.
    pub(super) points: Vec<Point>,
    pub(super) by_lift: bool,
    /// In millimetres. It travels beside the answer, which earlier builds must still read.
    #[serde(skip)]
    pub(super) leeway: u16,
    /// It travels in the same way.
    #[serde(skip)]
    pub(super) limit: SpeedLimit,
}

impl Message {
    pub(super) fn of_report(report: Report) -> Self {
        match report.size == Size::default() {
            _ if report.sightings != [None; 2] => Message::StrayReport(report, report.size, report.sightings),
            true => Message::Report(report),
            false => Message::SizedReport(report, report.size),
        }
    }

    /// The forms of `answer` for a robot that `reads_limits` or not. One that has not said so gets both.
    pub(super) fn of_answer(answer: Answer, reads_limits: Option<bool>) -> impl Iterator<Item = Self> {
        let steps = || answer.steps.iter().flat_map(|steps| &steps.further);
        let has_limits = reads_limits != Some(false) && steps().any(|step| step.limit.is_some());
        let beside = || steps().map(|step| (step.leeway, step.limit)).collect();
        let limited = has_limits.then(|| Message::LimitedAnswer(answer.clone(), beside()));
        let plain = (!has_limits || reads_limits.is_none()).then(|| Self::without_limits(answer));
        limited.into_iter().chain(plain)
    }

    fn without_limits(answer: Answer) -> Self {
        let leeways = || {
            answer
                .steps
                .iter()
                .flat_map(|steps| &steps.further)
                .map(|step| step.leeway)
        };
        match leeways().any(|leeway| leeway > 0).then(|| leeways().collect()) {
            Some(leeways) => Message::WideAnswer(answer, leeways),
            None => Message::Answer(answer),
        }
    }

    /// The message with what has travelled beside a report or an answer put into that.
    pub(crate) fn unpacked(self) -> Self {
        match self {
            Message::SizedReport(report, size) => Message::Report(Report { size, ..report }),
            Message::WideAnswer(mut answer, leeways) => {
                let steps = answer.steps.iter_mut().flat_map(|steps| &mut steps.further);
                steps.zip(leeways).for_each(|(step, leeway)| step.leeway = leeway);
                Message::Answer(answer)
            }
            Message::LimitedAnswer(mut answer, beside) => {
                let steps = answer.steps.iter_mut().flat_map(|steps| &mut steps.further);
                steps
                    .zip(beside)
                    .for_each(|(step, its)| (step.leeway, step.limit) = its);
                Message::Answer(answer)
            }
            Message::StrayReport(report, size, sightings) => Message::Report(Report {
                size,
                sightings,
                ..report
            }),
            Message::TroubledBody(boot, sent, news, trouble) => Message::Body(
                boot,
                sent,
                BodyNews {
                    trouble: Some(trouble),
                    ..news
                },
            ),
            other => other,
        }
    }

    pub(crate) fn send(&self, to: NodeId, cx: &mut Context<'_>) {
        cx.out
            .send_extension(Destination::Node(to), Class::Control, KIND, self);
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    #[test]
    fn each_robot_gets_an_answer_that_it_can_read() {
        let answer = |limit| Answer {
            claim: ClaimId::default(),
            echo: None,
            target: None,
            steps: Some(Steps {
                tolerance: 0.1.into(),
                start: Point::new(0.0, 0.0),
                first: 1,
                further: vec![Step {
                    points: vec![Point::new(1.0, 0.0)],
                    by_lift: false,
                    leeway: 200,
                    limit: NonZeroU16::new(limit),
                }],
            }),
            pace: None,
        };
        let received = |message: Message| {
            let bytes = postcard::to_vec(&message).unwrap();
            (
                bytes[0],
                postcard::from_bytes::<Message>(&bytes).unwrap().unpacked(),
            )
        };
        let sent = |limit, reads| Vec::from_iter(Message::of_answer(answer(limit), reads).map(received));
        let both = [(9, Message::Answer(answer(300))), (5, Message::Answer(answer(0)))];
        assert_eq!(sent(300, None), both);
        assert_eq!(sent(300, Some(true)), both[..1]);
        assert_eq!(sent(300, Some(false)), both[1..]);
        assert_eq!(sent(0, Some(true)), both[1..]);
    }
}
