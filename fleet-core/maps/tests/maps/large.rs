//! Large levels of cells, and what must not change for their sake. `benches/large_map.py` measures their memory.

use fleet_core::Point;
use fleet_maps::SiteMap;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::read;

const FREE: u8 = 254;

/// A square occupancy map with cells of `size` metres. `site` is the rest of its site file.
fn square(pixels: &[u8], size: f64, site: &str) -> SiteMap {
    let yaml = format!(
        "image: m.pgm\nresolution: {size}\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196"
    );
    let head = format!("P5 {0} {0} 255\n", pixels.len().isqrt());
    read(&[
        (
            "site.toml",
            format!("file = 'm.yaml'\nradius = 0\n{site}").as_bytes(),
        ),
        ("m.yaml", yaml.as_bytes()),
        ("m.pgm", &[head.as_bytes(), pixels].concat()),
    ])
    .unwrap()
}

/// 10 x 10 m with short walls, unknown cells, and pairs of places that are a millimetre apart.
fn cluttered(seed: u64) -> SiteMap {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut pixels = vec![FREE; 10_000];
    for k in 0..rng.random_range(5..60) {
        let rest = pixels[rng.random_range(0..10_000)..].iter_mut();
        let line = rest
            .step_by([1, 99, 100, 101][k % 4])
            .take(rng.random_range(1..15));
        line.for_each(|pixel| *pixel = if k % 5 == 0 { 205 } else { 0 });
    }
    let places = (0..8).map(|k| {
        let (x, y) = (rng.random_range(100..900), rng.random_range(100..900));
        format!("places.a{k} = {{ x = {x}0e-3, y = {y}e-2 }}\nplaces.b{k} = {{ x = {x}1e-3, y = {y}e-2 }}\n")
    });
    square(&pixels, 0.1, &places.collect::<String>())
}

/// Stored floor tables name vertices and lanes by their numbers. The digest is that of the builds that wrote them.
#[test]
fn roadmaps_of_cells_stay_as_they_are() {
    let mut digest = 0_u64;
    let mut add = |number: u64| digest = (digest.rotate_left(5) ^ number).wrapping_mul(0x100_0000_01b3);
    for seed in 0..60 {
        let radius = [0.13, 0.17, 0.22, 0.27, 0.35, 0.47][seed as usize % 6];
        let site = cluttered(seed)
            .roadmap(Some(if seed == 0 { 0.05 } else { radius }))
            .unwrap();
        let roadmap = site.roadmap();
        for number in 0..roadmap.lane_count() as u32 {
            let lane = roadmap.lane(number);
            add(u64::from(lane.from) << 32 | u64::from(lane.to));
            for point in roadmap.bends(number).iter().chain([&roadmap.point(lane.to)]) {
                add(point.x().to_bits());
                add(point.y().to_bits());
            }
        }
    }
    assert_eq!(digest, 7_178_566_213_886_708_563);
}

#[test]
fn a_map_of_over_nine_million_cells_has_a_roadmap() {
    let mut pixels = vec![0; 3001 * 3001];
    pixels[..3001 * 40].fill(FREE);
    let site = square(&pixels, 0.05, "places.far = { x = 149, y = 149 }");
    let site = site.roadmap(None).unwrap();
    let far = site.vertex_of("far").unwrap();
    assert!(site.roadmap().is_connected(far));
    assert_eq!(site.roadmap().point(far), Point::new(149.0, 149.0));
}

#[test]
fn a_floor_with_too_many_vertices_gets_a_wider_lattice() {
    // The densest lattice has a step of 0.75 m. Closed rooms count, but only one stays, which keeps the test quick.
    let is_wall = |k: usize| k % 800 % 200 == 199 || k / 800 % 200 == 199;
    let pixels = Vec::from_iter((0..800 * 800).map(|k| if is_wall(k) { 0 } else { FREE }));
    let site = square(&pixels, 0.5, "").roadmap(Some(0.3)).unwrap();
    let roadmap = site.roadmap();
    assert!((9_000..=10_000).contains(&roadmap.vertex_count()), "{roadmap:?}");
    assert_eq!(roadmap.capacity().flaws, []);
}

#[test]
fn a_floor_that_no_lattice_fits_is_refused_with_advice() {
    let refusal = square(&vec![FREE; 501 * 501], 1.0, "").roadmap(None).unwrap_err();
    assert!(
        refusal.contains("more than the 250000 allowed: crop the map"),
        "{refusal}"
    );
}

#[test]
fn too_large_a_picture_is_refused_by_its_header_or_its_length() {
    let png = b"\x89PNG\x0d\x0a\x1a\x0a\0\0\0\x0dIHDR\0\0\x3e\x80\0\0\x1f\x40\x08\0\0\0\0\x1c\x37\xac\x9e\0\0\0\0IDAT\x35\xaf\x06\x1e\0\0\0\0IEND\xaeB\x60\x82";
    for head in [&b"P5 16000 8000 255\n"[..], png] {
        let files = [
            ("map", &crate::text("hall.yaml").into_bytes()[..]),
            ("hall.pgm", head),
        ];
        let refusal = read(&files).unwrap_err().message;
        assert!(
            refusal.contains("16000 x 8000 pixels, but 1 to 67108864 can be read: crop it"),
            "{refusal}"
        );
    }
    let file = tempfile::NamedTempFile::with_suffix(".pgm").unwrap();
    file.as_file().set_len(300 << 20).unwrap();
    let refusal = SiteMap::open(file.path()).unwrap_err().message;
    assert!(
        refusal.contains("256 MiB that can be read: crop the map"),
        "{refusal}"
    );
}
