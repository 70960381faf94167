"""Measures a MULTI that changes one element of a value in each of three groups, with small and with large values."""

import re
import statistics
import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness.resp import Client
from harness.spanning import tags
from harness.targets import BalsaCluster

ELEMENT = "x" * 1000
SIZES = {"1 KB": 1, "100 MB": 100_000}
BATCH = 500
TRANSACTIONS = 200
WARM_UP_ROUNDS = 5


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each size. One connection to the proxy alternates between them."""
    with BalsaCluster(directory, given.balsa, groups=3) as target, Client(target.front_port(), timeout=60) as client, Client(target.port + 101) as node:
        keys = {size: [tag + size for tag in tags(target)] for size in SIZES}
        print("Filling a hash, a list and a string ...", file=out, flush=True)
        for size, elements in SIZES.items():
            fill(client, keys[size], elements)
        rounds = [{size: measure(client, node, keys[size]) for size in SIZES} for _ in range(WARM_UP_ROUNDS + given.rounds)][WARM_UP_ROUNDS:]
    return [{"size": size, "error": None, **{figure: statistics.median(one[size][figure] for one in rounds) for figure in ("millis", "log_bytes")}}
            for size in SIZES]


def fill(client: Client, keys: list[str], elements: int) -> None:
    for first in range(0, elements, BATCH):
        numbers = range(first, min(first + BATCH, elements))
        client.call("HSET", keys[0], *(word for number in numbers for word in (str(number), ELEMENT)))
        client.call("RPUSH", keys[1], *(ELEMENT for _ in numbers))
        client.call("APPEND", keys[2], ELEMENT * len(numbers))


def measure(client: Client, node: Client, keys: list[str]) -> dict[str, float]:
    before = log_bytes(node)
    taken = []
    for number in range(TRANSACTIONS):
        client.call("MULTI")
        for command, key in zip(("HSET", "LSET", "SETRANGE"), keys):
            client.call(command, key, "0", f"{number:08}")
        begun = time.perf_counter()
        client.call("EXEC")
        taken.append((time.perf_counter() - begun) * 1000)
    return {"millis": statistics.median(taken), "log_bytes": (log_bytes(node) - before) / TRANSACTIONS}


def log_bytes(node: Client) -> int:
    """The size of the logs of all groups on one node."""
    return sum(int(size) for size in re.findall(r",log_bytes=(\d+)", str(node.call("INFO", "everything"))))


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<12}{:>10}{:>12}"
    print("\nMedians for one transaction.\n", file=out)
    print(line.format("each value", "EXEC ms", "log bytes"), file=out)
    for row in rows:
        print(line.format(row["size"], f"{row['millis']:.2f}", f"{row['log_bytes']:.0f}"), file=out)
