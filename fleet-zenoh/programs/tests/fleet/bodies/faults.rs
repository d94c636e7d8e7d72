//! The example carts work while their programs, or `robot`, are frozen, killed and cut off.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::Shutdown;
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{fs, thread};

use serde_json::{Value, json};

use super::{Language, SocketPath, appended, start_robot, submit};
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, Process, until, until_ok};
use crate::relay::Relay;

/// Each fault can strand a load, which keeps its room. A cart must have room for one more after twelve faults.
const SETTINGS: &str = "robot.capacity = [13]\ntiming = { lease = 3.0, heartbeat = 0.5 }\n";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Fault {
    FreezeBody,
    KillBody,
    CutBody,
    FreezeRobot,
    KillRobot,
    CutRobot,
}

const FAULTS: [Fault; 6] = [
    Fault::FreezeBody,
    Fault::KillBody,
    Fault::CutBody,
    Fault::FreezeRobot,
    Fault::KillRobot,
    Fault::CutRobot,
];

/// Passes bytes between two Unix sockets, and holds them back while it is cut.
struct Cable {
    path: SocketPath,
    is_cut: Arc<AtomicBool>,
}

impl Cable {
    fn new(name: &str, to: &SocketPath) -> Self {
        let (path, is_cut) = (SocketPath::new(name), Arc::new(AtomicBool::new(false)));
        let (listener, to, seen) = (UnixListener::bind(&path.0).unwrap(), to.0.clone(), is_cut.clone());
        thread::spawn(move || {
            for body in listener.incoming().flatten() {
                let Ok(robot) = UnixStream::connect(&to) else {
                    continue;
                };
                for (from, to) in [(&body, &robot), (&robot, &body)] {
                    let (from, to, is_cut) =
                        (from.try_clone().unwrap(), to.try_clone().unwrap(), seen.clone());
                    thread::spawn(move || Cable::pass(from, to, &is_cut));
                }
            }
        });
        Cable { path, is_cut }
    }

    fn pass(mut from: UnixStream, mut to: UnixStream, is_cut: &AtomicBool) {
        let mut bytes = [0; 4096];
        while let Ok(count @ 1..) = from.read(&mut bytes) {
            while is_cut.load(Ordering::Relaxed) {
                thread::sleep(Duration::from_millis(10));
            }
            if to.write_all(&bytes[..count]).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Both);
    }
}

/// A cart and its `robot`.
struct Cart<'a> {
    fleet: &'a Fleet,
    name: String,
    language: Language,
    socket: SocketPath,
    cable: Cable,
    radio: Relay,
    body: Option<Process>,
    robot: Option<Process>,
}

impl<'a> Cart<'a> {
    fn start(fleet: &'a Fleet, name: &str, language: Language) -> Self {
        let socket = SocketPath::new(name);
        let mut cart = Cart {
            fleet,
            name: name.to_owned(),
            language,
            cable: Cable::new(&format!("{name}-cable"), &socket),
            socket,
            radio: Relay::new(&fleet.endpoint),
            body: None,
            robot: None,
        };
        cart.start_what_is_down();
        cart
    }

    fn start_what_is_down(&mut self) {
        let link = ["--connect", self.radio.endpoint()];
        self.robot
            .get_or_insert_with(|| start_robot(self.fleet, &self.name, Some(&self.socket), &link));
        // A load stays on a cart whose program dies, and a real cart's sensor would still read it.
        let load = self.load();
        self.body.get_or_insert_with(|| {
            let mut cart = self.language.cart().unwrap();
            let file = |ending| appended(&self.fleet.folder.join(format!("{}.{ending}", self.name)));
            cart.env("FLEET_BODY_SOCKET", &self.cable.path.0);
            cart.env("CART_LOAD", load.to_string());
            Process(cart.stdout(file("did")).stderr(file("body")).spawn().unwrap())
        });
    }

    /// Begins the fault, or ends it.
    fn set(&mut self, fault: Fault, is_on: bool) {
        let signal = if is_on { "STOP" } else { "CONT" };
        match fault {
            Fault::FreezeBody => self.body.as_ref().unwrap().signal(signal),
            Fault::FreezeRobot => self.robot.as_ref().unwrap().signal(signal),
            Fault::KillBody if is_on => self.body = None,
            Fault::KillRobot if is_on => self.robot = None,
            Fault::KillBody | Fault::KillRobot => self.start_what_is_down(),
            Fault::CutBody => self.cable.is_cut.store(is_on, Ordering::Relaxed),
            Fault::CutRobot => self.radio.set_open(!is_on),
        }
    }

    /// What the body itself has printed.
    fn did(&self) -> Vec<String> {
        lines(self.fleet, &format!("{}.did", self.name))
    }

    /// How many loads the body has picked and not dropped.
    fn load(&self) -> usize {
        let did = self.did();
        let count = |word| did.iter().filter(|line| line.starts_with(word)).count();
        count("picked ") - count("dropped ")
    }

    /// Whether the body is reaching for a load that it has not picked.
    fn is_in_a_pick(&self) -> bool {
        let did = self.did();
        let task = did.last().and_then(|last| last.strip_prefix("reaching "));
        task.is_some_and(|task| !did.contains(&format!("picked {task}")))
    }
}

fn lines(fleet: &Fleet, file: &str) -> Vec<String> {
    let text = fs::read_to_string(fleet.folder.join(file)).unwrap_or_default();
    // A line that is being written does not count yet.
    let whole = text.rsplit_once('\n').map_or("", |(whole, _)| whole);
    whole.lines().map(str::to_owned).collect()
}

fn delivery(name: &str, x: usize, pick: f64, on_loss: &str) -> Value {
    json!({"id": name, "on_loss": on_loss, "stops": [
        {"x": x, "y": 0, "action": "pick", "service": pick, "load": [1]},
        {"x": x, "y": 3, "action": "drop", "service": 0.05, "load": [-1]},
    ]})
}

/// The cart reaches for a load when the fault begins, and another robot takes over. When the fault ends, the cart's time
/// for reaching is over, and only its permit keeps it from gripping.
fn a_cart_does_not_grip_what_another_robot_has(language: Language) {
    if language.cart().is_none() {
        return;
    }
    let try_fault = |fault: Fault| {
        let name = format!("{language:?}-{fault:?}").to_lowercase();
        let fleet = Fleet::with(&name, 0, SETTINGS);
        let mut cart = Cart::start(&fleet, &name, language);
        submit(&fleet, &delivery("box", 1, 8.0, "retry"));
        until("the cart reaches", || cart.is_in_a_pick().then_some(()));
        cart.set(fault, true);
        let _other = start_robot(&fleet, "other", None, &[]);
        until_ok("the other robot has delivered", || {
            let (phase, robot) = fleet.task("box");
            (phase == "done" && robot.as_deref() == Some("other"))
                .then_some(())
                .ok_or(phase)
        });
        cart.set(fault, false);
        let mut next = delivery("next", 2, 0.0, "retry");
        next["robot"] = name.clone().into();
        submit(&fleet, &next);
        until("the cart works again", || {
            (fleet.task("next").0 == "done").then_some(())
        });
        let did = cart.did();
        assert!(!did.contains(&"picked box".to_owned()), "{name}: {did:?}");
        assert!(did.contains(&"dropped next".to_owned()), "{name}: {did:?}");
    };
    thread::scope(|scope| {
        for fault in FAULTS {
            scope.spawn(move || try_fault(fault));
        }
    });
}

#[test]
fn the_python_cart_does_not_grip_what_another_robot_has() {
    if is_left_to_long_run() {
        return;
    }
    a_cart_does_not_grip_what_another_robot_has(Language::Python);
}

#[test]
fn the_c_cart_does_not_grip_what_another_robot_has() {
    a_cart_does_not_grip_what_another_robot_has(Language::C);
}

/// The cart is killed on its way to the drop, when its robot is sure of the load.
fn a_restarted_cart_delivers_the_load_that_it_has(language: Language) {
    if language.cart().is_none() {
        return;
    }
    let name = format!("{language:?}-loaded").to_lowercase();
    let fleet = Fleet::with(&name, 0, SETTINGS);
    let mut cart = Cart::start(&fleet, &name, language);
    let mut far = delivery("box", 1, 0.0, "ask");
    far["stops"][1]["y"] = 300.into();
    submit(&fleet, &far);
    until("the cart has left with the load", || {
        (fleet.status()["robots"][0]["y"].as_f64()? > 1.0).then_some(())
    });
    cart.set(Fault::KillBody, true);
    cart.set(Fault::KillBody, false);
    until_ok("the cart has delivered", || {
        let is_done = fleet.task("box").0 == "done";
        is_done.then_some(()).ok_or_else(|| fleet.status())
    });
    let mut did = cart.did();
    did.retain(|line| !line.starts_with("reaching"));
    assert_eq!(did, ["picked box", "dropped box"]);
}

#[test]
fn the_restarted_python_cart_delivers_the_load_that_it_has() {
    if is_left_to_long_run() {
        return;
    }
    a_restarted_cart_delivers_the_load_that_it_has(Language::Python);
}

#[test]
fn the_restarted_c_cart_delivers_the_load_that_it_has() {
    a_restarted_cart_delivers_the_load_that_it_has(Language::C);
}

/// How often each line `picked TASK` and `dropped TASK` is in the carts' own output, or in the simulated robots' logs.
fn grips(fleet: &Fleet) -> BTreeMap<String, usize> {
    let mut all = [lines(fleet, "py.did"), lines(fleet, "c.did")].concat();
    for line in [lines(fleet, "sim-1.jsonl"), lines(fleet, "sim-2.jsonl")].concat() {
        let line: Value = line.parse().unwrap();
        let task = line["task"].as_str().unwrap_or_default();
        match line["result"].as_str() {
            Some("simulated pick") => all.push(format!("picked {task}")),
            Some("simulated drop") => all.push(format!("dropped {task}")),
            _ => {}
        }
    }
    let mut counts = BTreeMap::new();
    all.into_iter()
        .for_each(|line| *counts.entry(line).or_default() += 1);
    counts
}

#[test]
fn carts_do_100_deliveries_beside_simulated_robots_and_pick_no_load_twice() {
    if is_left_to_long_run() {
        return;
    }
    if Language::Python.cart().is_none() {
        return;
    }
    let fleet = Fleet::with("carts", 0, SETTINGS);
    let _simulated = ["sim-1", "sim-2"].map(|name| start_robot(&fleet, name, None, &[]));
    let work_with_faults = |name: &str, language| {
        let (mut cart, mut count) = (Cart::start(&fleet, name, language), 0);
        let mut order = |more: usize| {
            let one = |k: usize| delivery(&format!("{name}-{k}"), k * 7 % 20, 0.4, "ask");
            submit(&fleet, &(count..count + more).map(one).collect());
            count += more;
        };
        for (k, fault) in FAULTS.into_iter().cycle().take(2 * FAULTS.len()).enumerate() {
            let (before, mut ordered) = (cart.did().len(), None);
            until("the cart is in a new pick", || {
                if ordered.is_none_or(|at: Instant| at.elapsed() > Duration::from_secs(3)) {
                    order(5);
                    ordered = Some(Instant::now());
                }
                (cart.did().len() > before && cart.is_in_a_pick()).then_some(())
            });
            // The second round of faults begins about at the grip, and is shorter than a lease.
            let (delay, length) = if k < FAULTS.len() {
                (0, 4_000)
            } else {
                (380, 1_500)
            };
            thread::sleep(Duration::from_millis(delay));
            cart.set(fault, true);
            thread::sleep(Duration::from_millis(length));
            cart.set(fault, false);
        }
        (cart, count)
    };
    let carts = thread::scope(|scope| {
        let carts = [("py", Language::Python), ("c", Language::C)];
        carts
            .map(|(name, language)| scope.spawn(move || work_with_faults(name, language)))
            .map(|cart| cart.join().unwrap())
    });
    let phases = || -> BTreeMap<String, String> {
        let names = carts
            .iter()
            .flat_map(|(cart, count)| (0..*count).map(|k| format!("{}-{k}", cart.name)));
        let listed = fleet.json(&["list"]);
        let phase = |name: &str| {
            listed
                .as_array()
                .unwrap()
                .iter()
                .find(|task| task["id"] == name)
                .unwrap()["phase"]
                .clone()
        };
        names
            .map(|name| (name.clone(), phase(&name).as_str().unwrap().to_owned()))
            .collect()
    };
    // A task may be left only if the fleet names its load as stranded, and all robots have nothing more to do.
    let phases = until_ok("all tasks are done, or wait for a person", || {
        let phases = phases();
        let left: Vec<_> = phases
            .iter()
            .filter(|(_, phase)| *phase != "done")
            .map(|(name, _)| name)
            .collect();
        let is_stranded = |name: &&String| fleet.json(&["explain", name])["stranded"].get(0).is_some();
        match left.len() <= 20 && left.iter().all(is_stranded) {
            true => Ok(phases),
            false => Err(format!("{left:?}")),
        }
    });
    let grips = grips(&fleet);
    let count = |word: &str, task: &str| grips.get(&format!("{word} {task}")).copied().unwrap_or_default();
    for (task, phase) in &phases {
        let counts = [count("picked", task), count("dropped", task)];
        assert!(
            counts == [1, 1] || (phase != "done" && counts[0] <= 1 && counts[1] <= counts[0]),
            "{task} is {phase}: {counts:?}"
        );
    }
    let done = phases.values().filter(|phase| *phase == "done").count();
    println!("{done} of {} deliveries are done", phases.len());
    assert!(done >= 100, "{phases:?}");
    for (cart, _) in &carts {
        assert!(
            cart.did()
                .iter()
                .filter(|line| line.starts_with("dropped"))
                .count()
                >= 5
        );
    }
}
