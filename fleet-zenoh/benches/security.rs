//! What each kind of link costs, and what certificates and rules add: the round trip of a frame of 64 bytes between a robot and
//! an orchestrator, the processor time and the packets of both ends for it, and how long a session takes to open.
//!
//! The packets are those of the whole loopback interface, so the machine should be idle. Only Linux counts them.
//!
//! `cargo bench -p fleet-zenoh --features tls --bench security`

use std::fs;
use std::hint::black_box;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use fleet_core::transport::{Class, Destination, Outgoing, Transport};
use fleet_core::{NodeId, UtcTime};
use fleet_zenoh::audit::{Audit, Keep, Watch};
use fleet_zenoh::certs::{Authority, Identity, Request, Role};
use fleet_zenoh::{Access, Arrivals, Seat, Tls, ZenohSettings, ZenohTransport};
use nix::time::{ClockId, clock_gettime};
use zenoh::{Config, Session, Wait};

/// How often each pair has its turn, and how many round trips that are.
const TURNS: usize = 100;
const ROUNDS: usize = 100;
const LONG: Duration = Duration::from_secs(10);
const CHIEF: NodeId = NodeId::from_u128(0xc0);
const ROBOT: NodeId = NodeId::from_u128(1);

fn now() -> UtcTime {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    UtcTime::from_micros(since.as_micros() as i64)
}

fn open(config: Config) -> (Session, Duration) {
    let start = Instant::now();
    let session = zenoh::open(config).wait().unwrap();
    (session, start.elapsed())
}

/// What this process has used so far.
#[derive(Clone, Copy, Default)]
struct Usage {
    processor: Duration,
    packets: u64,
    bytes: u64,
}

impl Usage {
    fn now() -> Self {
        let count = |name| {
            let text = fs::read_to_string(format!("/sys/class/net/lo/statistics/{name}")).unwrap_or_default();
            text.trim().parse().unwrap_or(0)
        };
        Usage {
            processor: clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID).unwrap().into(),
            packets: count("tx_packets"),
            bytes: count("tx_bytes"),
        }
    }

    fn add_since(&mut self, before: Usage) {
        let now = Usage::now();
        self.processor += now.processor.saturating_sub(before.processor);
        self.packets += now.packets - before.packets;
        self.bytes += now.bytes - before.bytes;
    }
}

fn free_port() -> u16 {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.local_addr().unwrap().port()
}

/// A fleet of one robot and one orchestrator with certificates, and others who are only named in the list.
struct Fleet {
    folder: PathBuf,
    access: Access,
}

impl Fleet {
    fn new(folder: &Path, others: u128) -> Self {
        let mut authority =
            Authority::init(&folder.join("authority"), &"bench".parse().unwrap(), now()).unwrap();
        for (role, node) in [(Role::Orchestrator, CHIEF), (Role::Robot, ROBOT)] {
            let mut request = Request::new(role, &node.to_string());
            request.hosts = vec!["127.0.0.1".into()];
            authority
                .issue(&request, now(), &folder.join(node.to_string()))
                .unwrap();
        }
        let others = (0..others).map(|k| {
            let node = NodeId::from_u128((1 << 64) + k).to_string();
            Identity::new(Role::Robot, &node, 1).unwrap()
        });
        let live: Vec<_> = authority.access(now()).live().cloned().chain(others).collect();
        Fleet {
            access: Access::new("bench".parse().unwrap(), live),
            folder: folder.to_owned(),
        }
    }

    fn settings(&self, node: NodeId) -> ZenohSettings {
        let file = |name: &str| self.folder.join(node.to_string()).join(name);
        let (certificate, key, root) = (file("node.pem"), file("node.key"), file("authority.pem"));
        let mut settings = ZenohSettings::default();
        settings.tls = Some(Tls::new(certificate, key, root, self.access.clone()).unwrap());
        settings
    }
}

/// An orchestrator that sends back what a robot sends, over a link of their own.
struct Pair {
    what: &'static str,
    robot: ZenohTransport,
    echo: JoinHandle<()>,
    /// How long the orchestrator's session took to open.
    opened: Duration,
    times: Vec<Duration>,
    usage: Usage,
    _sessions: [Session; 2],
}

impl Pair {
    /// `what` begins with the protocol.
    fn new(what: &'static str, [mut chief, mut robot]: [ZenohSettings; 2], has_rules: bool) -> Self {
        let protocol = what.split(',').next().unwrap();
        let endpoint = format!("{protocol}/127.0.0.1:{}", free_port());
        chief.listen.push(endpoint.clone());
        robot.connect.push(endpoint);
        let configs = [chief, robot].map(|settings| {
            let mut config = settings.config().unwrap();
            if !has_rules {
                config
                    .insert_json5("access_control", "{ enabled: false }")
                    .unwrap();
            }
            config
        });
        let [(center, opened), (edge, _)] = configs.map(open);
        let fleet: fleet_zenoh::FleetId = "bench".parse().unwrap();
        let mut chief = ZenohTransport::join(&center, Seat::node(fleet.clone(), CHIEF)).unwrap();
        let mut robot = ZenohTransport::join(&edge, Seat::robot(fleet, ROBOT.robot())).unwrap();
        while !(chief.is_heard(Destination::Node(ROBOT)) && robot.is_heard(Destination::Node(CHIEF))) {
            thread::sleep(Duration::from_millis(1));
        }
        let echo = thread::spawn(move || {
            while let Some(incoming) = chief.recv_timeout(LONG) {
                if incoming.frame.is_empty() {
                    break;
                }
                chief.send(to(ROBOT, incoming.frame)).unwrap();
            }
        });
        Pair {
            what,
            robot,
            echo,
            opened,
            times: Vec::new(),
            usage: Usage::default(),
            _sessions: [center, edge],
        }
    }

    fn take_turn(&mut self, frame: &Arc<[u8]>) {
        let before = Usage::now();
        for _ in 0..ROUNDS {
            let start = Instant::now();
            self.robot.send(to(CHIEF, frame.clone())).unwrap();
            black_box(self.robot.recv_timeout(LONG).unwrap());
            self.times.push(start.elapsed());
        }
        self.usage.add_since(before);
    }

    /// Ends it, and returns the median of its round trips.
    fn end(mut self, tcp: Option<f64>) -> f64 {
        self.robot.send(to(CHIEF, Vec::new().into())).unwrap();
        self.echo.join().unwrap();
        self.times.sort();
        let at = |share: usize| self.times[self.times.len() * share / 100].as_nanos() as f64 / 1e3;
        let (half, most, opened) = (at(50), at(99), self.opened);
        let each = |total: f64| total / self.times.len() as f64;
        println!(
            "{:<26} median {half:>6.1} us, {:.2} of tcp   p99 {most:>6.1} us   processor {:>6.1} us   \
             {:.2} packets of {:.0} bytes in all   open {opened:>8.1?}",
            self.what,
            half / tcp.unwrap_or(half),
            each(self.usage.processor.as_secs_f64() * 1e6),
            each(self.usage.packets as f64),
            each(self.usage.bytes as f64),
        );
        half
    }
}

/// Measures all pairs in turn, a few round trips each, so that what else the machine does meets all alike.
fn measure(mut pairs: Vec<Pair>) {
    let frame: Arc<[u8]> = vec![7; 64].into();
    for _ in 0..TURNS {
        pairs.iter_mut().for_each(|pair| pair.take_turn(&frame));
    }
    let mut tcp = None;
    for pair in pairs {
        let median = pair.end(tcp);
        tcp.get_or_insert(median);
    }
}

fn to(node: NodeId, frame: Arc<[u8]>) -> Outgoing {
    Outgoing {
        to: Destination::Node(node),
        class: Class::Control,
        frame,
    }
}

fn main() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("bench-{}", std::process::id()));
    let (few, many) = (
        Fleet::new(&folder.join("few"), 49),
        Fleet::new(&folder.join("many"), 499),
    );
    let pair = |fleet: &Fleet| [CHIEF, ROBOT].map(|node| fleet.settings(node));
    let pairs = || {
        vec![
            Pair::new("tcp", Default::default(), false),
            Pair::new("quic, no certificates", Default::default(), false),
            Pair::new("quic, rules for 50 robots", pair(&few), true),
            Pair::new("tls, no rules", pair(&few), false),
            Pair::new("tls, rules for 50 robots", pair(&few), true),
            Pair::new("tls, rules for 500 robots", pair(&many), true),
        ]
    };
    for _ in 0..3 {
        measure(pairs());
    }
    let audit = Audit::open(&folder.join("audit.jsonl"), Keep::default()).unwrap();
    Watch::new(audit, many.access.clone(), now).install().unwrap();
    println!("with a watch");
    measure(pairs());
    for fleet in [&few, &many] {
        let rules: serde_json::Value = serde_json::from_str(&fleet.access.rules()).unwrap();
        let count = |field: &str| rules[field].as_array().unwrap().len();
        let (subjects, rules, bytes) = (count("subjects"), count("rules"), fleet.access.rules().len());
        println!("{subjects} certificates: {rules} rules, {bytes} bytes");
    }
    fs::remove_dir_all(&folder).unwrap();
}
