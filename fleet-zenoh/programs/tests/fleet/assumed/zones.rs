//! A laptop in another time zone than its site.

use serde_json::Value;

use crate::processes::{Fleet, err, fed, out, program};

#[test]
fn clock_times_are_those_of_the_site_wherever_fleetctl_runs() {
    let fleet = Fleet::with("site-zone", 0, "zone = 'Europe/Berlin'\n");
    let laptop = |arguments: &[&str], id: &str, release: &str| {
        let mut command = program("fleetctl");
        command.env("TZ", "America/New_York");
        command.args([
            "--fleet",
            "site-zone",
            "--connect",
            &fleet.endpoint,
            "--timeout",
            "20",
        ]);
        let task = format!(r#"{{"id": "{id}", "release": "{release}", "stops": [{{"x": 1, "y": 1}}]}}"#);
        let output = fed(command.args(arguments), &task);
        assert!(output.status.success(), "{}", err(&output));
        output
    };
    laptop(&["submit"], "offset", "2090-05-01T14:00+02:00");
    let said = err(&laptop(&["submit"], "clock", "2090-05-01T14:00"));
    assert!(
        said.contains("Europe/Berlin") && !said.contains("New_York"),
        "{said}"
    );
    laptop(&["submit", "--zone", "Asia/Tokyo"], "named", "2090-05-01T21:00");
    let tasks = fleet.json(&["list"]);
    let releases = Vec::from_iter(tasks.as_array().unwrap().iter().map(|task| &task["release"]));
    assert_ne!(*releases[0], Value::Null, "{tasks}");
    assert_eq!(releases, [releases[0]; 3]);

    let shown = out(&laptop(&["submit", "--dry-run"], "dry", "2090-05-01T14:00"));
    assert!(shown.contains("2090-05-01 14:00:00+02:00"), "{shown}");
}
