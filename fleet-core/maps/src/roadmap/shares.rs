//! Each vertex's share of the floor: the points to which it is the nearest, or the first of the nearest.

/// The robot does not fit at this point.
const CLOSED: u32 = u32::MAX;
/// No vertex has reached this point.
const OPEN: u32 = u32::MAX - 1;

/// Where two shares touch: the vertices in their order, and a point of each.
pub(super) type Meeting = ([usize; 2], [usize; 2]);

pub(super) struct Shares {
    /// For each point: four times its vertex, plus the number of the step by which that came.
    marks: Vec<u32>,
    steps: [isize; 4],
}

impl Shares {
    /// A floor that nobody has yet, in rows of `width` points. The robot must fit nowhere on its edge.
    pub(super) fn new(fits: &[bool], width: usize) -> Self {
        Shares {
            marks: fits
                .iter()
                .map(|fits| if *fits { OPEN } else { CLOSED })
                .collect(),
            steps: [1, -1, width as isize, -(width as isize)],
        }
    }

    /// Shares out the open floor among the vertices that have one of the `anchors`. Returns where each two first meet.
    pub(super) fn grow(&mut self, anchors: &[Option<usize>]) -> Vec<Meeting> {
        let (marks, steps) = (&mut self.marks[..], self.steps);
        let (mut meetings, mut met) = (Vec::new(), vec![Vec::new(); anchors.len()]);
        let mut meet = |vertices: [usize; 2], points| {
            let [first, second] = vertices;
            if anchors[first].is_some() && anchors[second].is_some() && !met[first].contains(&second) {
                met[first].push(second);
                meetings.push((vertices, points));
            }
        };
        let (mut front, mut further) = (Vec::new(), Vec::new());
        for (vertex, anchor) in anchors.iter().enumerate() {
            let Some(anchor) = *anchor else { continue };
            if marks[anchor] == OPEN {
                marks[anchor] = 4 * vertex as u32;
                front.push(anchor as u32);
            } else {
                meet([marks[anchor] as usize / 4, vertex], [anchor; 2]);
            }
        }
        while !front.is_empty() {
            for &at in &front {
                let at = at as usize;
                let own = marks[at] as usize / 4;
                for direction in &[0, 1, 2, 3] {
                    let next = at.wrapping_add_signed(steps[*direction]);
                    let other = marks[next] as usize / 4;
                    match marks[next] {
                        CLOSED => {}
                        OPEN => {
                            marks[next] = (4 * own + direction) as u32;
                            further.push(next as u32);
                        }
                        _ if own < other => meet([own, other], [at, next]),
                        _ if other < own => meet([other, own], [next, at]),
                        _ => {}
                    }
                }
            }
            front.clear();
            std::mem::swap(&mut front, &mut further);
        }
        meetings
    }

    /// Gives each vertex its new number. The share of one that has none is open again.
    pub(super) fn renumber(&mut self, numbers: &[Option<usize>]) {
        for mark in &mut self.marks {
            if *mark < OPEN {
                *mark = match numbers[*mark as usize / 4] {
                    Some(number) => 4 * number as u32 + *mark % 4,
                    None => OPEN,
                };
            }
        }
    }

    /// The points from `start` back to the `anchor` of its share.
    pub(super) fn way(&self, start: usize, anchor: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(start), move |&at| {
            (at != anchor).then(|| at.wrapping_add_signed(-self.steps[self.marks[at] as usize % 4]))
        })
    }
}
