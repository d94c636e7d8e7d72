//! Which robots a team gets at its place in a sequence, when it begins, and what that costs.
//!
//! This is serial schedule generation: one team after the other takes the robots that let it begin first. Times are
//! seconds from the moment of planning.

use alloc::vec::Vec;

use crate::allocate::assignment;
use crate::ids::TaskId;
use crate::sorted::SortedSet;

/// A robot after the teams so far.
#[derive(Clone, Copy)]
pub(super) struct Free {
    /// The number of its last task. `None` while it is at the place from which its candidacies were measured.
    pub(super) after: Option<usize>,
    pub(super) at: f64,
    /// When its last task begins. A robot holds one task of a team that has not begun, so it gets no other before.
    pub(super) begun: f64,
}

/// A robot that can do a task.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    pub(super) robot: usize,
    pub(super) speed: f64,
    /// The way to the first stop, and what a metre costs.
    pub(super) metres: f64,
    pub(super) metre: f64,
    /// The cost of the task itself, and its seconds from the first stop on.
    pub(super) cost: f64,
    pub(super) seconds: f64,
    /// The seconds of driving that cost as much as the robot's own price.
    pub(super) handicap: f64,
}

/// One task of a team.
#[derive(Clone)]
pub(super) struct Part {
    pub(super) task: TaskId,
    pub(super) number: usize,
    pub(super) candidates: Vec<Candidate>,
    /// The metres from the last stop of each task of the sequence, by its number.
    pub(super) ways: Vec<f64>,
    /// What a second costs until the task ends, and what one costs after it is due.
    pub(super) waiting: f64,
    pub(super) lateness: f64,
    pub(super) due: f64,
    pub(super) deadline: f64,
}

/// Tasks that begin together. A single task is a team of one.
#[derive(Clone)]
pub(super) struct Team {
    pub(super) parts: Vec<Part>,
    release: f64,
    /// The best robots if no other team came before. Choosing for one task after the other can miss these, or fail.
    first_crew: Vec<Candidate>,
}

/// What the teams so far cost.
#[derive(Clone, Copy, Default)]
pub(super) struct Tally {
    pub(super) missed: usize,
    pub(super) cost: f64,
    /// When the last task ends. One that waits for its release counts from then, or no other end would matter.
    pub(super) end: f64,
}

impl Part {
    fn metres(&self, candidate: &Candidate, free: &[Free]) -> f64 {
        free[candidate.robot]
            .after
            .map_or(candidate.metres, |task| self.ways[task])
    }

    fn arrival(&self, candidate: &Candidate, free: &[Free]) -> f64 {
        free[candidate.robot].at + self.metres(candidate, free) / candidate.speed
    }

    fn rank(&self, candidate: &Candidate, free: &[Free]) -> f64 {
        self.arrival(candidate, free) + candidate.handicap
    }

    fn price(&self, candidate: &Candidate, free: &[Free]) -> f64 {
        candidate.metre * self.metres(candidate, free) + candidate.cost
    }
}

impl Team {
    /// Returns `None` unless each part can have a robot of its own.
    pub(super) fn new(parts: Vec<Part>, release: f64, free: &[Free]) -> Option<Self> {
        let robots = parts
            .iter()
            .flat_map(|part| &part.candidates)
            .map(|one| one.robot);
        let robots: Vec<usize> = robots.collect::<SortedSet<_>>().into_iter().collect();
        let find = |part: &Part, robot: usize| part.candidates.iter().copied().find(|one| one.robot == robot);
        let mut ranks = Vec::new();
        for part in &parts {
            let rank = |robot: &usize| find(part, *robot).map_or(f64::INFINITY, |one| part.rank(&one, free));
            ranks.extend(robots.iter().map(rank));
        }
        let columns = assignment(parts.len(), robots.len(), &ranks).ok()?.columns;
        let crew = parts
            .iter()
            .zip(columns)
            .map(|(part, column)| find(part, robots[column?]));
        Some(Team {
            first_crew: crew.collect::<Option<_>>()?,
            parts,
            release,
        })
    }

    /// Fills `crew` with a robot for each part, and returns when they begin.
    pub(super) fn choose(&self, free: &[Free], crew: &mut Vec<Candidate>) -> f64 {
        crew.clear();
        for part in &self.parts {
            let is_left = |one: &&Candidate| crew.iter().all(|other| other.robot != one.robot);
            match least(part.candidates.iter().filter(is_left), |one| part.rank(one, free)) {
                Some(first) => crew.push(first),
                None => break,
            }
        }
        let rank = |crew: &[Candidate]| self.latest(crew, |part, one| part.rank(one, free));
        if crew.len() < self.parts.len() || rank(&self.first_crew) <= rank(crew) {
            crew.clone_from(&self.first_crew);
        }
        // Only the last robot decides when the team begins. The others need not be the first, so they are the cheapest.
        let begin = self.latest(crew, |part, one| part.arrival(one, free));
        for (place, part) in self.parts.iter().enumerate() {
            let own = crew[place];
            let may = |one: &&Candidate| {
                let is_left = one.robot == own.robot || crew.iter().all(|other| other.robot != one.robot);
                is_left && part.arrival(one, free) <= begin
            };
            crew[place] =
                least(part.candidates.iter().filter(may), |one| part.price(one, free)).unwrap_or(own);
        }
        let given = crew.iter().map(|one| free[one.robot].begun).fold(0.0, f64::max);
        self.latest(crew, |part, one| {
            free[one.robot].at.max(given) + part.metres(one, free) / one.speed
        })
    }

    /// Chooses the `crew`, and lets it do the work. Returns when it begins.
    pub(super) fn place(&self, free: &mut [Free], crew: &mut Vec<Candidate>, tally: &mut Tally) -> f64 {
        let begin = self.choose(free, crew);
        for (part, one) in self.parts.iter().zip(&*crew) {
            let end = begin + one.seconds;
            tally.cost += part.price(one, free)
                + part.waiting * (end - self.release)
                + part.lateness * (end - part.due).max(0.0);
            tally.missed += usize::from(end > part.deadline);
            tally.end = tally.end.max(end - self.release);
            free[one.robot] = Free {
                after: Some(part.number),
                at: end,
                begun: begin,
            };
        }
        begin
    }

    /// How many pairs of a task and a robot a choice looks at.
    pub(super) fn pairs(&self) -> usize {
        self.parts.iter().map(|part| part.candidates.len()).sum()
    }

    fn latest(&self, crew: &[Candidate], time: impl Fn(&Part, &Candidate) -> f64) -> f64 {
        let times = self.parts.iter().zip(crew).map(|(part, one)| time(part, one));
        times.fold(self.release, f64::max)
    }
}

/// The first of the candidates with the least `key`.
fn least<'a>(all: impl Iterator<Item = &'a Candidate>, key: impl Fn(&Candidate) -> f64) -> Option<Candidate> {
    let keyed = all.map(|one| (key(one), one));
    let best = keyed.reduce(|best, next| if next.0 < best.0 { next } else { best });
    best.map(|(_, one)| *one)
}
