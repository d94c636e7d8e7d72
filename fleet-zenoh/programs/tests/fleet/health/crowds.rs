//! Many clients at the port of the probes.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use super::Served;
use crate::left_out::is_timed;
use crate::processes::{LONG, folder, program};

#[test]
fn no_crowd_of_clients_silences_the_probes() {
    let folder = folder("crowd");
    let mut robot = program("robot");
    robot.args(["--id", "r"]).current_dir(&folder);
    let robot = Served::start(&mut robot, &folder.join("robot.err"));
    let send = |request: &str| {
        let mut stream = TcpStream::connect(&robot.address).unwrap();
        stream.write_all(request.as_bytes()).unwrap();
        stream
    };
    // Less than the ten seconds after which the server closes a silent connection in any case.
    let patience = if is_timed() { Duration::from_secs(7) } else { LONG };
    for request in [
        "",
        "GET /healthz HTTP/1.1\r\nHost: robot\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nHo",
        "POST /metrics HTTP/1.1\r\nHost: robot\r\nContent-Length: 900\r\n\r\nslow",
    ] {
        let _crowd = Vec::from_iter((0..300).map(|_| send(request)));
        let (mut probe, mut answer) = (send("GET /healthz HTTP/1.0\r\n\r\n"), String::new());
        probe.set_read_timeout(Some(patience)).unwrap();
        probe.read_to_string(&mut answer).expect(request);
        assert!(answer.ends_with("\r\n\r\nok\n"), "{request}: {answer}");
    }
}
