//! How slow the cores of a scenario are, and what the summary says of that.

use serde_json::Value;

use crate::program::{Ended, folder, run};

const FLEET: &str = "open_floor = { width = 40, height = 40 }\nduration = 5
[[robots]]\ncount = 10\n[[tasks]]\ncount = 100\n";

fn simulate(test: &str, key: &str, flags: &[&str]) -> Ended {
    let folder = folder(test);
    std::fs::write(folder.join("site.toml"), format!("{key}\n{FLEET}")).unwrap();
    run(
        "simulate",
        &folder,
        &[&["site.toml", "--no-report"], flags].concat(),
    )
}

#[test]
fn the_summary_names_the_longest_pause_which_grows_with_the_slowness() {
    let pause = |key, flags: &[&str]| {
        let ended = simulate("cores", key, &[&["--json"], flags].concat());
        serde_json::from_str::<Value>(&ended.out).unwrap()["longest_pause"].take()
    };
    let (usual, slow) = (pause("", &[]), pause("slow_cores = 10", &[]));
    assert!(
        usual["node"].as_str().unwrap().starts_with("coordinator"),
        "{usual}"
    );
    let ratio = slow["seconds"].as_f64().unwrap() / usual["seconds"].as_f64().unwrap();
    assert!((7.0..14.0).contains(&ratio), "{usual} {slow}");
    assert_eq!(pause("slow_cores = 10", &["--slow-cores", "0"]), Value::Null);
    let [usual, slowest] =
        ["", "slow_cores = 1000"].map(|key| simulate("cores", key, &["--duration", "60"]).out);
    assert!(
        usual.contains("longest pause of a node") && !usual.contains("suspicion"),
        "{usual}"
    );
    assert!(slowest.contains("timing.suspicion"), "{slowest}");
}

#[test]
fn a_wrong_slowness_is_refused_with_its_range() {
    for (key, flags) in [("slow_cores = 1001", &[][..]), ("", &["--slow-cores", "-1"])] {
        let ended = simulate("wrong-cores", key, flags);
        assert_ne!(ended.code, Some(0));
        assert!(
            ended.err.replace('-', "_").contains("slow_cores") && ended.err.contains("1000"),
            "{}",
            ended.err
        );
    }
}
