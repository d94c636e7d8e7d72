//! Bodies that are programs of their own: the carts in Python and C, and bodies that a test plays.

mod blocked;
mod braking;
mod check;
mod faults;
mod progress;
mod protocol;
pub(crate) mod vehicle;
mod walker;
mod wind_down;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::{env, fs};

use crate::processes::{Fleet, Process, err, folder, leave_out, outside_of_fleets};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Language {
    Python,
    C,
}

impl Language {
    /// The example cart. `None` without Python, which is then said.
    fn cart(self) -> Option<Command> {
        static BUILT: OnceLock<PathBuf> = OnceLock::new();
        let build = || {
            let cart = folder("c-cart").join("cart");
            let mut gcc = Command::new("gcc");
            let output = gcc
                .arg(beside("../c/cart.c"))
                .arg("-o")
                .arg(&cart)
                .arg("-lm")
                .output()
                .unwrap();
            assert!(output.status.success(), "{}", err(&output));
            cart
        };
        match self {
            Language::C => Some(outside_of_fleets(Command::new(BUILT.get_or_init(build)))),
            Language::Python => python("../python/examples/cart.py"),
        }
    }
}

/// The example cart in C. Its argument is the socket.
pub(crate) fn c_cart() -> Command {
    Language::C.cart().unwrap()
}

fn beside(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

fn python(script: &str) -> Option<Command> {
    let python = env::var("FLEET_PYTHON").unwrap_or_else(|_| "python3".into());
    if Command::new(&python).arg("--version").output().is_err() {
        leave_out(
            "FLEET_REQUIRE_PYPI",
            "there is no python3 for the bodies in Python",
        );
        return None;
    }
    let mut command = outside_of_fleets(Command::new(python));
    command
        .arg("-B")
        .arg(beside(script))
        .env("PYTHONPATH", beside("../python"));
    Some(command)
}

/// The path of a socket, which is removed with the test. The folder of a test can be too long for one.
pub(crate) struct SocketPath(pub(crate) PathBuf);

impl SocketPath {
    pub(crate) fn new(name: &str) -> Self {
        SocketPath(env::temp_dir().join(format!("fleet-{}-{name}", std::process::id())))
    }
}

impl Drop for SocketPath {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.0);
    }
}

fn appended(path: &Path) -> fs::File {
    fs::File::options().create(true).append(true).open(path).unwrap()
}

/// Starts the robot `name` with `arguments`. What it says is in `NAME.said`, and its execution log in `NAME.jsonl`.
pub(crate) fn start_robot(
    fleet: &Fleet,
    name: &str,
    socket: Option<&SocketPath>,
    arguments: &[&str],
) -> Process {
    let mut command = fleet.command("robot");
    command
        .args(["--id", name, "--actions", "pick,drop"])
        .args(arguments);
    command
        .arg("--log")
        .arg(fleet.folder.join(format!("{name}.jsonl")));
    match socket {
        Some(socket) => command.arg(format!("--body=socket:{}", socket.0.display())),
        None => command.arg("--body=simulated"),
    };
    let said = appended(&fleet.folder.join(format!("{name}.said")));
    Process(command.stderr(said).spawn().unwrap())
}

fn submit(fleet: &Fleet, tasks: &serde_json::Value) {
    fleet.submit(&tasks.to_string());
}
