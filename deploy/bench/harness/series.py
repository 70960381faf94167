"""Time series on one Balsa process: the memory of a sample, and the rate of TS.ADD beside that of SET."""

import random
import statistics
from argparse import Namespace
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, TextIO

from harness import compare, datatypes
from harness.datatypes import RANDOM, Case
from harness.resp import Client

SERIES = 100
SAMPLES = 10_000
INTERVAL_MILLIS = 10_000
KEYS = 10_000
WARM_ROUNDS = 4
REQUESTS = {1: 100_000, 16: 600_000}

# Each gives the next value from a random generator and the previous value.
GAUGES: dict[str, Callable[[random.Random, float], float]] = {
    "constant": lambda _, value: value,
    "changes by 0.1 in every sample": lambda chance, value: round(value + chance.choice((-0.1, 0.1)), 1),
    "changes by up to 1.00": lambda chance, value: round(value + chance.uniform(-1, 1), 2),
    "random 64-bit values": lambda chance, _: chance.random(),
}


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns a row for each gauge, and one for each pipeline."""
    with compare.other_side(given, directory, "a") as balsa:
        rows = [{"gauge": name, "bytes": sample_bytes(balsa.load_port(), step), "error": None} for name, step in GAUGES.items()]
        datatypes.send(balsa.load_port(), (["TS.CREATE", f"series:{key:012d}", "DUPLICATE_POLICY", "LAST"] for key in range(KEYS)))
        return rows + [rates(given, balsa, pipeline) for pipeline in given.pipelines]


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    print(file=out)
    for row in rows:
        if "gauge" in row:
            print(f"{row['gauge']:<34}{row['bytes']:6.2f} bytes per sample", file=out)
        else:
            print(f"pipeline {row['pipeline']:<3} SET {row['SET']:>9,.0f}/s   TS.ADD {row['TS.ADD']:>9,.0f}/s"
                  f"   ratio {row['TS.ADD'] / row['SET']:.2f}", file=out)


def sample_bytes(port: int, step: Callable[[random.Random, float], float]) -> float:
    """Returns the memory of the keys, divided by their samples."""
    datatypes.send(port, [["FLUSHALL"], *(["TS.CREATE", f"gauge:{key}"] for key in range(SERIES))])
    for key in range(SERIES):
        datatypes.send(port, datatypes.groups(["TS.MADD"], list(samples(f"gauge:{key}", step)), size=500))
    with Client(port, timeout=120) as client:
        return sum(int(client.call("MEMORY", "USAGE", f"gauge:{key}")) for key in range(SERIES)) / SERIES / SAMPLES


def samples(key: str, step: Callable[[random.Random, float], float]) -> Iterator[tuple[str, int, str]]:
    chance = random.Random(key)
    value = 21.5
    for number in range(SAMPLES):
        value = step(chance, value)
        yield key, 1_700_000_000_000 + number * INTERVAL_MILLIS, repr(value)


def rates(given: Namespace, balsa: Any, pipeline: int) -> dict[str, Any]:
    """Returns the medians of alternating rounds. Earlier rounds warm up the JVM."""
    cases = [Case("SET", f"SET key:{RANDOM} {'x' * given.value_bytes}", distinct=KEYS),
             Case("TS.ADD", f"TS.ADD series:{RANDOM} * {RANDOM}", distinct=KEYS)]
    runs: dict[str, list[float]] = {case.name: [] for case in cases}
    for _ in range(WARM_ROUNDS + given.rounds):
        for case in cases:
            one = datatypes.once(given, balsa, case, pipeline, REQUESTS.get(pipeline, REQUESTS[16]))
            if "error" in one:
                raise RuntimeError(one["error"])
            runs[case.name].append(one["per_second"])
    return {"pipeline": pipeline, "error": None} | {name: statistics.median(all_rates[WARM_ROUNDS:]) for name, all_rates in runs.items()}
