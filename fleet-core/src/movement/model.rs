//! The witnesses and robots of the model check in `tests/models/crossing.rs`, made of the real leader and follower.

use std::hash::{Hash, Hasher};
use std::sync::{Arc, LazyLock};

use crate::config::Config;
use crate::context::{Calendar, Context};
use crate::ids::NodeId;
use crate::ledger::fingerprint;
use crate::movement::message::{Answer, Intent, Message, Report, Stamp};
use crate::movement::roadmap::discs_overlap;
use crate::movement::{Follower, Footprint, Leader, Posture, RoadmapBuilder, Roster, Rules, Way};
use crate::output::{Outbox, Output};
use crate::place::Point;
use crate::sorted::SortedMap;
use crate::store::{self, Host, Store, StoreMessage};
use crate::task::Priority;
use crate::time::Time;
use crate::transport::Destination;
use crate::travel::{Euclidean, HeldUp};
use crate::wire;

/// The floor and the bodies.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Layout {
    /// Two usual robots, whose lanes cross.
    Crossing,
    /// A small robot and a large one, whose lanes pass at 1.2 m. Both want more leeway than there is.
    Passing,
}

impl Layout {
    /// The start and the goal of each robot.
    const fn ends(self) -> [[Point; 2]; 2] {
        let first = [Point::new(-1.0, 0.0), Point::new(1.0, 0.0)];
        match self {
            Layout::Crossing => [first, [Point::new(0.0, -1.0), Point::new(0.0, 1.0)]],
            Layout::Passing => [first, [Point::new(0.0, -3.2), Point::new(0.0, -1.2)]],
        }
    }

    fn footprint(self, robot: usize) -> Footprint {
        let sized = Footprint::new().with_radius([0.3, 0.6][robot]).unwrap();
        match self {
            Layout::Crossing => Footprint::new(),
            Layout::Passing => sized.with_leeway(1.0).unwrap(),
        }
    }

    fn rules(self) -> &'static Rules {
        static RULES: LazyLock<[Rules; 2]> = LazyLock::new(|| {
            [Layout::Crossing, Layout::Passing].map(|layout| {
                let mut roads = RoadmapBuilder::new(0.45).unwrap();
                for ends in layout.ends() {
                    let [from, to] = ends.map(|end| roads.vertex(end).unwrap());
                    roads.road(from, to, &[], 2.0).unwrap();
                }
                let roadmap = roads.build().unwrap();
                Rules::new(roadmap, 0.05).unwrap().with_robots(2)
            })
        });
        &RULES[self as usize]
    }
}

/// The number of the first robot among the nodes. The witnesses come before it.
const ROBOTS: usize = 3;

const fn id(node: usize) -> NodeId {
    NodeId::from_u128(node as u128 + 1)
}

/// A frame between a witness and a robot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Frame(Arc<Content>);

/// The number is that of the robot.
#[derive(PartialEq, Eq, Hash, Debug)]
enum Content {
    Report(usize, Report),
    Answer(usize, Answer),
}

impl Frame {
    /// The robot that receives it. A report can reach any witness.
    pub fn robot(&self) -> Option<usize> {
        match *self.0 {
            Content::Report(..) => None,
            Content::Answer(robot, _) => Some(robot),
        }
    }
}

/// The frames that were sent, by their fingerprints, so that a state is hashed without reading them again.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Frames(SortedMap<u64, Frame>);

impl Frames {
    pub fn iter(&self) -> impl Iterator<Item = &Frame> {
        self.0.values()
    }

    fn send(&mut self, content: Content) {
        self.0.insert(fingerprint(&content), Frame(content.into()));
    }
}

impl Hash for Frames {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.0.len());
        self.0.keys().for_each(|key| key.hash(state));
    }
}

type Mail = Vec<(NodeId, Arc<[u8]>)>;

/// Lets a node act. Adds its frames about floor to `frames`, and returns those of the store.
fn act(node: usize, seconds: u64, frames: &mut Frames, what: impl FnOnce(&mut Context<'_>)) -> Mail {
    static CONFIG: LazyLock<Config> = LazyLock::new(|| Config {
        witnesses: (0..ROBOTS).map(id).collect(),
        ..Config::new(id(0))
    });
    let (mut out, mut mail) = (Outbox::new(id(node)), Vec::new());
    what(&mut Context {
        now: Calendar::default().at(Time::from_secs(seconds)),
        config: &CONFIG,
        scheme: &CONFIG.scheme,
        allocator: None,
        travel: HeldUp::new(&mut Euclidean, &mut Default::default(), None),
        out: &mut out,
    });
    while let Some(output) = out.next() {
        let Output::Send(sent) = output else { continue };
        let Destination::Node(to) = sent.to else { continue };
        if wire::extension(&sent.frame) == Some(store::KIND) {
            if !matches!(decode(&sent.frame), StoreMessage::Summary { .. }) {
                mail.push((to, sent.frame));
            }
            continue;
        }
        frames.send(match decode::<Message>(&sent.frame).unpacked() {
            Message::Report(report) => Content::Report(node - ROBOTS, report),
            // Answers that grant the same count as one.
            Message::Answer(answer) => {
                let answer = Answer {
                    echo: None,
                    target: None,
                    ..answer
                };
                Content::Answer(usize::from(to != id(ROBOTS)), answer)
            }
            _ => unreachable!("only a whole node sends that"),
        });
    }
    mail
}

fn decode<T: serde::de::DeserializeOwned>(frame: &[u8]) -> T {
    wire::decode_extension(frame, usize::MAX).unwrap()
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Witness {
    layout: Layout,
    number: usize,
    boot: u32,
    seconds: u64,
    store: Store,
    leader: Leader,
    pub leads: bool,
    /// What its store has sent since the last tick, and nobody has heard.
    mail: Mail,
}

impl Witness {
    pub fn new(layout: Layout, number: usize) -> Self {
        Witness {
            layout,
            number,
            boot: 1,
            seconds: 0,
            store: Store::default(),
            leader: Leader::new(layout.rules().clone(), &[]).unwrap(),
            leads: false,
            mail: Vec::new(),
        }
    }

    pub const fn has_mail(&self) -> bool {
        !self.mail.is_empty()
    }

    pub fn copy(&mut self, other: &Witness) {
        self.store = Store::default();
        self.store.recover(&mut other.store.memory().collect());
        self.seconds = other.seconds;
    }

    pub fn lead(&mut self, frames: &mut Frames) {
        self.leads = true;
        self.run(frames, |_, _, _| ());
    }

    pub fn tick(&mut self, seconds: u64, frames: &mut Frames) {
        self.seconds += seconds;
        self.mail.clear();
        self.run(frames, |_, _, _| ());
    }

    pub fn restart(&mut self, frames: &mut Frames) {
        let before = std::mem::replace(self, Witness::new(self.layout, self.number));
        self.copy(&before);
        self.boot = before.boot + 1;
        self.lead(frames);
    }

    pub fn receive(&mut self, frame: &Frame, frames: &mut Frames) {
        let Content::Report(robot, report) = *frame.0 else {
            unreachable!("a witness gets only reports");
        };
        self.run(frames, |witness, _, cx| {
            witness.leader.receive(id(ROBOTS + robot).robot(), report, cx)
        });
    }

    /// Unless the talk `is_whole`, this witness does not hear that `other` has accepted.
    pub fn talk(&mut self, other: &mut Witness, is_whole: bool, frames: &mut Frames) {
        while self.has_mail() {
            other.read(self, |_| true, frames);
            self.read(
                other,
                |message| is_whole || !matches!(message, StoreMessage::Accepted { .. }),
                frames,
            );
        }
    }

    fn read(&mut self, sender: &mut Witness, arrives: impl Fn(&StoreMessage) -> bool, frames: &mut Frames) {
        for (to, frame) in std::mem::take(&mut sender.mail) {
            let (from, message) = (id(sender.number), decode(&frame));
            if to == id(self.number) && arrives(&message) {
                self.run(frames, |witness, host, cx| {
                    witness.store.handle(host, from, message, cx)
                });
            }
        }
    }

    fn run(&mut self, frames: &mut Frames, input: impl FnOnce(&mut Witness, Host, &mut Context<'_>)) {
        let me = id(self.number);
        let host = Host {
            id: me,
            boot: self.boot,
            is_robot: false,
            is_witness: true,
            votes: true,
        };
        let roster = Roster {
            priority: &|_| Priority::Normal,
            robot: &|_| None,
            stay: &|_, _| Default::default(),
        };
        let mail = act(self.number, self.seconds, frames, |cx| {
            input(self, host, cx);
            loop {
                self.leader
                    .step(self.leads.then_some(me), &roster, &mut self.store, cx);
                self.store.step(host, cx);
                let Some(frame) = cx.out.next_own_extension() else {
                    break;
                };
                self.store.handle(host, me, decode(&frame), cx);
            }
            self.leader
                .step(self.leads.then_some(me), &roster, &mut self.store, cx);
        });
        self.mail.extend(mail);
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Robot {
    layout: Layout,
    number: usize,
    boot: u32,
    seconds: u64,
    follower: Follower,
    intent: Intent,
    here: Point,
    /// Where the robot loop would send the body, and with how many millimetres of leeway.
    sent_to: Option<(Point, u16)>,
}

impl Robot {
    pub fn new(layout: Layout, number: usize) -> Self {
        let mut follower = Follower::default();
        follower.is_on = true;
        Robot {
            layout,
            number,
            boot: 1,
            seconds: 0,
            follower,
            intent: Intent::Idle,
            here: layout.ends()[number][0],
            sent_to: None,
        }
    }

    const fn goal(&self) -> Point {
        self.layout.ends()[self.number][1]
    }

    pub fn has_crossed(&self) -> bool {
        self.here == self.goal()
    }

    pub const fn may_drive(&self) -> bool {
        self.sent_to.is_some()
    }

    /// Whether the two bodies may touch, if both drive where they were sent.
    pub fn may_touch(&self, other: &Robot) -> bool {
        let (one, other) = (self.room(), other.room());
        discs_overlap(one.0, other.0, (one.1 + other.1) / 2.0)
    }

    /// The line that the body may drive, and the metres around it that the body may cover.
    fn room(&self) -> ([Point; 2], f64) {
        let (to, leeway) = self.sent_to.unwrap_or((self.here, 0));
        let radius = self
            .layout
            .footprint(self.number)
            .radius()
            .unwrap_or(self.layout.rules().body_radius());
        ([self.here, to], radius + f64::from(leeway) / 1e3)
    }

    pub fn repeat(&mut self, frames: &mut Frames) {
        self.seconds += 1;
        self.run(None, frames);
    }

    pub fn set_out(&mut self, frames: &mut Frames) {
        self.want(Intent::Goal(self.goal()), frames);
    }

    pub fn halt(&mut self, frames: &mut Frames) {
        self.want(Intent::Stand, frames);
    }

    fn want(&mut self, intent: Intent, frames: &mut Frames) {
        self.intent = intent;
        self.run(None, frames);
    }

    pub fn restart(&mut self, frames: &mut Frames) {
        *self = Robot {
            boot: self.boot + 1,
            here: self.here,
            ..Robot::new(self.layout, self.number)
        };
        self.set_out(frames);
    }

    pub fn drive(&mut self, frames: &mut Frames) {
        self.here = self.room().0[1];
        self.run(None, frames);
    }

    pub fn receive(&mut self, frame: &Frame, frames: &mut Frames) {
        let Content::Answer(_, answer) = &*frame.0 else {
            unreachable!("a robot gets only answers");
        };
        // Each answer renews the lease, however late it is.
        let stamp = Stamp {
            boot: self.boot,
            revision: u64::MAX,
            sent: Time::from_secs(self.seconds),
        };
        self.run(
            Some(&Answer {
                echo: Some(stamp),
                ..answer.clone()
            }),
            frames,
        );
    }

    fn run(&mut self, answer: Option<&Answer>, frames: &mut Frames) {
        let posture = Posture {
            intent: self.intent,
            here: Some(self.here),
            is_still: true,
            footprint: self.layout.footprint(self.number),
            ..Posture::default()
        };
        act(ROBOTS + self.number, self.seconds, frames, |cx| {
            answer
                .iter()
                .for_each(|answer| self.follower.receive(id(0), answer, self.boot, cx));
            self.follower.way(posture, cx.now.time, cx.config.stopping);
            self.follower.step(self.boot, 1.0, cx);
            self.sent_to = match self.follower.way(posture, cx.now.time, cx.config.stopping) {
                Some(Way::Drive(path)) => Some((path.points[0], path.leeways[0])),
                _ => None,
            };
        });
    }
}
