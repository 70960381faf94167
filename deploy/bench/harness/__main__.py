"""Parses the command line, runs the selected benchmark and prints the results."""

import argparse
import json
import math
import os
import shutil
import signal
import sys
import tempfile
from collections.abc import Callable, Collection
from pathlib import Path

from harness import (branches, capacity, cold, common, compare, cost, crashes, datatypes, documents, first, idle, large, loops, machine, memory, moving,
                     network, outages, paced, patches, ramp, report, resident, scripts, series, soak, spanning, stalls, tier, vectors, zones)
from harness.generator import WORKLOADS
from harness.resp import ReplyError
from harness.targets import RedisTarget, TargetError
from harness.tls import Certificate

ROOT = Path(__file__).resolve().parents[3]
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# Modes that replace the throughput benchmark and print their own table, by option.
OWN_TABLES = {"large": large, "ramp": ramp, "half_load": paced, "two_groups": spanning, "branches": branches, "cost": cost, "move": moving, "resident": resident, "loops": loops,
              "first": first, "capacity": capacity, "stalls": stalls, "outages": outages, "patches": patches, "common": common, "crashes": crashes, "series": series,
              "documents": documents, "bloom": documents, "vectors": vectors, "tier": tier}
# All modes that replace the throughput benchmark of --commands. They are mutually exclusive.
KINDS = [*OWN_TABLES, "idle", "soak", "types", "scripts", "memory", "cold", "zones"]

DESCRIPTION = """\
Compares Balsa with redis-server on this machine. Both run at the same time; redis-benchmark loads them in turn
(Redis, Balsa, Redis, Balsa, ...), and the medians of all rounds are printed.

  scenario a   one Balsa process          against one redis-server
  scenario b   three Balsa nodes          against a redis-server with two replicas
               (once through the leader's own port, once through the proxy)

Every server syncs each write to disk before it replies (appendfsync always)."""

EXAMPLES = """\
examples:
  bench --quick                          a two-minute smoke test
  bench --common                         the common commands, after a warm-up with a mix of them
  bench --scenario a                     one process against one process
  bench --pipelines 16 --rounds 9        fewer points, more rounds
  bench --types                          lists, hashes, sets, sorted sets, streams, ...
  bench --types --commands zadd,zrank    selected commands, by name prefix
  bench --scripts                        Lua
  bench --documents --redis valkey-server --module libjson.so   JSON documents
  bench --vectors                        vector sets and exact vector search (needs Redis 8)
  bench --series                         the memory of time series, and TS.ADD beside SET
  bench --crashes                        the pause of writes when the leader or all nodes are killed
  bench --tls --scenario a               with TLS and client certificates
  bench --idle --groups 3                resource usage of an idle cluster
  bench --soak 30 --groups 1             half an hour of mixed load: memory, stalls, snapshots
  bench --cold --scenario a              the first commands after a start, compared with Redis
  bench --ramp --commands set --pipelines 1   throughput per second after a start and a failover
  bench --half-load                      tail latency at half of the maximum throughput
  bench --capacity sessions --keys 20000000   memory of a full server
  bench --resident                       memory beyond the data, a minute after a load
  bench --first --scenario a             the first second of load, 30 s after a start
  bench --zones                          4 ms between the servers and slower disks (needs root)
  bench --zones --workloads get,ycsb-b --clients 20 --rate 0,2000 --rounds 1   a subset, in a closed and an open loop
  bench --tier                           the disk tier with 8 GB of data, beside Kvrocks
  bench --tier cold,restart --keys 1000000   some of its sections, at a smaller scale
  bench --two-groups                     commands with keys in two groups
  bench --branches                       a transaction over three groups, with small and large values
  bench --move 100000 --rounds 100 --valkey valkey-server   slot migration under load, compared with Valkey 9
  bench --scenario b --groups 9 --against-groups 1   the overhead of several groups
  bench --valkey valkey-server           also compare with Valkey
  bench --against ../before/balsa        compare this build with another
  bench --cost 'feed-max-bytes 64mb' --cost 'backup-to DIR' --commands set   the overhead of directives
  bench --commands transaction --pipelines 1   WATCH, then MULTI, five SET, EXEC
  bench --memory --keys 1000000          bytes per key instead of throughput
  bench --large --keys 10000000          many keys, large values, and a restart
  bench --json result.json               also write every run to a file
"""


def numbers(text: str) -> list[int]:
    return [int(word) for word in text.split(",")]


def subset_of(choices: Collection[str]) -> Callable[[str], list[str]]:
    """Returns a parser for a comma-separated list of choices."""
    def parse(text: str) -> list[str]:
        if not set(text.split(",")) <= set(choices):
            raise argparse.ArgumentTypeError(f"'{text}' is not a comma-separated list of {', '.join(choices)}")
        return text.split(",")
    return parse


def add_zones_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("servers in different zones")
    group.add_argument("--zones", action="store_true",
                       help="measure three servers in network namespaces, with a delay between them and slower disks; needs root and a C compiler")
    group.add_argument("--rtt-millis", type=float, default=4, help="round-trip time between the servers (default: 4)")
    group.add_argument("--sync-millis", type=float, default=1, help="time added to each fsync and fdatasync (default: 1)")
    group.add_argument("--workloads", type=subset_of(WORKLOADS), default=",".join(WORKLOADS),
                       help="get and set have uniform keys; ycsb-a (50%% writes) and ycsb-b (5%% writes) have Zipfian keys (default: %(default)s)")
    group.add_argument("--rate", type=numbers, default="0", metavar="RATES",
                       help="commands per second of an open loop, or a list of rates; 0 is a closed loop (default: 0)")
    group.add_argument("--read-consistency", type=subset_of(zones.READ_CONSISTENCIES), default=",".join(zones.READ_CONSISTENCIES), metavar="MODES",
                       help="values of Balsa's directive read-consistency (default: %(default)s)")
    group.add_argument("--at", type=subset_of(zones.ROLES), default=",".join(zones.ROLES), metavar="NODES",
                       help="Balsa nodes that the client connects to (default: %(default)s)")
    group.add_argument("--seed", type=int, default=1, help="seed of the keys and commands (default: 1)")


def check_zones_options(parser: argparse.ArgumentParser, given: argparse.Namespace) -> None:
    for option in ("against", "against_groups", "groups", "self_test", "commands", "details"):
        if getattr(given, option):
            parser.error(f"--zones and --{option.replace('_', '-')} cannot be combined")
    if not all(0 <= number < math.inf for number in [given.rtt_millis, given.sync_millis, given.seed, *given.rate]):
        parser.error("--rtt-millis, --sync-millis, --seed and --rate must be at least 0")


def add_tier_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("disk tier", f"The defaults are those for {tier.KEYS} keys, and are proportional to --keys.")
    group.add_argument("--tier", nargs="?", type=subset_of(tier.SECTIONS), const=list(tier.SECTIONS), metavar="SECTIONS",
                       help=f"measure the disk tier against its targets; needs a C compiler (default: {','.join(tier.SECTIONS)})")
    group.add_argument("--kvrocks", metavar="PROGRAM", help=f"the peer of the sections {', '.join(tier.WITH_KVROCKS)} (default: kvrocks)")
    for option, (default, least, meaning) in tier.SCALED.items():
        group.add_argument("--" + option.replace("_", "-"), type=int, metavar="N", help=f"{meaning} (default: {default}, scaled down to no less than {least})")


def check_tier_options(parser: argparse.ArgumentParser, given: argparse.Namespace) -> None:
    """Also fills in the defaults that depend on the number of keys."""
    if not given.tier:
        for option in ("kvrocks", *tier.SCALED):
            if getattr(given, option) is not None:
                parser.error(f"--{option.replace('_', '-')} needs --tier")
        return
    for option in ("against", "against_groups", "groups", "self_test", "commands", "details", "valkey"):
        if getattr(given, option):
            parser.error(f"--tier and --{option.replace('_', '-')} cannot be combined")
    if given.keys is None:
        given.keys = tier.KEYS // (10 if given.quick else 1)
    for option, (default, least, _) in tier.SCALED.items():
        if getattr(given, option) is None:
            setattr(given, option, max(least, default * given.keys // tier.KEYS))
        elif getattr(given, option) < 1:
            parser.error("numbers must be at least 1")
    if given.hot_keys >= given.keys:
        parser.error("--keys must be greater than --hot-keys")
    if given.value_bytes < tier.VALUE_BYTES_MIN:
        parser.error(f"--tier needs values of at least {tier.VALUE_BYTES_MIN} bytes")
    if set(given.tier) & set(tier.WITH_KVROCKS):
        if not (program := shutil.which(given.kvrocks or "kvrocks")):
            parser.error(f"{given.kvrocks or 'kvrocks'} was not found: install the package kvrocks of conda-forge, and give its program with --kvrocks")
        given.kvrocks = os.path.abspath(program)
    else:
        given.kvrocks = None


def arguments():
    parser = argparse.ArgumentParser(
        prog="bench", description=DESCRIPTION, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scenario", choices=["a", "b", "all"], default="all", help="scenario to run (default: all)")
    parser.add_argument("--commands", help="redis-benchmark's tests, and 'transaction' (default: set,get); with --types and --common, "
                        "prefixes of command names (default: all)")
    parser.add_argument("--pipelines", default="1,16,64", help="pipeline depths (default: 1,16,64)")
    parser.add_argument("--clients", type=numbers, help="connections (default: 50); with --zones a list (default: 1,20,200)")
    parser.add_argument("--requests", type=int, default=100_000,
                        help="commands per run at pipeline 1; five times as many otherwise; a quarter as many transactions "
                        "(default: 100000)")
    parser.add_argument("--rounds", type=int, default=5, help="runs per server and data point (default: 5)")
    parser.add_argument("--seconds", type=float, default=2, help="duration of a run of --zones and --tier, and of Redis' run of --common (default: 2)")
    parser.add_argument("--keys", type=int,
                        help="distinct keys (default: 1000000; with --memory 5000000; with --zones 100000; with --vectors 10000; with --tier 8000000)")
    parser.add_argument("--value-bytes", type=int, help="length of a value (default: 64; with --tier 1024)")
    parser.add_argument("--quick", action="store_true",
                        help="2 rounds, pipelines 1 and 16, a fifth of the requests, a tenth of the keys")
    parser.add_argument("--memory", nargs="?", const="all", choices=["all", "types"],
                        help="measure memory per key, and per element of other data types, instead of throughput; "
                        "'types' measures only the latter")
    parser.add_argument("--large", nargs="?", const="all", choices=["all", "keys"],
                        help="measure at scale: --keys keys (default: 10000000), equally large collections, 1 MB values, 10,000 clients; "
                        "'keys' runs only the first; 10 million keys need 2 GB of memory and 3 GB of disk")
    parser.add_argument("--common", action="store_true",
                        help="measure the throughput and CPU time of the common commands, after a warm-up with a mix of them; --against adds a side")
    parser.add_argument("--chart", type=Path, metavar="FILE", help="write the ratios of --common to FILE, as SVG")
    parser.add_argument("--documents", action="store_true", help="measure JSON commands with the method of --types, and the memory of documents")
    parser.add_argument("--sample", type=Path, action="append", default=[], metavar="FILE", help="a JSON file whose memory --documents also measures")
    parser.add_argument("--bloom", action="store_true", help="measure BF.ADD with the method of --types, and the memory of a Bloom filter")
    parser.add_argument("--vectors", action="store_true", help="measure a vector set of --keys vectors, and exact vector search; needs a C compiler")
    parser.add_argument("--series", action="store_true", help="measure the memory of a sample of a time series, and TS.ADD beside SET")
    parser.add_argument("--crashes", action="store_true",
                        help="measure the pause of writes when the leader is killed and stays down, and when all nodes are killed; needs a C compiler")
    parser.add_argument("--types", action="store_true",
                        help="measure commands of the other data types, one process against one redis-server, "
                        "pipelines 1 and 16")
    parser.add_argument("--scripts", action="store_true", help="measure Lua scripts, with the method of --types")
    parser.add_argument("--type-seconds", type=float, default=1.0,
                        help="duration of a --types run, calibrated on Redis (default: 1)")
    parser.add_argument("--cold", action="store_true",
                        help="start new servers for each run and measure their first commands, to show the performance "
                        "right after a start")
    parser.add_argument("--ramp", action="store_true",
                        help="measure throughput per second after a start and on a new leader, and the outage when all nodes are killed")
    parser.add_argument("--warm-seconds", type=int,
                        help="warm-up time per process; an upper limit without --ramp (default: 20); with --zones the total time (default: 45)")
    parser.add_argument("--half-load", action="store_true", help="measure tail latency at half of the maximum throughput")
    parser.add_argument("--stalls", nargs="?", const="all", choices=["all", "compaction"],
                        help="measure latency during growth to --keys, a snapshot, expiry and compaction, and a restart; "
                             "'compaction' measures only that, in --rounds rounds")
    parser.add_argument("--outages", action="store_true", help="kill a leader, wipe a follower and add a group, with --keys keys and a writer")
    parser.add_argument("--capacity", choices=capacity.SHAPES, help="measure the memory of one server that holds --keys such keys")
    parser.add_argument("--resident", action="store_true", help="measure resident memory beyond the data, after a load and --idle-seconds later")
    parser.add_argument("--patches", action="store_true", help="measure the patches of JRaft, each against a build without it; needs a checkout")
    parser.add_argument("--loops", action="store_true", help="measure a CPU-bound script on two event loops against one")
    parser.add_argument("--first", action="store_true", help="measure the first seconds of load, 30 s after a start, against the warm throughput")
    parser.add_argument("--two-groups", action="store_true", help="measure the latency of commands whose keys are in two groups")
    parser.add_argument("--branches", action="store_true", help="measure a transaction over three groups, with values of 1 KB and 100 MB")
    parser.add_argument("--move", type=int, metavar="RATE",
                        help="measure client latency while 48 MB of slots are migrated --rounds times, with RATE SETs per second to their group")
    parser.add_argument("--cost", action="append", default=[], metavar="'NAME VALUE'",
                        help="measure the overhead of a directive, applied in turn to two identical servers or clusters; DIR stands for a directory")
    parser.add_argument("--idle", action="store_true",
                        help="measure the resource usage of an idle cluster, by process and thread type, instead of throughput")
    parser.add_argument("--idle-seconds", type=int, default=60, help="length of a window of --idle (default: 60)")
    parser.add_argument("--settle", default="30,180",
                        help="seconds after the start at which windows of --idle begin (default: 30,180)")
    parser.add_argument("--soak", type=int, metavar="MINUTES",
                        help="run a mixed load with snapshots on a cluster at full speed for MINUTES, and report each minute")
    parser.add_argument("--nodes", type=int, default=3, help="nodes of --idle and --soak (default: 3)")
    parser.add_argument("--groups", type=int, help="groups of scenario b (default: 1), of --idle and --soak (default: 3), of --crashes (default: 1 and 3)")
    parser.add_argument("--details", action="store_true", help="also print CPU time and context switches by process and thread, in the default mode")
    parser.add_argument("--json", metavar="FILE",
                        help="write all measurements to FILE (- = standard output)")
    parser.add_argument("--dir", type=Path, help="directory for the servers' files (default: one on a disk; never a RAM disk)")
    parser.add_argument("--wait-seconds", type=int, default=120,
                        help="time to wait for a load average below 3 (default: 120)")
    parser.add_argument("--balsa", type=Path, default=ROOT / "balsa", help="the launcher (default: %(default)s)")
    parser.add_argument("--redis", default=RedisTarget.program, metavar="PROGRAM",
                        help="another redis-server, or a valkey-server (default: %(default)s)")
    parser.add_argument("--module", type=Path, action="append", default=[], metavar="FILE", help="a module that Redis and Valkey load")
    parser.add_argument("--valkey", metavar="PROGRAM", help="a valkey-server, measured in the same run")
    parser.add_argument("--against", type=Path, metavar="LAUNCHER",
                        help="compare with another build of Balsa, given by its launcher, instead of Redis")
    parser.add_argument("--against-groups", type=int, metavar="N",
                        help="compare with a cluster of N groups instead of Redis (scenario b)")
    parser.add_argument("--set", action="append", default=[], metavar="'NAME VALUE'",
                        help="set a Balsa directive with CONFIG SET")
    parser.add_argument("--tls", action="store_true", help="connect with TLS and client certificates (scenario a; needs openssl)")
    parser.add_argument("--self-test", action="store_true",
                        help="replace Balsa with a second redis-server; ratios should be near 1.00")
    add_zones_options(parser)
    add_tier_options(parser)
    given = parser.parse_args()
    if given.value_bytes is None:
        given.value_bytes = 1024 if given.tier else 64
    check_tier_options(parser, given)
    if given.zones:
        check_zones_options(parser, given)
    given.client_counts = given.clients or ([1, 20, 200] if given.zones else [50])
    if len(given.client_counts) > 1 and not given.zones:
        parser.error("a list of --clients needs --zones")
    given.clients = given.client_counts[0]
    if given.warm_seconds is None:
        given.warm_seconds = 45 if given.zones else 20
    if given.quick:
        given.rounds = min(given.rounds, 2)
        given.requests //= 5
        given.warm_seconds = min(given.warm_seconds, 3)
    has_cases = given.types or given.scripts or given.documents or given.bloom or given.common
    if given.pipelines == "1,16,64" and (given.quick or has_cases or given.tier):
        given.pipelines = "1,16"
    if given.keys is None and given.large:
        given.keys = 10_000_000 // (10 if given.quick else 1)
    if given.keys is None:
        given.keys = (5_000_000 if given.memory else 100_000 if given.zones else 10_000 if given.vectors else 1_000_000) // (10 if given.quick else 1)
    given.pipelines = [int(text) for text in given.pipelines.split(",")]
    if given.idle or given.soak:
        given.groups = given.groups or 3
    given.settle = [int(text) for text in given.settle.split(",")]
    given.commands = (given.commands or ("" if has_cases else "set,get")).lower().split(",")
    if given.against_groups and given.scenario != "b":
        parser.error("--against-groups needs --scenario b")
    kinds = ["--" + kind.replace("_", "-") for kind in KINDS if getattr(given, kind)]
    if len(kinds) > 1:
        parser.error(f"{' and '.join(kinds)} cannot be combined")
    if given.tls and (given.scenario != "a" or kinds):
        parser.error("--tls needs --scenario a and cannot be combined with another mode")
    if given.tls and "transaction" in given.commands:
        parser.error("--tls measures redis-benchmark's tests, not transactions")
    for option, mode in {"chart": "common", "sample": "documents"}.items():
        if getattr(given, option) and not getattr(given, mode):
            parser.error(f"--{option} needs --{mode}")
    if not given.seconds > 0:
        parser.error("--seconds must be greater than 0")
    if min(given.pipelines + given.client_counts + [given.rounds, given.requests, given.keys, given.value_bytes]) < 1:
        parser.error("numbers must be at least 1")
    return given


def interrupt(*_: object) -> None:
    """Unwinds the stack, which stops the servers. Further signals are ignored, because they would abort the cleanup."""
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def main():
    for number in STOP_SIGNALS:
        signal.signal(number, interrupt)
    given = arguments()
    if given.zones:
        network.check_prerequisites()
    RedisTarget.program = given.redis
    RedisTarget.modules = given.module
    # With --json -, the table goes to stderr so that stdout contains only JSON.
    out = sys.stderr if given.json == "-" else sys.stdout
    where = machine.disk_directory(given.dir, ROOT)
    facts = machine.facts(where, given)
    report.heading(facts, not (given.idle or given.zones or given.vectors or given.crashes or given.series or given.tier), out)
    facts["load_average_at_start"] = machine.wait_for_quiet(given.wait_seconds, out)
    ticks = machine.ticks()
    with tempfile.TemporaryDirectory(prefix="balsa-bench-", dir=where, ignore_cleanup_errors=True) as directory:
        given.certificate = Certificate(Path(directory)) if given.tls else None
        if given.idle:
            results = idle.run(given, Path(directory), out)
            idle.table(results, given, out)
        elif given.soak:
            results = soak.run(given, Path(directory), out)
        elif given.zones:
            results = zones.run(given, Path(directory), facts, out)
        elif chosen := [module for option, module in OWN_TABLES.items() if getattr(given, option)]:
            results = chosen[0].run(given, Path(directory), out)
            chosen[0].table(results, out)
        elif given.types or given.scripts:
            cases = scripts.cases if given.scripts else datatypes.cases
            results = datatypes.run(given, cases(given.value_bytes), Path(directory), out)
        elif given.memory:
            results = memory.run(given, Path(directory), out) if given.memory == "all" else []
            if results:
                report.memory_table(results, out)
            of_types = memory.run_elements(given, Path(directory), out)
            memory.elements_table(of_types, out)
            results += of_types
        elif given.cold:
            results = cold.run(given, Path(directory), out)
            report.table(results, given, out)
            cold.table(results, out)
        else:
            results = compare.run(given, Path(directory), out)
            report.table(results, given, out)
    facts["stolen_share"] = machine.stolen_share(ticks, out)
    facts["load_average_at_end"] = os.getloadavg()[0]
    if given.json:
        text = json.dumps({"machine": facts, "results": results}, indent=2)
        if given.json == "-":
            print(text)
        else:
            Path(given.json).write_text(text + "\n")
            print(f"\nResults of all runs: {given.json}", file=out)
    return 0 if all(row.get("error") is None for row in results) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("\nstopped; all servers are down", file=sys.stderr)
        sys.exit(130)
    except (TargetError, ReplyError, machine.MachineError) as error:
        print(f"bench: {error}", file=sys.stderr)
        sys.exit(1)
