//! The pictures of occupancy maps: PGM, PPM and PNG.

use fleet_core::limits;
use zune_png::PngDecoder;
use zune_png::error::PngDecodeErrors;
use zune_png::zune_core::bytestream::ZCursor;
use zune_png::zune_core::options::DecoderOptions;

const PNG: &[u8] = b"\x89PNG";
const SHRINK: &str = "crop it, or scale it down and raise `resolution` by the same factor";

pub(super) struct Image {
    pub(super) width: usize,
    pub(super) height: usize,
    /// Grey or three colours, and then perhaps opacity.
    channels: usize,
    /// Row by row, from the top.
    samples: Vec<u8>,
}

pub(super) fn is_picture(bytes: &[u8]) -> bool {
    bytes.starts_with(PNG)
        || matches!(
            bytes,
            [
                b'P',
                b'2' | b'3' | b'5' | b'6',
                b' ' | b'\t' | b'\r' | b'\n' | b'#',
                ..
            ]
        )
}

impl Image {
    pub(super) fn decode(bytes: &[u8]) -> Result<Self, String> {
        let found = match bytes {
            _ if bytes.starts_with(PNG) => return png(bytes),
            _ if is_picture(bytes) => return netpbm(bytes),
            [0xff, 0xd8, ..] => "a JPEG picture",
            [b'B', b'M', ..] => "a BMP picture",
            _ if bytes.starts_with(b"version ") => {
                return Err("is only a pointer of Git LFS: run `git lfs pull`".to_owned());
            }
            _ => "no picture that can be read",
        };
        Err(format!("is {found}: save it as PGM or PNG"))
    }

    /// The brightness of each pixel and whether it is opaque, row by row from the bottom.
    pub(super) fn pixels(&self) -> impl Iterator<Item = (u8, bool)> {
        let rows = self.samples.chunks_exact(self.width * self.channels).rev();
        rows.flat_map(|row| row.chunks_exact(self.channels)).map(|pixel| {
            let grey = match *pixel {
                [r, g, b, ..] => {
                    ((299 * u32::from(r) + 587 * u32::from(g) + 114 * u32::from(b) + 500) / 1000) as u8
                }
                _ => pixel[0],
            };
            (grey, pixel.len() % 2 == 1 || pixel.last() == Some(&u8::MAX))
        })
    }
}

fn pixels(width: usize, height: usize) -> Result<usize, String> {
    let count = width
        .checked_mul(height)
        .filter(|count| (1..=limits::GRID_CELLS).contains(count));
    count.ok_or_else(|| {
        let advice = if width.min(height) == 0 {
            "save it again"
        } else {
            SHRINK
        };
        format!(
            "has {width} x {height} pixels, but 1 to {} can be read: {advice}",
            limits::GRID_CELLS
        )
    })
}

/// The decoder's own words are a dump of its state.
fn damaged(error: PngDecodeErrors) -> String {
    let why = match error {
        PngDecodeErrors::BadCrc(..) => "a checksum is wrong",
        PngDecodeErrors::IoErrors(_) => "it ends too early",
        PngDecodeErrors::ZlibDecodeErrors(_) => "its pixels cannot be unpacked",
        _ => "it does not follow the format",
    };
    format!("is a damaged PNG picture: {why}. Copy or save it again")
}

fn png(bytes: &[u8]) -> Result<Image, String> {
    let options = DecoderOptions::default()
        .png_set_strip_to_8bit(true)
        .png_set_decode_animated(false);
    let options = options
        .set_max_width(limits::GRID_CELLS)
        .set_max_height(limits::GRID_CELLS);
    let mut decoder = PngDecoder::new_with_options(ZCursor::new(bytes), options);
    decoder.decode_headers().map_err(damaged)?;
    let (width, height) = decoder.dimensions().unwrap_or_default();
    let count = pixels(width, height)?;
    let samples = decoder.decode_raw().map_err(damaged)?;
    let channels = decoder.colorspace().map_or(1, |space| space.num_components());
    if samples.len() != count * channels {
        return Err("is a PNG picture of an unusual kind: save it with 8 bits of grey".to_owned());
    }
    Ok(Image {
        width,
        height,
        channels,
        samples,
    })
}

fn netpbm(bytes: &[u8]) -> Result<Image, String> {
    let mut rest = &bytes[2..];
    let mut head = |what| number(&mut rest).ok_or_else(|| format!("has no {what} in its header"));
    let (width, height, white) = (head("width")?, head("height")?, head("value of white")?);
    if !(1..=0xffff).contains(&white) {
        return Err(format!(
            "has {white} as the value of white, which must be from 1 to 65535"
        ));
    }
    let channels = if matches!(bytes[1], b'3' | b'6') { 3 } else { 1 };
    let count = pixels(width, height)? * channels;
    let scale = |value: usize| ((value.min(white) * 255 + white / 2) / white) as u8;
    let samples: Vec<u8> = if matches!(bytes[1], b'2' | b'3') {
        std::iter::from_fn(|| number(&mut rest))
            .take(count)
            .map(scale)
            .collect()
    } else {
        let size = if white > 0xff { 2 } else { 1 };
        let line_end = if rest.starts_with(b"\r\n") && rest.len() >= count * size + 2 {
            2
        } else {
            1
        };
        let values = rest
            .get(line_end..)
            .unwrap_or_default()
            .chunks_exact(size)
            .take(count);
        values
            .map(|bytes| {
                scale(
                    bytes
                        .iter()
                        .fold(0, |value, byte| value << 8 | usize::from(*byte)),
                )
            })
            .collect()
    };
    if samples.len() < count {
        return Err(format!(
            "ends after {} of its {width} x {height} pixels",
            samples.len() / channels
        ));
    }
    Ok(Image {
        width,
        height,
        channels,
        samples,
    })
}

/// Takes the next number from `rest`, after spaces and comments.
fn number(rest: &mut &[u8]) -> Option<usize> {
    *rest = rest.trim_ascii_start();
    while rest.starts_with(b"#") {
        *rest = rest[rest.iter().position(|byte| matches!(byte, b'\r' | b'\n'))?..].trim_ascii_start();
    }
    let digits = rest.split_off(..rest.iter().take_while(|byte| byte.is_ascii_digit()).count())?;
    str::from_utf8(digits).ok()?.parse().ok()
}
