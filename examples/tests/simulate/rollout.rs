//! A rollout in a scenario file.

use serde_json::Value;

use crate::program::{folder, run};

const FLEET: &str = "open_floor = { width = 20, height = 20 }
[[robots]]\nname = 'cart'\ncount = 4\n[[tasks]]\ncount = 20\n[rollout]\nat = 5\nplan = { timeout = 90, min_robots = 3 }\n";

#[test]
fn a_rollout_ends_updated_or_rolled_back_and_all_tasks_are_done() {
    let folder = folder("rollout");
    let simulate = |more: &str| {
        std::fs::write(folder.join("site.toml"), format!("{FLEET}{more}")).unwrap();
        run("simulate", &folder, &["site.toml", "--json", "--no-report"])
    };
    for (more, stage) in [
        ("", "completed"),
        ("defects = { cart-2 = 'relapses' }", "rolled back"),
    ] {
        let ended = simulate(more);
        let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
        assert_eq!(summary["rollout"]["stage"], stage);
        assert_eq!(summary["tasks"]["done"], 20);
    }
    assert!(
        simulate("defects = { nobody = 'dies' }")
            .err
            .contains("rollout.defects")
    );
}
