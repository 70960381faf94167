"""Measures tail latency at half of the maximum throughput, when the server has spare capacity."""

import statistics
import time
from argparse import Namespace
from contextlib import ExitStack
from pathlib import Path
from typing import Any, TextIO

from harness import compare
from harness.resp import Client, encode
from harness.targets import TargetError

SECONDS = 5
TICK_SECONDS = 0.005
PIPELINE = 16
BATCHES = 200


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each side. All get the same SET rate: half of the slowest side's maximum."""
    scenario = "b" if given.scenario == "b" else "a"
    with ExitStack() as stack:
        sides = [stack.enter_context(side) for side in compare.sides(given, directory, scenario)]
        compare.fill(given, sides, out)
        ports = {side.name: side.load_port() for side in sides}
        requests = compare.asked(given, "set", PIPELINE)
        rate = min(max(compare.load(given, port, "set", PIPELINE, requests).get("per_second", 0) for _ in range(3)) for port in ports.values()) / 2
        if rate == 0:
            raise TargetError("redis-benchmark failed")
        rounds = [{name: waits(given, port, rate) for name, port in ports.items()} for _ in range(1 + given.rounds)][1:]
    return [{"server": name, "per_second": rate, "error": None,
             "p99": statistics.median(one[name][len(one[name]) * 99 // 100] for one in rounds),
             "worst": statistics.median(one[name][-1] for one in rounds)} for name in ports]


def waits(given: Namespace, port: int, rate: float) -> list[float]:
    """Returns sorted latencies in milliseconds, counted from each batch's scheduled time to avoid coordinated omission."""
    count = max(1, round(rate * TICK_SECONDS))
    value = b"x" * given.value_bytes
    batches = [b"".join(encode((b"SET", b"key:%012d" % ((batch * count + i) * 7919 % given.keys), value)) for i in range(count)) for batch in range(BATCHES)]
    ticks = round(SECONDS / TICK_SECONDS)
    millis: list[float] = []
    with Client(port, timeout=60) as client:
        begun = time.monotonic()
        while len(millis) < ticks:
            time.sleep(max(0.0, begun + len(millis) * TICK_SECONDS - time.monotonic()))
            due = range(len(millis), min(ticks, max(len(millis), int((time.monotonic() - begun) / TICK_SECONDS)) + 1))
            client.socket.sendall(b"".join(batches[tick % BATCHES] for tick in due))
            for tick in due:
                if client.file.read(5 * count) != b"+OK\r\n" * count:
                    raise TargetError("not every SET was answered with OK")
                millis.append((time.monotonic() - begun - tick * TICK_SECONDS) * 1000)
    return sorted(millis)


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<10}{:>10}{:>10}"
    print(f"\nAt {rows[0]['per_second']:,.0f} SETs per second; medians of rounds of {SECONDS} s.\n", file=out)
    print(line.format("server", "p99 ms", "worst ms"), file=out)
    for row in rows:
        print(line.format(row["server"], f"{row['p99']:.1f}", f"{row['worst']:.1f}"), file=out)
