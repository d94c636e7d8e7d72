//! A plot of curves over time, as SVG.

use std::path::Path;

use fleet_simulator::program::COLOURS;
use fleet_simulator::study::{self, Area, Curves, Failure};
use plotters::prelude::*;

const SIZE: (u32, u32) = (800, 500);
/// Room around the points, as a part of what they span.
const ROOM: f64 = 0.1;

/// Writes the plot to a file; none if there are no points.
pub(crate) fn plot(file: &Path, title: &str, measure: &str, curves: &Curves) -> Result<(), Failure> {
    if curves.points().next().is_some() {
        study::write(
            file,
            &study::svg(SIZE, |area| draw(area, title, measure, curves))?,
        )?;
    }
    Ok(())
}

fn draw(area: &Area<'_>, title: &str, measure: &str, curves: &Curves) -> Result<(), Failure> {
    let (left, right) = span(curves.points().map(|point| point.0.max(1e-4).ln()));
    let (low, high) = span(curves.points().map(|point| point.1));
    let mut chart = ChartBuilder::on(area)
        .caption(title, ("sans-serif", 20))
        .margin(12)
        .x_label_area_size(40)
        .y_label_area_size(70)
        .build_cartesian_2d((left.exp()..right.exp()).log_scale(), low..high)?;
    let axes = &mut chart.configure_mesh();
    axes.light_line_style(TRANSPARENT);
    axes.x_desc("seconds of CPU for each problem")
        .y_desc(measure)
        .draw()?;
    curves.draw(&mut chart, &COLOURS[..6], 16)?;
    chart
        .configure_series_labels()
        .border_style(BLACK)
        .background_style(WHITE.mix(0.8))
        .draw()?;

    Ok(())
}

/// The least and the greatest, with room around them.
fn span(values: impl Iterator<Item = f64>) -> (f64, f64) {
    let (low, high) = values.fold((f64::MAX, f64::MIN), |(low, high), value| {
        (low.min(value), high.max(value))
    });
    let room = if high > low { ROOM * (high - low) } else { 1.0 };
    (low - room, high + room)
}
