//! The data of a fleet in which `r4` has taken the place of the witness `r1`. `record.py` has recorded it.

use super::Site;
use crate::processes::copy;
use crate::recorded::{answered, recorded};

const WITNESSES: &str = "89a0a581/witnesses";

#[test]
fn robots_go_by_the_witnesses_that_they_had_stored() {
    let site = Site::new("recorded-witnesses", 4, false, "");
    copy(&recorded(WITNESSES).join("data"), &site.folder.join("data"));
    // These two are a majority of the stored witnesses, but not of those in the settings.
    let _robots = [3, 4].map(|k| site.start_robot(k));
    let _laptop = site.start_laptop(&[]);
    let then = answered(WITNESSES, "status");
    site.until_status("it has the task and the halt", |status| {
        status["tasks"]["open"] == 1 && status["halts"] == then["halts"]
    });

    site.ctl(&["resume", "--all"], "");
    site.ctl(&["submit"], r#"{"id": "new", "stops": [{"x": 2, "y": 2}]}"#);
    site.until_status("a new task is done", |status| status["tasks"]["done"] == 1);
}
