//! An order with an id takes effect once, also after a change of the leader. The leader answers
//! when a majority has stored the order.

use std::fs;
use std::path::Path;

use super::TRAFFIC;
use super::hall::{Hall, rooms};
use crate::processes::{err, until};

const CLOSE: &str = "traffic close spill 5,-1 7,2";

fn hall(name: &str) -> Hall {
    let mut hall = Hall::open(name, rooms, &format!("{TRAFFIC}robots = 1\n"));
    hall.start_robot("r1", "p1", &[]);
    until("the robot holds its place", || hall.floor().started.then_some(()));
    hall
}

/// The number of files below `folder` that hold `words`.
fn files_with(folder: &Path, words: &str) -> usize {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let count = |path: std::path::PathBuf| match fs::read(&path) {
        _ if path.is_dir() => files_with(&path, words),
        bytes => usize::from(String::from_utf8_lossy(&bytes.unwrap_or_default()).contains(words)),
    };
    paths.map(count).sum()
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
    until("the journals have the receipt", || {
        (files_with(&hall.folder, r#""how":"resume""#) >= 3).then_some(())
    });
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
