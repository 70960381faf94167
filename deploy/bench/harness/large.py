"""Scale benchmark: many keys, huge collections, long values and many clients, on one server at a time."""

import shutil
import subprocess
import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness import compare, memory
from harness.datatypes import send
from harness.resp import Client
from harness.soak import Probe
from harness.targets import RedisTarget, Target

VALUE_BYTES = 64
LONG_BYTES = 1_000_000
LONG_REQUESTS = 2_000
CONNECTIONS = 10_000
BUSY = 1_000
ARRIVALS = 3_000
# The structures of run_elements that grow into a single large value.
COLLECTIONS = ("member of a sorted set (16 bytes)", "member of a set (16 bytes)", "element of a list (16 bytes)")


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Rows of a name and a value for each side."""
    figures: dict[str, dict[str, float]] = {}
    for target in compare.sides(given, directory, "a"):
        with target:
            for name, figure in measure(given, target):
                figures.setdefault(name, {})[target.name] = figure
                print(f"  {target.name:<6} {name:<58}{figure:>14,.1f}", file=out, flush=True)
        shutil.rmtree(target.directory)
    return [{"name": name, **sides, "error": None} for name, sides in figures.items()]


def measure(given: Namespace, target: Target):
    """Yields the name and value of each measurement."""
    empty = target.rss_bytes()
    with Client(target.load_port(), timeout=600) as client:
        yield "keys: seconds to fill", seconds(lambda: client.fill(given.keys, VALUE_BYTES))
        # Redis rewrites its AOF automatically. During a rewrite it has a child process and cannot take a snapshot.
        wait(client, "aof_rewrite_in_progress", "aof_rewrite_scheduled")
        yield "keys: used_memory, bytes per key", memory.used_memory(client) / given.keys
        yield "keys: resident, bytes per key", (target.rss_bytes() - empty) / given.keys
        took, worst = watched(target, lambda: snapshot(client))
        yield "keys: seconds to take a snapshot", took
        yield "keys: max latency during the snapshot, ms", worst
        # Makes Redis, like Balsa, restart from a snapshot.
        if isinstance(target, RedisTarget):
            client.call("BGREWRITEAOF")
            wait(client, "aof_rewrite_in_progress", "aof_rewrite_scheduled")
    target.stop()
    yield "keys: seconds to restart", seconds(target.start)
    with Client(target.load_port(), timeout=600) as client:
        if client.call("DBSIZE") < given.keys:
            raise ValueError("keys are missing after the restart")
        client.call("FLUSHALL")
    if given.large == "keys":
        return
    yield from collections(given, target)
    yield f"SET of 1 MB per second ({LONG_REQUESTS:,})", rate(target, "set", 10, LONG_REQUESTS, LONG_BYTES)
    yield f"GET of 1 MB per second ({LONG_REQUESTS:,})", rate(target, "get", 10, LONG_REQUESTS, LONG_BYTES)
    yield f"SET per second, {CONNECTIONS:,} connections", rate(target, "set", CONNECTIONS, 20 * CONNECTIONS, VALUE_BYTES)
    yield f"GET per second, {CONNECTIONS:,} connections", rate(target, "get", CONNECTIONS, 20 * CONNECTIONS, VALUE_BYTES)
    yield f"new connections per second, with {BUSY:,} busy ones", arrivals(target)


def arrivals(target: Target) -> float:
    """Clients that connect for one PING each, as PHP's do, while others keep the server busy."""
    words = ["redis-benchmark", "-h", "127.0.0.1", "-p", str(target.load_port()), "-c", str(BUSY), "-P", "16", "-t", "get", "-l", "-n", "1000000000"]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL) as busy, Client(target.load_port(), timeout=600) as client:
        try:
            while busy.poll() is None and int(client.info("clients")["connected_clients"]) <= BUSY:
                time.sleep(0.05)
            return rate(target, "ping_mbulk", 100, ARRIVALS, VALUE_BYTES, "-k", "0")
        finally:
            busy.kill()


def collections(given: Namespace, target: Target):
    for name, (count, fill) in memory.elements(given.keys).items():
        if name in COLLECTIONS:
            name = name.removesuffix(" (16 bytes)")
            with Client(target.load_port(), timeout=600) as client:
                before = settled(client)
                yield f"{name}: seconds to fill", seconds(lambda: send(target.load_port(), fill()))
                yield f"{name}: used_memory, bytes", (memory.used_memory(client) - before) / count
                key = client.call("RANDOMKEY")
                yield f"{name}: max latency at UNLINK, ms", watched(target, lambda: client.call("UNLINK", key))[1]


def seconds(work) -> float:
    begun = time.monotonic()
    work()
    return time.monotonic() - begun


def watched(target: Target, work) -> tuple[float, float]:
    """Returns the duration of the work, and another client's maximum latency during it and the second after it."""
    probe = Probe(target.load_port())
    probe.start()
    took = seconds(work)
    time.sleep(1)
    probe.stopped.set()
    probe.join()
    if probe.error:
        raise ValueError(probe.error)
    return took, probe.take()[0][-1]


def settled(client: Client) -> int:
    """Returns used_memory once it stops falling; deleted data is freed incrementally."""
    before, now = 0, memory.used_memory(client)
    while now != before:
        time.sleep(0.5)
        before, now = now, min(now, memory.used_memory(client))
    return now


def snapshot(client: Client) -> None:
    client.call("BGSAVE")
    wait(client, "rdb_bgsave_in_progress")


def wait(client: Client, *fields: str) -> None:
    while any(client.info("persistence").get(field, "0") != "0" for field in fields):
        time.sleep(0.05)


def rate(target: Target, command: str, clients: int, requests: int, value_bytes: int, *more: str) -> float:
    """Returns commands per second, measured by redis-benchmark."""
    said = subprocess.run(
        ["redis-benchmark", "-h", "127.0.0.1", "-p", str(target.load_port()), "-c", str(clients), "-n", str(requests), "-r", "100",
         "-d", str(value_bytes), "-t", command, "--csv", *more], capture_output=True, text=True, check=True).stdout
    return float(said.splitlines()[-1].split(",")[1].strip('"'))


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    sides = [key for key in rows[0] if key not in ("name", "error")]
    line = "{:<58}" + "{:>14}" * len(sides) + "{:>8}"
    print("\n" + line.format("", *sides, "ratio"), file=out)
    for row in rows:
        first = row[sides[0]]
        print(line.format(row["name"], *(f"{row[side]:,.1f}" for side in sides), f"{row['balsa'] / first:.2f}" if first else "-"), file=out)
