//! The figures for planners: the rate, lateness, the robots' time, and the places that cost it.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::traffic::{report, simulate, summary};
use crate::program::folder;

const ROBOTS: &str = "cell_size = 1.5\nduration = 400\npool = 12\ntraffic = {}\nbodies = {}
robots = [{ count = 6, at = 'west', capacity = [1] }]\n";

/// Two halls of 7 by 7 cells. A lane of this many cells joins them in this row.
fn halls(test: &str, lane: usize, row: usize, keys: &str) -> PathBuf {
    let (folder, east) = (folder(&format!("figures-{test}")), lane + 7);
    let line = |y| {
        format!(
            ".......{}.......\n",
            if y == row { "." } else { "@" }.repeat(lane)
        )
    };
    let cells: String = (0..7).map(line).collect();
    fs::write(
        folder.join("halls.map"),
        format!("type octile\nheight 7\nwidth {}\nmap\n{cells}", east + 7),
    )
    .unwrap();
    let zones = format!(
        "west = [[0, 0, 3, 6]], east = [[{}, 0, {1}, 6]], press = [[{1}, 3, {1}, 3]]",
        east + 3,
        east + 6
    );
    fs::write(
        folder.join("site.toml"),
        format!("map = 'halls.map'\nzones = {{ {zones} }}\n{keys}"),
    )
    .unwrap();
    folder
}

fn deliveries(to: &str, service: u32) -> String {
    format!(
        "{ROBOTS}tasks = [{{ count = 200, kind = 'delivery', from = 'west', to = '{to}', load = [1], service = {service} }}]\n"
    )
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

/// Runs the site, and checks that its times add up.
fn figures(folder: &Path, flags: &str) -> Value {
    let summary = summary(folder, format!("site.toml {flags}").trim());
    let parts: f64 = summary["robot_time"]
        .as_object()
        .unwrap()
        .values()
        .map(number)
        .sum();
    let waits: f64 = summary["waits"]
        .as_array()
        .unwrap()
        .iter()
        .map(|wait| number(&wait["seconds"]))
        .sum();
    assert!(
        (parts - number(&summary["robots"]) * number(&summary["duration"])).abs() < 1e-3,
        "{summary}"
    );
    assert!(
        (waits - number(&summary["robot_time"]["waiting"])).abs() < 1e-3,
        "{summary}"
    );
    summary
}

/// Checks that most of the waiting is booked to this place.
#[track_caller]
fn assert_costliest(summary: &Value, kind: &str, place: &str) {
    let (waits, first) = (&summary["waits"], &summary["waits"][0]);
    assert_eq!([&first["kind"], &first["place"]], [kind, place], "{waits}");
    assert!(
        number(&first["seconds"]) > 0.6 * number(&summary["robot_time"]["waiting"]),
        "{waits}"
    );
}

#[test]
fn the_time_of_a_lone_robot_is_that_of_its_physics() {
    let keys =
        "bodies = { acceleration = 0.5, turning_rate = 1.0 }\nrobots = [{ at = [[0, 3]], speed = 1.0 }]
        task = [{ at = 50, stops = [[12, 3], [2, 3]], service = 7 }]";
    let time = figures(&halls("lone", 0, 0, keys), "")["robot_time"].take();
    // Each of two drives loses 2 s, and the turn between them takes π.
    for (part, seconds) in [
        ("work", 14.0),
        ("driving", 22.0),
        ("braking_and_turning", 7.14),
        ("idle", 50.0),
        ("waiting", 0.0),
    ] {
        assert!((number(&time[part]) - seconds).abs() < 0.5, "{part}: {time}");
    }
}

#[test]
fn a_passage_is_named_wherever_it_is() {
    for (lane, row, place) in [
        (1, 0, "passage at [7, 0]"),
        (1, 4, "passage at [7, 4]"),
        (9, 3, "passage from [6, 3] to [16, 3]"),
    ] {
        let folder = halls(&format!("passage-{row}"), lane, row, &deliveries("east", 2));
        assert_costliest(&figures(&folder, ""), "passage", place);
    }
}

#[test]
fn a_door_is_named_in_the_summary_and_the_report() {
    let door = "resources = [{ name = 'north', kind = 'door', regions = [[7, 0, 9, 0]] }]";
    let folder = halls("door", 3, 0, &(deliveries("east", 2) + door));
    assert_costliest(&figures(&folder, "--no-traffic"), "passage", "door north");
    let summary = figures(&folder, "");
    assert_costliest(&summary, "passage", "door north");
    let waiting = report(&folder)["site"]["waiting"].take();
    let waits = waiting["robots"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|robot| robot.as_array().unwrap());
    let at_door = waits.filter(|wait| waiting["causes"][number(&wait[2]) as usize] == "door north");
    let shown: f64 = at_door.map(|wait| number(&wait[1]) - number(&wait[0])).sum();
    assert!(
        (shown / number(&summary["waits"][0]["seconds"]) - 1.0).abs() < 0.1,
        "{shown}"
    );
    let text = simulate(&folder, "site.toml").out;
    let order = ["orders an hour", "Late", "Robots' time", "door north", "Tasks"]
        .map(|words| text.find(words).unwrap());
    assert!(order.is_sorted() && !text.contains("Queued"), "{text}");
}

#[test]
fn a_slow_station_is_named_also_behind_a_door() {
    for lane in [0, 1] {
        let folder = halls(&format!("station-{lane}"), lane, 3, &deliveries("press", 60));
        assert_costliest(
            &figures(&folder, "--duration 900"),
            "station",
            &format!("station at [{}, 3]", 13 + lane),
        );
    }
}

#[test]
fn too_few_chargers_are_named() {
    let battery = "capacity = [1], battery = { capacity = 1e6, level = 0.15, reserve = 0.05, per_metre = 50.0, per_second = 10.0 }";
    let shared = "resources = [{ name = 'plug', kind = 'charger', stops = [[6, 0]] }]";
    for (test, charger, flags) in [
        ("plain", "chargers = [[6, 0]]", ""),
        ("shared", shared, ""),
        ("ghosts", shared, "--no-traffic"),
    ] {
        let keys = deliveries("east", 2)
            .replace("capacity = [1]", battery)
            .replace("pool = 12", "")
            .replace("count = 200", "count = 1, arrivals.start = 399");
        let summary = figures(&halls(test, 0, 0, &(keys + charger)), flags);
        assert_costliest(&summary, "charger", "chargers");
        // Five robots wait nearly all the time, also between their tries at a plain charger.
        assert!(number(&summary["waits"][0]["seconds"]) > 1500.0, "{summary}");
        assert!(number(&summary["robot_time"]["charging"]) > 200.0, "{summary}");
    }
}

#[test]
fn a_broken_robot_is_named_and_not_the_lane_that_it_blocks() {
    let keys = "traffic = {}\nduration = 60\nrobots = [{ name = 'cart', at = [[0, 3]] }, { name = 'wreck', at = [[9, 3]] }]
        task = [{ stops = [[9, 3]], service = 100, robot = 'wreck' }, { stops = [[18, 3]], robot = 'cart' }]
        breakdown = [{ robot = 'wreck', at = 5 }]";
    let summary = figures(&halls("wreck", 5, 3, keys), "");
    assert_costliest(&summary, "other", "broken robot wreck");
    assert!((number(&summary["robot_time"]["broken"]) - 55.0).abs() < 1e-3);
}

#[test]
fn a_short_stop_for_a_pallet_is_not_blamed_on_the_fleet() {
    let keys = "bodies = {}\nrobots = [{ at = [[0, 3]] }]\ntask = [{ stops = [[12, 3]] }]
        pallet = [{ at = [6, 3], until = 10 }]";
    let summary = figures(&halls("pallet", 0, 0, keys), "");
    assert_costliest(&summary, "other", "obstacle near [5, 3]");
}

#[test]
fn the_rate_leaves_out_the_warm_up_and_overdue_orders_are_late() {
    // The robot does an order in 100 s, and one arrives in 50 s.
    let order = |k| {
        format!(
            "[[task]]\nat = {}\nstops = [[0, 0]]\nservice = 100\ndue = {}\n",
            1000 + 50 * k,
            1075 + 50 * k
        )
    };
    let keys = format!(
        "duration = 2010\nrobots = [{{ at = [[0, 0]] }}]\n{}",
        String::from_iter((0..20).map(order))
    );
    let folder = halls("rate", 0, 0, &keys);
    let summary = figures(&folder, "--warm-up 210");
    let expected = json!({ "warm_up": 1210.0, "until": 2010.0, "orders_per_hour": 36.0, "offered_per_hour": 72.0, "backlog": [3, 11] });
    assert_eq!(summary["throughput"], expected);
    // The last order is not due yet.
    assert_eq!(
        [&summary["lateness"][0]["due"], &summary["lateness"][0]["late"]],
        [19, 19]
    );
    let groups = summary["unfinished_by_cause"].as_array().unwrap().iter();
    let groups = Value::from_iter(groups.map(|group| json!([group["cause"], group["count"]])));
    assert_eq!(
        groups,
        json!([["behind other tasks", 9], ["under way when the run ended", 1]])
    );
    assert!(
        simulate(&folder, "site.toml --warm-up 5000")
            .out
            .contains("none after the warm-up")
    );
    assert!(
        simulate(&folder, "site.toml --warm-up soon")
            .err
            .contains("no number of seconds")
    );
}

#[test]
fn a_full_zone_on_wide_floor_is_named() {
    let zone = "resources = [{ name = 'middle', kind = 'zone', capacity = 2, regions = [[5, 0, 8, 6]] }]\n";
    let summary = figures(&halls("zone", 0, 0, &(deliveries("east", 1) + zone)), "");
    assert_eq!(
        summary["waits"][0]["place"], "zone middle",
        "{}",
        summary["waits"]
    );
}

#[test]
fn a_note_tells_of_a_charger_that_a_pose_error_cuts_off() {
    for (error, is_cut_off) in [(0.04, false), (0.06, true)] {
        let keys = format!(
            "duration = 1\ntraffic = {{}}\nchargers = [[12, 3]]\nrobots = [{{ at = [[2, 2]], pose_error = {error} }}]\n\
             task = [{{ stops = [[3, 3]] }}]"
        );
        let said = simulate(&halls("cut-off", 1, 3, &keys), "site.toml --no-report").err;
        assert_eq!(
            said.contains("cut off from the rest of the floor for robots that need"),
            is_cut_off,
            "{said}"
        );
    }
}

#[test]
fn a_wait_for_a_way_that_the_leader_cannot_give_is_not_blamed_on_its_answers() {
    let battery =
        "battery = { capacity = 1e6, level = 0.15, reserve = 0.05, per_metre = 50.0, per_second = 10.0 }";
    let too_wide = format!(
        "chargers = [[12, 3]]\nrobots = [{{ at = [[2, 2]], pose_error = 0.06, {battery} }}]\n\
         task = [{{ at = 299, stops = [[3, 3]] }}]"
    );
    let folder = halls(
        "too-wide",
        1,
        3,
        &format!("duration = 300\ntraffic = {{}}\n{too_wide}"),
    );
    assert_costliest(&figures(&folder, ""), "other", "no way to the goal");

    let head_on = "map = 'halls.map'\nduration = 300\ntraffic = {}\nrobots = [{ name = 'cart', at = [[0, 0], [10, 0]] }]
        task = [{ robot = 'cart-1', stops = [[10, 0]] }, { robot = 'cart-2', stops = [[0, 0]] }]";
    let aisle = "type octile\nheight 1\nwidth 11\nmap\n...........\n";
    fs::write(folder.join("halls.map"), aisle).unwrap();
    fs::write(folder.join("site.toml"), head_on).unwrap();
    assert_costliest(&figures(&folder, ""), "other", "no way to the goal");
}

#[test]
fn a_mutex_group_is_named() {
    // The two lanes are far apart, so only their group holds the second robot up.
    let graph = "levels:
  ground:
    vertices: [[0, 0, {name: p}], [0, 20, {name: q}], [40, 0, {name: saw}], [40, 20, {name: mill}]]
    lanes: [[0, 1, {is_bidirectional: true}], [0, 2, {is_bidirectional: true, mutex: x}], [1, 3, {is_bidirectional: true, mutex: x}]]";
    let keys = "map = 'graph.yaml'\ntraffic = {}\nrobots = [{ name = 'cart', at = ['p', 'q'] }]
        task = [{ robot = 'cart-1', stops = ['saw'] }, { robot = 'cart-2', stops = ['mill'] }]";
    let folder = folder("figures-mutex");
    fs::write(folder.join("graph.yaml"), graph).unwrap();
    fs::write(folder.join("site.toml"), keys).unwrap();
    assert_costliest(&figures(&folder, ""), "passage", "mutex group at (20.0, 20.0)");
}

#[test]
fn a_load_that_a_partition_strands_is_counted_until_a_person_clears_it() {
    let keys = "duration = 120\nopen_floor = { width = 60, height = 8 }
        robots = [{ name = 'cart', at = [{ x = 2, y = 2 }, { x = 2, y = 7 }], capacity = [1] }]
        task = [{ stops = [{ x = 3, y = 2 }, { x = 50, y = 2 }], load = [1], on_loss = 'retry' }]
        partition = [{ from = 10, until = 40, robots = ['cart-1'] }]";
    let folder = folder("figures-stranded");
    for (rescue, loads) in [("", 1), ("rescue = 15", 0)] {
        fs::write(folder.join("site.toml"), format!("{rescue}\n{keys}")).unwrap();
        let json = summary(&folder, "site.toml");
        assert_eq!([&json["tasks"]["done"], &json["stranded_loads"]], [1, loads]);
        let text = simulate(&folder, "site.toml").out;
        assert_eq!(text.contains("Stranded loads: 1."), loads == 1, "{text}");
        assert_eq!(text.contains("`rescue`"), loads == 1, "{text}");
    }
}
