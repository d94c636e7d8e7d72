//! Which troubles belong together.
//!
//! Each trouble goes to what has caused it. Robots that stand in the same way share one incident, so that a failed
//! access point or a halt of the fleet does not bury the others. A robot gets one of its own if it needs steps of its own.

use std::collections::{BTreeMap, BTreeSet};

use crate::troubles::{Cause, DOUBTED, FALLEN, MANUAL, NAMED, NO_BODY, SECURED, Subject, TOO_NEAR, Trouble};

/// The most robots that have an incident of their own. The next one gets its turn when one of them is mended.
const OWN: usize = 20;
/// A cause is looked for through this many robots that block each other. They can also stand in a ring.
const CHAIN: usize = 64;
/// The troubles of a robot that stands. If it has several, the last one counts.
pub(super) const STANDING: [&str; 9] = [
    "blocked", TOO_NEAR, "silent", "halted", NO_BODY, "empty", MANUAL, DOUBTED, FALLEN,
];

/// The troubles that have one cause.
pub(super) struct Group<'a> {
    pub(super) cause: Cause,
    /// The cause comes first. There is at least one.
    pub(super) parts: Vec<Part<'a>>,
}

/// Those subjects of a trouble that are in one group.
pub(super) struct Part<'a> {
    pub(super) trouble: &'a Trouble,
    pub(super) subjects: Vec<&'a Subject>,
    /// Those that the trouble only counts.
    unnamed: usize,
}

impl Group<'_> {
    pub(super) fn id(&self) -> String {
        match &self.cause {
            Cause::Robot(name) => format!("robot:{name}"),
            Cause::Closure(name) => format!("closure:{name}"),
            Cause::Trouble(id) => id.clone(),
        }
    }

    /// Who has the trouble `id` here.
    pub(super) fn subjects(&self, id: &str) -> &[&Subject] {
        let part = self.parts.iter().find(|part| part.trouble.id == id);
        part.map_or(&[], |part| &part.subjects)
    }
}

impl Part<'_> {
    pub(super) fn total(&self) -> usize {
        self.subjects.len() + self.unnamed
    }
}

/// Returns the groups, in the order of the troubles.
pub(super) fn of(troubles: &[Trouble]) -> Vec<Group<'_>> {
    let roots = Roots::new(troubles);
    let (mut groups, mut places) = (Vec::<Group<'_>>::new(), BTreeMap::<Cause, usize>::new());
    for trouble in troubles {
        let mut parts = BTreeMap::<Cause, Vec<&Subject>>::new();
        for subject in &trouble.subjects {
            parts.entry(roots.of(trouble, subject)).or_default().push(subject);
        }
        // Nobody has looked for the causes of the others. They most likely have the commonest one.
        let mut unnamed = trouble.total - trouble.subjects.len().min(trouble.total);
        let most = parts.values().map(Vec::len).max();
        for (cause, subjects) in parts {
            let is_first = cause == Cause::Trouble(trouble.id.clone());
            let place = *places.entry(cause.clone()).or_insert_with(|| {
                let parts = Vec::new();
                groups.push(Group { cause, parts });
                groups.len() - 1
            });
            let is_commonest = Some(subjects.len()) == most;
            let unnamed = if is_commonest {
                std::mem::take(&mut unnamed)
            } else {
                0
            };
            let parts = &mut groups[place].parts;
            let part = Part {
                trouble,
                subjects,
                unnamed,
            };
            parts.insert(if is_first { 0 } else { parts.len() }, part);
        }
    }
    groups
}

/// Finds what is behind a trouble in the end.
struct Roots<'a> {
    troubles: &'a [Trouble],
    /// Why each robot stands.
    standing: BTreeMap<&'a str, (&'a Trouble, &'a Subject)>,
    /// The robots that have an incident of their own.
    own: BTreeSet<&'a str>,
}

impl<'a> Roots<'a> {
    fn new(troubles: &'a [Trouble]) -> Self {
        let with = |id: &'static str| troubles.iter().filter(move |trouble| trouble.id == id);
        let standing = STANDING.into_iter().flat_map(with).flat_map(|trouble| {
            let subjects = trouble.subjects.iter();
            subjects.map(move |subject| (subject.name.as_str(), (trouble, subject)))
        });
        let has_work_left = [SECURED, "stranded", "needs-person"].into_iter().flat_map(with);
        let is_down = [FALLEN, DOUBTED, "silent", "empty", NO_BODY]
            .into_iter()
            .flat_map(with)
            .filter(|trouble| trouble.total <= NAMED);
        let mut own = BTreeSet::new();
        for subject in has_work_left.chain(is_down).flat_map(|trouble| &trouble.subjects) {
            if let Some(Cause::Robot(robot)) = &subject.cause
                && own.len() < OWN
            {
                own.insert(robot.as_str());
            }
        }
        Roots {
            troubles,
            standing: standing.collect(),
            own,
        }
    }

    fn of(&self, mut trouble: &'a Trouble, mut subject: &'a Subject) -> Cause {
        for _ in 0..CHAIN {
            if trouble.kind == "robot"
                && STANDING.contains(&&*trouble.id)
                && self.own.contains(&*subject.name)
            {
                return Cause::Robot(subject.name.clone());
            }
            let behind = match &subject.cause {
                Some(Cause::Robot(robot)) if self.own.contains(&**robot) => {
                    return Cause::Robot(robot.clone());
                }
                // A halt has steps of its own, whatever else keeps the robot.
                Some(Cause::Robot(_)) if trouble.id == "halted" => None,
                Some(Cause::Robot(robot)) => self.standing.get(&**robot).copied(),
                Some(Cause::Closure(name)) => return Cause::Closure(name.clone()),
                Some(Cause::Trouble(id)) => {
                    let other = self.troubles.iter().find(|other| other.id == *id);
                    other.and_then(|other| Some((other, other.subjects.first()?)))
                }
                None => None,
            };
            match behind.filter(|(_, other)| !std::ptr::eq(*other, subject)) {
                Some(behind) => (trouble, subject) = behind,
                None => break,
            }
        }
        Cause::Trouble(trouble.id.clone())
    }
}
