"""Capacity benchmark: the memory of one server that holds many strings, sessions or jobs. One server runs at a time."""

import shutil
import time
from argparse import Namespace
from collections.abc import Callable
from pathlib import Path
from typing import Any, TextIO

from harness.memory import used_memory
from harness.resp import Client, ReplyError, encode
from harness.targets import BalsaServer, RedisTarget, Target
from harness.waiting import is_saving, wait_until

BATCH = 1_000
WRITE_STEPS = 4
# Each batch replaces this part of its keys with its number.
PLACEHOLDER = b"#########"
# The command for a key and its number, and the reply.
SHAPES: dict[str, tuple[Callable[[bytes, int], list[Any]], bytes]] = {
    "strings": (lambda key, i: ["SET", key, "x" * 16, *(["EX", 100_000 + i] if i % 2 else [])], b"+OK\r\n"),
    "sessions": (lambda key, i: ["HSET", key, "token", "x" * 80], b":1\r\n"),
    "jobs": (lambda key, i: ["HSET", key, "name", "send-email", "data", "x" * 300, "timestamp", 1_700_000_000_000 + i,
                             "attempts", 0, "priority", i % 10], b":5\r\n"),
}


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each side. Balsa has its default settings, and Redis has no persistence."""
    rows: list[dict[str, Any]] = []
    for target in (BalsaServer(directory, given.balsa), RedisTarget(directory, 0, persistent=False)):
        print(f"Filling {target.name} with {given.keys:,} {given.capacity} ...", file=out, flush=True)
        with target:
            rows.append({"server": target.name, **measure(target, given.capacity, given.keys), "error": None})
            if isinstance(target, BalsaServer):
                used, resident = peak_of_snapshot(target, given.keys)
                print(f"Peak of a snapshot under writes: used_memory {used / 1e6:,.0f} MB, resident {resident / 1e6:,.0f} MB", file=out, flush=True)
        shutil.rmtree(target.directory)
    return rows


def send_all(client: Client, keys: int, command: Callable[[bytes, int], list[Any]], reply: bytes) -> None:
    """Sends the command for each key, unless it is empty, and checks the replies."""
    commands = [encode(words) for i in range(BATCH) if (words := command(b"key:%s%03d" % (PLACEHOLDER, i), i))]
    batch, expected = b"".join(commands), reply * len(commands)
    for number in range(-(-keys // BATCH)):
        client.socket.sendall(batch.replace(PLACEHOLDER, b"%09d" % number))
        if (replies := client.file.read(len(expected))) != expected:
            raise ReplyError(f"after {number * BATCH:,} keys: {replies.replace(reply, b'')[:200]!r}")


def measure(target: Target, shape: str, keys: int) -> dict[str, float]:
    with Client(target.load_port(), timeout=120) as client:
        began = time.monotonic()
        send_all(client, keys, *SHAPES[shape])
        seconds = time.monotonic() - began
        wait_until(lambda: not is_saving(client))
        target.finish()
        return {"keys": client.call("DBSIZE"), "seconds": seconds, "used_bytes": used_memory(client), "resident_bytes": target.rss_bytes()}


def peak_of_snapshot(target: Target, keys: int) -> tuple[int, int]:
    """Adds 1 % of the keys during a snapshot. Returns used_memory and the resident memory at the peak of the latter."""
    samples: list[tuple[int, int]] = []
    with Client(target.load_port(), timeout=120) as client:
        def poll() -> bool:
            if len(samples) < WRITE_STEPS:
                send_all(client, keys // 100 // WRITE_STEPS, lambda key, _: ["SET", b"%d%s" % (len(samples), key), "x"], b"+OK\r\n")
            samples.append((used_memory(client), target.rss_bytes()))
            return not is_saving(client)

        client.call("SET", "changed", 1)  # Balsa writes no second snapshot of the same state.
        client.call("BGREWRITEAOF")
        wait_until(poll)
    return max(samples, key=lambda sample: sample[1])


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<8}{:>14}{:>10}{:>18}{:>16}{:>16}"
    print("\n" + line.format("server", "keys", "fill, s", "used_memory, MB", "bytes per key", "resident, MB"), file=out)
    for row in rows:
        figures = (row["keys"], row["seconds"], row["used_bytes"] / 1e6, row["used_bytes"] / row["keys"], row["resident_bytes"] / 1e6)
        print(line.format(row["server"], *(f"{figure:,.0f}" for figure in figures)), file=out)
