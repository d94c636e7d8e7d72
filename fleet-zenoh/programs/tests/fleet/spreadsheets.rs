//! Spreadsheets are read as they are shown, within limits, and their text stays text.

use std::fs;
use std::io::{Cursor, Write};
use std::path::Path;
use std::process::{Command, Output};

use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::processes::{err, folder, out, outside_of_fleets, path, program};

/// The formats of the styles 1, 2 and so on.
const FORMATS: [&str; 6] = [
    "[h]:mm:ss",
    "mm:ss",
    "yyyy-mm-dd hh:mm",
    "yyyy-mm-dd",
    "0%",
    "0 &quot;min&quot;",
];
/// The style after those has the second font.
const FONTS: &str = "<fonts><font><strike val='0'/></font><font><strike/></font></fonts>";
/// 2030-05-01T00:00:00Z.
const MAY: f64 = 1_903_824_000.0;

fn zip(parts: &[(String, String)]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, xml) in parts {
        zip.start_file(name, SimpleFileOptions::default()).unwrap();
        zip.write_all(xml.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

/// An `.xlsx` file. Each sheet has its attributes and its content; `calculation` has the attributes of `calcPr`.
fn workbook(sheets: &[(&str, &str)], calculation: &str) -> Vec<u8> {
    let (mut parts, [mut list, mut links, mut formats, mut styles]) =
        (Vec::new(), [const { String::new() }; 4]);
    for (k, (attributes, content)) in sheets.iter().enumerate() {
        list += &format!("<sheet {attributes} r:id='s{k}'/>");
        links += &format!("<Relationship Id='s{k}' Target='worksheets/{k}.xml'/>");
        parts.push((
            format!("xl/worksheets/{k}.xml"),
            format!("<worksheet>{content}</worksheet>"),
        ));
    }
    for (id, code) in (164..).zip(FORMATS) {
        formats += &format!("<numFmt numFmtId='{id}' formatCode='{code}'/>");
        styles += &format!("<xf numFmtId='{id}'/>");
    }
    let shared = [
        (
            "workbook.xml",
            format!("<workbook><sheets>{list}</sheets><calcPr {calculation}/></workbook>"),
        ),
        (
            "_rels/workbook.xml.rels",
            format!("<Relationships>{links}</Relationships>"),
        ),
        (
            "styles.xml",
            format!(
                "<styleSheet><numFmts>{formats}</numFmts>{FONTS}<cellXfs><xf/>{styles}<xf fontId='1'/></cellXfs></styleSheet>"
            ),
        ),
        (
            "sharedStrings.xml",
            format!("<sst><si><t>{}</t></si></sst>", "long ".repeat(6_000)),
        ),
    ];
    parts.extend(shared.map(|(name, xml)| (format!("xl/{name}"), xml)));
    zip(&parts)
}

fn xlsx(content: &str) -> Vec<u8> {
    workbook(&[("name='tasks'", content)], "")
}

/// The rows of a sheet, with `|` between their cells. A cell is a number, a text, or its own XML.
fn rows(lines: &[&str]) -> String {
    let cell = |cell: &str| match cell {
        _ if cell.starts_with('<') => cell.to_owned(),
        _ if cell.parse::<f64>().is_ok() => format!("<c><v>{cell}</v></c>"),
        _ => format!("<c t='inlineStr'><is><t>{cell}</t></is></c>"),
    };
    let row = |line: &&str| ["<row>", &line.split('|').map(cell).collect::<String>(), "</row>"].concat();
    lines.iter().map(row).collect()
}

/// An `.ods` file with these tables. The style `off` hides one.
fn ods(tables: &str) -> Vec<u8> {
    let style = "<style:style style:name='off'><style:table-properties table:display='false'/></style:style>";
    zip(&[(
        "content.xml".into(),
        format!("<office:document-content>{style}{tables}</office:document-content>"),
    )])
}

fn ods_row(attributes: &str, line: &str) -> String {
    let cell = |cell: &str| match cell.starts_with('<') {
        true => cell.to_owned(),
        false => format!("<table:table-cell><text:p>{cell}</text:p></table:table-cell>"),
    };
    let cells: String = line.split('|').map(cell).collect();
    format!("<table:table-row {attributes}>{cells}</table:table-row>")
}

/// Runs `submit --dry-run` on a file. Linux gives it 600 MB of memory.
fn dry_run(bytes: &[u8], flags: &[&str]) -> Output {
    let file = folder(&format!("spreadsheet-{:?}", std::thread::current().id())).join("tasks");
    fs::write(&file, bytes).unwrap();
    let mut command = program("fleetctl");
    if cfg!(target_os = "linux") {
        command = outside_of_fleets(Command::new("sh"));
        command.args(["-c", "ulimit -v 600000 && exec \"$@\"", "sh", path("fleetctl")]);
    }
    command.args(["submit", "--dry-run", "--zone", "UTC"]).args(flags);
    command.arg(file).output().unwrap()
}

/// Checks what each task has at the JSON `pointer`, and that the remarks say these things.
#[track_caller]
fn reads(bytes: &[u8], pointer: &str, values: Value, remarks: &[&str]) {
    let output = dry_run(bytes, &["--json"]);
    assert!(output.status.success(), "{}", err(&output));
    let tasks: Vec<Value> = serde_json::from_str(&out(&output)).unwrap();
    let read = tasks.iter().map(|task| task.pointer(pointer).cloned());
    assert_eq!(read.collect::<Value>(), values);
    assert!(
        remarks.iter().all(|remark| err(&output).contains(remark)),
        "{}",
        err(&output)
    );
    assert_eq!(remarks.is_empty(), err(&output).is_empty(), "{}", err(&output));
}

#[track_caller]
fn refuses(bytes: &[u8], cause: &str) {
    let output = dry_run(bytes, &[]);
    assert_eq!(output.status.code(), Some(2), "{}", err(&output));
    assert!(err(&output).contains(cause), "{}", err(&output));
}

/// A sheet with one task, which has `cell` in D2.
fn with(column: &str, cell: &str) -> String {
    rows(&[&format!("id|x|y|{column}"), &format!("a|1|2|{cell}")])
}

#[test]
fn a_cell_means_what_its_format_shows() {
    let styled =
        |column, style: u8, value: f64| xlsx(&with(column, &format!("<c s='{style}'><v>{value}</v></c>")));
    for (style, value) in [(1, 5.0 / 1440.0), (2, 5.0 / 1440.0), (6, 5.0)] {
        reads(
            &styled("service", style, value),
            "/stops/0/service",
            json!([300.0]),
            &[],
        );
    }
    reads(
        &styled("service", 1, 1.5),
        "/stops/0/service",
        json!([129_600.0]),
        &[],
    );
    reads(&styled("due", 3, 47_604.0), "/due", json!([MAY]), &["UTC"]);
    refuses(&styled("due", 4, 47_604.0), "is a day: add the time");
    refuses(&styled("load", 5, 0.5), "load: must be a number, but is '50%'");
    refuses(
        &xlsx(&with("robot", "<c t='e'><v>#REF!</v></c>")),
        "robot: the cell D2 shows the error #REF!",
    );
}

#[test]
fn what_can_mean_one_thing_is_read_and_else_both_meanings_are_named() {
    let commas = xlsx(&rows(&["id|x|y", "a|1,5|2,25", "b|1.125|0"]));
    reads(
        &commas,
        "/stops/0",
        json!([{"x": 1.5, "y": 2.25}, {"x": 1.125, "y": 0.0}]),
        &[],
    );
    reads(
        b"id,x,y\na,\"1,204.5\",2\nb,250 mm,2\n",
        "/stops/0/x",
        json!([1204.5, 0.25]),
        &[],
    );
    reads(b"id,x,y,needs\na,1,2,Lift.\n", "/needs", json!([["lift"]]), &[]);
    let dates = b"id,x,y,due\na,1,2,21/05/2030 14:00\nb,1,2,21 May 2030 14:00\n";
    let due = MAY + 20.0 * 86_400.0 + 14.0 * 3600.0;
    reads(dates, "/due", json!([due, due]), &["UTC"]);
    reads(
        b"id,x,y,load\na,1,2,5 kg\n",
        "/stops/0/load",
        json!([[5.0]]),
        &["loads are in 'kg'"],
    );
    refuses(
        b"id,x,y,load\na,1,2,5 kg\nb,1,2,1 t\n",
        "line 3: load: must be a number",
    );
    refuses(
        b"id,x,y,due\na,1,2,01/05/2030 14:00\n",
        "2030-01-05 or 2030-05-01",
    );
    refuses(b"id,x,y\na,\"1,204\",2\n", "can be 1204 or 1.204");
    refuses(b"id,x,y,service\na,1,2,5:00\n", "can be 300 s or 18000 s");
}

#[test]
fn the_other_dates_of_a_table_show_whether_the_day_comes_first() {
    let table = |dates: &[&str]| {
        let rows = dates
            .iter()
            .enumerate()
            .map(|(k, date)| format!("t{k},1,2,{date}\n"));
        format!("id,x,y,due\n{}", String::from_iter(rows)).into_bytes()
    };
    let due = json!([2.0, 14.0].map(|day| MAY + (day - 1.0) * 86_400.0 + 14.0 * 3600.0));
    for (dates, remark) in [
        (["02/05/2030 14:00", "14/05/2030 14:00"], "the day first"),
        (["02-05-2030 14:00", "14-05-2030 14:00"], "the day first"),
        (["5/2/2030 2:00 PM", "5/14/2030 2:00 PM"], "the month first"),
    ] {
        reads(&table(&dates), "/due", due.clone(), &[remark]);
    }
    // These dates contradict each other, or show no order.
    for others in [
        ["14/05/2030 14:00", "05/14/2030 14:00"],
        ["03/05/2030 14:00", "2030-05-14 14:00"],
    ] {
        let dates = ["02/05/2030 14:00", others[0], others[1]];
        refuses(&table(&dates), "2030-02-05 or 2030-05-02");
    }
}

#[test]
fn a_formula_counts_only_with_its_result() {
    let formula = |cell, calculation| workbook(&[("name='tasks'", &with("service", cell))], calculation);
    let (lacks, on_load) = ("the cell D2 has a formula without a result", "fullCalcOnLoad='1'");
    refuses(&formula("<c><f>1+2</f><v/></c>", ""), lacks);
    refuses(&formula("<c t='str'><f>1+2</f></c>", ""), lacks);
    refuses(&formula("<c><f>1+2</f><v>0</v></c>", on_load), lacks);
    let (three, service) = ("<c><f>1+2</f><v>3</v></c>", "/stops/0/service");
    reads(&formula(three, ""), service, json!([3.0]), &[]);
    reads(
        &formula(three, on_load),
        service,
        json!([3.0]),
        &["D2, may be out of date"],
    );
    reads(
        &formula("<c t='str'><f>T(1)</f><v></v></c>", ""),
        service,
        json!([null]),
        &[],
    );
}

/// A sheet with the tasks `a` and `b`, and between them a hidden one.
fn filtered() -> Vec<u8> {
    let hidden = rows(&["off|3|4"]).replace("<row>", "<row hidden='1'>");
    xlsx(&[rows(&["id|x|y", "a|1|2"]), hidden, rows(&["b|5|6"])].concat())
}

#[test]
fn what_is_hidden_is_left_out_and_named() {
    let [old, new, next] = ["old", "new", "next"].map(|id| rows(&["id|x|y", &format!("{id}|1|2")]));
    let sheets = [
        ("name='old' state='hidden'", &*old),
        ("name='new'", &new),
        ("name='next'", &next),
    ];
    let remarks = [
        "the hidden sheet 'old' has a table too",
        "the sheet 'next' has a table too",
    ];
    reads(&workbook(&sheets, ""), "/id", json!(["new"]), &remarks);
    refuses(&workbook(&sheets[..1], ""), "only the hidden sheet 'old'");
    reads(
        &filtered(),
        "/id",
        json!(["a", "b"]),
        &["1 hidden row was left out: line 3"],
    );
    let column = xlsx(&format!(
        "<cols><col min='4' max='9' hidden='1'/></cols>{}",
        with("robot", "r1")
    ));
    reads(
        &column,
        "/robot",
        json!([null]),
        &["the column 'robot' is hidden"],
    );
}

#[test]
fn what_is_struck_through_is_read_with_a_remark() {
    let styled = "<c s='7' t='inlineStr'><is><t>b</t></is></c>|3|4";
    let in_part = "<c t='inlineStr'><is><r><rPr><strike/></rPr><t>c</t></r></is></c>|5|6";
    let table = xlsx(&rows(&["id|x|y", "a|1|2", styled, in_part]));
    reads(
        &table,
        "/id",
        json!(["a", "b", "c"]),
        &["struck-through text in lines 3, 4 was read"],
    );
    let style = "<style:style style:name='s'><style:text-properties style:text-line-through-style='solid'/></style:style>";
    let struck = "<table:table-cell table:style-name='s'><text:p>b</text:p></table:table-cell>|3|4";
    let lines = ["id|x|y", struck, "a|1|2"].map(|line| ods_row("", line)).concat();
    let table = ods(&format!("{style}<table:table>{lines}</table:table>"));
    reads(
        &table,
        "/id",
        json!(["b", "a"]),
        &["struck-through text in line 2 was read"],
    );
}

#[test]
fn a_sheet_may_number_its_rows_but_not_lose_its_places() {
    let numbered = xlsx(&rows(&["|id|x|y", "0|a|1|2", "1|b|3|4"]));
    reads(&numbered, "/id", json!(["a", "b"]), &["column 1 has no name"]);
    let table = rows(&["id|site|to_site", "a|dock|pack"]);
    let hidden = xlsx(&format!("<cols><col min='3' max='3' hidden='1'/></cols>{table}"));
    refuses(&hidden, "to_site: seems to have places, such as 'pack'");
}

#[test]
fn a_merged_cell_is_for_all_its_rows() {
    let table = rows(&["id|x|y|robot|note", "a|1|2|r1", "b|3|4|beneath", "c|5|6"]);
    let merged = |area| {
        xlsx(&format!(
            "{table}<mergeCells><mergeCell ref='{area}'/></mergeCells>"
        ))
    };
    reads(&merged("D2:D3"), "/robot", json!(["r1", "r1", null]), &[]);
    reads(&merged("D2:D1048576"), "/robot", json!(["r1", "r1", "r1"]), &[]);
    refuses(
        &merged("D2:E2"),
        "note: the cell D2 is merged over several columns",
    );
}

#[test]
fn an_ods_file_is_read_by_the_same_rules() {
    let head = ods_row("", "id|x|y|robot|service|due");
    let first = "a|1|2|<table:table-cell table:number-rows-spanned='3'><text:p>r1</text:p>\
        <office:annotation><text:p>ask first</text:p></office:annotation></table:table-cell>\
        |<table:table-cell office:value-type='time' office:time-value='PT00H05M00S'/>\
        |<table:table-cell office:value-type='date' office:date-value='2030-05-01'><text:p>1.5.30 00:00</text:p></table:table-cell>";
    let file = ods(&format!(
        "<table:table table:name='old' table:style-name='off'>{head}</table:table><table:table>{head}{}{}{}{}</table:table>",
        ods_row("", first),
        ods_row("table:visibility='filter'", "off|3|4"),
        ods_row("", "b|5|6"),
        ods_row(
            "table:number-rows-repeated='1000000'",
            "<table:table-cell table:number-columns-repeated='16384'/>"
        ),
    ));
    let remarks = ["hidden sheet 'old'", "1 hidden row"];
    reads(&file, "/robot", json!(["r1", "r1"]), &remarks);
    reads(&file, "/stops/0/service", json!([300.0, null]), &remarks);
    reads(&file, "/due", json!([MAY, null]), &remarks);
    let with = |line: &str| ods(&format!("<table:table>{head}{}</table:table>", ods_row("", line)));
    for result in ["", "office:value-type='float' office:value='0'"] {
        let formula = format!("a|1|2|<table:table-cell table:formula='of:=1' {result}/>");
        refuses(&with(&formula), "D2 has a formula without");
    }
    let rounded = "a|<table:table-cell office:value-type='float' office:value='1.25'><text:p>1.3 m</text:p></table:table-cell>|2";
    reads(&with(rounded), "/stops/0/x", json!([1.25]), &[]);
}

#[test]
fn a_unit_that_only_some_coordinates_have_is_refused() {
    refuses(
        b"id,x (mm),y (mm),to_x,to_y\na,1000,2000,3000,4000\n",
        "can be in m or in mm",
    );
    let named = b"id,x (mm),y (mm),to_x (m),to_y (m)\na,1500,2000,3.5,4\n";
    reads(named, "/stops/1/x", json!([3.5]), &[]);
}

#[test]
fn an_xls_file_says_what_it_does_not_tell() {
    let file = fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/inputs/tasks.xls")).unwrap();
    let remarks = ["hidden sheet 'old'", "hidden rows and columns are read too"];
    reads(&file, "/robot", json!(["r1", "r1"]), &remarks);
    reads(&file, "/stops/0/service", json!([300.0, null]), &remarks);
}

#[test]
fn memory_follows_the_filled_cells() {
    let far = |text| format!("<row r='1048576'><c r='XFD1048576' t='str'><v>{text}</v></c></row>");
    let sheets = [
        ("name='tasks'", &*(with("note", "") + &far(" "))),
        ("name='other'", &(rows(&["1"]) + &far("stray"))),
    ];
    reads(&workbook(&sheets, ""), "/id", json!(["a"]), &["sheet 'tasks'"]);
}

#[test]
fn a_file_beyond_the_limits_is_refused() {
    let table = |rows, cells| {
        let cell = format!(
            "<table:table-cell table:number-columns-repeated='{cells}'><text:p>1</text:p></table:table-cell>"
        );
        let below = ods_row(&format!("table:number-rows-repeated='{rows}'"), &cell);
        ods(&format!(
            "<table:table>{}{below}</table:table>",
            ods_row("", "x|y")
        ))
    };
    refuses(&table(1_000_000, 16_384), "more than 1000000 filled cells");
    refuses(&table(100_001, 2), "more than 100000 rows");
    refuses(
        &xlsx(&"<row><c t='s'><v>0</v></c></row>".repeat(50_000)),
        "more than 64 MiB of text",
    );
    refuses(&xlsx(&" ".repeat(129 << 20)), "more than 128 MiB when unpacked");
    refuses(&xlsx(&"<a>".repeat(1_000)), "nested too deeply");
}

#[test]
fn a_dry_run_shows_every_field() {
    let table = "id,x,y,service,action,parameters,to_x,to_y,load,assurance,on_loss,alone\n\
        a,1,2,0:05:00,pick,item=box-7,3,4,2.5,best-effort,ask,retreat\n";
    let shown = out(&dry_run(table.as_bytes(), &[]));
    let words = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(
        shown.lines().take(2).map(words).collect::<Vec<_>>(),
        [
            "TASK STOPS SERVICE LOAD PARAMETERS PRIORITY ASSURANCE ON_LOSS ALONE",
            "a (1.0, 2.0):pick (3.0, 4.0) 300 s | - 2.5 | -2.5 item=box-7 | - normal best-effort ask retreat"
        ]
    );
}

#[test]
fn rounds_say_how_their_files_and_patterns_were_read() {
    let folder = folder("spreadsheet-rounds");
    fs::write(folder.join("tasks.xlsx"), filtered()).unwrap();
    let rounds = |when: &str| {
        let settings = format!("zone = 'UTC'\n[[round]]\nname = 'r'\nwhen = '{when}'\ntasks = 'tasks.xlsx'");
        fs::write(folder.join("fleet.toml"), settings).unwrap();
        let args = ["--config", "fleet.toml", "rounds", "--next", "5"];
        program("fleetctl")
            .current_dir(&folder)
            .args(args)
            .output()
            .unwrap()
    };
    let night = rounds("0 22-2 * * *");
    assert!(
        err(&night).contains("tasks.xlsx: 1 hidden row"),
        "{}",
        err(&night)
    );
    for hour in ["22", "23", "00", "01", "02"] {
        assert!(out(&night).contains(&format!(" {hour}:00:00")), "{}", out(&night));
    }
    assert!(err(&rounds("*/90 * * * *")).contains("round[0].when: has the step 90"));
}

#[test]
fn no_control_character_of_a_file_reaches_the_terminal() {
    const CODES: &str = "red\u{1b}[31m\u{9b}2J\u{7}\u{202e}";
    let check = |output: Output| {
        let printed = out(&output) + &err(&output);
        let is_obeyed = |c: char| c == '\u{202e}' || (c.is_control() && c != '\n');
        assert!(
            printed.contains("red") && !printed.contains(is_obeyed),
            "{printed:?}"
        );
    };
    let note = format!("id,x,y,note\na,1,2,{CODES}\n");
    for table in [
        &note,
        &format!("id,x,y\na,{CODES},2\n"),
        &format!("id,x,y,{CODES}\na,1,2,3\n"),
    ] {
        check(dry_run(table.as_bytes(), &[]));
        check(dry_run(table.as_bytes(), &["--json"]));
    }
    reads(note.as_bytes(), "/note", json!([CODES]), &[]);

    let folder = folder("control-characters");
    let name = json!(CODES).to_string();
    let scenario = format!(
        "name = {name}\n[open_floor]\nwidth = 9.0\nheight = 9.0\n[[robots]]\nname = 'r'\n[[tasks]]\nname = 't'\ncount = 1\n"
    );
    let tour = format!(
        "NAME : {CODES}\nTYPE : TSP\nDIMENSION : 2\nEDGE_WEIGHT_TYPE : EUC_2D\nNODE_COORD_SECTION\n1 0 0\n2 3 4\nEOF\n"
    );
    let (simulate, solve) = (env!("CARGO_BIN_EXE_simulate"), env!("CARGO_BIN_EXE_solve"));
    for (program, flags, file, text) in [
        (simulate, "--no-report", "scenario.toml", &scenario),
        (simulate, "--no-report --json", "scenario.toml", &scenario),
        (solve, "--rounds 1", &format!("{CODES}.tsp"), &tour),
        (
            path("orchestrator"),
            "--config",
            "fleet.toml",
            &format!("{name} = 1"),
        ),
    ] {
        fs::write(folder.join(file), text).unwrap();
        let mut command = outside_of_fleets(Command::new(program));
        check(
            command
                .current_dir(&folder)
                .args(flags.split(' '))
                .arg(file)
                .output()
                .unwrap(),
        );
    }
}
