//! The calendar of a node that nobody sets.

use std::time::{Duration, SystemTime};

use fleet_core::{Node, Time, UtcTime};

/// Time between two looks at the system's calendar.
const LOOK: Duration = Duration::from_secs(10);

/// Sets the calendar of a node by the system's, as long as the application does not set it.
#[derive(Default)]
pub(super) struct Calendar {
    next: Time,
    /// When it was last set here, and to what.
    set: Option<(Time, UtcTime)>,
}

impl Calendar {
    pub(super) fn keep(&mut self, node: &mut Node, now: Time) {
        if now < self.next {
            return;
        }
        let expected = self.set.map(|(at, utc)| utc + now.since(at));
        if node.own_utc(now) != expected {
            self.next = Time::NEVER; // the application knows better
            return;
        }
        let utc = SystemTime::now().into();
        node.set_utc(now, utc);
        (self.next, self.set) = (now + LOOK, Some((now, utc)));
    }
}

#[cfg(test)]
mod tests {
    use fleet_core::{Config, NodeId};

    use super::*;

    fn node() -> Node {
        let id = NodeId::from_u128(1);
        Node::coordinator(Config::new(id), id, 1).unwrap()
    }

    #[test]
    fn a_node_has_the_calendar_of_the_system() {
        let (mut node, mut calendar) = (node(), Calendar::default());
        let before = UtcTime::from(SystemTime::now());
        calendar.keep(&mut node, Time::from_secs(5));
        let shown = node.utc(Time::from_secs(5)).unwrap();
        assert!(shown >= before && shown <= SystemTime::now().into());
        // The clock of the test is an hour ahead by then; the system's calendar is not.
        calendar.keep(&mut node, Time::from_secs(3_605));
        assert!(node.utc(Time::from_secs(3_605)).unwrap().since(before) < Duration::from_secs(60));
    }

    #[test]
    fn an_application_that_sets_the_calendar_is_left_alone() {
        let mine = UtcTime::from_secs(1_000);
        for seconds in [0, 30] {
            let (mut node, mut calendar) = (node(), Calendar::default());
            let at = Time::from_secs(seconds);
            if seconds > 0 {
                calendar.keep(&mut node, Time::ZERO);
            }
            node.set_utc(at, mine);
            calendar.keep(&mut node, at);
            calendar.keep(&mut node, at + LOOK * 2);
            assert_eq!(node.utc(at), Some(mine));
        }
    }
}
