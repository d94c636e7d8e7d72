//! A floor plan as the files of a map.

use super::floors::Kind;
use super::plan::{CELL, Cell, Plan, Tile};
use super::scan::{PIXEL, Scan};

/// The name of the site file.
pub(super) const SITE: &str = "map.toml";
const LEVELS: [&str; 2] = ["ground", "upper"];
/// In an occupancy map: the pixels along a cell, and those around all cells. The outermost are the wall.
const PIXELS: usize = 15;
const MARGIN: usize = 5;

/// Returns the name and the content of each file. On an occupancy map, ways keep `radius` from the walls.
pub(super) fn files(kind: Kind, plan: &Plan, radius: f64) -> Vec<(&'static str, Vec<u8>)> {
    let (head, mut files) = match kind {
        Kind::Hall => (
            format!("file = \"hall.yaml\"\nradius = {radius:?}\n"),
            vec![("hall.yaml", hall().into()), ("hall.pgm", picture(plan))],
        ),
        Kind::Lanes => (
            "file = \"lanes.yaml\"\n".into(),
            vec![("lanes.yaml", graph(plan).into())],
        ),
        Kind::Levels => (
            levels(plan),
            vec![
                ("ground.map", grid(plan, 0).into()),
                ("upper.map", grid(plan, 1).into()),
            ],
        ),
        Kind::Racks | Kind::Rooms | Kind::Corridors => (
            format!("file = \"ground.map\"\ncell_size = {CELL}\n"),
            vec![("ground.map", grid(plan, 0).into())],
        ),
    };
    files.push((SITE, (head + &places(plan, Cell::centre)).into()));
    files
}

/// The same for a plan that is scanned.
pub(super) fn scanned_files(scan: &Scan, plan: &Plan, radius: f64) -> Vec<(&'static str, Vec<u8>)> {
    let (origin, picture) = scan.picture(plan);
    let places = places(plan, |cell| scan.centre(cell));
    let site = format!("file = \"scan.yaml\"\nradius = {radius:?}\n{places}");
    vec![
        ("scan.yaml", occupancy("scan.pgm", PIXEL, origin).into()),
        ("scan.pgm", picture),
        (SITE, site.into()),
    ]
}

/// The places at which the lift of this number stops.
pub(super) fn lift_stops(number: usize) -> String {
    format!(
        "[\"lift-{}-{number}\", \"lift-{}-{number}\"]",
        LEVELS[0], LEVELS[1]
    )
}

fn levels(plan: &Plan) -> String {
    let lifts: Vec<String> = (1..=plan.lifts.len()).map(lift_stops).collect();
    let levels = LEVELS.map(|name| format!("\n[[levels]]\nname = \"{name}\"\nfile = \"{name}.map\"\n"));
    format!(
        "cell_size = {CELL}\nlift_length = 10.0\nlifts = [{}]\n{}",
        lifts.join(", "),
        levels.concat()
    )
}

fn places(plan: &Plan, centre: impl Fn(Cell) -> [f64; 2]) -> String {
    let upper: Vec<Cell> = plan.lifts.iter().map(|lift| Cell { level: 1, ..*lift }).collect();
    let mut text = String::from("\n[places]\n");
    for (name, cells) in [
        ("station", &plan.stations),
        ("charger", &plan.chargers),
        ("park", &plan.parking),
        ("lift-ground", &plan.lifts),
        ("lift-upper", &upper),
    ] {
        for (number, cell) in (1..).zip(cells) {
            let [x, y] = centre(*cell);
            let level = if cell.level > 0 { ", level = \"upper\"" } else { "" };
            text += &format!("{name}-{number} = {{ x = {x}, y = {y}{level} }}\n");
        }
    }
    text
}

/// A map of MovingAI.
fn grid(plan: &Plan, level: usize) -> String {
    let mut text = format!(
        "type octile\nheight {}\nwidth {}\nmap\n",
        plan.height + 2,
        plan.width + 2
    );
    for row in plan.tiles[level].iter().rev() {
        text.extend(row.iter().map(|tile| if *tile == Tile::Wall { '@' } else { '.' }));
        text.push('\n');
    }
    text
}

fn hall() -> String {
    let resolution = CELL / PIXELS as f64;
    occupancy("hall.pgm", resolution, [-resolution * MARGIN as f64; 2])
}

/// A map of Nav2.
fn occupancy(image: &str, resolution: f64, [x, y]: [f64; 2]) -> String {
    format!(
        "image: {image}\nresolution: {resolution}\norigin: [{x}, {y}, 0.0]\nnegate: 0\n\
         occupied_thresh: 0.65\nfree_thresh: 0.196\n"
    )
}

/// The bays of a hall are open floor.
fn picture(plan: &Plan) -> Vec<u8> {
    let [width, height] = [plan.width, plan.height].map(|cells| (cells + 2) * PIXELS + 2 * MARGIN);
    let mut rows = vec![vec![0; width]; height];
    rows[1..height - 1]
        .iter_mut()
        .for_each(|row| row[1..width - 1].fill(254));
    for pillar in plan.cells(|cell| plan.tile(cell) == Tile::Pillar) {
        let [x, y] = [pillar.x, pillar.y].map(|cells| MARGIN + cells * PIXELS + PIXELS / 2);
        rows[y - 3..=y + 3]
            .iter_mut()
            .for_each(|row| row[x - 3..=x + 3].fill(0));
    }
    rows.push(format!("P5\n{width} {height}\n255\n").into());
    rows.reverse();
    rows.concat()
}

/// A navigation graph of Open-RMF.
fn graph(plan: &Plan) -> String {
    let cells = plan.cells(|cell| plan.tile(cell) != Tile::Wall);
    let (mut vertices, mut lanes) = (String::new(), String::new());
    for (from, cell) in cells.iter().enumerate() {
        let [x, y] = cell.centre();
        vertices += &format!("      - [{x}, {y}, {{}}]\n");
        for (dx, dy) in [(1, 0), (0, 1), (-1, 0), (0, -1)] {
            let next = cell.beside(dx, dy);
            let bars = |tile| tile == Tile::OneWay(-dx, -dy) || (tile == Tile::Bay && dx != 0);
            let is_barred = bars(plan.tile(*cell)) || bars(plan.tile(next));
            if let (Ok(to), false) = (cells.binary_search(&next), is_barred) {
                lanes += &format!("      - [{from}, {to}, {{}}]\n");
            }
        }
    }
    format!("building_name: lanes\nlevels:\n  ground:\n    vertices:\n{vertices}    lanes:\n{lanes}")
}
