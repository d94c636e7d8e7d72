//! Carries out the steps of a transcript.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;
use std::sync::{Arc, Mutex};

use zenoh::query::{ConsolidationMode, Query, QueryTarget};
use zenoh::{Session, Wait};

use crate::processes::{LONG, Process, err, fed, folder, free_port, out, outside_of_fleets, path, until};

/// The programs of one transcript, and a client that listens to them.
pub(super) struct Stage {
    /// The folder of the programs that record a transcript, if they are not those of this build.
    recorder: Option<PathBuf>,
    folder: PathBuf,
    endpoint: String,
    page: String,
    session: Option<Session>,
    news: Arc<Mutex<Vec<String>>>,
    /// The latest question of `fleetctl` with each verb.
    sent: Arc<Mutex<BTreeMap<String, String>>>,
    processes: BTreeMap<String, Process>,
}

impl Stage {
    pub(super) fn new(name: &str, recorder: Option<PathBuf>) -> Self {
        Stage {
            recorder,
            folder: folder(&format!("golden-{name}")),
            endpoint: String::new(),
            page: String::new(),
            session: None,
            news: Arc::default(),
            sent: Arc::default(),
            processes: BTreeMap::new(),
        }
    }

    /// Returns the lines that the step prints.
    pub(super) fn run(&mut self, step: &str) -> Vec<String> {
        let (kind, rest) = split(step.trim_start_matches('~'));
        let (first, text) = split(rest);
        let mut output = String::new();
        match kind {
            "write" => fs::write(self.folder.join(first), text.replace("\\n", "\n")).unwrap(),
            "orchestrator" => self.start_orchestrator(),
            "robot" => self.start("robot", first, text),
            "kill" => drop(self.processes.remove(first).unwrap()),
            "ask" => output = self.ask(first, text),
            "ctl" => output = self.ctl(rest),
            "do" => output.extend(Some(self.ctl(rest)).filter(|said| said.contains("exit "))),
            "get" | "post" => output = self.http(&kind.to_uppercase(), first, text),
            "sent" => output.extend(self.sent.lock().unwrap().get(first).cloned()),
            "news" => {
                let fits = |news: &&String| rest.split(' ').all(|part| news.contains(part));
                output = until(step, || self.news.lock().unwrap().iter().find(fits).cloned());
            }
            "read" => output = fs::read_to_string(self.folder.join(first)).unwrap_or_default(),
            _ => panic!("no such step: {step}"),
        }
        // The widths of columns vary with the numbers in them.
        let narrow = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
        output
            .lines()
            .map(narrow)
            .filter(|line| !line.is_empty())
            .collect()
    }

    fn command(&self, program: &str) -> Command {
        let file = self
            .recorder
            .as_ref()
            .map_or_else(|| path(program).into(), |folder| folder.join(program));
        let mut command = outside_of_fleets(Command::new(file));
        command.current_dir(&self.folder).args(["--fleet", "golden"]);
        if self.folder.join("fleet.toml").exists() {
            command.args(["--config", "fleet.toml"]);
        }
        if self.session.is_some() {
            command.args(["--connect", &self.endpoint]);
        }
        command
    }

    fn start(&mut self, program: &str, name: &str, flags: &str) {
        let mut command = self.command(program);
        command
            .args(["--id", name, "--data", "data"])
            .args(flags.split_whitespace());
        command.stderr(File::create(self.folder.join(format!("{name}.err"))).unwrap());
        self.processes
            .insert(name.to_owned(), Process(command.spawn().unwrap()));
    }

    fn start_orchestrator(&mut self) {
        self.endpoint = format!("tcp/127.0.0.1:{}", free_port());
        self.page = format!("127.0.0.1:{}", free_port());
        let flags = format!("--listen {} --http {}", self.endpoint, self.page);
        self.start("orchestrator", "orchestrator-1", &flags);
        let process = self.processes.get_mut("orchestrator-1").unwrap();
        until("it serves the page", || {
            let ended = process.0.try_wait().unwrap();
            let said = fs::read_to_string(self.folder.join("orchestrator-1.err")).unwrap();
            assert_eq!(ended, None, "{said}");
            said.contains("live page").then_some(())
        });
        self.listen();
    }

    fn listen(&mut self) {
        let config = format!(
            "{{ mode: 'client', connect: {{ endpoints: [{:?}], timeout_ms: 60000 }}, scouting: {{ multicast: {{ enabled: false }} }} }}",
            self.endpoint
        );
        let session = zenoh::open(zenoh::Config::from_json5(&config).unwrap())
            .wait()
            .unwrap();
        let (news, sent) = (self.news.clone(), self.sent.clone());
        let subscriber = session
            .declare_subscriber("fleet/golden/news/**")
            .callback(move |sample| {
                news.lock()
                    .unwrap()
                    .push(sample.payload().try_to_string().unwrap().into_owned());
            });
        subscriber.background().wait().unwrap();
        let overhear = move |query: Query| {
            let verb = query.key_expr().as_str().rsplit('/').nth(1).unwrap().to_owned();
            let question = query.payload().unwrap().try_to_string().unwrap().into_owned();
            sent.lock().unwrap().insert(verb, question);
        };
        let queryable = session.declare_queryable("fleet/golden/ask/*/fleetctl");
        queryable.callback(overhear).background().wait().unwrap();
        self.session = Some(session);
    }

    /// The orchestrator's answer, as it is on the wire.
    fn ask(&self, verb: &str, question: &str) -> String {
        let query = self
            .session
            .as_ref()
            .unwrap()
            .get(format!("fleet/golden/ask/{verb}/anna"));
        let query = query.payload(question).target(QueryTarget::All).timeout(LONG);
        let reply = query
            .consolidation(ConsolidationMode::None)
            .wait()
            .unwrap()
            .recv();
        let text = |reply: zenoh::query::Reply| {
            Some(reply.result().ok()?.payload().try_to_string().ok()?.into_owned())
        };
        reply.ok().and_then(text).unwrap_or_default()
    }

    /// What `fleetctl` prints; if it fails, also its exit code and its error.
    fn ctl(&self, line: &str) -> String {
        let (arguments, input) = line.split_once(" < ").unwrap_or((line, ""));
        let mut command = self.command("fleetctl");
        let output = fed(
            command.args(["--timeout", "60"]).args(arguments.split(' ')),
            input,
        );
        match output.status.code().unwrap() {
            0 => out(&output),
            code => format!("{}exit {code}\n{}", out(&output), err(&output)),
        }
    }

    /// The body of the response; before it the status, unless that is 200.
    fn http(&self, method: &str, path: &str, body: &str) -> String {
        let (mut stream, mut response) = (TcpStream::connect(&self.page).unwrap(), String::new());
        let request = format!(
            "{method} {path} HTTP/1.0\r\nHost: {}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
            self.page,
            body.len()
        );
        stream.write_all(request.as_bytes()).unwrap();
        stream.read_to_string(&mut response).unwrap();
        match (&response[9..12], response.split_once("\r\n\r\n").unwrap().1) {
            // The picture of a floor has 100 KB.
            ("200", body) => match body.split_once(r##""rows":["#"##) {
                Some((before, rest)) => format!(r#"{before}"rows":[{}"#, &rest[rest.find(']').unwrap()..]),
                None => body.to_owned(),
            },
            (status, body) => format!("status {status}\n{body}"),
        }
    }
}

fn split(text: &str) -> (&str, &str) {
    text.split_once(' ').unwrap_or((text, ""))
}
