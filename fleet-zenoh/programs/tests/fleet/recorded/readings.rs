//! A site keeps the reading of its map that it began with, until a person adopts the corrected one.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Stdio;

use fleet_deploy::answers;
use serde_json::{Value, json};

use crate::processes::{Process, err, fed, folder, program, three_orchestrators, until, until_ok};

/// The earlier reading sorts the levels by name, so that the cellar is its first level.
const BUILDING: &str = "coordinate_system: cartesian_meters
levels:
  L1:
    vertices: [[0, 0, 0, ''], [5, 0, 0, hall]]
    lanes: [[0, 1, {bidirectional: [4, true]}]]
  B1:
    vertices: [[0, 0, 0, ''], [7, 0, 0, cellar]]
    lanes: [[0, 1, {bidirectional: [4, true]}]]
lifts:
  A: {x: 0, y: 0, width: 2, depth: 2, level_doors: {L1: [door], B1: [door]}}
";

/// Three orchestrators and two robots, of which the last has the map as a file of its own.
struct Site {
    folder: PathBuf,
    endpoints: Vec<String>,
    running: [Option<Process>; 5],
}

const NAMES: [&str; 5] = ["o1", "o2", "o3", "r1", "r2"];

impl Site {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let (endpoints, text) = three_orchestrators(name, &folder);
        fs::write(folder.join("fleet.toml"), text + "timing.lease = 3.0").unwrap();
        fs::write(folder.join("building.yaml"), BUILDING).unwrap();
        fs::write(folder.join("site.toml"), "file = 'building.yaml'").unwrap();
        Site {
            folder,
            endpoints,
            running: Default::default(),
        }
    }

    fn set_reading(&self, key: &str) {
        let text = format!("file = 'building.yaml'\n{key}");
        fs::write(self.folder.join("site.toml"), text).unwrap();
    }

    /// The file in which an orchestrator notes its reading.
    fn note(&self, k: usize) -> PathBuf {
        self.folder.join(format!("data-{k}/{}.reading", NAMES[k]))
    }

    fn stop(&mut self, k: usize) {
        if let Some(process) = self.running[k].take() {
            process.signal("TERM");
            assert_eq!(process.end().0, Some(0), "{}", self.said(k));
        }
    }

    fn start(&mut self, k: usize) {
        self.stop(k);
        let mut command = program(if k < 3 { "orchestrator" } else { "robot" });
        command
            .current_dir(&self.folder)
            .args(["--config", "fleet.toml", "--id", NAMES[k]]);
        command.args(["--data", &format!("data-{k}")]);
        match k {
            0..3 => command.args(["--map", "site.toml", "--listen", &self.endpoints[k]]),
            3 => command.args(["--site", "hall", "--speed", "50"]),
            _ => command.args(["--site", "cellar", "--speed", "50", "--map", "site.toml"]),
        };
        let said = File::create(self.folder.join(format!("{k}.err"))).unwrap();
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(said);
        self.running[k] = Some(Process(command.spawn().unwrap()));
    }

    fn said(&self, k: usize) -> String {
        fs::read_to_string(self.folder.join(format!("{k}.err"))).unwrap()
    }

    fn ctl(&self, arguments: &[&str], input: &str) -> Result<Value, String> {
        let mut command = program("fleetctl");
        command
            .current_dir(&self.folder)
            .args(["--config", "fleet.toml", "--json"]);
        let output = fed(command.args(arguments), input);
        let answer = serde_json::from_slice(&output.stdout).ok();
        answer
            .filter(|_| output.status.success())
            .ok_or_else(|| err(&output))
    }

    /// Waits until all orchestrators take part, and each has all robots that run.
    #[track_caller]
    fn is_whole(&self) {
        let robots = self.running[3..].iter().flatten().count();
        until_ok("the fleet is whole", || {
            let status = self.ctl(&["status"], "")?;
            let all = status.as_array().unwrap();
            let is_in = |one: &Value| one["kept_out"].is_null() && answers::alive(one) == robots;
            let is_ready = |k: usize| self.running[k].is_none() || self.said(k).contains(": ready, ");
            let is_whole = all.len() == 3 && all.iter().all(is_in) && all.iter().any(answers::leads);
            (is_whole && (0..5).all(is_ready))
                .then_some(())
                .ok_or_else(|| status.to_string())
        });
    }

    /// The hash by which an orchestrator plans.
    fn hash(&self, k: usize) -> String {
        let said = self.said(k);
        said.rsplit_once("plans by the site file ").unwrap().1[..16].to_owned()
    }

    fn corrected_hash(&self) -> Value {
        self.ctl(&["map", "check", "--no-picture", "site.toml"], "")
            .unwrap()["hash"]
            .take()
    }

    /// Waits until a robot has done the task, and stands at this x of this level.
    #[track_caller]
    fn is_done_at(&self, task: &str, level: &str, x: f64) {
        until_ok("it is done there", || {
            let (task, status) = (self.ctl(&["explain", task], "")?, self.ctl(&["status"], "")?);
            let is_there = answers::items(&status[0]["robots"])
                .any(|robot| robot["robot"] == task["robot"] && robot["level"] == level && robot["x"] == x);
            (task["phase"] == "done" && is_there)
                .then_some(())
                .ok_or_else(|| format!("{task} {status}"))
        });
    }
}

/// Leaves data folders as `c20da74` did: their tasks have positions of the earlier reading, and no file says so. Returns
/// the hash of that reading.
fn begin_with_the_earlier_reading(site: &mut Site) -> String {
    site.set_reading("reading = 'earlier'");
    (0..5).for_each(|k| site.start(k));
    site.is_whole();
    // Each task waits for a robot that is out of service.
    for robot in ["r1", "r2"] {
        site.ctl(&["drain", robot, "--wait"], "").unwrap();
    }
    site.ctl(&["submit"], "id,site,robot\nup,hall,r2\ndown,cellar,r1")
        .unwrap();
    (0..5).rev().for_each(|k| site.stop(k));
    (0..3).for_each(|k| fs::remove_file(site.note(k)).unwrap());
    site.set_reading("");
    site.hash(0)
}

#[test]
fn open_tasks_on_two_levels_keep_their_places_until_a_person_adopts_the_corrected_map() {
    let mut site = Site::new("earlier-levels");
    let hash = begin_with_the_earlier_reading(&mut site);
    assert_ne!(site.corrected_hash(), hash);

    (0..5).for_each(|k| site.start(k));
    site.is_whole();
    // One starts again with the note that it has written, and one with an empty folder.
    site.start(0);
    site.is_whole();
    site.stop(1);
    fs::remove_dir_all(site.folder.join("data-1")).unwrap();
    site.start(1);
    until("it has yielded", || {
        site.said(1).contains("To adopt it").then_some(())
    });
    site.is_whole();
    for k in 0..3 {
        assert_eq!(site.hash(k), hash);
        let said = site.said(k);
        assert!(said.contains("write `reading = \"corrected\"`"), "{said}");
    }
    for robot in ["r1", "r2"] {
        site.ctl(&["drain", robot, "--undo"], "").unwrap();
    }
    site.is_done_at("up", "L1", 5.0);
    site.is_done_at("down", "B1", 7.0);
    a_person_adopts_the_corrected_map(&mut site);
}

fn a_person_adopts_the_corrected_map(site: &mut Site) {
    // The corrected reading has no lane there.
    site.ctl(&["submit", "--map", "site.toml"], "id,x,y\nfirst,8.5,0")
        .unwrap();
    until("it is done", || {
        (site.ctl(&["explain", "first"], "").ok()?["phase"] == "done").then_some(())
    });

    site.set_reading("reading = 'corrected'");
    (0..3).for_each(|k| site.stop(k));
    (0..3).for_each(|k| site.start(k));
    site.is_whole();
    for k in 0..3 {
        assert_eq!(site.corrected_hash(), site.hash(k));
        assert!(!site.said(k).contains("earlier build"));
    }
    site.ctl(&["submit"], "id,x,y\nsecond,3,0").unwrap();
    site.is_done_at("second", "L1", 3.0);
}

#[test]
fn a_new_site_has_the_corrected_map_also_after_restarts() {
    let mut site = Site::new("new-levels");
    for _ in 0..2 {
        (0..3).for_each(|k| site.start(k));
        site.is_whole();
        assert_eq!(
            json!([0, 1, 2].map(|k| site.hash(k))),
            json!(vec![site.corrected_hash(); 3])
        );
        for k in 0..3 {
            until("the reading is settled", || {
                (fs::read_to_string(site.note(k)).unwrap() == "corrected\n").then_some(())
            });
        }
    }
}
