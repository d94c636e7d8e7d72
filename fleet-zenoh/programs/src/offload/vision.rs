//! The example service: finds dark objects in a grey image.

use fleet_zenoh::offload::Answer;
use serde_json::json;

/// Looks at each pixel.
pub(super) const FULL: usize = 1;
/// Looks at each fourth row and column, and so misses small objects.
pub(super) const REDUCED: usize = 4;
/// Most objects of one answer.
const OBJECTS: usize = 1_000;

/// Returns JSON with the box around each object, as `[left, top, right, bottom]`.
pub(super) fn objects(image: &[u8], step: usize) -> Answer {
    let (width, white, pixels) = parse(image).ok_or("is no complete image in binary PGM (P5) with 8 bits")?;
    let sampled = pixels
        .chunks(width)
        .step_by(step)
        .flat_map(|row| row.iter().step_by(step));
    let mut dark: Vec<bool> = sampled.map(|grey| 2 * usize::from(*grey) < white).collect();
    let mut boxes = Vec::new();
    for start in 0..dark.len() {
        if dark[start] && boxes.len() < OBJECTS {
            boxes.push(erase(&mut dark, width.div_ceil(step), start).map(|edge| edge * step));
        }
    }
    Ok(json!({ "objects": boxes, "step": step }).to_string().into_bytes())
}

/// Erases the object at `start`, and returns its box.
fn erase(dark: &mut [bool], width: usize, start: usize) -> [usize; 4] {
    let (mut open, mut edges) = (vec![start], [usize::MAX, usize::MAX, 0, 0]);
    dark[start] = false;
    while let Some(at) = open.pop() {
        let (x, y) = (at % width, at / width);
        edges = [edges[0].min(x), edges[1].min(y), edges[2].max(x), edges[3].max(y)];
        let around = [
            (x > 0).then(|| at - 1),
            (x + 1 < width).then_some(at + 1),
            at.checked_sub(width),
            Some(at + width),
        ];
        open.extend(
            around
                .into_iter()
                .flatten()
                .filter(|next| dark.get_mut(*next).is_some_and(std::mem::take)),
        );
    }
    edges
}

/// The width, the value of white, and the pixels.
fn parse(image: &[u8]) -> Option<(usize, usize, &[u8])> {
    let mut rest = image.strip_prefix(b"P5")?;
    let mut number = || {
        while let Some(comment) = rest.trim_ascii_start().strip_prefix(b"#") {
            rest = &comment[comment.iter().position(|byte| *byte == b'\n')?..];
        }
        let mut parts = rest.trim_ascii_start().splitn(2, u8::is_ascii_whitespace);
        let digits = parts.next()?;
        rest = parts.next()?;
        str::from_utf8(digits)
            .ok()?
            .parse::<usize>()
            .ok()
            .filter(|number| *number > 0)
    };
    let (width, height, white) = (number()?, number()?, number().filter(|white| *white < 256)?);
    Some((width, white, rest.get(..width.checked_mul(height)?)?))
}
