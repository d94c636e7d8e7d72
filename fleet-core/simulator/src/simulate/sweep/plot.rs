//! A sweep as SVG: throughput beside lateness, with a curve for each number of chargers.

use std::collections::{BTreeMap, BTreeSet};

use fleet_files::text::printable;
use plotters::coord::types::RangedCoordf64;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

use super::criterion::percent;
use super::plan::Plan;
use super::row::{Row, Spread};
use super::sample::{Size, counted};
use super::verdict::Verdict;
use crate::program::COLOURS;
use crate::study::{self, Area, Failure, colour};

type Chart<'a, 'b> = ChartContext<'a, SVGBackend<'b>, Cartesian2d<RangedCoordf64, RangedCoordf64>>;

/// In pixels: the picture's width, the heights of its heading and its plots, and the room of an entry of the legend.
const WIDTH: i32 = 960;
const HEADING: i32 = 76;
const PLOTS: i32 = 390;
const ENTRY: (i32, i32) = (130, 24);
const MARGIN: i32 = 24;
const ENTRIES_A_LINE: i32 = (WIDTH - 2 * MARGIN) / ENTRY.0;
const INK: RGBColor = RGBColor(33, 37, 41);
const GREY: RGBColor = RGBColor(100, 106, 112);

/// One of the two plots.
struct Panel {
    title: &'static str,
    figure: fn(&Row) -> Option<Spread>,
    factor: f64,
    /// A dashed line, and its label.
    goal: Option<(f64, String)>,
}

/// The rows that have run, as curves.
struct Curves<'a> {
    /// What is counted from left to right.
    axis: &'static str,
    /// The name of each curve, and its rows by their counts.
    all: Vec<(Option<String>, BTreeMap<usize, &'a Row>)>,
    chosen: Option<Size>,
}

pub(super) fn svg(plan: &Plan, rows: &[Row], verdict: &Verdict) -> Result<String, Failure> {
    let curves = Curves::new(rows, verdict.smallest);
    let mut entries: Vec<_> = curves
        .all
        .iter()
        .enumerate()
        .filter_map(|(k, (name, _))| Some((name.as_deref()?, colour(&COLOURS, k), true)))
        .collect();
    entries.extend(verdict.smallest.map(|_| ("keeps up", GREY, true)));
    entries.extend(rows.iter().any(|row| !row.misses.is_empty()).then_some((
        "does not keep up",
        GREY,
        false,
    )));
    let height =
        HEADING + PLOTS + 12 + ENTRY.1 * ((entries.len() as i32 + ENTRIES_A_LINE - 1) / ENTRIES_A_LINE);
    study::svg((WIDTH as u32, height as u32), |area| {
        let about = printable(&plan.heading()) + ". Points are means; bars and bands span the seeds.";
        area.draw_text(&verdict.text, &font(26, INK), (MARGIN, 30))?;
        area.draw_text(&about, &font(16, GREY), (MARGIN, 56))?;
        let (plots, legend) = area.margin(HEADING, 0, 0, 0).split_vertically(PLOTS);
        for (half, panel) in plots.split_evenly((1, 2)).iter().zip(panels(plan, rows)) {
            curves.draw(half, &panel)?;
        }
        for (k, (name, colour, is_filled)) in (0..).zip(entries) {
            let (x, y) = (
                MARGIN + k % ENTRIES_A_LINE * ENTRY.0,
                10 + k / ENTRIES_A_LINE * ENTRY.1,
            );
            dot((x + 5, y), colour, is_filled)
                .iter()
                .try_for_each(|circle| legend.draw(circle))?;
            legend.draw_text(name, &font(16, INK), (x + 16, y))?;
        }
        Ok(())
    })
}

fn panels(plan: &Plan, rows: &[Row]) -> [Panel; 2] {
    let criterion = &plan.criterion;
    let offered = rows.iter().find_map(|row| row.offered(plan));
    let target = criterion.target.map(|rate| (rate, format!("target {rate}")));
    let throughput = Panel {
        title: "Orders done an hour",
        figure: |row| row.orders_per_hour,
        factor: 1.0,
        goal: target.or(offered.map(|rate| (rate, format!("{rate:.0} arrive")))),
    };
    let lateness = match rows.iter().any(|row| row.late_share.is_some()) {
        true => Panel {
            title: "Orders late, %",
            figure: |row| row.late_share,
            factor: 100.0,
            goal: Some((
                criterion.max_late * 100.0,
                format!("limit {}", percent(criterion.max_late)),
            )),
        },
        false => Panel {
            title: "Seconds until an order is done (none has a due time)",
            figure: |row| row.mean_flowtime,
            factor: 1.0,
            goal: None,
        },
    };
    [throughput, lateness]
}

impl<'a> Curves<'a> {
    fn new(rows: &'a [Row], chosen: Option<Size>) -> Self {
        let over_chargers = rows.len() > 1 && rows.iter().all(|row| row.size.robots == rows[0].size.robots);
        let mut all = BTreeMap::<_, BTreeMap<_, _>>::new();
        for row in rows.iter().filter(|row| row.error.is_none()) {
            let Size { robots, chargers } = row.size;
            let (curve, x) = if over_chargers {
                (Some(robots), chargers.unwrap_or(0))
            } else {
                (chargers, robots)
            };
            all.entry(curve).or_default().insert(x, row);
        }
        let (axis, other) = if over_chargers {
            ("chargers", "robot")
        } else {
            ("robots", "charger")
        };
        let all = all
            .into_iter()
            .map(|(count, rows)| (count.map(|count| counted(count, other)), rows));
        Curves {
            axis,
            all: all.collect(),
            chosen,
        }
    }

    fn draw(&self, area: &Area<'_>, panel: &Panel) -> Result<(), Failure> {
        let points = || self.all.iter().flat_map(|(_, rows)| rows);
        let counts: BTreeSet<usize> = points().map(|(x, _)| *x).collect();
        let [first, last] = [counts.first(), counts.last()].map(|x| x.map_or(0.0, |x| *x as f64));
        let span = (last - first).max(1.0);
        let (left, right) = (first - 0.08 * span, last + 0.08 * span);
        let highest = points().filter_map(|(_, row)| Some((panel.figure)(row)?.max * panel.factor));
        let top = highest
            .chain(panel.goal.as_ref().map(|goal| goal.0))
            .fold(5.0, f64::max);
        area.draw_text(panel.title, &font(19, INK), (MARGIN, 16))?;
        let mut chart = ChartBuilder::on(area)
            .margin(14)
            .margin_top(36)
            .x_label_area_size(44)
            .y_label_area_size(48)
            .build_cartesian_2d(left..right, -0.04 * top..1.1 * top)?;
        let whole = |value: &f64| {
            if (value - value.round()).abs() < 1e-6 {
                format!("{:.0}", value.abs())
            } else {
                String::new()
            }
        };
        chart
            .configure_mesh()
            .disable_x_mesh()
            .max_light_lines(0)
            .bold_line_style(GREY.mix(0.18))
            .axis_style(TRANSPARENT)
            .label_style(font(16, GREY))
            .x_labels((span as usize + 2).min(14))
            .y_labels(7)
            .x_label_formatter(&whole)
            .y_label_formatter(&whole)
            .x_desc(self.axis)
            .draw()?;
        if let Some((y, label)) = &panel.goal {
            chart.draw_series(DashedLineSeries::new([(left, *y), (right, *y)], 6, 4, INK.into()))?;
            chart.draw_series([Text::new(label.clone(), (left, y + 0.04 * top), font(15, INK))])?;
        }
        // Side by side, so that equal results do not hide each other.
        let gap = span * (0.3 / (counts.len() * self.all.len()) as f64).min(0.02);
        (0..self.all.len()).try_for_each(|k| {
            self.curve(
                &mut chart,
                panel,
                k,
                gap * (k as f64 - (self.all.len() - 1) as f64 / 2.0),
            )
        })
    }

    fn curve(&self, chart: &mut Chart<'_, '_>, panel: &Panel, k: usize, shift: f64) -> Result<(), Failure> {
        let points = self.all[k].1.iter().filter_map(|(x, row)| {
            let Spread { min, mean, max } = (panel.figure)(row)?;
            Some((
                [min, mean, max].map(|y| (*x as f64 + shift, y * panel.factor)),
                row,
            ))
        });
        let (points, colour): (Vec<_>, _) = (points.collect(), colour(&COLOURS, k));
        let edge = |which: usize| points.iter().map(move |(ends, _)| ends[which]);
        let band: Vec<_> = edge(0).chain(edge(2).rev()).collect();
        chart.draw_series([Polygon::new(band, colour.mix(0.13))])?;
        chart.draw_series(LineSeries::new(edge(1), colour.stroke_width(2)))?;
        for &([min, mean, max], row) in &points {
            chart.draw_series([PathElement::new([min, max], colour)])?;
            chart.draw_series(dot(mean, colour, row.misses.is_empty()))?;
            chart.draw_series(
                (Some(row.size) == self.chosen).then(|| Circle::new(mean, 10, INK.stroke_width(2))),
            )?;
        }
        Ok(())
    }
}

fn dot<C: Copy>(at: C, colour: RGBColor, is_filled: bool) -> [Circle<C, i32>; 2] {
    let inside = if is_filled { colour } else { WHITE };
    [
        Circle::new(at, 5, colour.filled()),
        Circle::new(at, 3, inside.filled()),
    ]
}

fn font(size: i32, colour: RGBColor) -> TextStyle<'static> {
    ("sans-serif", size)
        .into_font()
        .color(&colour)
        .pos(Pos::new(HPos::Left, VPos::Center))
}
