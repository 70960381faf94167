"""Measures the resident memory that a server uses beyond its data, at the end of a load and after a minute of idleness."""

import time
from argparse import Namespace
from pathlib import Path
from typing import Any, TextIO

from harness import compare, procfs
from harness.resp import Client
from harness.targets import Target, TargetError

PIPELINE = 16


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each process of each side. Only one side runs at a time."""
    rows = []
    for side in compare.sides(given, directory, "b" if given.scenario == "b" else "a"):
        with side:
            compare.fill(given, [side], out)
            for command in ("set", "get"):
                if not compare.load(given, side.front_port(), command, PIPELINE, compare.asked(given, command, PIPELINE)).get("per_second"):
                    raise TargetError("redis-benchmark failed")
            side.finish()
            loaded = resident(side)
            time.sleep(given.idle_seconds)
            idle = resident(side)
            with Client(side.load_port()) as client:
                used = int(client.info("memory")["used_memory"])
        # The parent process of a cluster is its proxy, which holds no data.
        rows += [{"server": side.name, "process": name, "used_bytes": 0 if name == "front" else used, "loaded_bytes": loaded[name],
                  "idle_bytes": size, "idle_seconds": given.idle_seconds, "error": None} for name, size in sorted(idle.items())]
    return rows


def resident(side: Target) -> dict[str, int]:
    """Resident bytes by process name."""
    return {name: procfs.rss_bytes([pid]) for pid, name in side.names().items()}


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<10}{:<18}{:>12}{:>16}{:>16}"
    print("\nResident memory beyond used_memory, in MB.\n", file=out)
    print(line.format("server", "process", "used_memory", "after the load", f"{rows[0]['idle_seconds']} s later"), file=out)
    for row in rows:
        sizes = (row["used_bytes"], row["loaded_bytes"] - row["used_bytes"], row["idle_bytes"] - row["used_bytes"])
        print(line.format(row["server"], row["process"], *(f"{size / 1e6:.0f}" for size in sizes)), file=out)
