//! Each rule of a rollout, with real updaters and without a network. A round is one second.

use std::time::Duration;

use super::message::Status;
use super::view::Seen;
use super::*;
use crate::{Config, NodeId, RobotId, Time};

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Good,
    Off,
    Refuses,
    Fails,
    Busy,
    DiesAfter,
    Sick,
    NoWayBack,
    /// On any version.
    Ill,
    /// From the order to install on.
    FallsIll,
}
use Kind::{Busy, DiesAfter, Fails, FallsIll, Good, Ill, NoWayBack, Off, Refuses, Sick};

const RESTING: Condition = Condition {
    is_at_rest: true,
    charge: 1.0,
    serves: true,
    halted: false,
};

struct Machine {
    kind: Kind,
    software: Software,
    updater: Updater,
    status: Status,
    heard: u64,
    ordered: u64,
    healthy: u64,
    /// The first byte of the hash of each file that was installed.
    files: Vec<u8>,
}

impl Machine {
    fn run(&mut self, second: u64) {
        let (now, is_new) = (Time::from_secs(second), self.software.version == "2");
        if second > 0 && self.kind == Off || self.kind == DiesAfter && is_new {
            return;
        }
        let condition = Condition {
            is_at_rest: self.kind != Busy,
            ..RESTING
        };
        if self.kind == Ill {
            self.software.healthy = false;
            self.updater.set_software(self.software.clone(), now);
        }
        self.updater.expire(now);
        let mut result = Ok(());
        match (self.updater.take_job(condition), self.kind) {
            (Some(Job::Fetch(_)), Refuses)
            | (Some(Job::Install(_)), Fails)
            | (Some(Job::Revert(_)), NoWayBack) => result = Err("no"),
            (Some(Job::Install(artefact)), _) => {
                self.files.push(artefact.sha256[0]);
                self.software.version = artefact.version;
            }
            (Some(Job::Revert(version)), _) => self.software.version = version,
            _ => {}
        }
        self.software.healthy = !(self.kind == Ill || self.kind == Sick && is_new);
        if self.software.healthy {
            self.healthy = second;
        }
        self.updater.set_software(self.software.clone(), now);
        self.updater.finish_job(result);
        self.updater.expire(now);
        (self.status, self.heard) = (
            self.updater.status(1, condition, now, Duration::ZERO).unwrap(),
            second,
        );
    }
}

struct Fleet {
    machines: Vec<Machine>,
    rollout: Option<Rollout>,
    now: u64,
    /// The versions of all robots, after each change.
    history: Vec<String>,
}

fn start(change: impl FnOnce(&mut Plan)) -> Command {
    start_with("2", 7, change)
}

fn start_with(version: &str, file: u8, change: impl FnOnce(&mut Plan)) -> Command {
    let mut plan = Plan {
        healthy_for: 3,
        timeout: 10,
        silence: 5,
        at_once: 1,
        ..Plan::default()
    };
    change(&mut plan);
    Command::Start(Artefact::new(version, "robot", [file; 32]), Box::new(plan))
}

impl Fleet {
    fn after(kinds: &[Kind], change: impl FnOnce(&mut Plan)) -> Self {
        let machine = |(k, kind): (usize, &Kind)| {
            let software = Software {
                cell: ["even", "odd"][k % 2].into(),
                ..Software::new("1")
            };
            let mut machine = Machine {
                kind: *kind,
                software,
                updater: Updater::default(),
                status: Status::default(),
                heard: 0,
                ordered: 0,
                healthy: 0,
                files: Vec::new(),
            };
            machine.run(0);
            machine
        };
        let mut fleet = Fleet {
            machines: kinds.iter().enumerate().map(machine).collect(),
            rollout: None,
            now: 0,
            history: Vec::new(),
        };
        fleet.command(start(change)).unwrap();
        fleet
    }

    fn view(&self) -> View<'_> {
        let robots = (0..).zip(&self.machines).map(|(k, machine)| {
            let seen = Seen {
                status: Some(&machine.status),
                is_fresh: machine.heard == self.now,
                serves: machine.software.healthy,
                silence: Duration::from_secs(self.now - machine.heard),
                illness: Duration::from_secs(self.now - machine.healthy),
                in_step: Duration::from_secs(self.now - machine.ordered),
                ..Seen::default()
            };
            (RobotId::from_u128(k), seen)
        });
        View {
            robots: robots.collect(),
            utc: self.now as i64,
            room: crate::store::MAX_VALUE,
        }
    }

    fn command(&mut self, command: Command) -> Result<(), CommandError> {
        let config = Config::new(NodeId::from_u128(100));
        self.rollout = Some(command.apply(self.now, self.rollout.as_ref(), &self.view(), &config)?);
        self.run();
        Ok(())
    }

    fn run(&mut self) {
        let mut rollout = self.rollout.take().unwrap();
        for _ in 0..200 {
            self.now += 1;
            for (k, machine) in (0..).zip(&mut self.machines) {
                if let Some(order) = rollout.order(RobotId::from_u128(k), &machine.status) {
                    if order.install && machine.kind == FallsIll {
                        machine.kind = Ill;
                    }
                    machine.updater.obey(order, 1, Time::from_secs(self.now));
                    machine.ordered = self.now;
                }
                machine.run(self.now);
            }
            rollout.advance(&self.view());
            // Another leader may take over at any moment.
            rollout = Rollout::decode(&rollout.encode()).unwrap();
            self.history.push(
                self.machines
                    .iter()
                    .map(|machine| machine.software.version.as_str())
                    .collect(),
            );
        }
        self.history.dedup();
        self.rollout = Some(rollout);
    }

    fn change(&mut self, robot: usize, kind: Kind) {
        self.machines[robot].kind = kind;
        self.run();
    }

    fn rollout(&self) -> &Rollout {
        self.rollout.as_ref().unwrap()
    }

    fn state(&self) -> (Stage, &str) {
        (self.rollout().stage, self.history.last().unwrap())
    }

    fn files(&self) -> Vec<&[u8]> {
        self.machines.iter().map(|machine| &machine.files[..]).collect()
    }

    fn wait(&self) -> Option<Wait> {
        self.rollout().waits(&self.view()).into_values().next()
    }
}

#[test]
fn groups_go_by_number_percent_and_cell_and_wait_for_approval() {
    let mut fleet = Fleet::after(&[Good; 7], |plan| {
        plan.groups = vec![
            Group::robots(1),
            Group::percent(30),
            Group {
                cells: vec!["odd".into()],
                ..Group::default()
            },
        ];
        plan.groups.iter_mut().for_each(|group| group.approve = true);
        plan.at_once = 7;
    });
    for versions in ["1111111", "2111111", "2221111"] {
        assert_eq!(fleet.state(), (Stage::Paused, versions));
        fleet.command(Command::Resume(None)).unwrap();
    }
    assert_eq!(fleet.state(), (Stage::Completed, "2222121"));
}

#[test]
fn a_threshold_needs_at_least_the_number_and_strictly_more_than_the_percent() {
    for (robots, percent, stage) in [
        (2, 49, Stage::RolledBack),
        (2, 50, Stage::Completed),
        (3, 49, Stage::Completed),
    ] {
        let fleet = Fleet::after(&[Good, Good, Fails, Fails], |plan| {
            (plan.groups, plan.failed) = (vec![Group::percent(100)], Threshold { robots, percent });
        });
        assert_eq!(fleet.state().0, stage, "{robots} robots, {percent} %");
    }
}

#[test]
fn failed_refused_and_timed_out_count_apart() {
    for (last, reason) in [
        (Good, ""),
        (Fails, "group 1: 2 of 5 robots failed"),
        (Refuses, "group 1: 2 of 5 robots refused"),
        (Busy, "group 1: 2 of 5 robots timed out"),
    ] {
        let fleet = Fleet::after(&[Good, Sick, Refuses, Busy, last], |plan| {
            plan.groups = vec![Group::percent(100)];
            [plan.failed.robots, plan.refused.robots, plan.timed_out.robots] = [2; 3];
        });
        assert_eq!(fleet.rollout().reason, reason);
        assert_eq!(fleet.state().1, if last == Good { "21112" } else { "11111" });
    }
}

#[test]
fn a_first_group_without_success_stops_under_any_threshold() {
    let fleet = Fleet::after(&[Sick; 3], |plan| plan.failed.robots = 9);
    assert_eq!(fleet.history, ["111", "211", "111"]);
    let outage = Fleet::after(&[Off; 3], |_| {});
    assert_eq!((outage.state().0, outage.rollout().group), (Stage::Running, 0));
}

#[test]
fn a_robot_that_is_off_stops_nothing_and_catches_up() {
    let mut fleet = Fleet::after(&[Off, Good, Good, Off], |_| {});
    assert_eq!(fleet.state(), (Stage::Completed, "1221"));
    fleet.change(0, Good);
    assert_eq!(fleet.state(), (Stage::Completed, "2221"));
    fleet.change(3, Sick);
    assert_eq!(
        fleet.state(),
        (Stage::Stopped, "2221"),
        "a late failure rolls no other robot back"
    );
}

#[test]
fn silence_after_the_update_fails_and_the_last_group_goes_back_first() {
    let mut fleet = Fleet::after(&[Good, Good, DiesAfter, Good], |_| {});
    assert_eq!(
        fleet.rollout().robots[&RobotId::from_u128(2)].outcome,
        Some(Outcome::Failed(Fault::Silent))
    );
    assert_eq!(fleet.history, ["1111", "2111", "2211", "2221", "2121", "1121"]);
    fleet.change(2, Good);
    assert_eq!(fleet.state(), (Stage::RolledBack, "1111"));
}

#[test]
fn resuming_needs_a_choice_between_retry_and_skip() {
    for (choice, versions) in [(Resume::Retry, "222"), (Resume::Skip, "212")] {
        let mut fleet = Fleet::after(&[Good, Sick, Good], |plan| plan.on_failure = OnFailure::Stop);
        fleet.change(1, Good);
        assert_eq!(fleet.state(), (Stage::Stopped, "211"));
        assert!(matches!(
            fleet.command(Command::Resume(None)),
            Err(CommandError::NoChoice(_))
        ));
        fleet.command(Command::Resume(Some(choice))).unwrap();
        assert_eq!(fleet.state(), (Stage::Completed, versions));
    }
}

#[test]
fn windows_hold_back_updates_but_no_rollback() {
    let mut fleet = Fleet::after(&[Good; 2], |plan| plan.windows = vec![[300, 305]]);
    assert_eq!((fleet.state().1, fleet.wait()), ("11", Some(Wait::Window)));
    fleet.run();
    assert_eq!((fleet.state().1, fleet.wait()), ("21", Some(Wait::NoWindow)));
    assert!(matches!(fleet.command(start(|_| {})), Err(CommandError::Busy(_))));
    fleet.command(Command::Pause).unwrap();
    fleet
        .command(start(|plan| plan.windows = vec![[0, 700]]))
        .unwrap();
    assert_eq!(fleet.state(), (Stage::Completed, "22"));
    fleet.command(Command::Abort { force: false }).unwrap();
    assert_eq!(fleet.state(), (Stage::RolledBack, "11"));
}

#[test]
fn a_rollback_keeps_the_minimum_unless_forced_and_names_stuck_robots() {
    let mut fleet = Fleet::after(&[Good, NoWayBack, Good], |plan| plan.min_robots = 2);
    fleet.change(2, Off);
    fleet.command(Command::Abort { force: false }).unwrap();
    assert_eq!((fleet.state().1, fleet.wait()), ("222", Some(Wait::MinRobots)));
    fleet.command(Command::Abort { force: true }).unwrap();
    assert_eq!(fleet.state(), (Stage::RolledBack, "122"));
    assert!(
        fleet
            .rollout()
            .robots
            .values()
            .map(Progress::is_stuck)
            .eq([false, true, false])
    );
}

#[test]
fn a_robot_with_a_fault_from_before_is_passed_over_and_catches_up() {
    for kind in [Ill, FallsIll] {
        let mut fleet = Fleet::after(&[kind, Good, Good], |_| {});
        assert_eq!(
            (fleet.state(), fleet.wait()),
            ((Stage::Completed, "122"), Some(Wait::Unhealthy))
        );
        fleet.change(0, Good);
        assert_eq!(fleet.state(), (Stage::Completed, "222"));
    }
    let all_ill = Fleet::after(&[Ill; 2], |_| {});
    assert_eq!(
        (all_ill.state(), all_ill.rollout().group),
        ((Stage::Running, "11"), 0)
    );
}

fn cell(name: &str) -> Group {
    Group {
        cells: vec![name.into()],
        ..Group::default()
    }
}

#[test]
fn a_group_that_has_updated_no_robot_needs_a_person() {
    let mut passed_over = Fleet::after(&[Good, Ill, Good], |plan| {
        plan.groups = vec![Group::robots(1), cell("odd"), Group::percent(100)];
    });
    assert_eq!(passed_over.state(), (Stage::Paused, "211"));
    assert!(passed_over.rollout().reason.starts_with("no robot of group 2"));
    passed_over.command(Command::Resume(None)).unwrap();
    assert_eq!(passed_over.state(), (Stage::Completed, "212"));

    let mut ahead = Fleet::after(&[Good; 3], |_| {});
    ahead.machines[1].software.version = "3".into();
    ahead.run();
    let groups = vec![cell("odd"), Group::percent(100)];
    ahead
        .command(start_with("3", 8, |plan| plan.groups = groups))
        .unwrap();
    assert_eq!(ahead.state(), (Stage::Paused, "232"));
}

#[test]
fn another_file_under_the_same_version_is_installed_and_proven_group_by_group() {
    let two_groups = |plan: &mut Plan| {
        (plan.groups, plan.at_once) = (vec![Group::robots(1), Group::percent(100)], 5);
        plan.groups[1].approve = true;
    };
    let mut fleet = Fleet::after(&[Good; 3], two_groups);
    fleet.command(start_with("2", 8, two_groups)).unwrap();
    assert_eq!(fleet.files(), [&[7, 8][..], &[], &[]]);
    fleet.command(Command::Resume(None)).unwrap();
    fleet.command(start_with("2", 9, two_groups)).unwrap();
    assert_eq!(fleet.files(), [&[7, 8, 9][..], &[8], &[8]]);
    assert_eq!(fleet.state(), (Stage::Paused, "222"));
    // A new plan for the same file keeps in mind who lacks it.
    fleet.machines[2].kind = Off;
    fleet.command(start_with("2", 9, |_| {})).unwrap();
    fleet.change(2, Good);
    assert_eq!(fleet.files(), [&[7, 8, 9][..], &[8, 9], &[8, 9]]);
    fleet.command(Command::Abort { force: false }).unwrap();
    assert_eq!(fleet.state(), (Stage::RolledBack, "111"));
}

#[test]
fn a_robot_that_cannot_leave_the_other_file_fails() {
    let mut fleet = Fleet::after(&[NoWayBack, Good], |plan| plan.groups = vec![Group::robots(1)]);
    fleet.command(start_with("2", 8, |_| {})).unwrap();
    assert_eq!(
        (fleet.state().0, fleet.files()),
        (Stage::RolledBack, vec![&[7][..], &[]])
    );
}

#[test]
fn a_version_that_an_earlier_rollout_left_on_robots_takes_no_other_file() {
    let mut fleet = Fleet::after(&[Good; 2], |_| {});
    fleet.command(start_with("3", 8, |_| {})).unwrap();
    fleet.command(Command::Abort { force: false }).unwrap();
    let refused = fleet.command(start_with("2", 9, |_| {}));
    assert_eq!(refused, Err(CommandError::OtherFile("2".into())));
    fleet.command(start_with("4", 10, |_| {})).unwrap();
    fleet.command(start_with("2", 9, |_| {})).unwrap();
    assert_eq!(fleet.files(), [[7, 8, 10, 9]; 2]);
}

#[test]
fn a_rollout_that_could_outgrow_a_frame_is_refused_at_its_start() {
    let fleet = Fleet::after(&[Good; 20], |_| {});
    let view = View {
        room: fleet.rollout().encode().len() - 1,
        ..fleet.view()
    };
    let refused = start(|_| {}).apply(0, None, &view, &Config::new(NodeId::from_u128(100)));
    assert!(refused.unwrap_err().to_string().starts_with("robots: "));
}

#[test]
fn the_appendix_and_the_excuse_keep_their_bytes() {
    let mut rollout = Fleet::after(&[Good; 2], |_| {}).rollout().clone();
    let plain = rollout.encode();
    rollout.earlier = vec![("1".into(), None)];
    rollout.robots.values_mut().next().unwrap().has_other_file = true;
    assert_eq!(rollout.encode(), [&plain[..], &[1, 1, b'1', 0, 2, 1, 0]].concat());
    // This is how a build without the appendix reads.
    let earlier_build: Rollout = postcard::from_bytes(&rollout.encode()[1..]).unwrap();
    assert_eq!(earlier_build.encode(), plain);
    let excuse = Message::Excused {
        version: 5,
        is_excused: true,
    };
    assert_eq!(postcard::to_vec(&excuse).unwrap(), [3, 5, 1]);
}

fn order(ticket: u64) -> message::Order {
    let target = Some(message::Target::Previous("1".into()));
    message::Order {
        boot: 1,
        ticket,
        target,
        install: false,
        charge: 30,
        timeout: 10,
    }
}

#[test]
fn a_robot_without_a_leader_returns_to_work_and_ignores_late_orders() {
    let mut updater = Updater::default();
    updater.obey(order(5), 2, Time::ZERO);
    assert_eq!(updater.hold(), None, "the order is for an earlier start");
    updater.obey(order(5), 1, Time::ZERO);
    assert_eq!((updater.hold(), updater.take_job(RESTING)), (Some(30), None));
    updater.expire(Time::from_secs(21));
    updater.obey(order(4), 1, Time::from_secs(21));
    assert_eq!(updater.hold(), None);
}

#[test]
fn the_largest_rollout_fits_into_a_document() {
    let mut rollout = Fleet::after(&[Sick], |plan| plan.windows = vec![[0, 1 << 32]; 400])
        .rollout()
        .clone();
    let progress = Progress {
        ticket: 1 << 30,
        boot: 1 << 20,
        ..rollout.robots[&RobotId::from_u128(0)].clone()
    };
    rollout.robots = (0..ROBOTS as u128)
        .map(|k| (RobotId::from_u128(!k), progress.clone()))
        .collect();
    assert!(rollout.encode().len() < 45_000);
    assert_eq!(rollout.capacity(crate::store::MAX_VALUE), ROBOTS);
}

#[test]
fn the_recorded_format_is_read_and_written() {
    let recorded = include_bytes!("../../tests/formats/rollout-1.bin");
    // Messages of wire format 1 follow the stored document.
    let (document, _): (Vec<u8>, _) = postcard::take_from_bytes(recorded).unwrap();
    let rollout = Rollout::decode(&document).unwrap();
    let outcomes = rollout
        .robots
        .values()
        .map(|progress| progress.outcome.unwrap().name());
    assert!(outcomes.eq(["updated", "failed: unhealthy"]));
    assert_eq!(rollout.stage, Stage::RolledBack);
    assert_eq!(rollout.encode(), document);
}
