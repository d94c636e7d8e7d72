//! A site of three orchestrators and some robots, which log their poses.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use fleet_deploy::ask::Client;
use fleet_deploy::setup::Settings;
use fleet_site::protocol::{GetStatus, GetTraffic, Location, Received, Status, Traffic};
use fleet_zenoh::site::node;
use serde_json::{Value, json};

use crate::processes::{Process, err, fed, folder, out, program, three_orchestrators, until, until_ok};

/// Two rooms, two corridors between them, and a corridor that ends at the store.
const ROOMS: &str = "type octile\nheight 7\nwidth 16\nmap
....@@@@....@@@@
............@@@@
....@@@@....@@@@
....@@@@........
....@@@@....@@@@
............@@@@
....@@@@....@@@@
";

/// Writes the map of the two rooms into `folder`, and returns its path.
pub(crate) fn rooms(folder: &Path) -> PathBuf {
    let places = [
        ("west", 0.5, 3.5),
        ("dock", 3.5, 3.5),
        ("east", 8.5, 3.5),
        ("gate", 13.5, 3.5),
        ("store", 15.5, 3.5),
        ("p1", 0.5, 0.5),
        ("p2", 0.5, 6.5),
        ("p3", 11.5, 0.5),
        ("p4", 11.5, 6.5),
    ];
    fs::write(folder.join("rooms.map"), ROOMS).unwrap();
    site_file(folder, &folder.join("rooms.map"), places)
}

/// Writes a site file that adds `places` to `map`, and returns its path.
pub(super) fn site_file(
    folder: &Path,
    map: &Path,
    places: impl IntoIterator<Item = (impl AsRef<str>, f64, f64)>,
) -> PathBuf {
    let mut text = format!("file = {map:?}\n[places]\n");
    for (name, x, y) in places {
        text += &format!("{} = {{ x = {x:?}, y = {y:?} }}\n", name.as_ref());
    }
    fs::write(folder.join("site.toml"), text).unwrap();
    folder.join("site.toml")
}

/// A task that carries a load from one named place to another.
pub(crate) fn delivery(id: &str, from: &str, to: &str) -> Value {
    let stop = |site, load| json!({ "site": site, "load": [load], "service": 0.2 });
    json!({ "id": id, "stops": [stop(from, 1), stop(to, -1)] })
}

pub(super) struct Hall {
    pub(super) folder: PathBuf,
    endpoints: Vec<String>,
    processes: BTreeMap<String, Process>,
    client: Client,
    /// Each robot, and when a person took it off the floor.
    robots: BTreeMap<String, Option<f64>>,
}

/// The two robots that came nearest to each other.
#[derive(Debug)]
pub(super) struct Closest {
    pub(super) metres: f64,
    pub(super) poses: usize,
    #[expect(dead_code, reason = "a failure prints it")]
    who: String,
}

impl Hall {
    /// Starts the orchestrators. `map` writes the map into the folder; `settings` end the file of all programs.
    pub(super) fn open(name: &str, map: impl FnOnce(&Path) -> PathBuf, settings: &str) -> Self {
        let folder = folder(name);
        let (endpoints, text) = three_orchestrators(name, &folder);
        let text = format!("{text}map = {:?}\nrobot.capacity = [1]\n{settings}", map(&folder));
        fs::write(folder.join("fleet.toml"), &text).unwrap();
        let settings = Settings::parse(&text).unwrap();
        let client = Client {
            session: settings.session_of_people().unwrap().open().unwrap(),
            fleet: settings.fleet,
            caller: "test".to_owned(),
            within: Duration::from_secs(2),
        };
        let mut hall = Hall {
            folder,
            endpoints,
            processes: BTreeMap::new(),
            client,
            robots: BTreeMap::new(),
        };
        for name in ["o1", "o2", "o3"] {
            hall.start_orchestrator(name);
        }
        hall.until_whole();
        hall
    }

    fn spawn(&mut self, name: &str, command: &mut Command) {
        let path = self.folder.join(format!("{name}.said"));
        let said = fs::File::options().create(true).append(true).open(path);
        command.current_dir(&self.folder).args(["--id", name]);
        let process = command.stdin(Stdio::null()).stderr(said.unwrap()).spawn();
        self.processes.insert(name.to_owned(), Process(process.unwrap()));
    }

    pub(super) fn start_orchestrator(&mut self, name: &str) {
        let endpoint = self.endpoints[name[1..].parse::<usize>().unwrap() - 1].clone();
        let arguments = ["--config", "fleet.toml", "--listen", &endpoint];
        self.spawn(name, program("orchestrator").args(arguments));
    }

    /// What `orchestrator` prints with arguments that make it end at once.
    pub(super) fn run_orchestrator(&self, line: &str) -> Result<String, String> {
        let mut command = program("orchestrator");
        command.current_dir(&self.folder).args(["--config", "fleet.toml"]);
        let output = command.args(line.split(' ')).output().unwrap();
        output.status.success().then(|| out(&output)).ok_or(err(&output))
    }

    /// Starts a robot at the named place `site`.
    pub(super) fn start_robot(&mut self, name: &str, site: &str, more: &[&str]) {
        let common = fs::read_to_string(self.folder.join("fleet.toml")).unwrap();
        let (file, own) = (format!("{name}.toml"), format!("robot.pose_log = '{name}.poses'"));
        fs::write(self.folder.join(&file), format!("{own}\n{common}")).unwrap();
        let names_body = more.iter().any(|argument| argument.starts_with("--body"));
        self.spawn(
            name,
            program("robot")
                .args(["--config", &file, "--site", site])
                .args((!names_body).then_some("--body=simulated"))
                .args(more),
        );
        self.robots.insert(name.to_owned(), None);
    }

    /// As `kill -9` does.
    pub(super) fn kill(&mut self, name: &str) {
        self.processes.remove(name).unwrap();
    }

    /// Takes a dead robot off the floor, and does not tell the fleet.
    pub(super) fn take_off(&mut self, robot: &str) {
        self.robots
            .insert(robot.to_owned(), Some(node::utc().as_secs_f64()));
    }

    /// Takes a dead robot off the floor, and tells the fleet as soon as that is allowed.
    pub(super) fn remove(&mut self, robot: &str) {
        until_ok("the robot is removed", || {
            // While the fleet refuses, the robot still is in the way.
            let now = node::utc().as_secs_f64();
            self.robots.insert(robot.to_owned(), Some(now));
            let output = self.ctl(&format!("traffic remove {robot}"));
            output.status.success().then_some(()).ok_or_else(|| err(&output))
        });
    }

    /// What a program has written to its standard error.
    pub(super) fn said(&self, name: &str) -> String {
        fs::read_to_string(self.folder.join(format!("{name}.said"))).unwrap()
    }

    fn fleetctl(&self, line: &str) -> Command {
        let mut command = program("fleetctl");
        command.current_dir(&self.folder);
        command.args(["--config", "fleet.toml", "--timeout", "60"]);
        command.args(line.split(' '));
        command
    }

    pub(super) fn ctl(&self, line: &str) -> Output {
        self.fleetctl(line).output().unwrap()
    }

    /// What a command prints that must succeed.
    #[track_caller]
    pub(super) fn prints(&self, line: &str) -> String {
        let output = self.ctl(line);
        assert!(output.status.success(), "{line}: {}", err(&output));
        out(&output)
    }

    #[track_caller]
    pub(super) fn until_prints(&self, line: &str, words: &str) {
        until_ok(&format!("`{line}` says '{words}':"), || {
            let printed = out(&self.ctl(line));
            printed.contains(words).then_some(()).ok_or(printed)
        });
    }

    #[track_caller]
    pub(super) fn submit(&self, tasks: impl IntoIterator<Item = Value>) {
        let output = fed(&mut self.fleetctl("submit"), &Value::from_iter(tasks).to_string());
        assert!(output.status.success(), "{}", err(&output));
    }

    /// The status of the orchestrator that leads.
    pub(super) fn status(&self) -> Status {
        until("an orchestrator leads", || {
            let status = self.client.request(&GetStatus::default()).ok()?;
            status.leads.then(|| status.into_inner())
        })
    }

    /// The status of each orchestrator that answers.
    pub(super) fn statuses(&self) -> Vec<Status> {
        let all = self.client.request_all(&GetStatus::default());
        all.into_iter().flatten().map(Received::into_inner).collect()
    }

    /// The floor as the orchestrator that leads sees it.
    pub(super) fn floor(&self) -> Traffic {
        until("an orchestrator leads", || {
            let floor = self.client.request(&GetTraffic::default()).ok()?;
            floor.leads.then(|| floor.into_inner())
        })
    }

    /// Waits until all three orchestrators have their memory, and exactly one leads.
    pub(super) fn until_whole(&self) {
        until("the orchestrators are ready", || {
            let all = self.client.request_all(&GetStatus::default()).ok()?;
            let ready = all.iter().filter(|status| status.json()["ready"] == true);
            (ready.count() == 3 && all.iter().filter(|status| status.leads).count() == 1).then_some(())
        });
    }

    /// Waits until this many tasks are done. Each one may take as long as any wait.
    #[track_caller]
    pub(super) fn until_done(&self, tasks: usize) {
        let mut done = 0;
        while done < tasks {
            let more = until_ok("another task is done:", || {
                std::thread::sleep(Duration::from_millis(100)); // leaves the processor to the fleet
                let counts = self.status().tasks;
                assert_eq!(counts.failed, 0, "{}", self.prints("list --phase failed"));
                match counts.done > done {
                    true => Ok(counts.done),
                    false => {
                        let floor = self.client.request(&GetTraffic::default());
                        Err(format!("{counts:?}\n{:?}", floor.map(Received::into_inner)))
                    }
                }
            });
            done = more;
        }
    }

    /// Kills the leader, and starts it again when the next one has granted floor. Returns the time until that grant was seen.
    pub(super) fn kill_leader(&mut self) -> Duration {
        let leader = self.status().orchestrator;
        let killed = Instant::now();
        self.kill(&leader);
        let inherited = self.floor().robots;
        let held = |robot: &str, end: &Location| {
            let mut holders = inherited.iter();
            holders.any(|holder| holder.robot == robot && holder.way.contains(end))
        };
        until("the next leader grants floor", || {
            let robots = self.floor().robots;
            let mut ends = robots
                .iter()
                .filter_map(|one| Some((&one.robot, one.way.last()?)));
            ends.any(|(robot, end)| !held(robot, end)).then_some(())
        });
        let pause = killed.elapsed();
        self.start_orchestrator(&leader);
        self.until_whole();
        pause
    }

    /// The moments and positions in a robot's own log.
    pub(super) fn poses(&self, robot: &str) -> Vec<(f64, [f64; 2])> {
        let text = fs::read_to_string(self.folder.join(format!("{robot}.poses"))).unwrap();
        let pose = |line: &str| {
            let line: Value = serde_json::from_str(line).unwrap();
            let [at, x, y] = ["at", "x", "y"].map(|key| line[key].as_f64().unwrap());
            (at, [x, y])
        };
        // The robot may be writing the last line.
        let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        lines.map(pose).collect()
    }

    /// Compares each logged pose with the latest ones of all other robots. A dead robot stays until it is removed.
    ///
    /// A robot logs a pose before it tells the fleet, so its latest pose is always on floor that it still holds.
    pub(super) fn closest(&self) -> Closest {
        let mut lines = Vec::new();
        for (robot, removed) in &self.robots {
            lines.extend(
                self.poses(robot)
                    .into_iter()
                    .map(|(at, xy)| (at, robot, Some(xy))),
            );
            lines.extend(removed.map(|at| (at, robot, None)));
        }
        lines.sort_by(|a, b| a.0.total_cmp(&b.0));
        let mut closest = (f64::INFINITY, String::new());
        let mut latest = BTreeMap::<&String, [f64; 2]>::new();
        for &(at, robot, position) in &lines {
            latest.remove(robot);
            let Some([x, y]) = position else { continue };
            for (other, [other_x, other_y]) in &latest {
                let metres = (x - other_x).hypot(y - other_y);
                if metres < closest.0 {
                    closest = (metres, format!("{robot} at ({x}, {y}) and {other}, at {at}"));
                }
            }
            latest.insert(robot, [x, y]);
        }
        Closest {
            metres: closest.0,
            poses: lines.len(),
            who: closest.1,
        }
    }
}
