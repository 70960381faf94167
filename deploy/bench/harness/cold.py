"""Cold-start benchmark: measures the first commands of newly started servers."""

import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness import compare


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns rows in the format of `compare`, with the start time added."""
    rows = []
    for scenario in ["a", "b"] if given.scenario == "all" else [given.scenario]:
        for command in given.commands:
            for pipeline in given.pipelines:
                rows.append(point(given, directory, scenario, command, pipeline, out))
    return rows


def point(given: Namespace, directory: Path, scenario: str, command: str, pipeline: int, out: TextIO) -> dict[str, Any]:
    runs: dict[str, list[dict[str, Any]]] = {"redis": [], "balsa": []}
    row: dict[str, Any] = {"scenario": compare.TITLES["a" if scenario == "a" else "b-front"], "command": command, "pipeline": pipeline,
                           "requests": compare.asked(given, command, pipeline), "error": None}
    for number in range(1, given.rounds + 1):
        for side, make in ("redis", compare.first_side), ("balsa", compare.other_side):
            compare.progress(f"  {command} pipeline {pipeline}, start {number} of {given.rounds}, {side}", out)
            begun = time.monotonic()
            with make(given, directory / f"{scenario}-{command}-{pipeline}-{number}", scenario) as target:
                started = time.monotonic() - begun
                one = compare.measured(given, target, target.front_port(), command, pipeline, row["requests"])
                if side == "redis":
                    row["beside"] = target.name
            if "error" in one:
                row["error"] = one["error"]
            else:
                runs[side].append({**one, "start_seconds": started})
    compare.progress("", out)
    for side, of_side in runs.items():
        row[f"{side}_runs"] = of_side
    if all(runs.values()):
        row.update({side: compare.medians(of_side) for side, of_side in runs.items()})
    return row


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    """Prints the median start times."""
    for side in "redis", "balsa":
        seconds = sorted(run["start_seconds"] for row in rows for run in row[f"{side}_runs"])
        if seconds:
            print(f"Time from start to first reply, {side}: {seconds[len(seconds) // 2]:.1f} s (median of {len(seconds)})", file=out)
