"""The latency of a second client while a full server does long work, and the time of its restart. One server runs at a time."""

import multiprocessing
import shutil
import time
from argparse import Namespace
from collections.abc import Callable
from itertools import product
from multiprocessing.connection import Connection
from multiprocessing.synchronize import Lock
from pathlib import Path
from statistics import median
from typing import Any, TextIO

from harness.capacity import BATCH, PLACEHOLDER, send_all
from harness.resp import Client
from harness.targets import BalsaServer, RedisTarget, Target
from harness.waiting import is_saving, wait_until

INTERVAL_SECONDS = 0.001
COMPACTION_SECONDS_MAX = 30
WARM_UP_KEYS = 2_000_000
WARM_UP_SECONDS = 5
WARM_UP_REQUESTS = 30_000
FIGURES = ("seconds", "p50_ms", "p999_ms", "worst_ms")


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each round, side and phase. Both sides sync every write."""
    rows: list[dict[str, Any]] = []
    for _ in range(given.rounds if given.stalls == "compaction" else 1):
        for target in (BalsaServer(directory, given.balsa), RedisTarget(directory, 0)):
            with target:
                for phase in Phases(target, given.keys).prepared(given.stalls):
                    rows.append({"server": target.name, "phase": phase.__name__, **phase(), "error": None})
                    print(line(rows[-1]), file=out, flush=True)
            shutil.rmtree(target.directory)
    return rows


class Phases:
    def __init__(self, target: Target, keys: int) -> None:
        self.target = target
        self.keys = keys
        self.fill_seconds = 0.0
        # Keeps the probe from waiting for the INFO calls of this program.
        self.turn = multiprocessing.Lock()

    def prepared(self, selection: str) -> list[Callable[[], dict[str, float]]]:
        """Returns the selected phases, after bringing the server into the state that the first one needs."""
        if selection == "all":
            return [self.growth, self.snapshot, self.restart, self.expiry, self.compaction]
        self.warm_up()
        self.fragment(self.keys)
        return [self.compaction]

    def client(self) -> Client:
        return Client(self.target.load_port(), timeout=120)

    def growth(self) -> dict[str, float]:
        with self.client() as client:
            result = self.probed(lambda: send_all(client, self.keys, lambda key, i: ["SET", key, "x" * 64], b"+OK\r\n"))
        self.fill_seconds = result["seconds"]
        return result

    def snapshot(self) -> dict[str, float]:
        with self.client() as client:
            wait_until(lambda: not is_saving(client))
            client.call("SET", "changed", 1)  # Balsa writes no second snapshot of the same state.
            return self.probed(lambda: save(client))

    def restart(self) -> dict[str, float]:
        self.target.finish()
        for _, process in self.target.processes:
            process.kill()
        self.target.stop()
        began = time.monotonic()
        self.target.start()
        with self.client() as client:
            wait_until(lambda: client.call("DBSIZE") >= self.keys)
        return {"seconds": time.monotonic() - began}

    def expiry(self) -> dict[str, float]:
        """Every other key expires in the same second."""
        due = int(time.time() + self.fill_seconds * 0.8) + 5
        with self.client() as client:
            client.call("CONFIG", "SET", "activedefrag", "no")
            send_all(client, self.keys, lambda key, i: ["EXPIREAT", key, due] if i % 2 else [], b":1\r\n")
            if time.time() > due:
                raise TimeoutError("the keys expired before all had their TTL")
            time.sleep(due - time.time())
            return self.probed(lambda: wait_until(lambda: self.statistic(client, "stats", "expired_keys") >= self.keys // 2))

    def warm_up(self) -> None:
        """Compacts a small database. In its first pass, a JVM loads classes from disk and compiles the code."""
        self.fragment(min(self.keys, WARM_UP_KEYS))
        self.compaction(WARM_UP_SECONDS)
        with self.client() as client:
            client.call("FLUSHALL")
            client.call("CONFIG", "SET", "activedefrag", "no")
            wait_until(lambda: self.statistic(client, "memory", "active_defrag_running") == 0)
        self.target.finish()

    def fragment(self, count: int) -> None:
        """Leaves the keys that the phases before the compaction leave, and warms up the paths of the probe and of the polling."""
        keys = [b"key:%s%03d" % (PLACEHOLDER, i) for i in range(BATCH)]
        with self.client() as client:
            client.call("CONFIG", "SET", "activedefrag", "no")
            send_all(client, count, lambda _, i: [] if i else ["MSET", *(word for key in keys for word in (key, "x" * 64))], b"+OK\r\n")
            send_all(client, count, lambda _, i: [] if i else ["DEL", *keys[1::2]], b":%d\r\n" % (BATCH // 2))
            wait_until(lambda: not is_saving(client))
            for request in range(WARM_UP_REQUESTS):
                client.call("GET", "probe")
                if request % 10 == 0:
                    client.info("memory")
        self.target.finish()

    def compaction(self, seconds_max: int = COMPACTION_SECONDS_MAX) -> dict[str, float]:
        end = time.monotonic() + seconds_max
        with self.client() as client:
            hits = self.statistic(client, "stats", "active_defrag_hits")
            client.call("CONFIG", "SET", "activedefrag", "yes")
            result = self.probed(lambda: wait_until(lambda: time.monotonic() > end or (
                self.statistic(client, "memory", "active_defrag_running") == 0 and self.statistic(client, "stats", "active_defrag_hits") > hits)))
            return {**result, "moved": self.statistic(client, "stats", "active_defrag_hits") - hits}

    def statistic(self, client: Client, section: str, name: str) -> int:
        with self.turn:
            return int(client.info(section)[name])

    def probed(self, work: Callable[[], object]) -> dict[str, float]:
        ours, theirs = multiprocessing.Pipe()
        multiprocessing.Process(target=probe, args=(self.target.load_port(), theirs, self.turn), daemon=True).start()
        theirs.close()
        ours.recv()
        began = time.monotonic()
        work()
        seconds = time.monotonic() - began
        ours.send("stop")
        times = sorted(ours.recv())
        return {"seconds": seconds, "p50_ms": times[len(times) // 2] * 1e3, "p999_ms": times[len(times) * 999 // 1000] * 1e3, "worst_ms": times[-1] * 1e3}


def probe(port: int, parent: Connection, turn: Lock) -> None:
    """Sends a GET every millisecond. A slow reply also counts for the requests that it has prevented, as in HdrHistogram."""
    times = []
    with Client(port, timeout=120) as client:
        client.call("PING")
        parent.send("ready")
        while not parent.poll(INTERVAL_SECONDS):
            with turn:
                began = time.monotonic()
                client.call("GET", "probe")
                took = time.monotonic() - began
            times += [took - missed * INTERVAL_SECONDS for missed in range(max(1, int(took / INTERVAL_SECONDS)))]
    parent.send(times)


def save(client: Client) -> None:
    client.call("BGREWRITEAOF")
    wait_until(lambda: not is_saving(client))


def line(row: dict[str, Any]) -> str:
    figures = "".join(f"{row[name]:>12.2f}" for name in FIGURES if name in row)
    return f"{row['phase']:<12}{row['server']:<8}{figures}" + (f"  {row['moved']:,.0f} allocations moved" if "moved" in row else "")


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    """Prints the medians of the rounds."""
    print("\n" + " " * 20 + "".join(f"{title:>12}" for title in ("seconds", "p50, ms", "p99.9, ms", "worst, ms")), file=out)
    for phase, server in product(*(dict.fromkeys(row[column] for row in rows) for column in ("phase", "server"))):
        rounds = [row for row in rows if (row["phase"], row["server"]) == (phase, server)]
        print(line({name: median(row[name] for row in rounds) if isinstance(value, (int, float)) else value for name, value in rounds[0].items()}), file=out)
