//! An orchestrator that is started again while robots work.

use std::time::Duration;

use fleet_core::Node;

use crate::join::site::{CHIEF, Site, config, task_id};

#[test]
fn work_goes_on_while_the_only_orchestrator_is_started_again() {
    for (k, pause) in [0.0, 0.5, 1.0, 2.0].into_iter().enumerate() {
        let mut config = config(1);
        // As the programs have it.
        config.heartbeat = Duration::from_millis(500);
        config.suspicion = Duration::from_millis(1_200);
        config.degrade = Duration::from_secs(5);
        let mut site = Site::of(&config, 1);
        site.submit(0, 1, 0.0, 600);
        site.wait(3.0, |site| site.at_work(1).is_some());
        site.run(2.0 + 0.13 * k as f64);
        let memory = site.journals[&0].clone();
        site.kill(0);
        site.run(pause);
        let chief = Node::coordinator(config, CHIEF, 2).unwrap();
        let chief = site.start(chief.with_memory(memory).unwrap().joining(5));
        site.wait(2.0, |site| site.is_inside(chief));
        site.run(10.0);
        assert_eq!(site.at_work(1), Some(task_id(1)), "{pause}");
    }
}
