//! Robots on machines of their own that share one settings file, which has neither addresses nor witnesses.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::thread::sleep;
use std::time::{Duration, Instant};

use fleet_deploy::{answers, log};
use serde_json::{Value, json};

use crate::namespaces::Network;
use crate::processes::{Process, err, fed, folder, path, until, until_ok};

const FOUND_BY_MULTICAST: &str = "fleet = 'hall'\nlink.discover = true\nsuccession.require_founding = true\n";

/// The robots `r1` and so on, each on the machine of its number. The laptop is in the middle.
struct Site {
    folder: PathBuf,
    robots: Vec<Process>,
    _laptop: Process,
    network: Network,
}

fn start(folder: &Path, name: &str, command: &mut std::process::Command) -> Process {
    let log = File::create(folder.join(format!("{name}.log"))).unwrap();
    command.args(["--config", "fleet.toml", "--id", name, "--data", name]);
    let quiet = command
        .current_dir(folder)
        .stdin(Stdio::null())
        .stdout(Stdio::null());
    Process(quiet.stderr(log).spawn().unwrap())
}

impl Site {
    /// `prepare` changes the network before any program starts.
    fn new(name: &str, robots: usize, settings: &str, prepare: impl Fn(&Network)) -> Option<Self> {
        let (network, folder) = (Network::new(name, robots)?, folder(name));
        prepare(&network);
        fs::write(folder.join("fleet.toml"), settings).unwrap();
        let robot = |k| {
            let mut command = network.on(k, Path::new(path("robot")));
            start(
                &folder,
                &format!("r{k}"),
                command.args(["--log", &format!("r{k}.jsonl")]),
            )
        };
        let robots = (1..=robots).map(robot).collect();
        let mut laptop = network.in_the_middle(Path::new(path("orchestrator")));
        let _laptop = start(&folder, "laptop", laptop.arg("--observer"));
        Some(Site {
            folder,
            robots,
            _laptop,
            network,
        })
    }

    /// Repeats a command of `fleetctl`, which finds the laptop as the robots do, until it succeeds.
    #[track_caller]
    fn ctl(&self, arguments: &[&str], input: &str) -> Value {
        until_ok(arguments[0], || {
            let mut command = self.network.in_the_middle(Path::new(path("fleetctl")));
            command
                .current_dir(&self.folder)
                .args(["--config", "fleet.toml", "--json"]);
            let output = fed(command.args(arguments), input);
            let answer = serde_json::from_slice(&output.stdout).unwrap_or_default();
            output
                .status
                .success()
                .then_some(answer)
                .ok_or_else(|| err(&output))
        })
    }

    #[track_caller]
    fn until_alive(&self, robots: usize) {
        until_ok("so many robots report", || {
            let status = self.ctl(&["status"], "")[0].take();
            (answers::alive(&status) == robots).then_some(()).ok_or(status)
        });
    }

    fn count(&self, k: usize, what: &str) -> usize {
        let lines = log::read(&[self.folder.join(format!("r{k}.jsonl"))]).unwrap();
        lines.iter().filter(|line| line.what == what).count()
    }

    /// Gives robot `k` a task whose work takes this many `seconds`, and waits until it has begun.
    #[track_caller]
    fn put_to_work(&self, k: usize, seconds: u32) {
        let begun = self.count(k, "begin");
        let stops = json!([{ "x": 0, "y": 0, "service": seconds }]);
        let task = json!([{ "id": format!("t{k}-{begun}"), "robot": format!("r{k}"), "stops": stops }]);
        self.ctl(&["submit"], &task.to_string());
        until("it has begun", || (self.count(k, "begin") > begun).then_some(()));
    }

    fn said(&self, name: &str) -> String {
        fs::read_to_string(self.folder.join(format!("{name}.log"))).unwrap()
    }
}

#[test]
fn a_robot_joins_when_its_radio_comes_late_and_again_when_it_gets_a_new_address() {
    let wired = |network: &Network| {
        (1..=4).for_each(|k| network.add_inner_network(k));
        network.remove_address(4);
    };
    let Some(site) = Site::new("radio", 4, FOUND_BY_MULTICAST, wired) else {
        return;
    };
    site.ctl(&["found"], "");
    site.until_alive(3);
    site.network.renumber(4, 4);
    site.put_to_work(4, 0);
    // Nobody knows the new address of any other robot.
    (1..=4).for_each(|k| site.network.renumber(k, 40 + k));
    (1..=4).for_each(|k| site.put_to_work(k, 0));
}

#[test]
fn where_multicast_is_blocked_one_seed_links_all_robots_and_may_then_leave() {
    // The last one lets `fleetctl` find the laptop beside it.
    let settings = "link.seeds = ['10.0.0.4', '10.0.0.99', '127.0.0.1']\nwitnesses = ['r1', 'r2', 'r3']\n";
    let Some(mut site) = Site::new("seeds", 4, settings, |_| {}) else {
        return;
    };
    site.until_alive(4);
    site.robots.pop();
    site.network.renumber(3, 33);
    site.until_alive(3);
    site.put_to_work(3, 0);
}

#[test]
fn a_robot_skips_its_own_address_in_a_list_of_all() {
    let all = "link.connect = ['tcp/10.0.0.1:7447', 'tcp/10.0.0.2:7447', 'tcp/10.0.0.3:7447', 'tcp/10.0.0.254:7447']";
    let settings = format!("{all}\nlink.listen = ['tcp/0.0.0.0:7447']\nwitnesses = ['r1', 'r2', 'r3']\n");
    let Some(site) = Site::new("own", 3, &settings, |_| {}) else {
        return;
    };
    site.until_alive(3);
    for name in ["r1", "r2", "r3", "laptop"] {
        assert!(
            !site.said(name).contains("CONNECTION_TO_SELF"),
            "{}",
            site.said(name)
        );
    }
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn gaps_of_two_seconds_stop_no_body_that_was_found_by_multicast() {
    let Some(site) = Site::new("found-gaps", 4, FOUND_BY_MULTICAST, |_| {}) else {
        return;
    };
    site.ctl(&["found"], "");
    site.until_alive(4);
    (1..=4).for_each(|k| site.put_to_work(k, 3_600));
    for round in 0..12_u64 {
        sleep(Duration::from_millis(3_000 + round * 130));
        let machine = 1 + round as usize % 4;
        site.network.drop_packets(machine, true);
        sleep(Duration::from_secs(2));
        site.network.drop_packets(machine, false);
    }
    sleep(Duration::from_secs(5));
    assert_eq!([1, 2, 3, 4].map(|k| site.count(k, "stop")), [0; 4]);
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn twenty_robots_with_an_address_that_nobody_reaches_are_linked_within_seconds() {
    let wired = |network: &Network| (1..=20).for_each(|k| network.add_inner_network(k));
    let Some(site) = Site::new("twenty", 20, FOUND_BY_MULTICAST, wired) else {
        return;
    };
    let began = Instant::now();
    let is_linked = |k| site.said(&format!("r{k}")).contains("linked with 20 of");
    until("all 21 programs are linked", || {
        (1..=20).all(is_linked).then_some(())
    });
    println!("all are linked after {:.1?}", began.elapsed());
    assert!(began.elapsed() < Duration::from_secs(10));
    // So many programs can fill two cores. If the first command gave up too early, the fleet would refuse each later one.
    site.ctl(&["found", "--timeout", "90"], "");
    site.until_alive(20);
}
