//! The quickest way along lanes: A* over the vertices, and the headings with which a body reaches them.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::iter::successors;

use fleet_core::Point;

use super::drive::{Drive, Inertia};
use super::links::Links;
use super::trip::Trip;
use crate::ways::length;

/// A search gives up after this many arrivals, which take about 100 MB.
const ARRIVALS: usize = 1 << 20;

struct Arrival {
    vertex: usize,
    drive: Drive,
    /// The arrival before it on its way.
    before: Option<u32>,
    /// The arrival from which the search has left this vertex before, counted from 1.
    rival: u32,
}

struct Lane {
    to: usize,
    end: Point,
    metres: Option<f64>,
    /// The least metres from its end to the goal.
    rest: f64,
}

pub(super) fn over_lanes(trip: &Trip, links: &Links<'_>) -> Option<Vec<Point>> {
    let (ends, [from, to]) = (links.ends(), trip.ends());
    let lanes = |vertex| {
        links.after(vertex).map(|(to, metres)| Lane {
            to,
            end: links.point(to),
            metres: Some(metres),
            rest: 0.0,
        })
    };
    let way = quickest(
        trip,
        ends[1] + 1,
        ends,
        trip.drive_to(links.point(ends[0])),
        lanes,
    )?;
    let mut way = [&[from], &way[..], &[to]].concat();
    way.dedup_by(|a, b| a.distance(*b) < 1e-9);
    Some(way)
}

/// A way along rows and columns. `centre` has the middle of each free cell.
pub(super) fn over_cells(
    trip: &Trip,
    [width, height]: [u32; 2],
    ends: [[u32; 2]; 2],
    centre: &dyn Fn([u32; 2]) -> Option<Point>,
) -> Option<Vec<Point>> {
    let (start, goal) = (centre(ends[0])?, centre(ends[1])?);
    let number = move |[x, y]: [u32; 2]| (y * width + x) as usize;
    let lanes = |vertex: usize| {
        let (x, y) = (vertex as u32 % width, vertex as u32 / width);
        let around = [
            [x + 1, y],
            [x.wrapping_sub(1), y],
            [x, y + 1],
            [x, y.wrapping_sub(1)],
        ];
        around.into_iter().filter_map(move |cell| {
            let end = centre(cell)?;
            let rest = (goal.x() - end.x()).abs() + (goal.y() - end.y()).abs();
            Some(Lane {
                to: number(cell),
                end,
                metres: None,
                rest,
            })
        })
    };
    let cells = quickest(
        trip,
        number([0, height]),
        ends.map(number),
        Drive::standing(start, trip.heading),
        lanes,
    )?;
    let bends = cells
        .windows(3)
        .filter(|it| it[0].x() != it[2].x() && it[0].y() != it[2].y());
    // From anywhere in its cell, the line to the first bend stays in their row or column.
    let [from, to] = trip.ends();
    Some(
        [from]
            .into_iter()
            .chain(bends.map(|it| it[1]))
            .chain([to])
            .collect(),
    )
}

/// `None` also without inertia: then the shortest way is the quickest.
fn quickest<I: Iterator<Item = Lane>>(
    trip: &Trip,
    vertices: usize,
    [start, goal]: [usize; 2],
    drive: Drive,
    lanes: impl Fn(usize) -> I,
) -> Option<Vec<Point>> {
    let inertia = Some(trip.inertia).filter(|inertia| *inertia != Inertia::NONE)?;
    let mut arrivals = vec![Arrival {
        vertex: start,
        drive,
        before: None,
        rival: 0,
    }];
    let is_late = |arrivals: &[Arrival], rival: u32, drive: &Drive| {
        let get = |rival: u32| arrivals.get(rival.checked_sub(1)? as usize);
        successors(get(rival), |it| get(it.rival)).any(|it| inertia.outruns(&it.drive, drive))
    };
    let (mut rivals, mut open) = (vec![0; vertices], BinaryHeap::from([(Reverse(0), 0_u32)]));
    while let Some((_, k)) = open.pop().filter(|_| arrivals.len() < ARRIVALS) {
        let Arrival { vertex, drive, .. } = arrivals[k as usize];
        if vertex == goal {
            let back = successors(Some(k), |k| arrivals[*k as usize].before);
            let mut way: Vec<_> = back.map(|k| arrivals[k as usize].drive.at).collect();
            way.reverse();
            return Some(way);
        }
        if is_late(&arrivals, rivals[vertex], &drive) {
            continue;
        }
        arrivals[k as usize].rival = std::mem::replace(&mut rivals[vertex], k + 1);
        for lane in lanes(vertex).filter(|lane| trip.allows(&[drive.at, lane.end])) {
            let drive = inertia.go(drive, lane.end, lane.metres);
            if !is_late(&arrivals, rivals[lane.to], &drive) {
                open.push((
                    Reverse(length(inertia.cost(&drive, lane.rest))),
                    arrivals.len() as u32,
                ));
                arrivals.push(Arrival {
                    vertex: lane.to,
                    drive,
                    before: Some(k),
                    rival: 0,
                });
            }
        }
    }
    None
}
