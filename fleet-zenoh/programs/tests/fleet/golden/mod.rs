//! Holds the programs to the transcripts in `fleet-core/site/tests/golden`. The README there explains their lines.

mod epochs;
mod mask;
mod page;
mod stage;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::processes::until_ok;
use epochs::Epochs;
use stage::Stage;

/// How long a state may take to become the recorded one, once the awaited text is there.
const SETTLE: Duration = Duration::from_secs(30);
/// A recording waits this long instead, so that it has no state that soon passes.
const RECORD_AFTER: Duration = Duration::from_millis(1_200);

#[test]
fn orders_answers_news_and_the_audit_are_as_recorded() {
    play("orders");
}

#[test]
fn settings_holds_and_rollouts_are_as_recorded() {
    play("documents");
}

#[test]
fn places_on_a_map_are_as_recorded() {
    play("map");
}

#[test]
fn commands_that_ask_nobody_print_what_is_recorded() {
    play("files");
}

fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../../fleet-core/site/tests/golden/{name}.txt"))
}

fn play(name: &str) {
    let path = path(name);
    let recorder = std::env::var_os("FLEET_RECORD").map(PathBuf::from);
    let mut stage = Stage::new(name, recorder.clone());
    let text = fs::read_to_string(&path).unwrap();
    let (mut lines, mut recorded) = (text.lines().peekable(), String::new());
    let mut epochs = Epochs::default();
    while let Some(line) = lines.next() {
        let outputs = std::iter::from_fn(|| lines.next_if(|line| line.starts_with('=')));
        let expected: Vec<String> = outputs.map(|line| line[1..].trim().to_owned()).collect();
        recorded += &format!("{line}\n");
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let (step, awaited) = line
            .split_once(" ... ")
            .map_or((line, None), |(step, text)| (step, Some(text)));
        let masked = |lines: &[String]| mask::lines(step, lines);
        let mut since = None;
        let output = until_ok(line, || {
            let output = stage.run(step);
            let Some(awaited) = awaited else { return Ok(output) };
            let text = output.join("\n");
            if !awaited.split(" & ").all(|part| text.contains(part)) {
                return Err(text);
            }
            if recorder.is_some() {
                std::thread::sleep(RECORD_AFTER);
                return Ok(stage.run(step));
            }
            let is_late = since.get_or_insert_with(Instant::now).elapsed() > SETTLE;
            let is_final = is_late || masked(&output) == masked(&expected);
            if is_final { Ok(output) } else { Err(text) }
        });
        match recorder {
            Some(_) => recorded.extend(output.iter().map(|line| format!("= {line}\n"))),
            None => {
                assert_eq!(masked(&output), masked(&expected), "{name}.txt: {line}");
                if let Err(problem) = epochs.compare(&expected, &output) {
                    panic!("{name}.txt: {line}: {problem}");
                }
            }
        }
    }
    if recorder.is_some() {
        fs::write(path, recorded).unwrap();
    }
}
