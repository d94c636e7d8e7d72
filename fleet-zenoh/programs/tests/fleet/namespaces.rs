//! Machines of their own: network namespaces, each with a link to a bridge, which goes when the test ends.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::processes::{Process, err, leave_out, out, outside_of_fleets};

/// Machines with the addresses `10.0.0.1` and so on, and in the middle a bridge with `10.0.0.254`.
pub(crate) struct Network {
    name: String,
    machines: usize,
    /// The programs that delay and lose packets, by machine.
    filters: BTreeMap<usize, Process>,
}

impl Network {
    /// With this many machines; `None` if this one makes no namespaces, which is then said, or, with `FLEET_REQUIRE_NETNS=1`, a
    /// failure.
    pub(crate) fn new(name: &str, machines: usize) -> Option<Self> {
        let network = Network {
            name: format!("{name}{}", std::process::id()),
            machines,
            filters: BTreeMap::new(),
        };
        let probe = Command::new("ip").args(["netns", "add", &network.hub()]).output();
        if !probe.as_ref().is_ok_and(|output| output.status.success()) {
            let why = probe.map_or_else(|error| format!("`ip`: {error}"), |output| err(&output));
            leave_out(
                "FLEET_REQUIRE_NETNS",
                &format!("no network namespaces: {}", why.trim()),
            );
            return None;
        }
        let hub = network.hub();
        // Without an address of its own, a bridge takes another one when its ports change.
        ip(&[
            "-n",
            &hub,
            "link",
            "add",
            "bridge",
            "address",
            "02:00:00:00:00:fe",
            "type",
            "bridge",
        ]);
        ip(&["-n", &hub, "address", "add", "10.0.0.254/24", "dev", "bridge"]);
        for device in ["bridge", "lo"] {
            ip(&["-n", &hub, "link", "set", device, "up"]);
        }
        for k in 1..=machines {
            let (machine, port) = (network.machine(k), port(k));
            let address = format!("10.0.0.{k}/24");
            ip(&["netns", "add", &machine]);
            let far = ["type", "veth", "peer", "name", "eth0", "netns", &machine];
            ip(&[&["-n", &hub, "link", "add", &port][..], &far].concat());
            ip(&["-n", &hub, "link", "set", &port, "master", "bridge", "up"]);
            ip(&["-n", &machine, "address", "add", &address, "dev", "eth0"]);
            for device in ["eth0", "lo"] {
                ip(&["-n", &machine, "link", "set", device, "up"]);
            }
            ip(&["-n", &machine, "route", "add", "224.0.0.0/4", "dev", "eth0"]);
        }
        Some(network)
    }

    fn hub(&self) -> String {
        format!("{}-hub", self.name)
    }

    fn machine(&self, k: usize) -> String {
        format!("{}-{k}", self.name)
    }

    /// A program on machine `k`.
    pub(crate) fn on(&self, k: usize, program: &Path) -> Command {
        Network::within(&self.machine(k), program)
    }

    /// A program in the middle, which no cut reaches.
    pub(crate) fn in_the_middle(&self, program: &Path) -> Command {
        Network::within(&self.hub(), program)
    }

    fn within(namespace: &str, program: &Path) -> Command {
        let mut command = outside_of_fleets(Command::new("ip"));
        // Only the machines of this test are on its network.
        command.env("FLEET_TRUSTED_NETWORK", "true");
        // It becomes the program: a signal reaches it.
        command.args(["netns", "exec", namespace]).arg(program);
        command
    }

    /// Cuts the link of machine `k`, without a word to either end, or heals it.
    pub(crate) fn cut(&self, k: usize, cut: bool) {
        let state = if cut { "down" } else { "up" };
        ip(&["-n", &self.hub(), "link", "set", &port(k), state]);
    }

    /// Drops all packets from and to machine `k`, which keeps its carrier, or lets them pass again.
    pub(crate) fn drop_packets(&self, k: usize, drops: bool) {
        let port = if self.filters.contains_key(&k) {
            format!("outer{k}")
        } else {
            port(k)
        };
        let master: &[&str] = if drops {
            &["nomaster"]
        } else {
            &["master", "bridge"]
        };
        ip(&[&["-n", &self.hub(), "link", "set", &port][..], master].concat());
    }

    /// Drops all packets between machines `one` and `other` without a word to either, or lets them pass again.
    pub(crate) fn separate(&self, one: usize, other: usize, drops: bool) {
        for (near, far) in [(one, other), (other, one)] {
            let (machine, address) = (self.machine(near), format!("10.0.0.{far}"));
            let change: &[&str] = match drops {
                true => &[
                    "replace",
                    &address,
                    "lladdr",
                    "02:00:00:00:00:99",
                    "nud",
                    "permanent",
                ],
                false => &["delete", &address],
            };
            ip(&[&["-n", &machine, "neighbour"][..], change, &["dev", "eth0"]].concat());
        }
    }

    /// Lets machine `k` send but not hear machine `other`, or lets it hear again.
    pub(crate) fn deafen(&self, k: usize, other: usize, drops: bool) {
        let change = if drops { "add" } else { "delete" };
        // The two still learn each other's hardware address, since that needs no route.
        let to = format!("10.0.0.{k}");
        ip(&[
            "-n",
            &self.machine(other),
            "rule",
            change,
            "to",
            &to,
            "ipproto",
            "udp",
            "blackhole",
        ]);
    }

    /// Delays each packet from and to machine `k` by `delay`, and drops `percent` % of them in each direction.
    pub(crate) fn degrade(&mut self, k: usize, delay: Duration, percent: u32) {
        let (hub, [side, inner, outer]) = (
            self.hub(),
            ["side", "inner", "outer"].map(|name| format!("{name}{k}")),
        );
        ip(&["-n", &hub, "link", "add", &side, "up", "type", "bridge"]);
        ip(&["-n", &hub, "link", "set", &port(k), "master", &side]);
        for (tap, bridge) in [(&inner, side.as_str()), (&outer, "bridge")] {
            ip(&["-n", &hub, "tuntap", "add", tap, "mode", "tap"]);
            ip(&["-n", &hub, "link", "set", tap, "master", bridge, "up"]);
        }
        let line = format!(
            "vde_plug tap://{inner} = wirefilter -d {} -l {percent} = vde_plug tap://{outer}",
            delay.as_millis()
        );
        let mut filter = self.in_the_middle(Path::new("dpipe"));
        filter
            .args(line.split(' '))
            .stdin(Stdio::null())
            .stderr(Stdio::null());
        self.filters.insert(k, Process(filter.spawn().unwrap()));
    }

    /// Gives machine `k` a wired network inside, with an address that no other machine reaches.
    pub(crate) fn add_inner_network(&self, k: usize) {
        let (machine, address) = (self.machine(k), format!("172.17.{k}.1/24"));
        ip(&[
            "-n", &machine, "link", "add", "wire", "up", "type", "veth", "peer", "name", "motors",
        ]);
        ip(&["-n", &machine, "link", "set", "motors", "up"]);
        ip(&["-n", &machine, "address", "add", &address, "dev", "wire"]);
    }

    /// Leaves machine `k` without an address on the bridge, as a radio is before it has one.
    pub(crate) fn remove_address(&self, k: usize) {
        ip(&["-n", &self.machine(k), "address", "flush", "dev", "eth0"]);
    }

    /// Gives machine `k` the address that ends with `number`, in place of its own.
    pub(crate) fn renumber(&self, k: usize, number: usize) {
        let machine = self.machine(k);
        self.remove_address(k);
        ip(&[
            "-n",
            &machine,
            "address",
            "add",
            &format!("10.0.0.{number}/24"),
            "dev",
            "eth0",
        ]);
    }

    /// The connections that machine `k` has from the address that ends with `number`.
    pub(crate) fn connections(&self, k: usize, number: usize) -> usize {
        let mut sockets = self.on(k, Path::new("ss"));
        sockets.args(["-Htn", "state", "established", "src", &format!("10.0.0.{number}")]);
        out(&sockets.output().unwrap()).lines().count()
    }

    /// Lets each machine connect to `port` only on machines with a lower number. People in the middle reach all.
    pub(crate) fn connect_only_downwards(&self, port: u16) {
        let port = port.to_string();
        for k in 1..=self.machines {
            let rule = ["-n", &self.machine(k), "rule", "add"];
            for above in (k + 1..=self.machines).chain([254]) {
                let to = format!("10.0.0.{above}");
                ip(&[
                    &rule[..],
                    &["to", &to, "ipproto", "tcp", "dport", &port, "prohibit"],
                ]
                .concat());
            }
        }
    }

    /// What machine `k` sends goes at this many kilobits a second at most, from now on.
    pub(crate) fn throttle(&self, k: usize, kilobits: u32) {
        let (machine, rate) = (self.machine(k), format!("{kilobits}kbit"));
        let limit = [
            "dev", "eth0", "root", "tbf", "rate", &rate, "burst", "32kbit", "latency", "500ms",
        ];
        run(Command::new("tc")
            .args(["-n", &machine, "qdisc", "replace"])
            .args(limit));
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        // `dpipe` leads a process group of its own, whose other members would outlive it.
        for filter in self.filters.values() {
            let group = format!("-{}", filter.0.id());
            let _ = Command::new("kill").args(["--", &group]).output();
        }
        for k in 1..=self.machines {
            let _ = Command::new("ip")
                .args(["netns", "delete", &self.machine(k)])
                .output();
        }
        let _ = Command::new("ip").args(["netns", "delete", &self.hub()]).output();
    }
}

fn port(k: usize) -> String {
    format!("port{k}")
}

#[track_caller]
fn ip(arguments: &[&str]) {
    run(Command::new("ip").args(arguments));
}

#[track_caller]
fn run(command: &mut Command) {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", err(&output));
}
