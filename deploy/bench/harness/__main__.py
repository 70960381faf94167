"""The command line: what to run, then run it, then print it."""

import argparse
import json
import os
import signal
import sys
import tempfile
from pathlib import Path

from harness import cold, compare, cost, datatypes, idle, large, machine, memory, moving, paced, ramp, report, scripts, soak, spanning
from harness.targets import RedisTarget, TargetError
from harness.tls import Certificate

ROOT = Path(__file__).resolve().parents[3]
# By option: what is measured instead of speed, and has a table of its own.
OWN_TABLES = {"large": large, "ramp": ramp, "half_load": paced, "two_groups": spanning, "cost": cost, "move": moving}
# All that is measured instead of the speed of --commands; one at a time.
KINDS = [*OWN_TABLES, "idle", "soak", "types", "scripts", "memory", "cold"]

DESCRIPTION = """\
Compares Balsa with redis-server on this machine. Both run at the same time; redis-benchmark loads them in turn
(Redis, Balsa, Redis, Balsa, ...), and the medians of all rounds are printed.

  scenario a   one Balsa process          against one redis-server
  scenario b   three Balsa nodes          against a redis-server with two replicas
               (once through the leader's own port, once through the front)

Every server writes each command to disk before it answers (appendfsync always), unless --everysec says otherwise."""

EXAMPLES = """\
examples:
  bench --quick                          two minutes, to see that it works
  bench --scenario a                     one process against one process
  bench --pipelines 16 --rounds 9        fewer points, more rounds
  bench --types                          lists, hashes, sets, sorted sets, streams, ...
  bench --types --commands zadd,zrank    some of them, by how their names begin
  bench --scripts                        Lua
  bench --tls --scenario a               with TLS and client certificates
  bench --idle --groups 3                what a cluster costs that nobody talks to
  bench --soak 30 --groups 1             half an hour of mixed load: memory, stalls, snapshots
  bench --cold --scenario a              the first commands after a start, beside Redis
  bench --ramp --commands set --pipelines 1   second by second: after a start, at a new leader
  bench --half-load                      the longest replies at half of full speed
  bench --two-groups                     commands with keys in two groups
  bench --move 100000 --rounds 100 --valkey valkey-server   slots move under load, beside Valkey 9
  bench --scenario b --groups 9 --against-groups 1   what several groups cost
  bench --valkey valkey-server           beside Valkey, too
  bench --against ../before/balsa        this build beside another one
  bench --cost 'feed-max-bytes 64mb' --cost 'backup-to DIR' --commands set   what directives cost
  bench --commands transaction --pipelines 1   WATCH, then MULTI, five SET, EXEC
  bench --memory --keys 1000000          bytes per key instead of speed
  bench --large --keys 10000000          many keys, huge values, a restart with them
  bench --json result.json               the table, and every single run in a file
"""


def arguments():
    parser = argparse.ArgumentParser(
        prog="bench", description=DESCRIPTION, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scenario", choices=["a", "b", "all"], default="all", help="what to compare (default: all)")
    parser.add_argument("--commands", help="redis-benchmark's tests, and 'transaction' (default: set,get); with --types, "
                        "beginnings of its commands (default: all)")
    parser.add_argument("--pipelines", default="1,16,64", help="commands sent at once (default: 1,16,64)")
    parser.add_argument("--clients", type=int, default=50, help="connections (default: 50)")
    parser.add_argument("--requests", type=int, default=100_000,
                        help="commands per run at pipeline 1; five times as many otherwise; a quarter as many transactions "
                        "(default: 100000)")
    parser.add_argument("--rounds", type=int, default=5, help="runs of each server and point (default: 5)")
    parser.add_argument("--keys", type=int, help="distinct keys (default: 1000000; with --memory 5000000)")
    parser.add_argument("--value-bytes", type=int, default=64, help="length of a value (default: 64)")
    parser.add_argument("--quick", action="store_true",
                        help="2 rounds, pipelines 1 and 16, a fifth of the requests, a tenth of the keys")
    parser.add_argument("--memory", nargs="?", const="all", choices=["all", "types"],
                        help="measure memory per key, and per element of other data types, instead of speed; "
                        "'types': the latter only")
    parser.add_argument("--large", nargs="?", const="all", choices=["all", "keys"],
                        help="ten times more: --keys keys (default: 10000000), collections as large, values of 1 MB, 10,000 clients; "
                        "'keys': the first only; takes 2 GB of memory and 3 of disk for 10 million")
    parser.add_argument("--types", action="store_true",
                        help="measure commands of the other data types, one process against one redis-server, "
                        "pipelines 1 and 16")
    parser.add_argument("--scripts", action="store_true", help="measure Lua scripts, in the way of --types")
    parser.add_argument("--type-seconds", type=float, default=1.0,
                        help="length of a run of --types, as long as Redis takes (default: 1)")
    parser.add_argument("--cold", action="store_true",
                        help="new servers for each run, and the first commands that they get: what the first seconds after a "
                        "start are like")
    parser.add_argument("--ramp", action="store_true",
                        help="speed second by second after a start and at a new leader, and the pause when all nodes are killed")
    parser.add_argument("--warm-seconds", type=int, default=20,
                        help="load for each process until it counts as warm; without --ramp at most (default: 20)")
    parser.add_argument("--half-load", action="store_true", help="the longest replies at half of full speed")
    parser.add_argument("--two-groups", action="store_true", help="how long commands take whose keys are in two groups")
    parser.add_argument("--move", type=int, metavar="RATE",
                        help="how long clients wait while 48 MB of slots move --rounds times, at RATE SETs a second into their group")
    parser.add_argument("--cost", action="append", default=[], metavar="'NAME VALUE'",
                        help="what a directive costs: two equal servers or clusters have it in turn; DIR stands for a directory")
    parser.add_argument("--idle", action="store_true",
                        help="measure what an idle cluster costs, by process and kind of thread, instead of speed")
    parser.add_argument("--idle-seconds", type=int, default=60, help="length of a window of --idle (default: 60)")
    parser.add_argument("--settle", default="30,180",
                        help="seconds after the start at which windows of --idle begin (default: 30,180)")
    parser.add_argument("--soak", type=int, metavar="MINUTES",
                        help="mixed load on a cluster at full speed for so long, with snapshots, and what each minute brought")
    parser.add_argument("--nodes", type=int, default=3, help="nodes of --idle and --soak (default: 3)")
    parser.add_argument("--groups", type=int, help="groups of scenario b (default: 1), of --idle and --soak (default: 3)")
    parser.add_argument("--details", action="store_true", help="also print CPU and switches by process and thread")
    parser.add_argument("--json", metavar="FILE",
                        help="write everything that was measured to FILE (- = standard output)")
    parser.add_argument("--dir", type=Path, help="where servers keep their files (default: a disk; never a RAM disk)")
    parser.add_argument("--wait-seconds", type=int, default=120,
                        help="how long to wait for a load average below 3 (default: 120)")
    parser.add_argument("--balsa", type=Path, default=ROOT / "balsa", help="the launcher (default: %(default)s)")
    parser.add_argument("--redis", default=RedisTarget.program, metavar="PROGRAM",
                        help="another redis-server, or a valkey-server (default: %(default)s)")
    parser.add_argument("--valkey", metavar="PROGRAM", help="a valkey-server, measured in the same run")
    parser.add_argument("--against", type=Path, metavar="LAUNCHER",
                        help="put another build of Balsa in Redis' place, by its launcher: what a change costs or gains")
    parser.add_argument("--against-groups", type=int, metavar="N",
                        help="put a cluster with N groups in Redis' place (scenario b): what more groups cost or gain")
    parser.add_argument("--set", action="append", default=[], metavar="'NAME VALUE'",
                        help="a directive for Balsa, by CONFIG SET")
    parser.add_argument("--everysec", action="store_true",
                        help="all sides answer before their disks have a write (appendfsync everysec; scenario a)")
    parser.add_argument("--tls", action="store_true", help="clients speak TLS and show a certificate (scenario a; needs openssl)")
    parser.add_argument("--self-test", action="store_true",
                        help="put a second redis-server in Balsa's place: ratios should be near 1.00")
    given = parser.parse_args()
    if given.quick:
        given.rounds = min(given.rounds, 2)
        given.requests //= 5
        given.warm_seconds = min(given.warm_seconds, 3)
    if given.pipelines == "1,16,64" and (given.quick or given.types or given.scripts):
        given.pipelines = "1,16"
    if given.keys is None and given.large:
        given.keys = 10_000_000 // (10 if given.quick else 1)
    if given.keys is None:
        given.keys = (5_000_000 if given.memory else 1_000_000) // (10 if given.quick else 1)
    given.pipelines = [int(text) for text in given.pipelines.split(",")]
    if given.idle or given.soak:
        given.groups = given.groups or 3
    given.settle = [int(text) for text in given.settle.split(",")]
    given.commands = (given.commands or ("" if given.types or given.scripts else "set,get")).lower().split(",")
    if given.against_groups and given.scenario != "b":
        parser.error("--against-groups needs --scenario b")
    kinds = ["--" + kind.replace("_", "-") for kind in KINDS if getattr(given, kind)]
    if len(kinds) > 1:
        parser.error(f"{' and '.join(kinds)} are measurements of their own: give one at a time")
    for option in ("everysec", "tls"):
        if getattr(given, option) and (given.scenario != "a" or kinds):
            parser.error(f"--{option} needs --scenario a, and goes with no other kind of measurement")
    if given.tls and "transaction" in given.commands:
        parser.error("--tls measures redis-benchmark's tests, not transactions")
    if min(given.pipelines + [given.rounds, given.clients, given.requests, given.keys, given.value_bytes]) < 1:
        parser.error("numbers must be at least 1")
    return given


def main():
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(130))
    given = arguments()
    RedisTarget.program = given.redis
    # With --json - the table goes where it does not stand in the way.
    out = sys.stderr if given.json == "-" else sys.stdout
    where = machine.disk_directory(given.dir, ROOT)
    facts = machine.facts(where, given)
    report.heading(facts, not given.idle, out)
    facts["load_average_at_start"] = machine.wait_for_quiet(given.wait_seconds, out)
    ticks = machine.ticks()
    with tempfile.TemporaryDirectory(prefix="balsa-bench-", dir=where, ignore_cleanup_errors=True) as directory:
        given.certificate = Certificate(Path(directory)) if given.tls else None
        if given.idle:
            results = idle.run(given, Path(directory), out)
            idle.table(results, given, out)
        elif given.soak:
            results = soak.run(given, Path(directory), out)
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
            print(f"\nEvery single run: {given.json}", file=out)
    return 0 if all(row.get("error") is None for row in results) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("\nstopped; all servers are down", file=sys.stderr)
        sys.exit(130)
    except (TargetError, machine.MachineError) as error:
        print(f"bench: {error}", file=sys.stderr)
        sys.exit(1)
