//! Actions, headings and long names in the formats that people write.

use fleet_core::{Action, Task};
use fleet_site::tasks::{self, Format, parse};
use serde_json::json;

fn read(text: &str, format: Format) -> Result<Task, String> {
    match parse(text, format) {
        (_, bad) if !bad.is_empty() => Err(bad[0].wrong.to_string()),
        (mut good, _) => Ok(good.remove(0).1),
    }
}

#[test]
fn json_and_tables_give_the_same_actions_and_they_are_written_as_they_are_read() {
    let parameters = json!({ "item": "007", "lot": "12E3", "count": 3, "force": 2.5, "gently": true });
    let first = json!({ "x": 1, "y": 2, "action": "pick", "parameters": parameters });
    let second = json!({ "x": 3, "y": 4, "action": "7", "parameters": { "shelf": "a;b" } });
    let task = read(
        &json!({ "id": "a", "stops": [first, second] }).to_string(),
        Format::Json,
    )
    .unwrap();
    assert_eq!(
        task.action(0).map(Action::to_string).as_deref(),
        Some("pick count=3; force=2.5; gently=true; item=007; lot=12E3")
    );
    let table = "id,x,y,action,parameters,to_x,to_y,to_action,to_parameters\n\
        a,1,2,pick,item=007; lot=12E3;count = 3; force=2.5; gently=true,3,4,7,\"{\"\"shelf\"\": \"\"a;b\"\"}\"\n";
    assert_eq!(read(table, Format::Csv).as_ref(), Ok(&task));
    let written = tasks::json(&task);
    assert_eq!(
        (&written["stops"][0]["parameters"], written.get("needs")),
        (&parameters, None)
    );
    assert_eq!(tasks::task(&written), Ok(task));
}

#[test]
fn a_wrong_action_is_named_by_its_field() {
    for (stop, start) in [
        (
            r#""action":"Pick it""#,
            "stops[0].action: may hold only lower-case",
        ),
        (r#""action":{"name":"pick"}"#, "stops[0].action: must be a text"),
        (r#""parameters":{"a":1}"#, "stops[0].action: is missing"),
        (
            r#""action":"a","parameters":[1]"#,
            "stops[0].parameters: must be an object",
        ),
        (
            r#""action":"a","parameters":{"b":[1]}"#,
            "stops[0].parameters.b: must be a text, a number",
        ),
        (
            r#""action":"a","parameters":{"b":18446744073709551615}"#,
            "stops[0].parameters.b: is too large",
        ),
        (
            r#""action":"a","parameters":{"b c":1}"#,
            "stops[0].parameters: each key",
        ),
        (
            r#""action":"a","parameters":"box""#,
            "stops[0].parameters: must be like",
        ),
        (
            r#""action":"a","parameters":"b=1; b=2""#,
            "stops[0].parameters: has \"b\" twice",
        ),
    ] {
        let error = read(
            &format!(r#"{{"id":"a","stops":[{{"x":0,"y":0,{stop}}}]}}"#),
            Format::Json,
        )
        .unwrap_err();
        assert!(error.starts_with(start), "{stop}: {error}");
    }
    let table = |action| {
        read(
            &format!("id,x,y,to_x,to_y,to_action\na,0,0,1,1,{action}\n"),
            Format::Csv,
        )
    };
    // Spreadsheets add the capital.
    assert_eq!(table("Drop").unwrap(), table("drop").unwrap());
    let second = table("drop/lift").unwrap_err();
    assert!(second.starts_with("to_action: "), "{second}");
    let need = read("x,y,needs\n0,0,robot.action.pick\n", Format::Csv).unwrap_err();
    assert!(need.starts_with("needs: cannot name the action pick"), "{need}");
}

#[test]
fn a_task_has_its_name_whether_or_not_its_id_can_hold_it() {
    let name = |id: &str| {
        let task = read(&format!("id,x,y\n{id},0,0\n"), Format::Csv).unwrap();
        task.name().map(str::to_owned)
    };
    assert_eq!(name("order-1234567890").as_deref(), Some("order-1234567890"));
    assert_eq!(name("order-123456789").as_deref(), Some("order-123456789"));
    assert_eq!(name("01234567-89ab-cdef-0123-456789abcdef"), None);
}

#[test]
fn a_heading_is_read_in_radians_and_written_again() {
    let stops = json!([{ "x": 1, "y": 2, "heading": 0 }, { "x": 3, "y": 4, "heading": -1.57 }]);
    let task = read(&json!({ "id": "a", "stops": stops }).to_string(), Format::Json).unwrap();
    assert_eq!([task.heading(0), task.heading(1)], [Some(0.0), Some(-1.57)]);
    let table = |cell| {
        read(
            &format!("id,x,y,heading,to_x,to_y,to_heading\na,1,2,0,3,4,{cell}\n"),
            Format::Csv,
        )
    };
    assert_eq!(table("-1.57").as_ref(), Ok(&task));
    assert_eq!(tasks::task(&tasks::json(&task)), Ok(task));
    assert_eq!(table("").unwrap().heading(1), None);
    for cell in ["90", "2 m", "north"] {
        let error = table(cell).unwrap_err();
        assert!(error.starts_with("to_heading: must be"), "{error}");
    }
}
