//! Event logs and recordings of simulated runs, where the truth is known.

use std::fs;
use std::path::{Path, PathBuf};

use fleet_core::health::{Level, Status};
use fleet_core::node::{Replay, ReplayError};
use fleet_core::sim::{Happening, Observer, Scale, Sim, Storm};
use fleet_core::{Euclidean, Event, Node, NodeId, Scheduling, Strategy, TaskId, Time, UtcTime};
use fleet_encryption::Keys;
use fleet_simulator::events::SimulatedLog;
use fleet_simulator::report::{Report, RobotState, RobotTrack};
use fleet_simulator::run::{self, Choices, Recorder, Summary};
use fleet_simulator::scenario::{Bundled, Scenario};
use fleet_site::events::{self, Ending, History, LogEvent, Options, ReadError, Replayed};

struct Both(SimulatedLog, Recorder);

impl Observer for Both {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        self.0.observe(now, happening);
        self.1.observe(now, happening);
    }
}

fn options(name: &str) -> Options {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("events-{name}"));
    let _ = fs::remove_dir_all(&folder);
    Options::new(folder)
}

/// Returns the simulator's own report, and the errors of the log.
fn simulate(
    scenario: &Scenario,
    options: &Options,
    seconds: u64,
    mut each: impl FnMut(Time),
) -> (Report, Vec<String>) {
    let mut sim = Sim::new(Choices::default().setup(scenario)).unwrap();
    let log = SimulatedLog::create(options.clone(), scenario, None, &mut sim).unwrap();
    let (mut both, mut errors) = (Both(log, Recorder::new(scenario, true)), Vec::new());
    while !sim.is_over() && sim.step(Time::from_secs(seconds), &mut both) {
        errors.extend(both.0.update(&mut sim).err());
        each(sim.now());
    }
    both.0.close(&mut sim).unwrap();
    both.1.finish(sim.now());
    let summary = Summary::new(scenario, &Choices::default(), &both.1, &sim, 0.0);
    (run::report(scenario, &both.1, &sim, &summary), errors)
}

fn small(options: &Options, seconds: u64) -> (Report, Vec<String>) {
    simulate(&Bundled::RobotEdge.read(None), options, seconds, drop)
}

fn history(log: &Path) -> History {
    let history = History::read(&[log.to_owned()], &Keys::default(), &(f64::MIN..f64::MAX)).unwrap();
    assert_eq!(history.damage, [""; 0]);
    history
}

fn replay(options: &Options, run: u32) -> Result<Replayed, ReadError> {
    events::replay(&options.folder, run, &options.keys, |_| {})
}

fn files(options: &Options, kind: &str) -> Vec<PathBuf> {
    let all = fs::read_dir(&options.folder).unwrap().map(|entry| entry.unwrap());
    let mut files: Vec<_> = all
        .filter(|entry| entry.file_name().to_string_lossy().contains(kind))
        .map(|entry| entry.path())
        .collect();
    files.sort();
    files
}

#[test]
fn the_report_from_the_log_agrees_with_the_simulators_own() {
    let options = options("report");
    let (truth, errors) = small(&options, 3_600);
    assert_eq!(errors, [""; 0]);
    let report = run::tell_history(&history(&options.folder)).unwrap().0;
    assert_eq!((report.tasks.len(), report.robots.len()), (80, 6));
    for (task, real) in report.tasks.iter().zip(&truth.tasks) {
        assert_eq!(
            (&task.name, task.outcome, task.robot),
            (&real.name, real.outcome, real.robot)
        );
        assert_eq!(task.auctions.len(), real.auctions.len());
        assert!((task.finished.unwrap() - real.finished.unwrap()).abs() < 1.0);
    }
    let task_at = |robot: &RobotTrack, at: f64| {
        robot
            .bars
            .iter()
            .find(|bar| (bar.from..bar.to).contains(&at))
            .map(|bar| (bar.task, bar.kind))
    };
    let mut same = 0;
    for (robot, real) in report.robots.iter().zip(&truth.robots) {
        assert!(
            (robot.distance / real.distance - 1.0).abs() < 0.03,
            "{}",
            robot.distance
        );
        same += (0..1_000)
            .map(f64::from)
            .filter(|at| task_at(robot, *at) == task_at(real, *at))
            .count();
    }
    println!("the schedules agree in {same} of 6000 seconds");
    assert!(same > 5_400);
    assert!(
        report.robots[1]
            .states
            .iter()
            .any(|state| state.kind == RobotState::CutOff)
    );
}

#[test]
fn fifty_robots_on_a_map_are_replayed_to_the_same_awards() {
    let options = options("fifty");
    let (truth, _) = simulate(&Scenario::bundled(1), &options, 120, drop);
    let mut replayed = Vec::new();
    let result = events::replay(&options.folder, 1, &options.keys, |event| {
        if let Event::Awarded(award) = event {
            replayed.push((award.task.to_string(), award.robot.to_string()));
        }
    });
    assert_eq!(result.unwrap().ending, Ending::Stopped);
    let auctions = truth
        .tasks
        .iter()
        .flat_map(|task| task.auctions.iter().map(move |auction| (task, auction)));
    let mut awards: Vec<_> = auctions
        .map(|(task, auction)| (task.id.clone(), truth.robots[auction.winner.unwrap()].id.clone()))
        .collect();
    awards.sort();
    replayed.sort();
    assert!(awards.len() > 20);
    assert_eq!(replayed, awards);
    assert_eq!(
        run::tell_history(&history(&options.folder)).unwrap().0.map,
        truth.map
    );
}

#[test]
fn coordinators_under_faults_and_orders_are_replayed() {
    for seed in 0..6 {
        let strategy = [Strategy::Centralized, Strategy::Hybrid, Strategy::Distributed][seed % 3];
        let mut storm = Storm::draw(
            seed as u64,
            Scale {
                strategy,
                ..Scale::SMALL
            },
        );
        storm.config.scheduling = [Scheduling::AuctionBased, Scheduling::PlanBased][seed % 2];
        let mut sim = Sim::new(storm.setup()).unwrap();
        let mut replays: Vec<_> = storm
            .config
            .witnesses
            .iter()
            .map(|id| (*id, Replay::default()))
            .collect();
        assert!(replays.iter().all(|(id, _)| sim.start_recording(*id)));
        for second in 1..70 {
            sim.run(Time::from_secs(second), &mut ());
            for (id, replay) in &mut replays {
                let Some(recording) = sim.take_recording(*id) else {
                    continue;
                };
                assert_eq!(replay.play(&recording, &mut Euclidean).err(), None, "seed {seed}");
                let mut live = sim.nodes().filter(|node| node.id() == *id);
                assert!(live.all(|node: &Node| node.memory().eq(replay.node().unwrap().memory())));
            }
        }
        assert!(replays.iter().any(|(_, replay)| replay.decisions() > 100));
        assert!(!sim.start_recording(replays[0].0));
    }
}

#[test]
fn a_changed_input_is_found_by_the_decisions_alone() {
    let scenario = Bundled::RobotEdge.read(None);
    let (mut sim, id) = (
        Sim::new(Choices::default().setup(&scenario)).unwrap(),
        scenario.deployment.config.witnesses[0],
    );
    sim.start_recording(id);
    sim.run(Time::from_secs(100), &mut ());
    let mut bytes = postcard::to_vec(&sim.take_recording(id).unwrap()).unwrap();
    let x = scenario.tasks[0].task.stops()[0].place.point().unwrap().x();
    let at = bytes
        .windows(8)
        .position(|window| window == x.to_le_bytes())
        .unwrap();
    bytes[at] ^= 1;
    let played = Replay::default().play(&postcard::from_bytes(&bytes).unwrap(), &mut Euclidean);
    assert_eq!(played, Err(ReplayError::Diverged { same: 0 }));
}

#[test]
fn every_changed_byte_is_found_and_a_cut_end_is_no_damage() {
    for keys in [Keys::default(), "c".repeat(64).parse().unwrap()] {
        let mut options = options("bytes");
        options.keys = keys;
        small(&options, 1);
        let is_intact = |kind| match kind {
            "replay" => replay(&options, 1).is_ok(),
            _ => events::read(&options.folder, &options.keys, drop).is_ok_and(|damage| damage.is_empty()),
        };
        for kind in ["replay", "jsonl"] {
            let file = &files(&options, kind)[0];
            let whole = fs::read(file).unwrap();
            for at in 0..whole.len() {
                let mut changed = whole.clone();
                changed[at] ^= 1 << (at % 8);
                fs::write(file, changed).unwrap();
                assert!(!is_intact(kind), "{kind}, byte {at}");
            }
            for lost in 0..200 {
                fs::write(file, &whole[..whole.len() - lost]).unwrap();
                assert!(is_intact(kind), "{kind} without {lost} bytes");
            }
        }
        assert_eq!(replay(&options, 1).unwrap().ending, Ending::Open);
    }
}

#[test]
fn the_log_keeps_its_end_and_a_recording_its_start() {
    const KEEP: u64 = 64 << 10;
    let mut options = options("bounded");
    (options.keep, options.keep_recordings) = (KEEP, Some(KEEP));
    for _ in 1..=3 {
        let (_, errors) = small(&options, 600);
        assert!(
            errors.len() == 1 && errors[0].contains("keep_recordings"),
            "{errors:?}"
        );
        for kind in ["replay", "jsonl"] {
            let bytes: u64 = files(&options, kind)
                .iter()
                .map(|file| file.metadata().unwrap().len())
                .sum();
            assert!((KEEP / 4..=KEEP).contains(&bytes), "{kind}: {bytes}");
        }
    }
    assert_eq!(events::recorded_runs(&options.folder).unwrap(), [2, 3]);
    assert_eq!(replay(&options, 2).unwrap().ending, Ending::Full);
    let lines = history(&options.folder).lines;
    assert!(lines[0].at > 100.0 && lines.last().unwrap().at == 600.0);
    for file in files(&options, "jsonl") {
        let alone = history(&file);
        assert!(
            alone
                .lines
                .iter()
                .filter_map(|line| line.entry.task())
                .all(|task| alone.tasks.contains_key(task))
        );
        run::tell_history(&alone).unwrap();
    }
    for kind in ["replay", "jsonl"] {
        fs::remove_file(&files(&options, kind)[1]).unwrap();
    }
    assert!(replay(&options, 2).unwrap_err().to_string().contains("missing"));
    assert!(events::read(&options.folder, &options.keys, drop).unwrap()[0].contains("missing"));
}

#[test]
fn the_log_continues_after_a_disk_failure_and_says_what_it_lacks() {
    let mut options = options("failure");
    (options.keep, options.keep_recordings) = (128 << 10, None);
    let (folder, mut fails) = (&options.folder, false);
    let (_, errors) = simulate(&Bundled::RobotEdge.read(None), &options, 200, |now| {
        match (std::mem::replace(&mut fails, now < Time::from_secs(150)), fails) {
            (false, true) => fs::remove_dir_all(folder)
                .and_then(|()| fs::write(folder, ""))
                .unwrap(),
            (true, false) => fs::remove_file(folder).unwrap(),
            _ => {}
        }
    });
    assert!(!errors.is_empty());
    let is_gap =
        |entry: &LogEvent| matches!(entry, LogEvent::Note { text, .. } if text.contains("the log lacks"));
    assert_eq!(
        history(folder)
            .lines
            .iter()
            .filter(|line| is_gap(&line.entry))
            .count(),
        1
    );
}

#[test]
fn only_changes_of_health_are_told_and_a_period_inherits_the_last_one() {
    let options = options("health");
    let mut log = events::EventLog::create(&options, "f", "o", &events::Map::None, Box::new(Ids)).unwrap();
    for (at, level) in [(1, Level::Ok), (2, Level::Warn), (3, Level::Warn), (4, Level::Ok)] {
        let checks = [Status::new("disk", level, format!("{at} GB"))];
        let programs = vec![events::Health::new("r", level, &checks)];
        log.add(events::Observation::health(UtcTime::from_secs(at), programs))
            .unwrap();
    }
    log.close().unwrap();
    for start in [0.5, 3.5] {
        let logs = std::slice::from_ref(&options.folder);
        let history = History::read(logs, &Keys::default(), &(start..9.0)).unwrap();
        let events = run::tell_history(&history).unwrap().0.events;
        let texts: Vec<_> = events.iter().map(|event| &event.text).collect();
        assert_eq!(
            texts,
            ["Health of r: disk is WARN (2 GB).", "r is healthy again."]
        );
    }
}

struct Ids;

impl events::Names for Ids {
    fn task(&self, task: TaskId) -> String {
        task.to_string()
    }

    fn node(&self, node: NodeId) -> String {
        node.to_string()
    }
}

#[test]
fn a_log_of_format_1_opens() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/formats/events-1");
    let report = run::tell_history(&history(&folder)).unwrap().0;
    assert_eq!(report.robots.len(), 6);
    assert!(
        report
            .tasks
            .iter()
            .any(|task| task.finished.is_some() && !task.auctions.is_empty())
    );
}

#[test]
fn a_recording_of_format_2_is_read_to_its_end_and_names_its_release() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/formats/replay-2");
    let read = replay(&Options::new(&folder), 1).unwrap();
    assert_eq!(
        (read.compared, &*read.release, read.ending),
        (false, "0.1.0", Ending::Stopped)
    );

    let (damaged, name) = (options("damaged-format-2"), "000001-000001.replay");
    let mut bytes = fs::read(folder.join(name)).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::create_dir_all(&damaged.folder).unwrap();
    fs::write(damaged.folder.join(name), bytes).unwrap();
    assert!(matches!(replay(&damaged, 1), Err(ReadError::Damaged(_))));
}
