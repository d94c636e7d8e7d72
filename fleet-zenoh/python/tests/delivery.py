"""The example robot does a delivery with an installed wheel and its programs. Run this with the interpreter of that wheel."""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import fleet

sys.path.append(str(Path(__file__).resolve().parents[3] / ".ci"))
from ports import free_port

PROGRAMS = Path(sys.executable).parent
TASK = "WMS-2026-12-26-000417"
STOPS = [{"x": 2, "y": 0, "action": "pick", "load": [5]}, {"x": 2, "y": 2, "action": "drop", "load": [-5]}]


def deliver(stack):
    def start(*command, **more):
        process = stack.enter_context(subprocess.Popen(command, env={"PATH": ""}, text=True, **more))
        stack.callback(process.terminate)
        return process

    folder = stack.enter_context(tempfile.TemporaryDirectory())
    shutil.copy(Path(__file__).resolve().parent.parent / "examples/cart.py", folder)
    os.chdir(folder)
    endpoint = f"tcp/127.0.0.1:{free_port()}"
    Path("orchestrator.toml").write_text(f"orchestrator = 'orchestrator-1'\nlink.listen = ['{endpoint}']")
    Path("robot.toml").write_text(f"link.connect = ['{endpoint}']\nrobot.speed = 5.0\nrobot.capacity = [10.0]")
    start(PROGRAMS / "orchestrator", "--config", "orchestrator.toml")
    cart = start(sys.executable, "cart.py", "--id", "cart-1", "--config", "robot.toml", stdout=subprocess.PIPE)
    client = stack.enter_context(fleet.Client("robot.toml", within=30))
    assert client.submit([{"id": TASK, "stops": STOPS}])["accepted"] == [TASK]
    end = time.monotonic() + 60
    while (task := client.explain(TASK))["phase"] != "done":
        assert cart.poll() is None and time.monotonic() < end, task
        time.sleep(0.1)
    assert TASK in subprocess.check_output([PROGRAMS / "fleetctl", "--config", "robot.toml", "list"], text=True)
    cart.terminate()
    printed = cart.communicate(timeout=60)[0].splitlines()
    assert printed == [f"{word} {TASK}" for word in ("reaching", "picked", "reaching", "dropped")], printed
    assert cart.returncode == 0, cart.returncode


if __name__ == "__main__":
    assert Path(fleet.__file__).is_relative_to(sys.prefix), f"{fleet.__file__} is not of an installed wheel"
    with contextlib.ExitStack() as ending:
        deliver(ending)
    print("the cart has delivered")
