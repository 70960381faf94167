"""Measures the common commands beside Redis, on servers that have been warmed with a mix of all of them."""

import resource
import statistics
import time
from argparse import Namespace
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TextIO

from harness import chart, compare, scripts
from harness.datatypes import RANDOM, groups, send
from harness.targets import RedisTarget, Target, TargetError

# The counters and collections have this share of the number of string keys.
OTHER_KEYS_SHARE = 0.1
FIRST_REQUESTS = 5_000
WARM_UP_RUN_SECONDS = 0.2
# From this share of a core on, redis-benchmark, which has one thread, limits the throughput.
SATURATED_SHARE = 0.9
INCREMENT = scripts.script("script", "return redis.call('INCR', KEYS[1])", f"1 counter:{RANDOM}")
LINE = "{:<10}{:>9}{:>9}  {:<16}{:>12}{:>8}{:>10}{:>8}{:>9}{:>10}"


@dataclass(frozen=True)
class Workload:
    """A command, and how the clients send it. The keys that begin with `scratch` are deleted after the measurement."""

    name: str
    words: list[str]
    pipeline: int
    clients: int
    scratch: str = ""


@dataclass(frozen=True)
class Side:
    """A server, and the port that gets the load."""

    title: str
    target: Target
    port: Callable[[], int]


def workloads(given: Namespace, scenario: str) -> list[Workload]:
    value = "x" * given.value_bytes
    strings = {"GET": ["GET", f"key:{RANDOM}"], "SET": ["SET", f"key:{RANDOM}", value]}
    found = [Workload(name, words, pipeline, given.clients) for name, words in strings.items() for pipeline in (1, 16)]
    if scenario == "b":
        return found
    return [
        *found,
        *(Workload(name, words, 1, 1) for name, words in strings.items()),
        Workload("MSET 10", ["MSET", *[f"key:{RANDOM}", value] * 10], 16, given.clients),
        Workload("INCR", ["INCR", f"counter:{RANDOM}"], 16, given.clients, "counter"),
        Workload("LPUSH", ["LPUSH", f"list:{RANDOM}", value], 16, given.clients, "list"),
        Workload("HSET", ["HSET", f"hash:{RANDOM}", f"field:{RANDOM}", value], 16, given.clients, "hash"),
        Workload("ZADD", ["ZADD", f"zset:{RANDOM}", RANDOM, f"member:{RANDOM}"], 16, given.clients, "zset"),
        Workload("XADD", ["XADD", f"stream:{RANDOM}", "*", "field", value], 16, given.clients, "stream"),
        *(Workload(INCREMENT.name, INCREMENT.words, pipeline, given.clients, "counter") for pipeline in (1, 16)),
    ]


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns a row for each scenario, workload and side, and prints the rows as they complete."""
    rows: list[dict[str, Any]] = []
    for scenario in ["a", "b"] if given.scenario == "all" else [given.scenario]:
        mix = workloads(given, scenario)
        wanted = [one for one in mix if one.name.lower().startswith(tuple(given.commands)) and one.pipeline in given.pipelines]
        if not wanted:
            continue
        with ExitStack() as stack:
            targets = [stack.enter_context(target) for target in servers(given, directory / scenario, scenario)]
            compare.configure(targets[-1], given.set)
            compare.fill(given, targets, out)
            sides = [Side(target.name + {"": "", "-front": ", proxy"}[way], target, port) for target in targets for way, port in target.ways().items()]
            print("Warming up ...", file=out, flush=True)
            rates = [warm_up(given, side, mix) for side in sides][0]
            print(f"\n{'One process' if scenario == 'a' else 'Three replicas'}: medians of {given.rounds} rounds, run in turn\n", file=out)
            print(LINE.format("command", "pipeline", "clients", "server", "per s", "ratio", "CPU us", "ratio", "p99 ms", "client"), file=out)
            for workload in wanted:
                block = [{"scenario": scenario, **row} for row in measure(given, sides, workload, rates[mix.index(workload)])]
                print(*map(line, block), sep="\n", end="\n\n", file=out, flush=True)
                rows += block
    if not rows:
        raise TargetError("--commands and --pipelines match none of the common commands")
    if given.chart:
        given.chart.write_text(chart.svg("Throughput of Balsa relative to Redis", bars(rows)))
    return rows


def servers(given: Namespace, where: Path, scenario: str) -> list[Target]:
    """Returns Redis first and Balsa last."""
    found: list[Target] = [RedisTarget(where, 0 if scenario == "a" else 2, name=name, program=program) for name, program in compare.peers(given).items()]
    if given.against:
        found.append(compare.balsa_side(given, where, scenario, given.against.resolve(), "before"))
    return [*found, compare.other_side(given, where, scenario)]


def warm_up(given: Namespace, side: Side, mix: list[Workload]) -> list[float]:
    """Repeats the mix until JIT compilation has subsided. Returns the throughput of each workload."""
    send(side.port(), INCREMENT.load)
    deadline = time.monotonic() + given.warm_seconds * len(side.target.names())
    rates = [load(given, side, workload, FIRST_REQUESTS)["per_second"] for workload in mix]
    while True:
        before = side.target.usage()
        rates = [load(given, side, workload, rate * WARM_UP_RUN_SECONDS)["per_second"] for workload, rate in zip(mix, rates)]
        used = side.target.usage().since(before)
        for workload in {one.scratch: one for one in mix}.values():
            clear(given, side, workload)
        if compare.is_warm(side.target, used, deadline):
            return rates


def measure(given: Namespace, sides: list[Side], workload: Workload, rate: float) -> list[dict[str, Any]]:
    """Returns a row for each side. A ratio is the median of the ratios to the first side within each round."""
    rounds = [[timed(given, side, workload, int(rate * given.seconds)) for side in sides] for _ in range(given.rounds)]
    rows = []
    for side, runs in zip(sides, zip(*rounds)):
        clear(given, side, workload)
        ratios = {f"{key}_ratio": statistics.median(run[key] / first[key] for run, (first, *_) in zip(runs, rounds)) for key in ("per_second", "cpu_micros")}
        rows.append({"command": workload.name, "pipeline": workload.pipeline, "clients": workload.clients, "server": side.title,
                     **compare.medians(runs), **ratios, "runs": runs, "error": None})
    return rows


def timed(given: Namespace, side: Side, workload: Workload, requests: int) -> dict[str, float]:
    """Performs one run. The CPU time includes a snapshot or an AOF rewrite that the run has started."""
    before, generator_before = side.target.usage(), generator_seconds()
    result = load(given, side, workload, requests)
    generator_share = (generator_seconds() - generator_before) * result["per_second"] / requests
    side.target.finish()
    return {**result, "cpu_micros": side.target.usage().since(before).cpu_micros / requests, "generator_share": generator_share}


def generator_seconds() -> float:
    """Returns the CPU time of the child processes that have exited."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def load(given: Namespace, side: Side, workload: Workload, requests: float) -> dict[str, float]:
    options = Namespace(clients=workload.clients, certificate=None)
    count = max(int(requests), workload.clients * workload.pipeline)
    result = compare.run_benchmark(options, side.port(), workload.pipeline, count, distinct(given, workload), workload.words)
    if "error" in result:
        raise TargetError(f"{side.title}: {result['error']}{side.target.last_complaints()}")
    return result


def distinct(given: Namespace, workload: Workload) -> int:
    return max(1, int(given.keys * OTHER_KEYS_SHARE)) if workload.scratch else given.keys


def clear(given: Namespace, side: Side, workload: Workload) -> None:
    if workload.scratch:
        send(side.port(), groups(["DEL"], [(f"{workload.scratch}:{i:012}",) for i in range(distinct(given, workload))], 1_000))


def line(row: dict[str, Any]) -> str:
    return LINE.format(row["command"], row["pipeline"], row["clients"], row["server"], f"{row['per_second']:,.0f}", f"{row['per_second_ratio']:.2f}",
                       f"{row['cpu_micros']:.2f}", f"{row['cpu_micros_ratio']:.2f}", f"{row['p99_millis']:.2f}",
                       f"{row['generator_share']:.0%}" + ("!" if row["generator_share"] >= SATURATED_SHARE else " "))


def bars(rows: list[dict[str, Any]]) -> dict[str, dict[str, float]]:
    titles = {("a", "balsa"): "Standalone", ("b", "balsa"): "Three nodes, at the leader", ("b", "balsa, proxy"): "Three nodes, through the proxy"}
    sections = {title: {f"{row['command']}, " + ("one connection" if row["clients"] == 1 else f"pipeline {row['pipeline']}"): row["per_second_ratio"]
                        for row in rows if (row["scenario"], row["server"]) == key} for key, title in titles.items()}
    return {title: section for title, section in sections.items() if section}


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    others = {row["command"]: row["per_second_ratio"] for row in rows if row["server"] == "balsa" and row["pipeline"] > 1 and row["command"] not in ("GET", "SET")}
    if others:
        print(f"Geometric mean of the throughput ratios of the pipelined {', '.join(others)}: {statistics.geometric_mean(others.values()):.2f}\n", file=out)
    print("""ratio: relative to Redis. CPU: all processes of a server together, per command.
client: the share of a core that redis-benchmark used. Where it has a mark, it limited the throughput, so compare the CPU time.""", file=out)
