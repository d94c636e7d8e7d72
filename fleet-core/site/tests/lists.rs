//! Task lists in a site's own words.

use std::path::Path;

use fleet_files::moment::{Calendar, TimeZone};
use fleet_maps::SiteMap;
use fleet_site::names;
use fleet_site::settings::{Settings, SettingsFile};
use fleet_site::tasks::places::Written;
use fleet_site::tasks::{NewIds, Reader};

const OWN_WORDS: &str = r#"
columns = { "Auftrag Nr" = "id", Von = "site", Nach = "to_site", Eile = "priority", "Stück" = "load" }
words.priority = { Sofort = "critical", "Üblich" = "normal" }
words.site = { Rampe = "gate" }
"#;
const STOPS: &str = "rows = 'stops'";

fn map() -> SiteMap {
    let files = |path: &Path| {
        Ok(match path.ends_with("hall.map") {
            true => "type octile\nheight 1\nwidth 4\nmap\n....\n".into(),
            false => "file = 'hall.map'\n[places]\nR1 = { x = 0.5, y = 0.5 }\nR2 = { x = 1.5, y = 0.5 }\n\
                      gate = { x = 2.5, y = 0.5 }\nbelt = { x = 3.5, y = 0.5 }"
                .into(),
        })
    };
    SiteMap::read(Path::new("hall.toml"), &files).unwrap()
}

fn settings(lists: &str) -> Result<Settings, String> {
    Ok(Settings::of(SettingsFile::parse(&format!("[lists]\n{lists}"))?)?)
}

/// Each task in a line, the errors, and the remarks.
fn read_with(reader: Reader<'_>, file: &[u8]) -> [Vec<String>; 3] {
    let (mut places, today) = (Written::default(), Calendar::today(TimeZone::UTC));
    places.check_on(Some(map()));
    let found = reader.read(file, None, &mut NewIds::random(), &today, &mut |task| {
        places.set_aside(task)
    });
    let line = |(_, task): &(usize, fleet_core::Task)| {
        let json = places.json(task);
        let mut words = vec![names::shown(task.id().uuid().as_u128())];
        for stop in json["stops"].as_array().unwrap() {
            let load = stop["load"][0].as_f64().map(|load| format!("{load:+}"));
            words.push(format!(
                "{}{}",
                stop["site"].as_str().unwrap_or("point"),
                load.unwrap_or_default()
            ));
        }
        let others = ["priority", "robot", "after", "note"].map(|field| &json[field]);
        let others = others
            .into_iter()
            .filter(|value| !value.is_null() && *value != "normal");
        words.extend(others.map(|value| names::readable(&value.to_string().replace('"', ""))));
        words.join(" ")
    };
    [
        found.good.iter().map(line).collect(),
        found.bad.iter().map(ToString::to_string).collect(),
        found.remarks,
    ]
}

fn read(lists: &str, file: impl AsRef<[u8]>) -> [Vec<String>; 3] {
    read_with(
        Reader::new(&settings(lists).unwrap().lists, Some(&map())),
        file.as_ref(),
    )
}

/// Returns the remarks.
#[track_caller]
fn reads(lists: &str, file: impl AsRef<[u8]>, tasks: &[&str]) -> Vec<String> {
    let [good, bad, remarks] = read(lists, file);
    assert_eq!(bad, [""; 0]);
    assert_eq!(good, tasks);
    remarks
}

/// Checks that there is one error, and that no task is left of the file.
#[track_caller]
fn refuses(lists: &str, file: &str, parts: &[&str]) {
    let [good, bad, _] = read(lists, file);
    assert!(good.is_empty() && bad.len() == 1, "{good:?} {bad:?}");
    assert!(parts.iter().all(|part| bad[0].contains(part)), "{bad:?}");
}

#[test]
fn a_column_with_places_is_not_left_out() {
    let file = "id,site,Ziel,load\na,R1,gate,1\n";
    refuses(
        "",
        file,
        &[
            "line 1: Ziel: has places, such as 'gate'",
            r#""Ziel" = "to_site""#,
        ],
    );
    reads("columns.Ziel = 'to_site'", file, &["a R1+1 gate-1"]);
    assert_eq!(reads("ignore = ['ziel']", file, &["a R1+1"]), [""; 0]);
    refuses(
        "",
        "id,site,to_site,via\na,R1,gate,NULL\nb,R1,gate,-\nc,R1,gate,BELT\n",
        &["via: has places"],
    );
    refuses(
        "words.site.Rampe = 'gate'",
        "id,site,Ziel\na,R1,Rampe\n",
        &["Ziel: has places"],
    );
    refuses(
        "",
        "id,x,y,dest x,dest y\na,0.5,0.5,2.5,0.5\n",
        &["dest x: seems to have places"],
    );
    refuses(
        "",
        "id,site,destination\na,0,3\n",
        &["destination: seems to have places"],
    );
    for (x, y) in [("x_end", "y_end"), ("X2", "Y2"), ("Ziel-X [m]", "Ziel-Y [m]")] {
        let file = format!("id,x,y,{x},{y},load\na,0.5,0.5,2.5,0.5,1\n");
        refuses("", &file, &["seems to have places with", "to_x and to_y"]);
    }
    // The map has a cell with the number 2, and no town.
    reads("", "id,site,pieces,destination\na,R1,2,Graz\n", &["a R1"]);
    let [_, bad, _] = read_with(
        Reader::new(&settings("").unwrap().lists, None),
        b"id,site,Destination\na,R1,gate\n",
    );
    assert!(
        bad[0].starts_with("line 1: Destination: seems to have places"),
        "{bad:?}"
    );
}

#[test]
fn a_word_for_nothing_is_no_name_unless_the_fleet_has_it() {
    for word in ["NULL", "None", "n/a", "N/A", "#N/A", "-"] {
        let file = format!("id,site,robot,after,team\na,R1,{word},{word},{word}\n");
        let remarks = reads("", &file, &["a R1"]);
        assert!(
            remarks.len() == 3 && remarks.iter().all(|remark| remark.contains(word)),
            "{remarks:?}"
        );
        refuses(
            "",
            &format!("id,site\n{word},R1\n"),
            &["line 2: id: ", "is no name"],
        );
    }
    reads(
        "",
        r#"{"id":"a","stops":[{"site":"R1"}],"robot":"None","after":["b","NULL"]}"#,
        &["a R1 [b]"],
    );
    let site = settings("").unwrap();
    let reader = Reader::new(&site.lists, None).asking(&|name| name == "None", &|name| name == "NULL");
    let [good, ..] = read_with(reader, b"id,site,robot,after\na,R1,None,None\nb,R1,NULL,NULL\n");
    assert_eq!(good, ["a R1 None", "b R1 [NULL]"]);
    let file = "id,site,due,needs\na,R1,,NULL\n";
    assert!(reads("", file, &["a R1"])[0].starts_with("needs: 'NULL' was read as a name"));
    assert_eq!(
        reads("empty = ['null']", file.replace(",,", ",NULL,"), &["a R1"]),
        [""; 0]
    );
}

#[test]
fn a_first_column_that_numbers_the_rows_is_left_out_in_one_line() {
    let remarks = reads(
        "",
        ",id,site,to_site\n0,a,R1,gate\n1,b,R2,belt\n",
        &["a R1 gate", "b R2 belt"],
    );
    assert_eq!(remarks, ["column 1 has no name, and numbers the rows: left out"]);
    refuses("", ",id,site\nvoid,a,R1\n", &["line 2: has 'void' in column 1"]);
}

#[test]
fn own_words_are_read_however_the_file_was_saved() {
    let rows = [
        ["Auftrag Nr", "Von", "Nach", "Eile", "Stück"],
        ["LG/AUS/7", "R1", "Rampe", "Sofort", "2"],
        ["#88", "R2", "belt", "üblich", "1"],
    ];
    for (turn, separator) in [",", ";", "\t", "|", " ; "].into_iter().enumerate() {
        let line = |mut row: [&str; 5]| {
            row.rotate_left(turn);
            row.join(separator) + "\r\n"
        };
        let text = rows.map(line).concat();
        let latin = text.chars().map(|letter| u8::try_from(letter).unwrap()).collect();
        let wide = format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        for bytes in [text.clone().into_bytes(), latin, wide] {
            reads(
                OWN_WORDS,
                bytes,
                &["LG/AUS/7 R1+2 gate-2 critical", "#88 R2+1 belt-1"],
            );
        }
    }
}

#[test]
fn without_its_words_a_site_gets_one_message_that_says_how() {
    let how = ["line 1: ", "[lists] columns = {", "words.priority"];
    refuses("", "Auftrag Nr,Von,Nach\n1,R1,gate\n2,R2,gate\n", &how);
    refuses(
        "",
        "Auftrag Nr,Von,priority\n1,R1,Sofort\n2,R2,Sofort\n",
        &[how[1], "'Auftrag Nr', 'Von'"],
    );
    refuses(
        OWN_WORDS,
        "Von,Eile\nR1,Bald\n",
        &["line 2: priority: ", "words.priority"],
    );
    refuses(OWN_WORDS, "Auftag Nr,Von\n1,R1\n", &["'auftrag_nr' is meant"]);
    refuses(
        OWN_WORDS,
        "ID,Auftrag Nr,Von\n1,2,R1\n",
        &["'ID' is the column id too"],
    );
}

#[test]
fn a_declared_heading_keeps_its_unit() {
    let lists = "columns = { 'Ost (mm)' = 'x', Nord = 'y (cm)', Dauer = 'service' }";
    let (site, today) = (settings(lists).unwrap(), Calendar::today(TimeZone::UTC));
    let file = b"Ost (mm),Nord,Dauer [min]\n1500,50,2\n";
    let found =
        Reader::new(&site.lists, None).read(file, None, &mut NewIds::random(), &today, &mut |_| Ok(()));
    let stop = &found.good[0].1.stops()[0];
    assert_eq!(
        (stop.place, stop.service.as_secs()),
        (fleet_core::Place::at(1.5, 0.5), 120)
    );
}

#[test]
fn a_wrong_declaration_is_refused_with_the_settings() {
    for (lists, start) in [
        (
            "columns.Von = 'from'",
            "lists.columns.\"Von\": 'from' is no column",
        ),
        (
            "columns = { Von = 'site', VON = 'to_site' }",
            "lists.columns.\"Von\": has two meanings",
        ),
        (
            "columns.Von = 'site'\nignore = ['von']",
            "lists.ignore[0]: has two meanings",
        ),
        ("words.Eile.Sofort = 'high'", "lists.words.Eile: is no column"),
        (
            "words.priority = { A = 'high', a = 'low' }",
            "lists.words.priority.\"a\": has two meanings",
        ),
    ] {
        let error = settings(lists).unwrap_err();
        assert!(error.starts_with(start), "{error}");
    }
}

#[test]
fn the_rows_of_an_order_can_be_the_stops_of_a_task() {
    let file = "id,site\n7,R1\n7,R2\n8,R2\n7,gate\n8,belt\n";
    assert!(read("", file)[1][0].contains(r#"[lists] rows = "stops""#));
    let remarks = reads(STOPS, file, &["7 R1 R2 gate", "8 R2 belt"]);
    assert_eq!(remarks, ["5 rows were read as the stops of 2 tasks"]);
    reads(
        STOPS,
        "id,stop,site,load\n7,10,gate,-1\n7,9,R1,1\n",
        &["7 R1+1 gate-1"],
    );
    let picks = "id,site,to_site,load,priority,note\n7,R1,gate,0.1,,nuts\n7,R2,gate,0.2,high,bolts\n7,R1,belt,1,High,\n";
    reads(
        STOPS,
        picks,
        &["7 R1+0.1 R2+0.2 gate-0.3 R1+1 belt-1 high nuts; bolts"],
    );
}

#[test]
fn no_task_is_made_of_a_part_of_its_rows() {
    for (file, error) in [
        ("id,site\n7,R1\n7,R9\n", "line 3: site: the map has no place 'R9'"),
        ("id,site,to_site\n7,R1,gate\n7,R2,R9\n", "line 3: to_site: "),
        ("id,site,load\n7,R1,1\n7,R2,many\n", "line 3: load: "),
        ("id,site\n7,R1\n7,R2,gate\n", "line 3: has 3 values"),
        ("id,site\n7,R1\n,R2\n", "line 3: id: is missing"),
        ("order,site\n7,R1\n7,R2\n", "line 1: id: no column has it"),
        (
            "id,site,robot\n7,R1,ada\n7,R2,bob\n",
            "line 3: robot: is \"ada\" in line 2",
        ),
        (
            "id,site,to_site,load\n7,R1,,1\n7,R2,gate,1\n",
            "line 2: load: is put down nowhere",
        ),
        ("id,site,stop\n7,R1,1\n7,R2,\n", "line 3: stop: "),
    ] {
        refuses(STOPS, file, &[error]);
    }
}

#[test]
fn an_order_number_names_a_task_but_no_robot() {
    for number in ["WH/OUT/00012", "#1003", "4711:10"] {
        let id = names::task_id(number).unwrap();
        // Ids are parts of keys and of paths.
        assert_eq!(names::task(id), id.to_string());
        assert_eq!(
            names::readable(&format!("{id} is done")),
            format!("{number} is done")
        );
        assert!(names::id(number).is_err());
    }
    for name in ["1003", "shelf-7", "WMS-2026-12-26-000417"] {
        assert_eq!(
            names::task_id(name).unwrap().uuid().as_u128(),
            names::id(name).unwrap()
        );
    }
    reads("", "id,site,after\n#2,R1,#1\n#1,R2,\n", &["#1 R2", "#2 R1 [#1]"]);
}
