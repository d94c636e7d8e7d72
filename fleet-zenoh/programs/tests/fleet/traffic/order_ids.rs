//! An order with an id takes effect once, also after a change of the leader. The leader answers
//! when a majority has stored the order.

use std::thread;
use std::time::Duration;

use serde_json::{Value, json};
use zenoh::Wait;

use super::TRAFFIC;
use super::hall::{Hall, rooms};
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, LONG, err, folder, until};
use crate::stock;

const CLOSE: &str = "traffic close spill 5,-1 7,2";

fn hall(name: &str) -> Hall {
    let mut hall = Hall::open(name, rooms, &format!("{TRAFFIC}robots = 1\n"));
    hall.start_robot("r1", "p1", &[]);
    until("the robot holds its place", || hall.floor().started.then_some(()));
    hall
}

#[test]
fn a_repeated_order_undoes_no_later_one_also_after_all_orchestrators_have_restarted() {
    let mut hall = hall("order-ids");
    let repeated = [
        "traffic open spill --order-id 7",
        "resume --robot r1 --order-id 8",
    ];
    for line in [CLOSE, repeated[0], CLOSE, "halt r1", repeated[1], "halt r1"] {
        hall.prints(line);
    }
    let repeat = |hall: &Hall| {
        let opened = hall.ctl(repeated[0]);
        assert!(
            opened.status.success() && err(&opened).contains("carried out before"),
            "{}",
            err(&opened)
        );
        until("it says why the robot stays", || {
            err(&hall.ctl(repeated[1]))
                .contains("a later order has replaced this one for r1")
                .then_some(())
        });
        assert_eq!(hall.floor().closures.len(), 1);
        until("the robot is halted", || {
            let halt = hall.status().robots.first()?.state.halt.clone()?;
            assert!(halt.starts_with("halt"), "{halt}");
            (halt == "halted").then_some(())
        });
    };
    repeat(&hall);
    ["o1", "o2", "o3"].into_iter().for_each(|name| hall.kill(name));
    ["o2", "o3"]
        .into_iter()
        .for_each(|name| hall.start_orchestrator(name));
    repeat(&hall);

    let other = hall.ctl("traffic open aisle --order-id 7");
    assert!(
        err(&other).contains("another order has had this id"),
        "{}",
        err(&other)
    );
    // Each caller has ids of its own.
    hall.prints("traffic open spill --order-id 7 --as bob");
    assert_eq!(hall.floor().closures.len(), 0);
}

#[test]
fn a_minority_halts_and_drains_at_once_and_confirms_no_other_order() {
    let mut hall = hall("order-minority");
    let warning = "no majority of the orchestrators has stored";
    assert!(!err(&hall.ctl("drain r1")).contains(warning));
    ["o2", "o3"].into_iter().for_each(|name| hall.kill(name));
    for line in ["halt r1", "drain r1"] {
        let output = hall.ctl(line);
        assert!(
            output.status.success() && err(&output).contains(warning),
            "{line}: {}",
            err(&output)
        );
    }
    for line in ["clear r1", "resources free door --robot r1", CLOSE] {
        let output = until("it is answered", || {
            Some(hall.ctl(&format!("{line} --timeout 2"))).filter(|output| output.status.code() != Some(3))
        });
        assert_eq!(output.status.code(), Some(4), "{line}: {}", err(&output));
        assert!(err(&output).contains("again with --order-id"), "{}", err(&output));
    }
    hall.start_orchestrator("o2");
    hall.prints(CLOSE);
}

#[test]
fn a_refused_order_stays_refused() {
    let mut hall = hall("order-refused");
    let is_refused = |hall: &Hall| {
        let output = hall.ctl("traffic open spill --order-id k");
        assert!(
            err(&output).contains("nothing is closed as 'spill'"),
            "{}",
            err(&output)
        );
    };
    is_refused(&hall);
    // By then the leader has only the receipt.
    thread::sleep(Duration::from_secs(7));
    is_refused(&hall);
    hall.prints(CLOSE);
    hall.kill("o1");
    is_refused(&hall);
    assert_eq!(hall.floor().closures.len(), 1);
}

#[test]
fn a_repeated_resume_or_open_undoes_nothing_after_ten_thousand_other_orders() {
    const CALLERS: usize = 50;
    if is_left_to_long_run() {
        return;
    }
    let map = rooms(&folder("order-flood-map"));
    let fleet = Fleet::with("order-flood", 0, &format!("map = {map:?}\n{TRAFFIC}"));
    let line = |line: &str| fleet.ctl(&Vec::from_iter(line.split(' ')));
    let session = stock::open("client", "connect/endpoints", &fleet.endpoint).unwrap();
    let ask = |verb: &str, id: &str, order: Value| {
        until("the order is answered", || {
            let query = session.get(format!("fleet/order-flood/ask/{verb}/wms?id={id}"));
            let reply = query
                .payload(order.to_string())
                .timeout(LONG)
                .wait()
                .unwrap()
                .recv()
                .ok()?;
            let answer: Value = serde_json::from_slice(&reply.result().ok()?.payload().to_bytes()).unwrap();
            (answer["error"]["again"] != true).then_some(answer)
        })
    };
    let halt = |id| ask("halt", id, json!({ "robots": ["r1"] }))["halt"]["name"].take();
    let release = || {
        assert!(line("traffic open spill --order-id 7").status.success());
        ask("resume", "8", json!({ "robots": ["r1"] }))
    };
    let first = halt("first");
    assert!(line(CLOSE).status.success());
    assert_eq!(release()["ended"][0]["name"], first);
    let second = halt("second");
    assert!(line(CLOSE).status.success() && first != second);

    let tasks = (0..CALLERS).map(|k| json!({ "id": format!("t{k}"), "stops": [{ "x": 0.5, "y": 0.5 }] }));
    ask("submit", "", json!({ "tasks": Vec::from_iter(tasks) }));
    thread::scope(|scope| {
        for caller in 0..CALLERS {
            scope.spawn(move || {
                for k in 0..10_000 / CALLERS {
                    let change = json!({ "id": format!("t{caller}"), "due": 4_000_000_000 + k });
                    let answer = ask("change", &format!("{caller}x{k}"), change);
                    assert!(answer["changed"].is_object(), "{answer}");
                }
            });
        }
    });
    // The changes have pushed its answer out, but not its receipt.
    assert!(
        release()["error"]["message"]
            .to_string()
            .contains("was given before")
    );
    assert_eq!(fleet.json(&["traffic"])["closures"][0]["name"], "spill");
    assert_eq!(
        ask("resume", "9", json!({ "robots": ["r1"] }))["ended"][0]["name"],
        second
    );
}
