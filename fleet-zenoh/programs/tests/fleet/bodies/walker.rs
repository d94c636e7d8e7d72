//! A body in Python that only takes velocities.

use super::python;
use crate::effort::is_left_to_long_run;
use crate::processes::{err, out, program};

#[test]
fn a_body_that_drifts_and_has_no_motion_code_passes_check_body() {
    if is_left_to_long_run() {
        return;
    }
    let Some(body) = python("tests/bodies/walker.py") else {
        return;
    };
    let mut check = program("robot");
    check.args("check-body --stopping 2 --speed 1 --distance 8 --noise 0.1 --".split(' '));
    check.arg(body.get_program()).args(body.get_args());
    check.envs(body.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let output = check.output().unwrap();
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
}
