"""Measures the first second of load on a server that has been idle since its start, against the warm throughput."""

import statistics
import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness import compare, ramp
from harness.targets import RedisTarget, Target

IDLE_SECONDS = 30


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each server, command and pipeline, with a run for each round."""
    runs: dict[tuple[str, str, int], list[dict[str, Any]]] = {}
    for command in given.commands:
        for pipeline in given.pipelines:
            for number in range(given.rounds):
                for title, target in ramp.targets(given, directory / f"{command}-{pipeline}-{number}"):
                    if not isinstance(target, RedisTarget):
                        compare.progress(f"  {command} pipeline {pipeline}, start {number + 1} of {given.rounds}, {title}", out)
                        runs.setdefault((title, command, pipeline), []).append(measure(given, target, command, pipeline))
    compare.progress("", out)
    return [{"server": title, "command": command, "pipeline": pipeline, "runs": of_row, "error": None}
            for (title, command, pipeline), of_row in runs.items()]


def measure(given: Namespace, target: Target, command: str, pipeline: int) -> dict[str, Any]:
    """Returns the throughput in the first seconds of load, and the warm throughput."""
    with target:
        time.sleep(IDLE_SECONDS)
        with ramp.Load(given, target.front_port(), command, pipeline) as load:
            begun = time.monotonic()
            speeds = load.shown(begun)
            seconds = max(ramp.SHOWN_SECONDS[-1] + ramp.WARM_SECONDS, given.warm_seconds * len(target.names()))
            return {"speeds": speeds, "warm": load.speed(begun + seconds - ramp.WARM_SECONDS, ramp.WARM_SECONDS)}


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<22}{:<5}{:>5}{:>11}" + "{:>11}" * len(ramp.SHOWN_SECONDS)
    print("\n" + line.format("server", "cmd", "pipe", "warm /s", *(f"second {one}" for one in ramp.SHOWN_SECONDS)), file=out)
    for row in rows:
        runs = row["runs"]
        shares = [statistics.median(one["speeds"][i] / one["warm"] for one in runs) for i in range(len(ramp.SHOWN_SECONDS))]
        warm = statistics.median(one["warm"] for one in runs)
        print(line.format(row["server"], row["command"].upper(), row["pipeline"], f"{warm:,.0f}", *(f"{share:.0%}" for share in shares)), file=out)
    print(f"\nMedians. second n: throughput in that second of load, {IDLE_SECONDS} s after the start, relative to the warm throughput.", file=out)
