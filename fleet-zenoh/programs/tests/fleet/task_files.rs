//! Task lists, as people and their programs save them.

use std::fs;
use std::path::Path;
use std::process::Output;

use serde_json::Value;

use crate::processes::{err, folder, out, program};

const CLEAN: &str = "id,x,y,service,to_x,to_y,load,due,needs,note
shelf-7,4.5,2.5,20,0,0,5,2026-12-18T14:00:00Z,lift,\"Door 3, Café\"
8,-1.25,0,,,,,,,
";

/// Shows what `submit` reads from `file`, at a site in Berlin.
fn read(file: &Path) -> Output {
    let mut program = program("fleetctl");
    let program = program.args(["submit", "--dry-run", "--json", "--zone", "Europe/Berlin"]);
    program.arg(file).output().unwrap()
}

fn tasks(file: &Path) -> Value {
    let output = read(file);
    assert!(output.status.success(), "{}: {}", file.display(), err(&output));
    serde_json::from_str(&out(&output)).unwrap()
}

#[test]
fn the_same_tasks_are_read_however_their_file_was_saved() {
    let folder = folder("task-files");
    let file = |name: &str, bytes: &[u8]| {
        let path = folder.join(name);
        fs::write(&path, bytes).unwrap();
        path
    };
    let clean = tasks(&file("clean.csv", CLEAN.as_bytes()));
    assert_eq!(clean.as_array().map(Vec::len), Some(2));

    let semicolons = "Monday shift;;;;;;;;;;
ID;X;Y;Service;To X;To Y;Load;Due;Needs;Note;checked by
shelf-7;4,5;2,5;20;0;0;5;18.12.2026 15:00;lift;Door 3, Café;Anna
;;;;;;;;;;
8;-1,25;0;;;;;;;;
";
    let latin: Vec<u8> = semicolons
        .chars()
        .map(|c| u8::try_from(u32::from(c)).unwrap())
        .collect();
    assert_eq!(tasks(&file("excel.csv", &latin)), clean);
    let tabs = CLEAN
        .replace("\"Door 3, Café\"", "Door 3; Café")
        .replace(',', "\t")
        .replace("3; C", "3, C");
    let utf16: Vec<u8> = tabs
        .replace('\n', "\r\n")
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    assert_eq!(
        tasks(&file("unicode.txt", &[b"\xff\xfe", &utf16[..]].concat())),
        clean
    );
    let inputs = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/inputs");
    assert_eq!(tasks(&inputs.join("tasks.xlsx")), clean);
    assert_eq!(tasks(&file("clean.json", clean.to_string().as_bytes())), clean);
}

#[test]
fn what_cannot_be_meant_is_refused_before_a_robot_drives() {
    let folder = folder("bad-task-files");
    for (name, text, cause) in [
        (
            "now",
            "id,x,y,deadline\na,1,2,900\n",
            "line 2: deadline: 900 seconds since 1970 would be in the year 1970",
        ),
        ("days", "id,x,y,due\na,1,2,46374.75\n", "2026-12-18T18:00"),
        ("millis", "id,x,y,due\na,1,2,1797602400000\n", "year 58933"),
        (
            "same",
            "id,x,y\na,1,1\nb,1,1\nc,1,2\nc,5,6\n",
            "line 5: id: 'c' is in line 4 too",
        ),
        (
            "typing",
            "id,x,y,priorty\na,1,1,high\n",
            "line 1: priorty: is no column: if 'priority' is meant",
        ),
    ] {
        let path = folder.join(name);
        fs::write(&path, text).unwrap();
        let output = read(&path);
        assert_eq!(output.status.code(), Some(2), "{name}");
        assert!(err(&output).contains(cause), "{name}: {}", err(&output));
    }
}

#[test]
fn a_deadline_in_the_past_gets_a_remark() {
    let path = folder("late-task-file").join("tasks.csv");
    let text = "id,x,y,deadline\na,1,2,2199-01-01T00:00Z\nb,1,2,2020-01-01T00:00Z\n";
    fs::write(&path, text).unwrap();
    let output = read(&path);
    assert!(output.status.success(), "{}", err(&output));
    let remark = "line 3: the deadline 2020-01-01 01:00:00+01:00 has passed: ";
    assert!(err(&output).contains(remark), "{}", err(&output));
}

#[test]
fn the_example_of_the_manual_prints_what_it_says() {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/src/client.md");
    let (page, folder) = (fs::read_to_string(page).unwrap(), folder("manual-task-list"));
    let (_, section) = page.split_once("\n## Import another system's export\n").unwrap();
    let block = |kind: &str| {
        section
            .split("```")
            .find_map(|part| part.strip_prefix(kind))
            .unwrap()
    };
    fs::write(folder.join("picks.csv"), block("csv\n")).unwrap();
    fs::write(folder.join("site.toml"), block("toml\n")).unwrap();
    let (line, printed) = block("text\n$ fleetctl ").split_once('\n').unwrap();
    let output = program("fleetctl")
        .current_dir(&folder)
        .args(line.split(' '))
        .output()
        .unwrap();
    let said = err(&output) + &out(&output);
    assert!(said.split_whitespace().eq(printed.split_whitespace()), "{said}");
}
