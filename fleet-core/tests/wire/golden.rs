//! One message of each kind, and the values that the recorded journal entries hold.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::bundle::{BundleBid, BundleNews};
use fleet_core::ledger::{Order, Phase, TaskRecord, TaskState};
use fleet_core::message::{
    Activity, Admission, Answer, Award, Beacon, Between, Cells, Claim, Compare, Digest, Drain, Fellows,
    Forfeit, Halt, Heard, Heartbeat, Introduction, Lot, Message, News, Posting, Refusal, Scope, Setting,
    Sign,
};
use fleet_core::urgency::{Standing, Urgency};
use fleet_core::wire::{decode, encode};
use fleet_core::{
    Ability, BatterySpec, Bid, Cost, Decline, Epoch, Load, NodeId, Place, Pose, Regime, Robot, RobotId,
    RobotSpec, Stop, Strategy, Task, TaskId, TaskSpec, Terms, UtcTime,
};

pub(crate) const TASK: TaskId = TaskId::from_u128(0x0102);
pub(crate) const EPOCH: Epoch = Epoch {
    count: 3,
    boot: 2,
    issuer: NodeId::from_u128(9),
};

fn here() -> Pose {
    Pose::new(Place::at(1.5, -2.0), 0.5)
}

fn lot() -> Lot {
    let stops = vec![
        Stop::at(Place::at(1.0, 2.0)).lasting(Duration::from_millis(2_500)),
        Stop::at(Place::Site(300)).loading(Load::new(&[1.5]).unwrap()),
    ];
    let mut spec = TaskSpec::new(TASK, stops);
    spec.due = Some(UtcTime::from_secs(-1));
    spec.needs = [Ability::new("lift").unwrap()].into();
    spec.after = vec![TaskId::from_u128(7)];
    spec.team = vec![TaskId::from_u128(8)];
    spec.note = vec![0xab];
    Lot {
        number: 300,
        task: Task::new(spec).unwrap(),
        standing: Standing::new(Urgency::new(4.0), 2.0, UtcTime::from_micros(5)),
    }
}

fn robot() -> Robot {
    let mut spec = RobotSpec::new(RobotId::from_u128(5), here());
    spec.abilities = [Ability::new("lift").unwrap()].into();
    spec.capacity = vec![20.0];
    spec.battery = Some(BatterySpec {
        capacity: 1e6,
        level: 0.5,
        reserve: 0.25,
        per_metre: 40.0,
        per_second: 2.0,
    });
    Robot::new(spec).unwrap()
}

fn bids() -> Vec<(u32, Answer)> {
    let terms = Terms {
        travel: 1.0,
        tardiness: 0.5,
        ..Terms::default()
    };
    vec![
        (1, Answer::Bid(Bid { terms })),
        (200, Answer::Decline(Decline::Needs(Ability::new("a").unwrap()))),
        (3, Answer::Decline(Decline::Dearer)),
        (4, Answer::Decline(Decline::Team)),
    ]
}

pub(crate) fn messages() -> Vec<Message> {
    let heartbeat = Heartbeat {
        ask: 4,
        boot: 1,
        edition: 3,
        pose: here(),
        charge: Some(65_535),
        activity: Activity::Working,
        free: (here(), Duration::from_secs(9)),
        claims: vec![claim(true, Some(2)), claim(false, None)],
        news: vec![
            (TASK, EPOCH, News::Done),
            (TASK, EPOCH, News::Failed("no".into())),
            (TASK, EPOCH, News::Forfeited(Forfeit::Application)),
            (TASK, EPOCH, News::Forfeited(Forfeit::Team)),
        ],
        orders: vec![(TASK, order())],
        drain: (7, Some(Drain::Finish)),
        adrift: true,
    };
    let heard = Heard {
        boot: 1,
        ask: 4,
        refused: refusals(),
        noted: vec![(TASK, EPOCH)],
        orders: vec![(TASK, order())],
        drain: (2, Some(Drain::Reassign)),
        open_from: 17,
        known: true,
        leads: false,
        fellows: vec![(TASK, Fellows::Missing), (TASK, Fellows::There)],
    };
    let award = Award {
        lot: lot(),
        epoch: EPOCH,
        boot: 1,
        limit: Cost::new(12.5),
        rebid: vec![301, 302],
    };
    let (task, epoch) = (TASK, EPOCH);
    vec![
        Message::Hello {
            boot: 1,
            robot: robot(),
        },
        Message::Heartbeat(heartbeat),
        Message::Heard(heard),
        Message::Announce(vec![lot()]),
        Message::Bids(bids()),
        Message::Award(award),
        Message::Accept {
            task,
            epoch,
            since: 5,
            bids: bids(),
        },
        Message::Refuse {
            task,
            epoch,
            reason: Decline::NotGranted,
            known: Some(EPOCH),
            bids: bids(),
        },
        Message::Report {
            task,
            epoch,
            news: News::Progress(1),
        },
        Message::Noted { task, epoch },
        Message::Cancel { task, epoch },
        Message::Release(vec![(task, epoch)]),
        Message::Witness(3, between().remove(0)),
        Message::Sign(sign()),
        Message::Bundles(bundle_news()),
        Message::Tasks {
            tasks: postings(),
            scope: Some(scope()),
        },
        Message::Compare(compares().remove(0)),
        Message::Regime(Regime {
            number: 300,
            strategy: Strategy::Distributed,
        }),
        Message::Cells(cells()),
        Message::Advice {
            tasks: vec![task],
            idle: true,
        },
        Message::Introduction(introduction()),
        Message::Recall {
            records: vec![record()],
            done: vec![(task, EPOCH)],
            part: 300,
            more: true,
        },
        Message::Halts(vec![halt()]),
        Message::Return { task, epoch },
    ]
}

fn introduction() -> Introduction {
    Introduction {
        process: Some(0x0102_0304_0506_0708),
        boot: 300,
        inside: true,
        ask: 300,
        blank: false,
        versions: (1, 2),
        settings: vec![Setting {
            key: "lease".into(),
            value: vec![5, 6],
        }],
        answer: Some(Admission {
            process: 9,
            boot: 4,
            rival: Some(Duration::from_millis(1_500)),
        }),
    }
}

pub(crate) const fn halt() -> Halt {
    Halt {
        robot: RobotId::from_u128(5),
        number: 300,
        halted: true,
    }
}

fn cells() -> Cells {
    let leader = RobotId::from_u128(5);
    Cells {
        robot: Some((Place::at(1.5, -2.0), Duration::from_secs(7))),
        follows: Some(leader),
        beacons: vec![Beacon {
            leader,
            boot: 2,
            number: 300,
            place: Place::Site(7),
            price: Cost::new(12.5).unwrap(),
            members: vec![RobotId::from_u128(6)],
            size: 1,
            passes: vec![TaskId::from_u128(7)],
        }],
    }
}

fn scope() -> Scope {
    Scope {
        depth: 1,
        prefix: 0xa << 60,
    }
}

fn sign() -> Sign {
    Sign {
        boot: 1,
        number: 300,
        digests: (0x0102_0304_0506_0708, 9),
        reach: 300,
        near: Some(vec![NodeId::from_u128(9), NodeId::from_u128(5)]),
        others: vec![(RobotId::from_u128(5), 2, 301)],
    }
}

fn bundle_news() -> Vec<BundleNews> {
    let bid = |task, cost| BundleBid {
        task,
        cost: Cost::new(cost).unwrap(),
    };
    let whole = BundleNews {
        robot: RobotId::from_u128(5),
        boot: 1,
        version: 300,
        base: 0,
        claims: Some(vec![TASK]),
        keep: 0,
        bids: vec![bid(TaskId::from_u128(7), 1.5), bid(TaskId::from_u128(8), -2.0)],
        cut: false,
    };
    let later = BundleNews {
        robot: RobotId::from_u128(6),
        base: 299,
        claims: None,
        keep: 3,
        bids: Vec::new(),
        cut: true,
        ..whole
    };
    vec![whole, later]
}

fn postings() -> Vec<Posting> {
    let known = Posting {
        task: TaskId::from_u128(7),
        content: None,
        state: states().remove(2),
        order: order(),
        ready: false,
        lapsed: EPOCH,
        begun: false,
    };
    let new = Posting {
        task: TASK,
        content: Some((Arc::new(lot().task), UtcTime::from_micros(-7))),
        ready: true,
        lapsed: Epoch::ZERO,
        begun: true,
        ..known.clone()
    };
    vec![new, known]
}

fn compares() -> Vec<Compare> {
    vec![
        Compare::Bundles(vec![
            (RobotId::from_u128(5), 1, 300),
            (RobotId::from_u128(6), 2, 0),
        ]),
        Compare::Tasks(vec![(scope(), 0x0102_0304_0506_0708)]),
        Compare::Content(vec![TASK, TaskId::from_u128(7)]),
        Compare::Near,
        Compare::Missed(vec![(RobotId::from_u128(6), 2, 300)]),
    ]
}

fn claim(leased: bool, stops_done: Option<u32>) -> Claim {
    Claim {
        task: TASK,
        epoch: EPOCH,
        leased,
        stops_done,
        there: !leased,
    }
}

fn refusals() -> Vec<(TaskId, Epoch, Refusal)> {
    let all = [
        Refusal::Later,
        Refusal::Unknown,
        Refusal::Ended,
        Refusal::Stale(EPOCH),
        Refusal::Taken(EPOCH),
    ];
    all.into_iter().map(|refusal| (TASK, EPOCH, refusal)).collect()
}

pub(crate) fn order() -> Order {
    Order {
        cancelled: false,
        number: 6,
        by: Some(NodeId::from_u128(9)),
        paused: true,
    }
}

pub(crate) fn states() -> Vec<TaskState> {
    let phases = [
        Phase::Submitted,
        Phase::Held,
        Phase::Running(300),
        Phase::Open,
        Phase::Failed("no".into()),
        Phase::Cancelled,
        Phase::Done,
    ];
    let state = |phase: Phase| TaskState {
        settled: phase.is_terminal(),
        epoch: EPOCH,
        robot: phase.is_owned().then_some(RobotId::from_u128(5)),
        phase,
        failures: 2,
    };
    phases.into_iter().map(state).collect()
}

pub(crate) fn record() -> TaskRecord {
    TaskRecord {
        task: Arc::new(lot().task),
        submitted: UtcTime::from_micros(-7),
        state: states().remove(2),
        order: order(),
    }
}

fn between() -> Vec<Between> {
    let scope = scope();
    let ended: Vec<_> = states().into_iter().map(|state| (TASK, state)).collect();
    let (task, epoch) = (TASK, EPOCH);
    let prepared = |promise| Between::Prepared { task, epoch, promise };
    vec![
        Between::Digest(Digest {
            boot: 1,
            number: 300,
            echo: (2, 299),
            ready: true,
            ended: (4, 0x1112_1314_1516_1718),
            sums: vec![(scope, 0x0102_0304_0506_0708)],
        }),
        Between::Records {
            records: vec![record()],
            scope: Some(scope),
            echo: true,
        },
        Between::Ask(vec![TASK, TaskId::from_u128(7)]),
        Between::Ended(ended.clone()),
        Between::Prepare {
            task,
            epoch,
            end: true,
        },
        prepared(Ok(None)),
        prepared(Ok(Some(states().remove(6)))),
        prepared(Err(Refusal::Stale(EPOCH))),
        Between::Drains(vec![
            (RobotId::from_u128(5), 7, None),
            (RobotId::from_u128(5), 8, Some(Drain::Finish)),
            (RobotId::from_u128(5), 9, Some(Drain::Cancel)),
        ]),
        Between::Recover {
            boot: 2,
            after: Some(TASK),
        },
        Between::Memory {
            boot: 2,
            after: None,
            records: vec![(record(), EPOCH)],
            ended: ended[4..5].to_vec(),
            more: true,
            ready: false,
        },
        Between::Since { boot: 2, from: 300 },
        Between::Settled {
            boot: 2,
            from: 299,
            tasks: vec![TASK, TaskId::from_u128(7)],
        },
    ]
}

/// The bytes that these digits mean.
pub(crate) fn bytes(hex: &str) -> Vec<u8> {
    let digits: Vec<u8> = hex.bytes().filter(u8::is_ascii_hexdigit).collect();
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).unwrap(), 16).unwrap();
    digits.chunks(2).map(byte).collect()
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[test]
fn a_message_of_each_kind_is_read_as_it_was_written() {
    assert_eq!(messages().len(), fleet_core::message::KINDS.len());
    let among_witnesses = between().into_iter().map(|between| Message::Witness(3, between));
    let comparisons = compares().into_iter().map(Message::Compare);
    for message in messages().into_iter().chain(among_witnesses).chain(comparisons) {
        let frame = encode(&message);
        assert_eq!(decode(&frame, frame.len()), Ok(message));
    }
}
