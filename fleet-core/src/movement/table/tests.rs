//! The stored forms of a table.

use super::{Base, Log, Position, Step, Table};
use crate::ids::RobotId;
use crate::movement::{Roadmap, Rules};
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::random::Random;
use crate::store::FLOOR;
use crate::travel::GridMap;

/// That of the recorded tables: two rooms and a corridor.
fn rules(tolerance: f64) -> Rules {
    let grid = GridMap::from_fn(9, 3, |cell| cell.row == 1 || !(3..6).contains(&cell.column)).unwrap();
    Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), tolerance).unwrap()
}

#[derive(Default)]
struct Documents([Option<(u64, Vec<u8>)>; FLOOR.len()]);

impl Documents {
    fn recorded(file: &str) -> Self {
        let mut documents = Documents::default();
        let tables = file.lines().filter_map(|line| line.strip_prefix("table "));
        for (document, hex) in documents.0.iter_mut().zip(tables) {
            let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
            *document = Some((1, (0..hex.len()).step_by(2).map(byte).collect()));
        }
        documents
    }

    fn read(&self, rules: &Rules) -> (Log, Table) {
        let documents = self
            .0
            .each_ref()
            .map(|it| it.as_ref().map(|(version, value)| (*version, &value[..])));
        Log::of_documents(documents, 7, rules)
    }

    /// Stores the next entry on the way to `draft`. Returns whether another must follow.
    fn write(&mut self, log: &mut Log, draft: &Table, room: usize) -> bool {
        let ((name, version), (entry, has_more)) = (log.target(), log.next(draft, room));
        let document = &mut self.0[FLOOR.iter().position(|it| *it == name).unwrap()];
        assert_eq!(document.as_ref().map_or(0, |(version, _)| *version), version);
        assert!(entry.encode().len() <= room);
        *document = Some((version + 1, entry.encode()));
        log.commit(&entry, version + 1);
        has_more
    }
}

fn any_base(random: &mut Random) -> Base {
    let mut position =
        || Position::beside(Point::new(100.0 + random.unit(), random.below(9000) as f64 / 1e3));
    let (start, ends) = (position(), [position(), position(), position()]);
    let step = |end: &Position| Step {
        leeway: 250,
        ..Step::straight_to(*end)
    };
    Base {
        number: random.below(1000) as u32,
        radius: 400_000,
        start: Some(start),
        steps: ends.iter().take(random.below(4)).map(step).collect(),
        sightings: [None, (start.point.y() < 0.5).then_some((ends[2].point, 300_000))],
        ..Base::default()
    }
}

/// Changes 40 bases at random, with room for about ten in an entry. Returns whether a new leader always read what was stored.
fn is_read_back(seed: u64) -> bool {
    let (rules, mut documents, mut random) = (rules(0.1), Documents::default(), Random::new(seed));
    let (mut log, mut draft) = documents.read(&rules);
    draft.head.waits_for = None;
    (0..200).all(|_| {
        for _ in 0..random.below(12) {
            draft.bases.insert(
                RobotId::from_u128(random.below(40) as u128),
                any_base(&mut random),
            );
        }
        let has_more = documents.write(&mut log, &draft, 1000);
        let (successor, read) = documents.read(&rules);
        let is_same = Some(&read) == log.table() && (has_more || read == draft);
        if random.below(10) == 0 {
            log = successor;
        }
        is_same
    })
}

#[test]
fn a_new_leader_reads_what_the_entries_have_stored() {
    assert!((0..10).all(is_read_back));
    planted::plant(Some(Bug::ForgetEntry));
    assert!(!is_read_back(0));
    planted::plant(None);
}

#[test]
fn a_missing_entry_is_noticed() {
    let (rules, mut documents) = (rules(0.1), Documents::default());
    let (mut log, mut draft) = documents.read(&rules);
    for k in 0..12 {
        draft
            .bases
            .insert(RobotId::from_u128(k), any_base(&mut Random::new(1)));
        documents.write(&mut log, &draft, 1000);
    }
    assert!(!documents.read(&rules).0.has_gap());
    documents.0[2] = None;
    assert!(documents.read(&rules).0.has_gap());
}

#[test]
fn a_waiting_table_lists_no_robot_once_it_is_to_be_replaced() {
    let (rules, mut documents) = (rules(0.1), Documents::default());
    let (mut log, mut draft) = documents.read(&rules);
    for k in 0..4 {
        draft
            .bases
            .insert(RobotId::from_u128(k), any_base(&mut Random::new(1)));
        documents.write(&mut log, &draft, 1000);
    }
    let listed = |documents: &Documents, draft: Option<&Table>| {
        let (log, stored) = documents.read(&rules);
        log.for_people(stored, draft).holders().count()
    };
    assert_eq!([None, Some(&draft)].map(|it| listed(&documents, it)), [4, 4]);
    assert_eq!(listed(&documents, Some(&Table::after(&draft, 8))), 0);

    let lost = documents.0[2].take();
    assert_eq!(listed(&documents, None), 0);

    // A witness that has only missed an entry must not show an empty floor while robots drive.
    documents.0[2] = lost;
    draft.head.waits_for = None;
    documents.write(&mut log, &draft, 1000);
    documents.0[2] = None;
    assert_eq!(listed(&documents, None), 3);
}

#[test]
fn the_recorded_tables_of_both_formats_open_whole() {
    for file in [
        include_str!("../../../tests/formats/floor-1.txt"),
        include_str!("../../../tests/formats/floor-2.txt"),
    ] {
        let (_, table) = Documents::recorded(file).read(&rules(0.1));
        let bases: Vec<_> = table
            .holders()
            .map(|(robot, base)| (robot, base.radius, base.tip().unwrap().point))
            .collect();
        assert_eq!(bases, [(RobotId::from_u128(1), 400_000, Point::new(2.5, 1.5))]);
        assert!(table.is_started());
        assert_eq!(table.head.closures[0].name, "spill");
    }
}

#[test]
fn a_table_of_format_1_opens_whole_where_the_rules_name_its_roadmap() {
    let other = Roadmap::of_grid(&GridMap::from_fn(9, 3, |_| true).unwrap(), 0.4).unwrap();
    let named = Rules::new(other, 0.1).and_then(|it| it.with_earlier_roadmap(rules(0.1).roadmap().clone()));
    let (named, recorded) = (
        named.unwrap(),
        Documents::recorded(include_str!("../../../tests/formats/floor-1.txt")),
    );
    let (_, table) = recorded.read(&named);
    let (_, base) = table.holders().next().unwrap();
    assert!(table.is_started());
    assert_eq!(base.end(), named.roadmap().vertex_at(Point::new(2.5, 1.5)));
}

#[test]
fn only_a_table_of_format_1_needs_its_roadmap() {
    let (_, table) =
        Documents::recorded(include_str!("../../../tests/formats/floor-1.txt")).read(&rules(0.2));
    assert_eq!(table.head.waits_for, Some([RobotId::from_u128(1)].into()));
    assert_eq!((table.bases.len(), table.head.closures.len()), (0, 1));
    let (_, table) =
        Documents::recorded(include_str!("../../../tests/formats/floor-2.txt")).read(&rules(0.2));
    assert!(table.is_started() && table.holders().count() == 1);
}
