//! Storms of traffic control.

use fleet_core::sim::movement::COVERED;
use serde_json::Value;

use crate::program::{Ended, folder, run};

fn soak(test: &str, options: &str) -> Ended {
    run("soak", &folder(test), &options.split(' ').collect::<Vec<_>>())
}

#[test]
fn storms_of_traffic_take_the_usual_options() {
    let coverage = |options: &str| {
        let ended = soak(
            "traffic",
            &format!("--of traffic --seeds 2 --tasks 4 --json {options}"),
        );
        assert_eq!(ended.code, Some(0), "{ended:?}");
        let summary: Value = serde_json::from_str(&ended.out).expect("JSON");
        assert_eq!(
            (&summary["of"], &summary["seeds"]),
            (&"traffic".into(), &2.into())
        );
        summary["coverage"].clone()
    };
    let usual = coverage("--robots 3");
    assert!(COVERED.iter().all(|name| usual.get(name).is_some()), "{usual}");
    assert_ne!(
        usual,
        coverage("--robots 4 --among-robots --strategy distributed")
    );
}

#[test]
fn a_storm_of_traffic_can_be_traced() {
    let ended = soak(
        "traffic-trace",
        "--of traffic --seed 1 --robots 2 --tasks 2 --witnesses 1 --trace",
    );
    assert_eq!(ended.code, Some(0), "{}", ended.out);
    assert!(ended.err.starts_with("traffic: 2 robots, 1 witnesses, 2 tasks"));
    assert!(ended.err.contains(" submitted: Task("));
}

#[test]
fn options_without_an_effect_get_a_warning() {
    for (options, says) in [
        ("--seeds 2 --trace", "warning: --trace has no effect"),
        ("--seed 1 --leave-out 999", "warning: --leave-out has no effect"),
    ] {
        let options = format!("--of traffic --robots 2 --tasks 2 --witnesses 1 {options}");
        let ended = soak("traffic-idle", &options);
        assert!(ended.code == Some(0) && ended.err.contains(says), "{ended:?}");
    }
}

#[test]
fn options_that_a_part_would_ignore_are_refused() {
    for (options, says) in [
        ("--of traffic --resources", "--resources"),
        ("--of vehicles --among-robots", "--among-robots"),
        ("--of settings --strategy centralized", "--strategy"),
        ("--of updates --among-robots", "--among-robots"),
    ] {
        let ended = soak("traffic-refused", options);
        assert_eq!(ended.code, Some(2), "{options}");
        assert!(
            ended.err.contains("cannot be used with") && ended.err.contains(says),
            "{}",
            ended.err
        );
    }
}
