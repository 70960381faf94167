"""Measures throughput and latency with a network delay between the servers and a slow disk."""

import itertools
import os
import shutil
import statistics
from argparse import Namespace
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, TextIO

from harness import compare, native, network
from harness.generator import WORKLOADS, Generator, Load, LoadError
from harness.zone_targets import BalsaInZones, RedisInZones, SlowDisk, ZoneTarget

READ_CONSISTENCIES = ["quorum", "leader-lease", "replica-lease"]
ROLES = ["leader", "follower"]
PORTS = {"balsa": 6379, "redis": 7001, "valkey": 7002}
WARM_UP_CLIENTS = 100
# Unmeasured load before each run of Balsa, during which the node acquires its lease.
LEAD_IN_SECONDS = 1.0
LATENCIES = [f"{kind}_{percentile}_millis" for kind in ("read", "write") for percentile in ("p50", "p99", "p999")]
CPU = "busiest_cpu_micros_per_command"
LINE = "{:<32}{:>10}" + "{:>8}" * 7 + "  " + "{:>8}" * 3


@dataclass(frozen=True)
class Side:
    """A server and a way to use it: one line of the table."""

    target: ZoneTarget
    role: str = "leader"
    read_consistency: str = ""
    waitaof: bool = False

    @property
    def title(self) -> str:
        if self.read_consistency:
            return f"{self.target.name} {self.read_consistency}, {self.role}"
        return self.target.name + (" + WAITAOF" if self.waitaof else "")

    def run(self, generator: Generator, load: Load) -> dict[str, float]:
        if isinstance(self.target, BalsaInZones):
            self.target.use_read_consistency(self.read_consistency)
        try:
            return generator.run(load, self.target.port, self.target.address(self.role), self.waitaof)
        except LoadError as error:
            raise LoadError(f"{self.title}: {error}{self.target.last_complaints()}") from error


def run(given: Namespace, directory: Path, facts: dict[str, Any], out: TextIO) -> list[dict[str, Any]]:
    """Returns a row for each workload, number of clients, rate and side. Prints the rows as they complete, and adds the network to `facts`."""
    generator = Generator(directory, given.keys, given.value_bytes)
    disk = SlowDisk(native.library("slow_sync", directory), given.sync_millis)
    with ExitStack() as stack:
        hosts = stack.enter_context(network.create(given.rtt_millis, directory))
        facts.update(describe(given, hosts, out))
        stack.enter_context(hosts.client.entered())
        peers = [RedisInZones(directory, name, absolute(program), PORTS[name], hosts.zones, disk) for name, program in compare.peers(given).items()]
        balsa = BalsaInZones(directory, "balsa", absolute(str(given.balsa)), PORTS["balsa"], hosts.zones, disk)
        for target in [*peers, balsa]:
            print(f"Starting {target.name} and filling it with {given.keys:,} keys ...", file=out, flush=True)
            stack.enter_context(target)
            target.fill(given.keys, given.value_bytes)
        for line in given.set:
            balsa.configure(*line.split(maxsplit=1))
        balsa_sides = [Side(balsa, role, mode) for mode in given.read_consistency for role in given.at]
        warm_up(given, generator, balsa_sides, out)
        print_header(given, out)
        rows = []
        for workload, clients, rate in itertools.product(given.workloads, given.client_counts, given.rate):
            has_writes = WORKLOADS[workload][0] < 1
            peer_sides = [Side(peer, waitaof=waitaof) for peer in peers for waitaof in ([False, True] if has_writes else [False])]
            block = point(generator, peer_sides + balsa_sides, Load(workload, clients, rate, given.seconds, given.seed), given.rounds, out)
            print_block(block, out)
            rows += block
    print_legend(out)
    return rows


def absolute(program: str) -> str:
    """Servers start in their own directories, where a relative path is not valid."""
    return os.path.abspath(shutil.which(program) or program)


def describe(given: Namespace, hosts: network.Network, out: TextIO) -> dict[str, Any]:
    """Verifies the network, completes the heading and returns its facts."""
    between = network.verified_rtt_millis(list(itertools.combinations(hosts.zones, 2)), given.rtt_millis)
    to_client = network.verified_rtt_millis([(hosts.client, zone) for zone in hosts.zones], 0)
    print(f"""Network    measured RTT {between:.2f} ms between zones ({given.rtt_millis:g} ms added by {hosts.delayed_by}), {to_client:.2f} ms to the client
Sync       {given.sync_millis:g} ms added to each fsync and fdatasync
Load       {given.keys:,} keys, values of {given.value_bytes} bytes, {given.seconds:g} s per run, seed {given.seed}\n""", file=out, flush=True)
    return {"rtt_millis": given.rtt_millis, "measured_rtt_millis": between, "client_rtt_millis": to_client, "delayed_by": hosts.delayed_by,
            "sync_millis": given.sync_millis, "clients": given.client_counts, "seconds": given.seconds, "seed": given.seed}


def warm_up(given: Namespace, generator: Generator, sides: list[Side], out: TextIO) -> None:
    """Divides the warm-up time among the selected workloads, modes and nodes."""
    if given.warm_seconds <= 0:
        return
    print(f"Warming up for {given.warm_seconds} s ...", file=out, flush=True)
    runs = list(itertools.product(sides, given.workloads))
    for side, workload in runs:
        side.run(generator, Load(workload, WARM_UP_CLIENTS, 0, given.warm_seconds / len(runs), given.seed))


def point(generator: Generator, sides: list[Side], load: Load, rounds: int, out: TextIO) -> list[dict[str, Any]]:
    """Alternates between the sides and returns a row for each. All sides of a round use the same seed."""
    rows: list[dict[str, Any]] = [
        {"workload": load.workload, "clients": load.clients, "rate": load.rate, "title": side.title, "server": side.target.name, "at": side.role,
         "read_consistency": side.read_consistency or None, "waitaof": side.waitaof, "error": None, "runs": []} for side in sides]
    for number in range(rounds):
        for side, row in zip(sides, rows):
            compare.progress(f"  {load.workload}, round {number + 1} of {rounds}, {side.title}", out)
            try:
                row["runs"].append(measure(generator, side, replace(load, seed=load.seed + number)))
            except LoadError as error:
                row["error"] = str(error)
    compare.progress("", out)
    for row in rows:
        row["median"] = medians(row["runs"])
    return rows


def measure(generator: Generator, side: Side, load: Load) -> dict[str, float]:
    target = side.target
    if side.read_consistency:
        side.run(generator, replace(load, rate=0, seconds=LEAD_IN_SECONDS))
    leader = target.address("leader")
    before = target.usage()
    result = side.run(generator, load)
    used = target.usage().since(before)
    if target.address("leader") != leader:
        raise LoadError(f"{side.title}: the leader changed during the run{target.last_complaints()}")
    target.finish()
    commands = max(1, result["commands"])
    return {**result, CPU: used.busiest_micros / commands, "cpu_micros_per_command": used.cpu_micros / commands}


def medians(runs: list[dict[str, float]]) -> dict[str, float]:
    """A short run of a mixed workload may have no writes, so not every run has every key."""
    return {key: statistics.median(run[key] for run in runs if key in run) for key in dict.fromkeys(itertools.chain(*runs))}


def print_header(given: Namespace, out: TextIO) -> None:
    print(f"\nMedians of {given.rounds} rounds, run in turn.\n", file=out)
    print(f"{'commands':>42}{'read ms':>19}{'write ms':>24}{'CPU us':>13}{'ratio to redis':>24}", file=out)
    print(LINE.format("", "per s", *["p50", "p99", "p99.9"] * 2, "/cmd", "per s", "read", "write"), file=out, flush=True)


def print_block(rows: list[dict[str, Any]], out: TextIO) -> None:
    """Prints the rows of one point. The first row is the baseline."""
    first = rows[0]
    loop = f"open loop at {first['rate']:,} per s" if first["rate"] else "closed loop"
    print(f"\n{first['workload']}, {first['clients']} client{'s' if first['clients'] > 1 else ''}, {loop}", file=out)
    for row in rows:
        if median := row["median"]:
            latencies = [f"{median[key]:.2f}" if key in median else "-" for key in LATENCIES]
            ratios = [ratio(median, first["median"], key) for key in ("per_second", "read_p50_millis", "write_p50_millis")]
            overloaded = "  overloaded" if any(run["unsent"] for run in row["runs"]) else ""
            print(LINE.format("  " + row["title"], f"{median['per_second']:,.0f}", *latencies, f"{median[CPU]:.1f}", *ratios) + overloaded, file=out)
        if row["error"]:
            print(f"  FAILED: {row['error']}", file=out)
    out.flush()


def ratio(side: dict[str, float], baseline: dict[str, float], key: str) -> str:
    if key not in side or not baseline.get(key):
        return "-"
    value = side[key] / baseline[key]
    return f"{value:.3f}" if value < 0.1 else f"{value:.2f}"


def print_legend(out: TextIO) -> None:
    print("""
ratio: commands per second (higher is better), and the p50 of reads and of writes (lower is better).
CPU: the busiest server process. WAITAOF: each SET is followed by WAITAOF 0 1 0, which waits for the fsync of one replica. With few writers, Redis and Valkey
sometimes take up to a second to answer it, which dominates their throughput and tail latency.
Open loop: latency counts from the scheduled time. overloaded: the rate was not reached, so the latencies are lower bounds.""", file=out)
