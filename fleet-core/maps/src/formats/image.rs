//! The pictures of occupancy maps: PGM, PPM and PNG.

use std::io::{Cursor, Read};

use fleet_core::limits;
use image::codecs::png::PngDecoder;
use image::codecs::pnm::{PnmDecoder, SampleEncoding};
use image::{ImageDecoder, ImageError, Limits};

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
            [b'P', b'2' | b'3', ..] if is_picture(bytes) => return netpbm(&without_comments(bytes)),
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

    /// Reads the pixels. `narrow` turns a sample of 16 bits into one of 8, and `damaged` puts an error into words.
    fn read(
        decoder: impl ImageDecoder,
        narrow: fn(u16) -> u8,
        damaged: fn(ImageError) -> String,
    ) -> Result<Self, String> {
        let (count, (width, height)) = (pixels(&decoder)?, decoder.dimensions());
        let channels = usize::from(decoder.color_type().channel_count());
        let mut samples = vec![0; decoder.total_bytes() as usize];
        decoder.read_image(&mut samples).map_err(damaged)?;
        if samples.len() > count * channels {
            let wide = samples.as_chunks().0.iter();
            samples = wide.map(|bytes| narrow(u16::from_ne_bytes(*bytes))).collect();
        }
        Ok(Image {
            width: width as usize,
            height: height as usize,
            channels,
            samples,
        })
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

/// Counts the pixels by the header, so that too large a picture is refused before it takes any memory.
fn pixels(decoder: &impl ImageDecoder) -> Result<usize, String> {
    let (width, height) = decoder.dimensions();
    let count = (width as usize)
        .checked_mul(height as usize)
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

fn png(bytes: &[u8]) -> Result<Image, String> {
    // The decoder's own words are a dump of its state.
    let damaged = |error| {
        let why = match error {
            ImageError::Limits(_) => return format!("has too many pixels: {SHRINK}"),
            ImageError::IoError(_) => "it ends too early",
            _ => "a checksum is wrong, or it does not follow the format",
        };
        format!("is a damaged PNG picture: {why}. Copy or save it again")
    };
    let decoder = PngDecoder::with_limits(Cursor::new(bytes), Limits::default()).map_err(damaged)?;
    Image::read(decoder, |sample| (sample >> 8) as u8, damaged)
}

/// People put comments anywhere in a plain PGM, but the decoder allows them only in the header.
fn without_comments(text: &[u8]) -> Vec<u8> {
    let lines = text.split(|byte| matches!(byte, b'\r' | b'\n'));
    let lines = lines.filter_map(|line| line.split(|byte| *byte == b'#').next());
    Vec::from_iter(lines).join(&b'\n')
}

fn netpbm(bytes: &[u8]) -> Result<Image, String> {
    let damaged = |error| format!("is a damaged PGM picture: {error}. Copy or save it again");
    let mut raster = bytes;
    let decoder = PnmDecoder::new(&mut raster).map_err(damaged)?;
    let (count, (width, height)) = (pixels(&decoder)?, decoder.dimensions());
    let is_binary = decoder.subtype().sample_encoding() == SampleEncoding::Binary;
    let size = usize::from(decoder.color_type().bytes_per_pixel());
    let header = &bytes[..bytes.len() - raster.len()];
    if is_binary && raster.len() < count * size {
        let found = raster.len() / size;
        return Err(format!("ends after {found} of its {width} x {height} pixels"));
    }
    // Programs on Windows end the header with CR LF. The decoder would take the LF for a pixel, and shift the whole map.
    if header.ends_with(b"\r") && raster.starts_with(b"\n") && raster.len() > count * size {
        raster = &raster[1..];
    }
    let decoder = PnmDecoder::new(header.chain(raster)).map_err(damaged)?;
    Image::read(decoder, |sample| ((u32::from(sample) + 128) / 257) as u8, damaged)
}
