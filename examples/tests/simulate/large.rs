//! Maps with more cells than robots and tasks are drawn from.

use std::fs;

use crate::program::{folder, run};

#[test]
fn a_small_zone_on_a_large_map_has_all_its_cells() {
    let folder = folder("large-zone");
    let yaml = "image: m.pgm\nresolution: 0.5\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196";
    fs::write(folder.join("m.yaml"), yaml).unwrap();
    let picture = [b"P5 800 800 255\n".to_vec(), vec![254; 800 * 800]].concat();
    fs::write(folder.join("m.pgm"), picture).unwrap();
    for (count, code) in [(9, 0), (10, 1)] {
        let scenario = format!(
            "map = 'm.yaml'\nzones.dock = [[10.5, 20, 12, 21.5]]\nrobots = [{{ count = {count}, at = 'dock' }}]\n\
             task = [{{ stops = [{{ x = 15, y = 20 }}] }}]"
        );
        fs::write(folder.join("hall.toml"), scenario).unwrap();
        let ended = run("simulate", &folder, &["hall.toml", "--no-report"]);
        assert_eq!(ended.code, Some(code), "{ended:?}");
    }
}
