//! What is sent passes the published schemas of 2.1 and 3.0.

use std::env;
use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

use fleet_core::{Body, Place};
use fleet_vda5050::Version;

use crate::left_out;
use crate::rig::{Rig, dialect, layout};

/// Each line has a topic and a message. A key that the schema lacks is a mistake too.
const VALIDATE: &str = r#"
import json, sys, jsonschema
def close(part):
    if isinstance(part, dict):
        for inner in list(part.values()):
            close(inner)
        if isinstance(part.get("properties"), dict) and "type" in part:
            part["additionalProperties"] = False
    return part
for line in sys.stdin:
    topic, message = line.split(" ", 1)
    schema = close(json.load(open(f"{sys.argv[1]}/{topic.split('/')[-1]}.schema.json")))
    jsonschema.Draft202012Validator(schema).validate(json.loads(message))
"#;

#[test]
fn orders_and_instant_actions_pass_the_schemas() {
    let (Some(data), Some(python)) = (env::var_os("FLEET_DATA"), env::var_os("FLEET_PYTHON")) else {
        return left_out::say(
            "FLEET_DATA must name a folder with vda5050, and FLEET_PYTHON a Python with jsonschema",
        );
    };
    for (version, folder) in [(Version::V2_1, "vda5050/2.1"), (Version::V3_0, "vda5050")] {
        let mut rig = Rig::new(dialect(version), Some(layout()));
        rig.control.drive(Place::at(4.0, 10.0));
        rig.run(8);
        rig.may_move = false;
        rig.control.halt();
        rig.finish();
        rig.may_move = true;
        rig.control.drive(Place::at(4.0, 10.0));
        rig.finish();
        rig.work(5);
        rig.finish();
        rig.run(30);
        let lines = rig
            .sent
            .iter()
            .map(|it| format!("{} {}\n", it.topic, String::from_utf8_lossy(&it.payload)));
        let lines: String = lines.collect();
        for word in [
            "trajectory",
            "horn",
            "\"pick\"",
            "startPause",
            "stopPause",
            "cancelOrder",
            "factsheetRequest",
        ] {
            assert!(lines.contains(word), "{word}");
        }
        let mut command = Command::new(&python);
        command.args(["-c", VALIDATE]).arg(Path::new(&data).join(folder));
        let mut validator = command.stdin(Stdio::piped()).spawn().unwrap();
        let written = validator.stdin.take().unwrap().write_all(lines.as_bytes());
        assert!(
            validator.wait().unwrap().success() && written.is_ok(),
            "{version}"
        );
    }
}
