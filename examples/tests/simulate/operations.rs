//! Rounds, pinned tasks and changes of the settings in a scenario file.

use serde_json::Value;

use crate::program::{folder, run};

const FLEET: &str = "open_floor = { width = 100, height = 10 }\nchargers = [{ x = 0, y = 5 }]
[[robots]]\nname = 'near'\nat = [{ x = 10, y = 5 }]\nabilities = ['lift']\nbattery = { capacity = 1e6, level = 0.5 }
[[robots]]\nname = 'far'\nat = [{ x = 90, y = 5 }]\nbattery = { capacity = 1e6, level = 0.5 }\n";
const TASK: &str = "stops = [{ x = 20, y = 5 }]";

/// Returns the tasks done and the metres driven, or the error.
fn simulate(test: &str, keys: &str, tables: &str) -> Result<(u64, f64), String> {
    let folder = folder(test);
    std::fs::write(folder.join("site.toml"), format!("{keys}\n{FLEET}{tables}")).unwrap();
    let ended = run("simulate", &folder, &["site.toml", "--json", "--no-report"]);
    let summary: Value = serde_json::from_str(&ended.out).map_err(|_| ended.err)?;
    Ok((
        summary["tasks"]["done"].as_u64().unwrap(),
        summary["travel"].as_f64().unwrap().round(),
    ))
}

#[test]
fn a_pinned_task_goes_to_its_robot() {
    let pinned = |more: &str| simulate("pinned", "", &format!("[[task]]\n{TASK}\n{more}"));
    assert_eq!(pinned("robot = 'near'"), Ok((1, 10.0)));
    assert_eq!(pinned("robot = 'far'"), Ok((1, 70.0)));
    assert!(
        pinned("robot = 'gone'")
            .unwrap_err()
            .contains("task[0].robot: there is no robot")
    );
    assert!(
        pinned("robot = 'far'\nneeds = ['lift']")
            .unwrap_err()
            .contains("far cannot do this task: see its `needs`")
    );
}

#[test]
fn rounds_follow_the_calendar_of_the_site() {
    let round = format!(
        "[[round]]\nname = 'patrol'\nwhen = '*/5 * * * *'\nexcept = [2026-12-24]
[[round.task]]\nname = 'gate'\ndeadline = 100\n{TASK}\n[[round.task]]\nafter = ['gate']\n{TASK}"
    );
    let done = |keys: &str| simulate("rounds", keys, &round).map(|(done, _)| done);
    let run = "start = 2026-12-23T22:50:00Z\nduration = 1200";
    assert_eq!(done(run), Ok(8));
    // In Berlin the excepted day begins after two rounds.
    assert_eq!(done(&format!("{run}\nzone = 'Europe/Berlin'")), Ok(4));
    assert!(done("duration = 1200").unwrap_err().contains("need a `start`"));
    assert!(
        done("start = '2026-12-23 22:50'\nduration = 1e8")
            .unwrap_err()
            .contains("round[0].when: gives more than")
    );
}

#[test]
fn a_staged_setting_reaches_its_group_and_then_all_robots() {
    // The task only keeps the run going.
    let with = |changes: &str| {
        simulate(
            "settings",
            "duration = 300",
            &format!("[[task]]\nat = 400\n{TASK}\n{changes}"),
        )
    };
    let staged =
        "[[settings]]\nat = 20\nstage = 'first'\nmembers.first = ['near']\nfleet.charge_below = 0.6\n";
    assert_eq!(with(""), Ok((0, 0.0)));
    assert_eq!(with(staged), Ok((0, 10.0)));
    assert_eq!(with(&format!("{staged}[[settings]]\nat = 60")), Ok((0, 100.0)));
    let error = with("[[settings]]\nfleet.charge_below = 7").unwrap_err();
    assert!(error.contains("settings[0]: fleet.charge_below"), "{error}");
}
