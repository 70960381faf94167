"""Measures the latency of cross-group commands, compared with the same commands in one group."""

import itertools
import statistics
import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness.resp import Client
from harness.targets import BalsaCluster

SWAP = "local a, b = redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2]) redis.call('SET', KEYS[1], b) redis.call('SET', KEYS[2], a)"
COMMANDS = {
    "MSET": ("MSET", "{a}", "{value}", "{b}", "{value}"),
    "COPY": ("COPY", "{a}", "{b}", "REPLACE"),
    "a script that swaps two values": ("EVAL", SWAP, "2", "{a}", "{b}"),
    "SUNION": ("SUNION", "{a}:set", "{b}:set"),
}
REQUESTS_FEWER_BY = 200
WARM_UP_ROUNDS = 5
# Seconds between two commands. Without a pause, each command waits for the previous one to release its slot locks.
PAUSES = {"uncontended": 0.003, "back to back": 0.0}


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each command. One connection to the proxy sends each in turn."""
    with BalsaCluster(directory, given.balsa, groups=given.groups or 3) as target, Client(target.front_port()) as client:
        first, second = tags(target)[:2]
        value = "x" * given.value_bytes
        places = {"one": {"a": first + "a", "b": first + "b"}, "two": {"a": first + "c", "b": second + "d"}}
        for keys in places.values():
            for key in keys.values():
                client.call("SET", key, value)
                client.call("SADD", key + ":set", value)
        asked = {(name, place): [word.format(value=value, **keys) for word in words] for name, words in COMMANDS.items() for place, keys in places.items()}
        asked["commit", ""] = ["SET", first, value]
        print("Warming up ...", file=out, flush=True)
        count = max(1, given.requests // REQUESTS_FEWER_BY)
        for words in list(asked.values()) * WARM_UP_ROUNDS:
            millis(client, words, count, 0)
        rows = []
        for pace, pause in PAUSES.items():
            rounds = [{what: millis(client, words, count // 2 + 1, pause) for what, words in asked.items()} for _ in range(given.rounds)]
            middle = {what: statistics.median(one[what] for one in rounds) for what in asked}
            rows += [{"command": name, "pace": pace, "one": middle[name, "one"], "two": middle[name, "two"], "commit": middle["commit", ""], "error": None}
                     for name in COMMANDS]
    return rows


def tags(target: BalsaCluster) -> list[str]:
    """A hash tag for each group."""
    with Client(target.port + 101) as client:
        return [next(tag for tag in (f"{{{i}}}" for i in itertools.count()) if first <= client.call("CLUSTER", "KEYSLOT", tag) <= last)
                for first, last, *_ in sorted(client.call("CLUSTER", "SLOTS"))]


def millis(client: Client, words: list[str], count: int, pause: float) -> float:
    taken = []
    for _ in range(count):
        time.sleep(pause)
        begun = time.perf_counter()
        client.call(*words)
        taken.append((time.perf_counter() - begun) * 1000)
    return statistics.median(taken)


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<19}{:<32}{:>8}{:>14}{:>15}{:>22}"
    print("\nMedians. A SET is one commit.\n", file=out)
    print(line.format("", "", "SET ms", "one group ms", "two groups ms", "two groups, in SETs"), file=out)
    for row in rows:
        print(line.format(row["pace"], row["command"], *(f"{row[key]:.2f}" for key in ("commit", "one", "two")), f"{row['two'] / row['commit']:.1f}"),
              file=out)
