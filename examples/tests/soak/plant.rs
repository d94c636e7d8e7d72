//! Mistakes that are put back: found where they can be, refused with advice where they cannot.

use crate::program::{folder, run};

#[cfg(not(all(feature = "planted", debug_assertions)))]
#[test]
fn a_build_without_mistakes_says_how_to_get_one_with_them() {
    let ended = run("soak", &folder("no-plant"), &["--plant", "no-fencing"]);
    assert_eq!((ended.code, ended.out.as_str()), (Some(2), ""));
    let advice = "cargo run --example soak --features planted -- --plant no-fencing";
    assert!(ended.err.contains(advice), "{}", ended.err);
    crate::left_out::say("the test of a build with mistakes, which `.ci/release planted` runs");
}

#[cfg(all(feature = "planted", debug_assertions))]
#[test]
fn a_mistake_is_found_made_smaller_and_replayed() {
    find_shrink_and_replay("grant-without-majority", "");
}

#[cfg(all(feature = "planted", debug_assertions))]
#[test]
fn storms_of_each_part_are_made_smaller_too() {
    find_shrink_and_replay("late-copy-wins", "--of settings");
    find_shrink_and_replay("update-at-work", "--of updates");
    find_shrink_and_replay("missing-conflict", "--of traffic --robots 4 --tasks 6");
    find_shrink_and_replay("base-beyond-grant", "--of vehicles --robots 3 --tasks 6");
}

#[cfg(all(feature = "planted", debug_assertions))]
fn find_shrink_and_replay(bug: &str, storms: &str) {
    use serde_json::Value;

    let folder = folder(bug);
    let told = |arguments: &[&str]| {
        let ended = run("soak", &folder, &[arguments, &["--json"]].concat());
        assert_eq!((ended.code, ended.err.as_str()), (Some(1), ""), "{arguments:?}");
        serde_json::from_str::<Value>(&ended.out).expect("JSON")
    };
    // Some failures hang on which messages are lost, and each part that is left out changes that. So the search goes on
    // until a failure loses most of its parts.
    let mut from = 0;
    let shrunk = (0..20).find_map(|_| {
        let options = format!("--plant {bug} --stop-at-failure --from {from} {storms}");
        let found = told(&Vec::from_iter(options.split_whitespace()));
        assert_eq!(found["plant"], bug);
        from = found["failures"][0]["seed"].as_u64().expect("a seed") + 1;
        let count = |parts: &str| found["smaller"][0][parts].as_array().map_or(0, Vec::len);
        let (left, left_out) = (count("parts"), count("left_out"));
        (0 < left && left < left_out).then_some(found)
    });
    let found = shrunk.expect("one of 20 failures needs less than half of its parts");
    let (failure, smaller) = (&found["failures"][0], &found["smaller"][0]);
    for told_so in [failure, smaller] {
        let command = told_so["replay"].as_str().expect("a command");
        let (cargo, options) = command.split_once(" -- ").expect("its options");
        assert_eq!(cargo, "cargo run --example soak --features planted");
        let again = told(&Vec::from_iter(options.split(' ').chain(["--no-shrink"])));
        let again = &again["failures"][0];
        for same in ["seed", "promise", "at", "what"] {
            assert_eq!(again[same], told_so[same], "{command}");
        }
    }
}
