"""Measures the disk tier against its targets, beside Kvrocks and a Balsa without a tier."""

import itertools
import math
import random
import shutil
import subprocess
import time
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import replace
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any, TextIO

from harness import disk, procfs
from harness.generator import Generator, Load
from harness.machine import MachineError
from harness.resp import ReplyError
from harness.targets import TargetError
from harness.tier_data import MSET_KEYS, Data
from harness.tier_targets import EVICTION_SECONDS, Balsa, Kvrocks, Server, repeating
from harness.waiting import wait_until

Row = dict[str, Any]
Result = dict[str, float]

SECTIONS = ("disk", "keys", "load", "resident", "cold", "mixed", "restart", "size", "stream")
WITH_KVROCKS = ("load", "cold", "mixed")
WITH_DATA = ("load", "resident", "cold", "mixed", "restart", "size")
KEYS = 8_000_000
KEY_BYTES = 16
VALUE_BYTES_MIN = 64
# Options that are proportional to the number of keys: the default for KEYS, the least default, and the meaning.
SCALED = {
    "maxmemory_mb": (1024, 64, "maxmemory of Balsa and block cache of Kvrocks, in MiB"),
    "hot_keys": (100_000, 100, "keys that the resident GETs read"),
    "cold_keys": (1_000_000, 1000, "keys of the server that measures the memory of a cold key"),
    "stream_mb": (5000, 1, "size of the stream, in MB"),
    "stream_maxmemory_mb": (256, 64, "maxmemory of the server with the stream, in MiB"),
}
MB = 1e6
# Disk space relative to the data. Balsa has a log, two snapshots and the tier.
BALSA_SPACE, KVROCKS_SPACE, SPARE_BYTES = 5.5, 1.5, 1e9
PROBE_BYTES_MIN, PROBE_BYTES_MAX = 64 << 20, 2 << 30
OVERHEAD_BYTES = 300e6
COLD_KEY_BYTES = 56
COLD_OVERHEAD_MICROS = 200
MIXED_COLD_RATE, MIXED_RESIDENT_RATE, MIXED_P99_MILLIS = 5000, 10_000, 5
# Evenly spaced requests wake both cores all the time. A virtual machine with a CPU quota is then paused by its host.
MIXED_TICK_MICROS = 2000
WARM_PASSES_MAX = 60
SAMPLE_KEYS = 20_000
SIZE_SAMPLE_SECONDS = 0.5
FAILURES = (TargetError, ReplyError, OSError, subprocess.TimeoutExpired)
LINE = "{:<9}{:<50}{:>11}{:>11}  {:<20}{:>6}  {}"


def run(given: Namespace, directory: Path, out: TextIO) -> list[Row]:
    """A row for each figure, and for each section that failed."""
    check_space(given, directory)
    print(f"Data       {given.keys:,} keys with incompressible values of {given.value_bytes} bytes, {given.hot_keys:,} of them hot; "
          f"maxmemory {given.maxmemory_mb}mb\nLoad       {given.clients} connections; medians of {given.rounds} alternating rounds of {given.seconds:g} s", file=out)
    if given.kvrocks:
        print(f"Peer       Kvrocks syncs each write, and has a block cache of {given.maxmemory_mb} MiB. It has no direct I/O, so its files are evicted\n"
              f"           from the page cache (posix_fadvise) before each round, and every {EVICTION_SECONDS:g} s during it.", file=out)
    print("\n" + heading(), file=out, flush=True)
    benchmark = Benchmark(given, directory, out)
    benchmark.run()
    return benchmark.rows


def check_space(given: Namespace, directory: Path) -> None:
    needs = {"disk": PROBE_BYTES_MAX * min(1, given.keys / KEYS), "keys": given.cold_keys * given.value_bytes * BALSA_SPACE, "stream": given.stream_mb * MB * BALSA_SPACE}
    of_data = data_bytes(given) * (BALSA_SPACE + (KVROCKS_SPACE if given.kvrocks else 0))
    needed = SPARE_BYTES + max(needs.get(section, of_data) for section in given.tier)
    if (free := shutil.disk_usage(directory).free) < needed:
        raise MachineError(f"this run needs {needed / 1e9:.0f} GB of disk space, but {free / 1e9:.0f} GB are free; use --dir, or fewer --keys")


def data_bytes(given: Namespace) -> int:
    return given.keys * (KEY_BYTES + given.value_bytes)


class Benchmark:
    """The sections. Those in WITH_DATA share one Balsa and one Kvrocks; the others start their own servers."""

    def __init__(self, given: Namespace, directory: Path, out: TextIO) -> None:
        self.given = given
        self.directory = directory
        self.out = out
        self.rows: list[Row] = []
        self.data = Data(directory, given.value_bytes)
        self.generator = Generator(directory, given.keys, given.value_bytes, generation=1)
        # Each run reads other keys, because the previous run has brought its keys into memory.
        self.seeds = itertools.count(given.seed)
        self.hot = range(given.hot_keys)
        self.balsa = Balsa(directory, "balsa", given, given.maxmemory_mb)
        self.kvrocks = Kvrocks(directory, given.kvrocks, given.maxmemory_mb)
        self.filled: list[Server] = []
        self.disk_micros: float | None = None

    def run(self) -> None:
        self.step("disk", self.disk, also_for=["cold"])
        self.step("keys", self.keys)
        with ExitStack() as of_balsa:
            with ExitStack() as of_kvrocks:
                self.step("load", partial(self.load, of_balsa, of_kvrocks), also_for=WITH_DATA)
                self.step("load", self.snapshot, also_for=["resident", "restart"])
                self.step("resident", self.resident)
                self.step("cold", self.cold)
                self.step("mixed", self.mixed)
            self.step("restart", self.restart)
            self.step("size", self.size)
        self.step("stream", self.stream)

    def step(self, section: str, rows: Callable[[], Iterator[Row]], also_for: Sequence[str] = ()) -> None:
        """Runs a step if a selected section needs it, and prints each row at once. A failure ends only this step."""
        if not {section, *also_for} & set(self.given.tier):
            return
        try:
            for row in rows():
                self.add(section, row)
        except FAILURES as error:
            self.add(section, failure(error, self.balsa.last_complaints() if section in WITH_DATA else ""))

    def add(self, section: str, row: Row) -> None:
        self.rows.append({"section": section, **row})
        print(line(self.rows[-1]), file=self.out, flush=True)

    def require(self, *servers: Server) -> None:
        for server in servers:
            if server not in self.filled:
                raise TargetError(f"not run, because {server.name} does not hold the data")

    # Sections

    def disk(self) -> Iterator[Row]:
        size = min(PROBE_BYTES_MAX, max(PROBE_BYTES_MIN, PROBE_BYTES_MAX * self.given.keys // KEYS))
        speed = disk.measure(self.directory, size, self.given.seconds)
        self.disk_micros = speed.p50_micros
        yield figure("Random direct read of 4 KiB, median, us", speed.p50_micros)
        yield figure("Random direct read of 4 KiB, p99, us", speed.p99_micros)
        yield figure("Sequential direct read, MB/s", speed.read_bytes_per_second / MB)
        yield figure("Sequential direct write, MB/s", speed.write_bytes_per_second / MB)

    def keys(self) -> Iterator[Row]:
        count = self.given.cold_keys
        with Balsa(self.directory, "all-cold", self.given, self.given.maxmemory_mb, "--tier-placement", "all") as server:
            empty = int(server.info("memory")["used_memory"])
            self.data.fill(server.port, count, 1)
            wait_until(lambda: server.count("tier_keys") >= count)
            server.settle()
            used = int(server.info("memory")["used_memory"])
            self.verify_sample(server, count, 1)
        yield figure(f"used_memory for each of {count:,} cold keys, B", used / count, COLD_KEY_BYTES, "limit", at_most=1)
        yield figure("  without that of the empty server, B", (used - empty) / count)

    def load(self, of_balsa: ExitStack, of_kvrocks: ExitStack) -> Iterator[Row]:
        rate, retries = self.fill(of_balsa.enter_context(self.balsa))
        yield from memory(self.balsa, "load")
        yield figure("Failed JIT compilations", self.balsa.failed_compilations())
        yield figure("Keys on disk", self.balsa.count("tier_keys"), self.given.keys, "all keys")
        yield figure("Retries after TRYAGAIN", retries)
        title = f"Keys per second, by MSET of {MSET_KEYS}"
        if not self.given.kvrocks:
            yield figure(title, rate)
            return
        peer_rate, _ = self.fill(of_kvrocks.enter_context(self.kvrocks))
        yield figure(title, rate, peer_rate, "Kvrocks")
        yield figure("Peak resident memory, MB", procfs.peak_rss_bytes(self.balsa.pid) / MB, procfs.peak_rss_bytes(self.kvrocks.pid) / MB, "Kvrocks")

    def snapshot(self) -> Iterator[Row]:
        self.require(self.balsa)
        procfs.reset_peak_rss(self.balsa.pid)
        yield figure("Snapshot, s", self.balsa.snapshot())
        yield from memory(self.balsa, "snapshot")

    def resident(self) -> Iterator[Row]:
        self.require(self.balsa)
        with Balsa(self.directory, "no-tier", self.given, 0).copy_of(self.balsa) as plain:
            plain.settle()
            self.warm_hot_keys(plain)
            self.warm_hot_keys(self.balsa)
            reads = self.balsa.count("tier_reads")
            for pipeline in self.given.pipelines:
                rounds = self.alternate(plain, partial(self.get, clients=self.given.clients, pipeline=pipeline, keys=self.hot))
                yield compared(f"GET per second, pipeline {pipeline}", rounds, "per_second", "no tier", at_least=0.9)
            yield figure("Reads of the tier meanwhile", self.balsa.count("tier_reads") - reads)

    def cold(self) -> Iterator[Row]:
        self.require(self.balsa, self.kvrocks)
        clients = self.given.clients
        many = self.alternate(self.kvrocks, partial(self.get, clients=clients))
        one = self.alternate(self.kvrocks, partial(self.get, clients=1))
        latency = compared("Uniform GET, 1 connection, median, us", one, "read_p50_millis", "Kvrocks", unit=1000)
        yield latency
        if self.disk_micros is not None:
            yield figure("  against its limit", latency["value"], self.disk_micros + COLD_OVERHEAD_MICROS, f"disk read + {COLD_OVERHEAD_MICROS} us", at_most=1)
        yield compared(f"Uniform GET per second, {clients} connections", many, "per_second", "Kvrocks", at_least=0.8)
        yield compared("  read from the disk for each GET, KiB", many, "disk_bytes_per_command", "Kvrocks", unit=1 / 1024)
        yield figure("  reads of the tier for each GET", median(result["tier_reads"] / result["commands"] for result in many[0]))

    def mixed(self) -> Iterator[Row]:
        self.require(self.balsa, self.kvrocks)
        others = range(len(self.hot), self.given.keys)
        # Some of the other keys are resident, so the rate of GETs is higher than that of cold reads.
        rate = round(MIXED_COLD_RATE / min(1, max(0.5, self.balsa.count("tier_keys") / len(others))))

        def both(server: Server, seconds: float, tick_micros: int) -> Result:
            self.warm_hot_keys(server)
            load = Load("get", self.given.clients, rate, seconds, next(self.seeds), keys=others, tick_micros=tick_micros)
            reads = self.tier_reads(server)
            with (self.generator.running(load, server.port) as cold,
                  self.generator.running(replace(load, rate=MIXED_RESIDENT_RATE, keys=self.hot), server.port) as hot):
                lateness = timer_p99_millis(seconds, MIXED_TICK_MICROS / 1e6)
            return {**hot, "cold_per_second": cold["per_second"], "cold_p99_millis": cold["read_p99_millis"],
                    "tier_reads": self.tier_reads(server) - reads, "timer_p99_millis": lateness}

        rounds = self.alternate(self.kvrocks, partial(both, tick_micros=MIXED_TICK_MICROS))
        latency = compared(f"Resident GET at {MIXED_RESIDENT_RATE:,} per second, p99, ms", rounds, "read_p99_millis", "Kvrocks")
        yield latency
        yield figure("  against its limit", latency["value"], MIXED_P99_MILLIS, "limit", at_most=1)
        yield compared("  lateness of an idle process, p99, ms", rounds, "timer_p99_millis", "Kvrocks")
        yield compared("  GETs of other keys per second", rounds, "cold_per_second", "Kvrocks")
        yield compared("  their p99, ms", rounds, "cold_p99_millis", "Kvrocks")
        yield figure("  reads of the tier per second", median(result["tier_reads"] for result in rounds[0]) / self.given.seconds, MIXED_COLD_RATE, "intended")
        rounds = self.alternate(self.kvrocks, partial(both, tick_micros=0))
        yield compared("The same, evenly spaced, p99, ms", rounds, "read_p99_millis", "Kvrocks")
        yield compared("  lateness of an idle process, p99, ms", rounds, "timer_p99_millis", "Kvrocks")
        yield figure("Failed JIT compilations since the start", self.balsa.failed_compilations())

    def restart(self) -> Iterator[Row]:
        """The start without a tier is first, so that the next section finds a server with one."""
        server = self.balsa
        self.require(server)
        self.filled.remove(server)
        server.stop()
        # The start with the tier must find the files that the kill has left.
        kept = server.tier_directory.rename(server.directory / "tier")
        in_memory = None
        try:
            in_memory = server.restart(with_tier=False)
            self.verify_sample(server, self.given.keys, 1)
        except FAILURES as error:
            yield failure(error, f" (without a tier){server.last_complaints()}")
        server.stop()
        shutil.rmtree(server.tier_directory, ignore_errors=True)
        kept.rename(server.tier_directory)
        seconds = server.restart(with_tier=True)
        self.filled.append(server)
        yield figure("From the start to the first GET, s", seconds, in_memory, "no tier", at_most=2)
        server.settle()
        yield from memory(server, "restart")
        yield figure("Values verified", self.verify_sample(server, self.given.keys, 1))

    def size(self) -> Iterator[Row]:
        server = self.balsa
        self.require(server)
        samples: list[tuple[int, int]] = []

        def sample() -> None:
            samples.append((server.count("tier_disk_bytes"), disk.used_bytes(server.tier_directory)))

        procfs.reset_peak_rss(server.pid)
        with repeating(SIZE_SAMPLE_SECONDS, sample):
            seconds, retries = self.timed(partial(self.data.fill, server.port, self.given.keys, 2), partial(self.data.fill, server.port, self.given.keys, 3))
            server.settle()
        sample()
        yield figure("Overwritten keys per second", 2 * self.given.keys / seconds)
        yield figure("Retries after TRYAGAIN", retries)
        for name, sizes in zip(("tier_disk_bytes", "Files of the tier"), zip(*samples)):
            yield figure(f"{name} at the end, MB", sizes[-1] / MB, data_bytes(self.given) / MB, "data", at_most=2)
            yield figure(f"{name} at the peak, MB", max(sizes) / MB, data_bytes(self.given) / MB, "data")
        yield from memory(server, "overwrites")
        yield figure("Values verified", self.verify_sample(server, self.given.keys, 3))

    def stream(self) -> Iterator[Row]:
        entries = math.ceil(self.given.stream_mb * MB / self.given.value_bytes)
        with Balsa(self.directory, "stream", self.given, self.given.stream_maxmemory_mb) as server:
            for command, work in (("XADD", self.data.produce), ("XREADGROUP and XACK", self.data.consume)):
                procfs.reset_peak_rss(server.pid)
                seconds, retries = self.timed(partial(work, server.port, entries))
                yield figure(f"Entries per second, {command}", entries / seconds)
                yield figure("Retries after TRYAGAIN", retries)
                yield from memory(server, command.split()[0])
            yield figure("Parts on disk", server.count("tier_parts"))
        yield figure(f"Entries verified, with maxmemory {self.given.stream_maxmemory_mb}mb", entries, entries, "written", at_least=1)

    # Loads

    def timed(self, *works: Callable[[], None]) -> tuple[float, int]:
        """Returns the seconds and the number of retries."""
        began, retries = time.monotonic(), self.data.retries
        for work in works:
            work()
        return time.monotonic() - began, self.data.retries - retries

    def fill(self, server: Balsa | Kvrocks) -> tuple[float, int]:
        """Returns the keys per second and the number of retries."""
        seconds, retries = self.timed(partial(self.data.fill, server.port, self.given.keys, 1))
        server.settle()
        self.verify_sample(server, self.given.keys, 1)
        self.filled.append(server)
        return self.given.keys / seconds, retries

    def verify_sample(self, server: Server, keys: int, generation: int) -> int:
        sample = random.Random(next(self.seeds)).sample(range(keys), min(keys, SAMPLE_KEYS))
        self.data.verify(server.port, sample, generation)
        return len(sample)

    def tier_reads(self, server: Server) -> int:
        return self.balsa.count("tier_reads") if server is self.balsa else 0

    def warm_hot_keys(self, server: Server) -> None:
        """Reads the hot keys until a pass needs no read of the tier."""
        for _ in range(WARM_PASSES_MAX):
            reads = self.tier_reads(server)
            self.data.verify(server.port, self.hot, 1)
            if self.tier_reads(server) == reads:
                return
        raise TargetError(f"the hot keys are not all resident after {WARM_PASSES_MAX} passes; use a larger --maxmemory-mb, or fewer --hot-keys")

    def get(self, server: Server, seconds: float, clients: int, pipeline: int = 1, keys: range | None = None) -> Result:
        """One run of GETs. The generator verifies every reply."""
        reads, read_bytes = self.tier_reads(server), procfs.disk_read_bytes(server.pid)
        result = self.generator.run(Load("get", clients, 0, seconds, next(self.seeds), pipeline, keys), server.port)
        return {**result, "tier_reads": self.tier_reads(server) - reads,
                "disk_bytes_per_command": (procfs.disk_read_bytes(server.pid) - read_bytes) / result["commands"]}

    def alternate(self, peer: Server, measure: Callable[[Server, float], Result]) -> tuple[list[Result], list[Result]]:
        """Returns the rounds of Balsa and those of the peer, after a round of warm-up."""
        rounds: tuple[list[Result], list[Result]] = ([], [])
        for seconds in [max(self.given.seconds, self.given.warm_seconds / 4), *[self.given.seconds] * self.given.rounds]:
            for server, results in zip((self.balsa, peer), rounds):
                with server.uncached():
                    results.append(measure(server, seconds))
                server.finish()
        return rounds[0][1:], rounds[1][1:]


def timer_p99_millis(seconds: float, tick_seconds: float) -> float:
    """Returns how late this process wakes up for the ticks of a period, which shows the pauses of the whole machine."""
    first = math.ceil(time.monotonic() / tick_seconds)
    lateness = []
    for tick in range(first, first + math.ceil(seconds / tick_seconds)):
        time.sleep(max(0, tick * tick_seconds - time.monotonic()))
        lateness.append(time.monotonic() - tick * tick_seconds)
    return sorted(lateness)[len(lateness) * 99 // 100] * 1000


def memory(server: Balsa, phase: str) -> Iterator[Row]:
    peak = procfs.peak_rss_bytes(server.pid)
    heap_max, committed = server.heap_bytes()
    yield figure(f"Peak resident memory, {phase}, MB", peak / MB, (server.maxmemory_bytes + heap_max + OVERHEAD_BYTES) / MB, "memory limit", at_most=1)
    yield figure("  committed heap afterwards, MB", committed / MB, heap_max / MB, "maximum heap")


def figure(title: str, value: float, peer: float | None = None, peer_name: str = "", at_least: float | None = None, at_most: float | None = None) -> Row:
    """A row. The target is a bound of the ratio."""
    ratio = value / peer if peer else None
    row = {"figure": title, "value": value, "peer": peer, "peer_name": peer_name, "ratio": ratio, "target": "", "met": None, "error": None}
    if ratio is not None and at_least is not None:
        row.update(target=f">= {at_least:g}", met=ratio >= at_least)
    if ratio is not None and at_most is not None:
        row.update(target=f"<= {at_most:g}", met=ratio <= at_most)
    return row


def compared(title: str, rounds: tuple[list[Result], list[Result]], field: str, peer_name: str, unit: float = 1, at_least: float | None = None) -> Row:
    ours, theirs = ([result[field] * unit for result in results] for results in rounds)
    return {**figure(title, median(ours), median(theirs), peer_name, at_least), "rounds": ours, "peer_rounds": theirs}


def failure(error: Exception, details: str) -> Row:
    return {"error": "".join([str(error), details, *getattr(error, "__notes__", [])])}


def heading() -> str:
    return LINE.format("section", "figure", "measured", "against", "", "ratio", "target")


def line(row: Row) -> str:
    if row["error"] is not None:
        return f"{row['section']:<9}FAILED: {row['error']}"
    verdict = {None: "", True: "met", False: "MISSED"}[row["met"]]
    ratio = "" if row["ratio"] is None else f"{row['ratio']:.2f}"
    return LINE.format(row["section"], row["figure"], number(row["value"]), number(row["peer"]), row["peer_name"], ratio, f"{row['target']:<8}{verdict}").rstrip()


def number(value: float | None) -> str:
    if value is None:
        return ""
    return f"{value:,.0f}" if isinstance(value, int) or value >= 100 else f"{value:.2f}"


def table(rows: list[Row], out: TextIO) -> None:
    print("\nResults\n\n" + heading(), file=out)
    for row in rows:
        print(line(row), file=out)
    print(f"\nratio = measured / against. memory limit = maxmemory + maximum heap + {OVERHEAD_BYTES / MB:.0f} MB.", file=out)
