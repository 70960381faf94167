"""Throughput benchmark: runs redis-benchmark against both sides in turn."""

import functools
import random
import statistics
import subprocess
import time
from argparse import Namespace
from contextlib import ExitStack
from pathlib import Path
from typing import TextIO

from harness import procfs, transactions
from harness.resp import Client
from harness.targets import BalsaCluster, BalsaServer, RedisTarget, Target

RUN_SECONDS_MAX = 900
# A server is warm once JIT compilation takes less than this share of its CPU time.
COMPILING_SHARE = 0.05
# A transaction is seven commands and two round trips, and its load generator is written in Python.
TRANSACTIONS_FEWER_BY = 4
TITLES = {
    "a": "a: one process",
    "b": "b: three replicas, leader's port",
    "b-front": "b: three replicas, proxy",
}


def run(given, directory, out):
    """Returns a row, as a dictionary, for each scenario, command and pipeline."""
    rows = []
    for scenario in ["a", "b"] if given.scenario == "all" else [given.scenario]:
        with ExitStack() as stack:
            targets = sides(given, directory / scenario, scenario)
            for target in targets:
                if given.certificate:
                    target.serve_tls(given.certificate)
                stack.enter_context(target)
            configure(targets[-1], given.set)
            fill(given, targets, out)
            warm_up(given, [(target, way()) for target in targets for way in target.ways().values()], out)
            for command in given.commands:
                for pipeline in given.pipelines:
                    rows += point(given, targets, scenario, command, pipeline, out)
    return rows


def peers(given: Namespace) -> dict[str, str]:
    """Programs to compare with, by name."""
    return {"redis": given.redis, "valkey": given.valkey} if given.valkey else {"redis": given.redis}


def sides(given: Namespace, where: Path, scenario: str) -> list[Target]:
    """Returns the baseline, Valkey if requested, and Balsa."""
    valkey = [RedisTarget(where, 0 if scenario == "a" else 2, name="valkey", program=given.valkey)] if given.valkey else []
    return [first_side(given, where, scenario), *valkey, other_side(given, where, scenario)]


def fill(given: Namespace, targets: list[Target], out: TextIO) -> None:
    # Transactions write their own keys.
    for target in [] if given.commands == ["transaction"] else targets:
        print(f"Filling {target.name} with {given.keys:,} keys ...", file=out, flush=True)
        with Client(target.load_port(), timeout=120) as client:
            client.fill(given.keys, given.value_bytes)


def configure(target: Target, lines: list[str]) -> None:
    """Applies directives with CONFIG SET, which a proxy forwards to every node."""
    with Client(target.front_port()) as client:
        for line in lines:
            client.call("CONFIG", "SET", *line.split(maxsplit=1))


def first_side(given, where, scenario):
    """Returns the baseline: Redis, another build of Balsa, or a cluster with another number of groups."""
    if given.against_groups:
        name = f"groups-{given.against_groups}"
        return BalsaCluster(where, (given.against or given.balsa).resolve(), groups=given.against_groups, name=name)
    if given.against is None:
        return RedisTarget(where, 0 if scenario == "a" else 2)
    return balsa_side(given, where, scenario, given.against.resolve(), "before")


def other_side(given, where, scenario):
    if given.self_test:
        return RedisTarget(where, 0 if scenario == "a" else 2, name="balsa")
    return balsa_side(given, where, scenario, given.balsa, "balsa")


def balsa_side(given, where, scenario, launcher, name):
    if scenario == "a":
        return BalsaServer(where, launcher, name=name)
    return BalsaCluster(where, launcher, groups=given.groups or 1, name=name)


def warm_up(given: Namespace, ports: list[tuple[Target, int]], out: TextIO) -> None:
    """Loads each server until JIT compilation has subsided."""
    print("Warming up ...", file=out, flush=True)
    for target, port in ports:
        deadline = time.monotonic() + given.warm_seconds * len(target.names())
        while True:
            before = target.usage()
            for command in given.commands:
                for pipeline in sorted(set(given.pipelines)):
                    load(given, port, command, pipeline, max(1, asked(given, command, pipeline) // 2))
            if is_warm(target, target.usage().since(before), deadline):
                break


def is_warm(target: Target, last_run: procfs.Usage, deadline: float) -> bool:
    """Returns whether a warm-up should end."""
    compiles = last_run.micros_without_compiler < (1 - COMPILING_SHARE) * last_run.cpu_micros
    return isinstance(target, RedisTarget) or not compiles or time.monotonic() > deadline


def asked(given, command, pipeline):
    """Returns the number of commands or transactions in a run."""
    if command == "transaction":
        return max(1, given.requests // TRANSACTIONS_FEWER_BY)
    return given.requests * (1 if pipeline == 1 else 5)


def point(given, targets, scenario, command, pipeline, out):
    """Alternates between the sides and returns a row for each Balsa endpoint."""
    requests = asked(given, command, pipeline)
    redis, *valkey, balsa = targets
    ways = {scenario + way: (balsa, port) for way, port in balsa.ways().items()}
    loaded = {"redis" + way: (redis, port) for way, port in redis.ways().items()}
    loaded.update({"valkey": (one, one.ways()[""]) for one in valkey}, **ways)
    runs = {side: [] for side in loaded}
    error = {}
    for number in range(1, given.rounds + 1):
        for side, (target, port) in loaded.items():
            progress(f"  {command} pipeline {pipeline}, round {number} of {given.rounds}, {side}", out)
            one = measured(given, target, port(), command, pipeline, requests)
            if "error" in one:
                error[side] = one["error"]
            else:
                runs[side].append(one)
    progress("", out)
    rows = []
    for way in ways:
        first = "redis-front" if way == "b-front" and "redis-front" in runs else "redis"
        row = {"scenario": TITLES[way], "command": command, "pipeline": pipeline, "requests": requests, "beside": redis.name,
               "error": error.get(first) or error.get(way) or error.get("valkey"), "redis_runs": runs[first], "balsa_runs": runs[way]}
        if runs[first] and runs[way]:
            row["redis"] = medians(runs[first])
            row["balsa"] = medians(runs[way])
        if runs.get("valkey"):
            row.update(valkey=medians(runs["valkey"]), valkey_runs=runs["valkey"])
        rows.append(row)
    return rows


def progress(text, out):
    """Overwrites the progress line if the output is a terminal."""
    if out.isatty():
        print(f"{text:<70}", end="\r", file=out, flush=True)


def measured(given, target, port, command, pipeline, requests):
    """Performs one run and records the servers' resource usage."""
    before = target.usage()
    start = time.monotonic()
    result = load(given, port, command, pipeline, requests)
    seconds = time.monotonic() - start
    target.finish()
    used = target.usage().since(before)
    if "error" in result:
        return {"error": result["error"] + target.last_complaints()}
    result.update({
        "seconds": seconds,
        "cpu_micros_per_command": used.cpu_micros / requests,
        "busiest_cpu_micros_per_command": used.busiest_micros / requests,
        "user_micros_per_command": used.user_micros / requests,
        "system_micros_per_command": used.system_micros / requests,
        "switches_per_command": used.switches / requests,
        "threads": {name: {"cpu_micros_per_command": micros / requests, "switches_per_command": switches / requests}
                    for name, (micros, switches) in sorted(used.threads.items(), key=lambda item: -item[1][0])
                    if micros / requests >= 0.005 or switches / requests >= 0.005},
    })
    return result


def load(given, port, command, pipeline, requests):
    """Runs one of redis-benchmark's own tests, or transactions, once: throughput and latencies, or an error."""
    if command == "transaction":
        return transactions.load(port, given.clients, requests, given.value_bytes)
    return run_benchmark(given, port, pipeline, requests, given.keys, ["-t", command, "-d", str(given.value_bytes)])


def benchmark_words(given: Namespace, port: int, pipeline: int, requests: int, distinct: int) -> list[str]:
    words = ["redis-benchmark", "-h", "127.0.0.1", "-p", str(port), "-c", str(given.clients), "-P", str(pipeline), "-n", str(requests), "-r", str(distinct)]
    # The default seed is the time XOR the process ID. Successive runs often share it, and then add no new members.
    seed = ["--seed", str(random.randrange(1 << 31))] if takes_seed() else []
    return words + seed + (given.certificate.client_words() if given.certificate else [])


@functools.cache
def takes_seed() -> bool:
    """redis-benchmark has the option since Redis 7.2."""
    return "--seed" in subprocess.run(["redis-benchmark", "--help"], capture_output=True, text=True, check=False).stdout


def run_benchmark(given, port, pipeline, requests, distinct, what):
    """Runs redis-benchmark once with a built-in test or a custom command."""
    words = benchmark_words(given, port, pipeline, requests, distinct) + ["--csv", "--precision", "3"] + what
    try:
        done = subprocess.run(words, capture_output=True, text=True, timeout=RUN_SECONDS_MAX, check=False)
    except subprocess.TimeoutExpired:
        return {"error": f"{' '.join(words)} did not finish within {RUN_SECONDS_MAX} s"}
    table = done.stdout[max(0, done.stdout.find('"test"')):].splitlines()
    if done.returncode == 0 and len(table) > 1:
        # The first column has the command, whose quotes are not escaped, so the columns are counted from the right.
        row = dict(zip(*(reversed(line.strip('"').split('","')) for line in table[:2])))
        if row.get("rps"):
            return {"per_second": float(row["rps"]), "p50_millis": float(row["p50_latency_ms"]),
                    "p99_millis": float(row["p99_latency_ms"]), "max_millis": float(row["max_latency_ms"])}
    lines = (done.stderr.strip() or done.stdout.strip() or "no output").splitlines()
    return {"error": f"{' '.join(words)}: {lines[-1]}"}


def medians(runs):
    keys = [key for key, value in runs[0].items() if isinstance(value, (int, float))]
    middle = {key: statistics.median(run[key] for run in runs) for key in keys}
    # The worst latency is the maximum over all runs, not the median.
    middle["max_millis"] = max(run["max_millis"] for run in runs)
    return middle
