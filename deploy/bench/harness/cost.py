"""Measures the overhead of a directive to 1-2 %. Two JVMs differ by more, so two identical servers run under load and get the directive in turn."""

import math
import statistics
import time
from argparse import Namespace
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TextIO

from harness import compare
from harness.resp import Client
from harness.targets import Target, TargetError

RATIOS = ("per_second", "p99_millis", "cpu")


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each directive, command and pipeline."""
    scenario = "a" if given.scenario == "a" else "b"
    with (compare.balsa_side(given, directory, scenario, given.balsa, "first") as first,
          compare.balsa_side(given, directory, scenario, given.balsa, "second") as second):
        for target in first, second:
            # A single snapshot would change the result by one percent.
            compare.configure(target, ["snapshot-log-bytes 4gb"])
        compare.fill(given, [first, second], out)
        compare.warm_up(given, [(target, target.front_port()) for target in (first, second)], out)
        rows = []
        for line in given.cost:
            for command in given.commands:
                for pipeline in given.pipelines:
                    halves = [half(given, one, other, line, command, pipeline) for one, other in ((first, second), (second, first))]
                    ratios = {key: math.sqrt(halves[0][key] * halves[1][key]) for key in RATIOS}
                    rows.append({"directive": line, "command": command, "pipeline": pipeline, "halves": halves, **ratios, "error": None})
        return rows


def half(given: Namespace, changed: Target, plain: Target, line: str, command: str, pipeline: int) -> dict[str, Any]:
    """Ratios of the server with the directive to the one without. DIR in its value stands for a directory of that server."""
    name, value = line.split(maxsplit=1)
    with Client(changed.front_port()) as client:
        before = client.call("CONFIG", "GET", name)
    if not before:
        raise TargetError(f"unknown directive {name}")
    compare.configure(changed, [f"{name} {value.replace('DIR', str(changed.directory / name))}"])
    requests = compare.asked(given, command, pipeline)
    # Excludes one-time costs: the first backup, filling buffers, JIT compilation.
    time.sleep(1)
    ports = [changed.front_port(), plain.front_port()]

    def load(at: int) -> dict[str, Any]:
        one = compare.load(given, at, command, pipeline, requests)
        if "error" in one:
            raise TargetError(one["error"])
        return one

    # Both servers are loaded simultaneously, because a machine's speed varies by 10 % from second to second.
    with ThreadPoolExecutor(len(ports)) as both:
        for _ in range(given.rounds):
            list(both.map(load, ports))
        begun = changed.usage(precise=True), plain.usage(precise=True)
        pairs = [list(both.map(load, ports)) for _ in range(given.rounds)]
    used = [target.usage(precise=True).since(usage) for target, usage in zip((changed, plain), begun)]
    with Client(changed.front_port()) as client:
        client.call("CONFIG", "SET", name, before[1])
    return {"cpu": used[0].micros_without_compiler / used[1].micros_without_compiler, "threads": [one.threads for one in used],
            **{key: statistics.median(one[key] / other[key] for one, other in pairs) for key in ("per_second", "p99_millis")}}


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<34}{:<5}{:>5}{:>14}{:>8}{:>8}"
    print("\n" + line.format("directive (ratio with / without)", "cmd", "pipe", "commands /s", "p99", "CPU"), file=out)
    for row in rows:
        print(line.format(row["directive"], row["command"].upper(), row["pipeline"], *(f"{row[key]:.3f}" for key in RATIOS)), file=out)
