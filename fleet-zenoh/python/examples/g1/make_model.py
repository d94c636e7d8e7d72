"""Makes a folder with `g1.xml` and `policy.npz` from a checkout of github.com/unitreerobotics/unitree_rl_gym."""

import argparse
import hashlib
import shutil
import zipfile
from pathlib import Path
from xml.etree import ElementTree

import numpy as np  # type: ignore[import-not-found, unused-ignore]

MODEL, POLICY = "resources/robots/g1_description/g1_12dof.xml", "deploy/pre_train/g1/motion.pt"
# That file is a zip of raw arrays, so it needs neither PyTorch nor pickle. Their order is known for this one.
SHA256 = "cf668f75b90d1abf73d2b87612a6e76bccc61ff7e083b63582d3f6aaa3c1759d"
DENSE = {"w1": [32, 64], "b1": [32], "w2": [12, 32], "b2": [12]}
LSTM = {"lstm_w_ih": [256, 47], "lstm_w_hh": [256, 64], "lstm_b_ih": [256], "lstm_b_hh": [256]}
GAINS = [(100, 2), (100, 2), (100, 2), (150, 4), (40, 2), (40, 2)] * 2  # of deploy/deploy_mujoco/configs/g1.yaml
ARMS = [(0.04, f"0 {y} .1 {x} {y} {z}") for y in (-0.15, 0.15) for x, z in ((0, 0.29), (0.3, 0.1))]
CAPSULES = {  # radius and ends, by the end of a link's name
    "pelvis": [(0.1, "0 0 -.03 0 0 .23"), (0.07, "0 0 .41 0 0 .45"), *ARMS],
    "hip_yaw_link": [(0.05, "0 0 .1 -.08 0 -.17")],
    "knee_link": [(0.04, "0 0 0 0 0 -.25")],
    "ankle_roll_link": [(0.02, "-.03 0 0 .1 0 0")],
}


def simplified(file: Path) -> bytes:
    """Capsules replace the meshes, and position servos the motors. Masses, joints and soles stay."""
    model = ElementTree.parse(file).getroot()
    model[:] = [part for part in model if part.tag not in ("asset", "statistic")]
    for body in list(model.iter("body")):
        body[:] = [part for part in body if part.get("type") not in ("mesh", "cylinder")]
        for radius, ends in next((parts for end, parts in CAPSULES.items() if body.attrib["name"].endswith(end)), []):
            ElementTree.SubElement(body, "geom", type="capsule", size=str(radius), fromto=ends)
    for motor, (stiffness, damping) in zip(model.findall("actuator/motor"), GAINS):
        motor.tag = "position"
        motor.attrib.update(kp=str(stiffness), kv=str(damping))
    return ElementTree.tostring(model)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("folder", type=Path)
    given = parser.parse_args()
    policy = given.checkout / POLICY
    if not policy.is_file() or hashlib.sha256(policy.read_bytes()).hexdigest() != SHA256:
        parser.error(f"{policy} is missing, or is another policy: check out commit 276801e4")
    given.folder.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(policy) as files:
        shapes = enumerate({**DENSE, **LSTM}.items(), 2)
        arrays = {name: np.frombuffer(files.read(f"policy_lstm_1/data/{k}"), "<f4").reshape(shape) for k, (name, shape) in shapes}
    np.savez(given.folder / "policy.npz", **arrays)  # type: ignore[arg-type, unused-ignore]
    (given.folder / "g1.xml").write_bytes(simplified(given.checkout / MODEL))
    shutil.copyfile(given.checkout / "LICENSE", given.folder / "LICENSE")


if __name__ == "__main__":
    main()
