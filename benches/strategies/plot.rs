//! One picture for each table: four plots over what is varied, as SVG.

use std::ops::Range;

use fleet_simulator::program::COLOURS;
use fleet_simulator::study::{Area, Curves, Failure, distinct, svg};
use plotters::prelude::*;

use crate::axes::Axis;
use crate::column::{Column, EFFORT, RESULTS};
use crate::results::{Row, Table};

const SIZE: (u32, u32) = (960, 640);
/// Room above the highest point, as a part of it.
const ROOM: f64 = 0.1;
/// What is plotted, by the keys of the columns, and how it is called.
const PLOTS: [(&str, &str); 4] = [
    ("metres_to_plan", "metres driven / plan"),
    ("flowtime", "mean flowtime, s"),
    ("awarded_95", "95 % of tasks awarded, s"),
    ("messages", "messages a task"),
];

/// The picture of a table; none if it has no rows.
pub(crate) fn plot(table: &Table) -> Option<String> {
    if table.rows.is_empty() {
        return None;
    }
    // Writing to memory does not fail, and there are points, or an empty plot.
    svg(SIZE, |area| draw(table, area)).ok()
}

/// Plots of ratios one above the other, each with its name, over the same values.
pub(crate) fn panels(values: &[String], plots: &[(String, Curves)]) -> Option<String> {
    let draw = |area: &Area<'_>| {
        for (k, (place, (name, curves))) in area.split_evenly((plots.len(), 1)).iter().zip(plots).enumerate()
        {
            let ratios = || curves.points().map(|point| point.1);
            let (least, most) = (ratios().fold(1.0, f64::min), ratios().fold(1.0, f64::max));
            // The names go below the curves.
            let room = (most - least).max(ROOM);
            let range = (least - room * 0.7).max(0.0)..most + room * ROOM;
            panel(place, values, name, curves, range, k == 0)?;
        }
        Ok(())
    };
    svg((SIZE.0, SIZE.1 / 2 * plots.len() as u32), draw).ok()
}

fn draw(table: &Table, area: &Area<'_>) -> Result<(), Failure> {
    let values = distinct(table.rows.iter().map(|row| over(row, table.axis).0));
    for (place, (key, name)) in area.split_evenly((2, 2)).iter().zip(PLOTS) {
        let column = RESULTS.iter().chain(EFFORT).find(|column| column.key == key);
        if let Some(column) = column {
            let curves = curves(table, &values, column);
            let top = curves.points().map(|point| point.1).fold(0.0, f64::max);
            let top = if top > 0.0 { top * (1.0 + ROOM) } else { 1.0 };
            panel(place, &values, name, &curves, 0.0..top, key == PLOTS[0].0)?;
        }
    }

    Ok(())
}

/// One plot; the first has the names, and room for them below ratios.
fn panel(
    area: &Area<'_>,
    values: &[String],
    name: &str,
    curves: &Curves,
    range: Range<f64>,
    with_names: bool,
) -> Result<(), Failure> {
    let right = values.len() as f64 - 0.5;
    let mut chart = ChartBuilder::on(area)
        .caption(name, ("sans-serif", 16))
        .margin(10)
        .x_label_area_size(28)
        .y_label_area_size(52)
        .build_cartesian_2d(-0.5..right, range)?;
    let label = |x: &f64| {
        let number = x.round();
        let is_one = (x - number).abs() < 1e-6 && number >= 0.0;
        let value = is_one.then(|| values.get(number as usize)).flatten();
        value.cloned().unwrap_or_default()
    };
    chart
        .configure_mesh()
        .disable_x_mesh()
        .light_line_style(TRANSPARENT)
        .x_labels(2 * values.len() + 1)
        .x_label_formatter(&label)
        .y_labels(6)
        .draw()?;
    curves.draw(&mut chart, &COLOURS, 14)?;
    if with_names {
        chart
            .configure_series_labels()
            .position(SeriesLabelPosition::LowerRight)
            .border_style(BLACK.mix(0.3))
            .background_style(WHITE.mix(0.8))
            .draw()?;
    }
    Ok(())
}

/// What is plotted from left to right, and the name of the curve that `row` is on.
fn over(row: &Row, axis: Axis) -> (String, String) {
    let (varied, strategy) = (row.case.varied(axis), row.case.strategy);
    match (axis, &varied[..]) {
        // The wait is varied at two losses.
        (Axis::Settle, [(_, loss), (_, wait)]) => (wait.clone(), format!("{strategy}, loss {loss}")),
        (_, [(_, value), (_, other)]) => (value.clone(), format!("{strategy}, {other}")),
        _ => (varied[0].1.clone(), strategy.to_string()),
    }
}

fn curves(table: &Table, values: &[String], column: &Column) -> Curves {
    let mut curves = Curves::default();
    for row in &table.rows {
        let (value, name) = over(row, table.axis);
        let at = values.iter().position(|known| *known == value);
        let point = at.zip(row.number(column));
        curves.add(&name, point.map(|(x, y)| (x as f64, y)));
    }
    curves
}
