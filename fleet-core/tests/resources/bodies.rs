//! A body holds the resource that it stands in, with or without a lease.

use fleet_core::resource::FreeError;
use fleet_core::settings::Change;
use fleet_core::travel::{PlaceError, Travel};

use super::*;

const IN_DOOR: Place = Place::at(1.5, 0.0);
const OUTSIDE: Place = Place::at(0.0, 0.0);

impl Site {
    /// Robot 1 gets door and bay, and drives as far as `place`.
    fn enter(&mut self, place: Place) {
        self.ask(1);
        assert_eq!(self.at(1).next_move(Some(IN_BAY)), Move::Direct);
        self.at(1).moved(place.into()).unwrap();
    }

    /// The holders of a resource at `witness`, and whether each has a lease.
    fn holders(&self, witness: u128, resource: &str) -> Vec<(NodeId, bool)> {
        let mut usages = self.nodes[&id(witness)].resource_usage(self.now);
        let usage = usages.find(|usage| usage.resource.name == resource).unwrap();
        let holders = usage.holders.iter();
        holders.map(|user| (user.node, user.slot.is_some())).collect()
    }

    fn restart_with_journal(&mut self, witness: u128, boot: u32) {
        let memory: Vec<_> = self.nodes[&id(witness)].memory().collect();
        let node = Node::coordinator(self.config.clone(), id(witness), boot).unwrap();
        self.nodes.insert(id(witness), node.with_memory(memory).unwrap());
    }

    fn switch_on(&mut self, robot: u128, place: Place, boot: u32) {
        let body = Robot::new(RobotSpec::new(id(robot).robot(), place)).unwrap();
        let node = Node::robot(self.config.clone(), body, boot).unwrap();
        self.nodes.insert(id(robot), node);
        self.at(robot).moved(place.into()).unwrap();
    }

    fn free_after(&mut self, robot: u128, resource: Option<&str>) -> Result<Vec<String>, FreeError> {
        self.at(101).free_resources(id(robot).robot(), resource)
    }

    fn halt(&mut self, robot: u128) {
        self.at(101).halt(id(robot).robot(), true).unwrap();
        self.run(1);
        assert_eq!(self.at(robot).next_move(None), Move::Wait);
    }

    #[track_caller]
    fn assert_door_is_kept_from_robot_2(&mut self) {
        self.ask(2);
        self.run(30);
        assert_eq!(self.epoch(2), None);
        assert_eq!(self.holders(101, "door"), [(id(1), false)]);
    }
}

#[test]
fn a_lost_robot_holds_its_place_through_restarts_of_all_witnesses_until_a_person_frees_it() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.run(1);
    assert_eq!(site.free_after(1, None), Err(FreeError::Heard));
    site.nodes.remove(&id(1));
    WITNESSES
        .into_iter()
        .for_each(|it| site.restart_with_journal(it, 2));
    site.assert_door_is_kept_from_robot_2();
    assert_eq!(
        site.free_after(1, Some("dor")),
        Err(FreeError::Unknown("dor".into()))
    );
    assert_eq!(site.free_after(1, Some("door")), Ok(vec!["door".into()]));
    site.run(2);
    assert!(site.epoch(2).is_some());
    assert_eq!(site.holders(103, "bay"), [(id(2), true), (id(1), false)]);
}

#[test]
fn a_lost_robot_holds_its_place_although_the_witnesses_lose_their_journals_in_turn() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.nodes.remove(&id(1));
    for witness in WITNESSES {
        site.start(witness, 2);
        site.run(10);
    }
    site.assert_door_is_kept_from_robot_2();
}

#[test]
fn a_witness_that_has_missed_a_persons_order_does_not_bring_the_robot_back() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.nodes.remove(&id(1));
    site.run(10);
    let absent = site.nodes.remove(&id(103)).unwrap();
    site.free_after(1, None).unwrap();
    site.run(1);
    site.nodes.insert(id(103), absent);
    site.run(5);
    assert!(WITNESSES.iter().all(|it| site.holders(*it, "door").is_empty()));
}

#[test]
fn a_robot_that_restarts_holds_only_what_it_stands_in() {
    // The second robot has lost its restart count too.
    for boot in [6, 1] {
        let mut site = Site::new();
        site.switch_on(1, OUTSIDE, 5);
        site.enter(IN_DOOR);
        site.switch_on(1, IN_DOOR, boot);
        site.assert_door_is_kept_from_robot_2();
        assert_eq!(site.holders(101, "bay"), []);
        site.at(1).moved(OUTSIDE.into()).unwrap();
        site.run(2);
        assert!(site.epoch(2).is_some(), "{boot}");
    }
}

#[test]
fn a_robot_that_restarts_without_a_pose_holds_all_that_it_may_have_entered() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.switch_on(1, OUTSIDE, 2);
    site.at(1).moved(Place::at(f64::NAN, 0.0).into()).unwrap_err();
    site.assert_door_is_kept_from_robot_2();
}

#[test]
fn robots_that_are_switched_on_inside_hold_the_place_and_leave_in_turn() {
    let mut site = Site::new();
    site.switch_on(1, IN_DOOR, 2);
    site.run(1);
    site.assert_door_is_kept_from_robot_2();
    site.switch_on(3, IN_DOOR, 2);
    for robot in [3, 1] {
        assert_eq!(site.at(robot).next_move(None), Move::Wait);
        site.run(8);
        site.at(robot).next_move(None);
        site.run(2);
        let Move::Via(exit) = site.at(robot).next_move(None) else {
            panic!("{robot} does not get out");
        };
        assert_eq!(site.epoch(2), None);
        site.at(robot).moved(exit.into()).unwrap();
        assert_eq!(site.at(robot).next_move(None), Move::Direct);
    }
    site.run(1);
    assert!(site.epoch(2).is_some());
}

#[test]
fn a_halted_robot_lets_go_of_what_it_does_not_stand_in() {
    for (place, bay) in [(OUTSIDE, 1), (IN_BAY, 2)] {
        let mut site = Site::new();
        site.enter(place);
        site.halt(1);
        site.ask(2);
        site.run(6);
        assert_eq!(site.holders(101, "door"), [(id(2), true)]);
        assert_eq!(site.holders(101, "bay").len(), bay);
    }
}

#[test]
fn a_robot_that_waits_behind_a_halted_one_does_not_reserve_the_door() {
    let mut site = Site::with(|config| config.resources[1].capacity = 1);
    site.enter(IN_BAY);
    site.halt(1);
    site.ask(2);
    site.run(6);
    assert_eq!(site.at(3).next_move(Some(IN_DOOR)), Move::Wait);
    site.run(1);
    assert!(site.epoch(2).is_none() && site.epoch(3).is_some());
}

#[test]
fn two_robots_without_leases_do_not_wait_for_each_others_place() {
    let mut site = Site::with(|config| config.resources[1].capacity = 1);
    let trips = [(1, IN_DOOR, IN_BAY), (2, IN_BAY, OUTSIDE)];
    trips
        .iter()
        .for_each(|(robot, place, _)| site.switch_on(*robot, *place, 2));
    let one_has_left = (0..10).any(|_| {
        site.run(1);
        let mut moves = trips
            .iter()
            .map(|(robot, _, goal)| site.at(*robot).next_move(Some(*goal)));
        moves.any(|answer| matches!(answer, Move::Via(_)))
    });
    assert!(one_has_left);
}

#[test]
fn a_robot_whose_reports_are_lost_holds_its_place() {
    let mut site = Site::new();
    site.deaf.push(id(1));
    site.at(1).moved(OUTSIDE.into()).unwrap();
    site.enter(IN_DOOR);
    site.at(1).moved(OUTSIDE.into()).unwrap();
    site.at(1).next_move(None);
    site.assert_door_is_kept_from_robot_2();
}

#[test]
fn a_witness_that_never_gets_the_bodies_never_grants() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.nodes.remove(&id(1));
    site.deaf.push(id(103));
    site.start(103, 2);
    site.written.clear();
    site.run(90);
    let has = |kind: &str| site.written.iter().any(|line| line.starts_with(kind));
    // It asks for the highest epoch, and nobody answers.
    assert_eq!((has("frame 400103"), has("frame 400104")), (true, false));
}

#[test]
fn a_freed_resource_is_confirmed_when_a_majority_has_stored_that() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.nodes.remove(&id(1));
    site.run(10);
    // Only the confirmation can bring the news.
    site.deaf.push(id(101));
    site.free_after(1, None).unwrap();
    let subjects = [fleet_core::Subject::Resources(id(1).robot())];
    let confirmation = site.at(101).confirm_orders(&subjects).unwrap();
    assert_eq!(site.nodes[&id(101)].confirmation(confirmation), None);
    site.run(1);
    assert_eq!(site.nodes[&id(101)].confirmation(confirmation), Some(true));
    site.restart_with_journal(102, 2);
    assert_eq!(site.holders(102, "door"), []);
}

#[test]
fn a_robot_whose_way_to_its_charger_is_blocked_leaves_the_charger_to_another() {
    let plug = Place::at(6.0, 0.0);
    let mut site = Site::with(|config| {
        config.resources.push(Resource::new("plug", Kind::Charger));
        config.resources[2].stops.push(plug);
    });
    site.enter(IN_DOOR);
    site.halt(1);
    site.at(2).charged(0.1).unwrap();
    site.run(2);
    assert_eq!(site.holders(101, "plug"), [(id(2), true)]);
    site.at(3).moved(Place::at(9.0, 0.0).into()).unwrap();
    site.at(3).charged(0.1).unwrap();
    assert_eq!(site.at(2).next_move(Some(plug)), Move::Wait);
    site.run(10);
    assert_eq!(site.holders(101, "plug"), [(id(3), true)]);
}

#[test]
fn a_task_at_a_charger_waits_while_the_charger_is_held() {
    let (plug, task) = (Place::at(0.0, 1.2), TaskId::from_u128(1));
    let mut site = Site::with(|config| {
        config.resources.push(Resource::new("plug", Kind::Charger));
        config.resources[2].stops.push(plug);
    });
    site.hold("forklift", "plug", 20);
    let mut spec = TaskSpec::new(task, vec![Stop::at(plug)]);
    spec.needs = [Ability::of_robot(id(1).robot())].into();
    site.at(101).submit(Task::new(spec).unwrap()).unwrap();
    for _ in 0..2 {
        site.run(5);
        assert_eq!(site.at(1).next_move(Some(plug)), Move::Wait);
    }
    assert_eq!(
        site.at(1).report(task, Report::Begun),
        Err(ReportError::NoResource)
    );
    site.run(10);
    assert_eq!(site.at(1).next_move(Some(plug)), Move::Direct);
}

/// Knows how long a way is, and not where it leads.
struct Pathless;

impl Travel for Pathless {
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        Euclidean.distance(from, to)
    }

    fn check(&self, _place: Place) -> Result<(), PlaceError> {
        Ok(())
    }

    fn path(&mut self, _from: Place, _to: Place) -> Option<Vec<Point>> {
        None
    }
}

#[test]
fn a_robot_that_may_not_go_on_to_its_refuge_leaves_the_door() {
    let mut site = Site::with(|config| {
        // The bay begins where the door ends, and is closed to the robot.
        config.resources[1].regions = vec![Region::between(Point::new(2.0, -1.0), Point::new(3.5, 1.0))];
        config.resources[1].users = [Ability::new("lift").unwrap()].into();
    });
    let refuge = Some(Place::at(10.0, 0.0));
    site.switch_on(1, Place::at(1.2, 0.0), 2);
    site.run(10);
    assert_eq!(site.at(1).next_move(refuge), Move::Wait);
    site.run(2);
    let Move::Via(aside) = site.at(1).next_move(refuge) else {
        panic!("the robot stays in the door");
    };
    assert!(site.config.resources.iter().all(|it| !it.covers(aside)));
}

#[test]
fn a_robot_without_a_path_waits_and_says_so() {
    let (mut site, behind) = (Site::new(), Some(Place::at(9.0, 0.0)));
    let robot = site.nodes.get_mut(&id(1)).unwrap();
    assert_eq!(robot.next_move(site.now, behind, &mut Pathless), Move::Wait);
    assert!(robot.lacks_path());
    site.run(5);
    let condition = site.nodes[&id(102)].condition(site.now, id(1).robot());
    assert_eq!(condition, Some(fleet_core::Condition::NoPath));
    let robot = site.nodes.get_mut(&id(1)).unwrap();
    assert_eq!(robot.next_move(site.now, None, &mut Pathless), Move::Direct);
    assert!(!robot.lacks_path());
}

#[test]
fn a_robot_answers_many_questions_about_its_place_with_few_reports() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.run(1);
    site.of_bodies.clear();
    let question = [fleet_core::wire::VERSION, BODIES, 1, 1, 0xa0, 0x96, 0x80, 1];
    for _ in 0..50 {
        let robot = site.nodes.get_mut(&id(1)).unwrap();
        robot.handle_frame(site.now, id(101), &question, &mut Euclidean);
    }
    site.run(1);
    let reports = site.of_bodies.iter().filter(|it| it.starts_with("frame 4700"));
    let each = reports.count() / WITNESSES.len();
    assert!((1..=3).contains(&each), "{each}");
}

#[test]
fn entries_about_bodies_keep_their_recorded_format() {
    let mut site = Site::new();
    site.enter(IN_DOOR);
    site.halt(1);
    site.nodes.remove(&id(1));
    site.run(7);
    site.free_after(1, Some("door")).unwrap();
    site.run(1);
    site.of_bodies.retain(|line| line.starts_with("entry"));
    site.of_bodies.sort();
    site.of_bodies.dedup();
    let recorded =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/formats/presence-1.txt")).unwrap();
    assert_eq!(site.of_bodies, recorded.lines().collect::<Vec<_>>());
}

/// The same site, whose resources have come by the settings of the fleet. These robots never hear of them.
fn site_of_settings(deaf: &[u128]) -> Site {
    let mut resources = Vec::new();
    let mut site = Site::with(|config| resources = std::mem::take(&mut config.resources));
    site.deaf = deaf.iter().copied().map(id).collect();
    site.set_resources(resources).unwrap();
    site
}

impl Site {
    fn set_resources(&mut self, resources: Vec<Resource>) -> Result<(), String> {
        let mut change = Change::new(self.nodes[&id(102)].fleet_settings(), "anna", "a test");
        change.set_resources(resources);
        self.at(102)
            .change_settings(&change)
            .map_err(|error| error.to_string())?;
        self.run(2);
        Ok(())
    }
}

#[test]
fn a_resource_of_the_settings_keeps_a_lost_robot_through_restarts_and_is_not_removed_under_it() {
    let mut site = site_of_settings(&[]);
    site.enter(IN_DOOR);
    site.run(1);
    site.nodes.remove(&id(1));
    for witness in WITNESSES {
        site.restart_with_journal(witness, 2);
        assert_eq!(site.holders(witness, "door").len(), 1);
    }
    site.assert_door_is_kept_from_robot_2();
    let refused = site.set_resources(Vec::new()).unwrap_err();
    assert!(refused.contains("may stand in it"), "{refused}");
    site.free_after(1, None).unwrap();
    site.run(1);
    site.nodes.remove(&id(101));
    site.run(10);
    let (epoch, resources) = (
        site.epoch(2).unwrap(),
        site.nodes[&id(2)].config().resources.clone(),
    );

    // A door that comes back goes on with its epochs, or its controller would refuse them.
    site.set_resources(Vec::new()).unwrap();
    assert_eq!(
        (site.epoch(2), site.at(3).next_move(Some(IN_BAY))),
        (None, Move::Direct)
    );
    site.set_resources(resources).unwrap();
    site.ask(3);
    assert!(site.epoch(3) > Some(epoch));
}

#[test]
fn a_robot_that_does_not_confirm_new_resources_is_left_out_until_it_does() {
    let mut site = site_of_settings(&[3]);
    let alive = |site: &Site| site.nodes[&id(101)].members().filter(|it| it.is_alive()).count();
    assert_eq!(alive(&site), 3);
    site.run(30);
    assert_eq!(alive(&site), 2);
    site.deaf.clear();
    site.run(5);
    assert_eq!(alive(&site), 3);
}
