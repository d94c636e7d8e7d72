//! Named curves, and the SVG picture that they are drawn in.

use plotters::coord::Shift;
use plotters::prelude::*;

use super::Failure;

/// A picture, or a part of one.
pub type Area<'a> = DrawingArea<SVGBackend<'a>, Shift>;

/// Returns what `draw` draws on white ground of this size, in pixels.
pub fn svg(size: (u32, u32), draw: impl FnOnce(&Area<'_>) -> Result<(), Failure>) -> Result<String, Failure> {
    let mut picture = String::new();
    let area = SVGBackend::with_string(&mut picture, size).into_drawing_area();
    area.fill(&WHITE)?;
    draw(&area)?;
    area.present()?;
    drop(area);
    Ok(picture)
}

/// Returns the colour of the curve of this number. Curves take turns at the `colours`.
pub const fn colour(colours: &[[u8; 3]], curve: usize) -> RGBColor {
    let [red, green, blue] = colours[curve % colours.len()];
    RGBColor(red, green, blue)
}

/// Curves by their names, in the order in which they were first named.
#[derive(Default)]
pub struct Curves(Vec<(String, Vec<(f64, f64)>)>);

impl Curves {
    /// Adds a point to the curve of this name. Without a point, the curve still gets its colour and its key.
    pub fn add(&mut self, name: &str, point: Option<(f64, f64)>) {
        match self.0.iter_mut().find(|(known, _)| known == name) {
            Some((_, points)) => points.extend(point),
            None => self.0.push((name.to_owned(), Vec::from_iter(point))),
        }
    }

    /// Returns the points of all curves.
    pub fn points(&self) -> impl Iterator<Item = (f64, f64)> {
        self.0.iter().flat_map(|(_, points)| points).copied()
    }

    /// Draws each curve from left to right. Its key in the legend is `key` pixels wide.
    pub fn draw<'a, 'b: 'a>(
        &self,
        chart: &mut ChartContext<'a, SVGBackend<'b>, impl CoordTranslate<From = (f64, f64)>>,
        colours: &[[u8; 3]],
        key: i32,
    ) -> Result<(), Failure> {
        for (k, (name, points)) in self.0.iter().enumerate() {
            let (colour, mut points) = (colour(colours, k), points.clone());
            points.sort_by(|a, b| a.0.total_cmp(&b.0));
            let key = move |(x, y)| Rectangle::new([(x, y - 3), (x + key, y + 3)], colour.filled());
            let line = LineSeries::new(points.clone(), colour.stroke_width(2));
            chart.draw_series(line)?.label(name).legend(key);
            chart.draw_series(points.iter().map(|point| Circle::new(*point, 4, colour.filled())))?;
        }
        Ok(())
    }
}
