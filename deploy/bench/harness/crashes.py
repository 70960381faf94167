"""Measures the pause of writes when the leader's process is killed and stays down, and when all nodes are killed."""

import statistics
import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness import compare
from harness.generator import Generator, Load
from harness.outages import NODES, Nodes
from harness.resp import Client
from harness.targets import wait_for_write
from harness.waiting import wait_until

CLIENTS = 20
RATE = 2_000
KEYS = 10_000
KILL_SECOND = 1
# A pause that outlasts the load still counts in full, because the generator waits for its replies.
LOAD = Load("set", CLIENTS, RATE, KILL_SECOND + 2)


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns a row for each number of groups and event, with the pause of each round."""
    generator = Generator(directory, KEYS, given.value_bytes)
    rows: list[dict[str, Any]] = []
    for groups in [given.groups] if given.groups else [1, 3]:
        with Nodes(directory / str(groups), given.balsa, groups) as nodes:
            with Client(nodes.port, timeout=120) as client:
                client.fill(KEYS, given.value_bytes)
            # In this order, because the load leaves a log that a restart would replay.
            for event, measure in {"all killed": lambda: kill_all(nodes), "leader killed": lambda: kill_leader(nodes, generator, given.warm_seconds)}.items():
                seconds = []
                for number in range(given.rounds):
                    compare.progress(f"  {groups} groups, {event}, round {number + 1} of {given.rounds}", out)
                    seconds.append(measure())
                rows.append({"groups": groups, "event": event, "seconds": seconds, "error": None})
    compare.progress("", out)
    return rows


def kill_leader(nodes: Nodes, generator: Generator, warm_seconds: int) -> float:
    """Returns the longest latency of an open loop at a node that survives the leader of the first group."""
    for node in NODES:
        generator.run(Load("set", CLIENTS, RATE, warm_seconds / len(NODES)), nodes.port + node)
    victim = nodes.leader()
    with generator.running(LOAD, nodes.port + (victim + 1) % len(NODES)) as result:
        time.sleep(KILL_SECOND)
        nodes.kill(victim)
    nodes.restart(victim, wipes=False)
    wait_for_write(nodes.port + victim)
    return result["write_max_millis"] / 1000


def kill_all(nodes: Nodes) -> float:
    """Returns the time from the crash to the first acknowledged write. The nodes restart at once."""
    wait_until(nodes.is_whole)
    begun = time.monotonic()
    for node in NODES:
        nodes.kill(node)
    for node in NODES:
        nodes.start_node(node)
    wait_for_write(nodes.port)
    seconds = time.monotonic() - begun
    for node in NODES:
        wait_for_write(nodes.port + node)
    return seconds


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:>6}  {:<16}{:>10}{:>10}{:>10}"
    print("\n" + line.format("groups", "event", "median s", "min s", "max s"), file=out)
    for row in rows:
        figures = (statistics.median(row["seconds"]), min(row["seconds"]), max(row["seconds"]))
        print(line.format(row["groups"], row["event"], *(f"{figure:.2f}" for figure in figures)), file=out)
    print(f"\nleader killed: the longest latency among {RATE:,} SETs per second. all killed: the time until the first acknowledged write.", file=out)
