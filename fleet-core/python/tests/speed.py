"""Compares the CPU time of `fleet_core.solve` with that of the program `solve`, for equal rounds.

python speed.py PROGRAM PROBLEM [ROUNDS]
"""

import json
import resource
import statistics
import subprocess
import sys
import time

import fleet_core

RUNS = 41


def of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def main(program: str, problem: str, rounds: str = "20000") -> None:
    ours, theirs = [], []
    for _ in range(RUNS):  # in turn, so that a change of the machine's load hits both
        began = time.process_time()
        plan = fleet_core.solve(fleet_core.read(problem), rounds=int(rounds))
        ours.append(time.process_time() - began)
        began = of_children()
        printed = subprocess.run([program, problem, "--json", "--rounds", rounds], capture_output=True, check=True).stdout
        theirs.append(of_children() - began)
        if json.loads(printed)["cost"] != plan.cost:
            sys.exit("the costs differ")
    for name, times in (("Python", ours), ("program", theirs)):
        print(f"{name}: median {statistics.median(times):.3f} s, from {min(times):.3f} to {max(times):.3f}")
    low, median, high = statistics.quantiles(a / b for a, b in zip(ours, theirs))
    print(f"Python / program: median {median:.3f}, quartiles {low:.3f} and {high:.3f}")


if __name__ == "__main__":
    main(*sys.argv[1:])
