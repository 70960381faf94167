"""Measures vector sets and exact vector search beside Redis 8: time, memory, recall, and the delay of other clients."""

import random
import statistics
import threading
import time
from argparse import Namespace
from array import array
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from itertools import cycle
from pathlib import Path
from typing import Any, TextIO

from harness import compare
from harness.datatypes import send
from harness.generator import Generator, Load
from harness.memory import used_memory
from harness.resp import Client, ReplyError, encode
from harness.targets import RedisTarget, Target, TargetError

DIMENSIONS = 128
CLUSTERS = 100
NEAREST = 10
QUERIES = 200
EXPLORATION_FACTORS = (20, 50, 100)
REPLACEMENTS = 5
EXACT_VECTORS, EXACT_DIMENSIONS = 10_000, 768
BURST, PIPELINE = 500, 32
BUSY_CLIENTS = 20
PROBE = Load("get", clients=1, rate=200, seconds=10)
# The cheapest graph, for a set that is only scanned.
UNQUANTIZED = ["NOQUANT", "M", 4, "EF", 1]
Commands = list[list[Any]]


class Servers:
    """Redis and Balsa, and the rows of results with a figure for each."""

    def __init__(self, redis: Target, balsa: Target, rounds: int) -> None:
        self.redis = redis
        self.balsa = balsa
        self.both = (redis, balsa)
        self.rounds = rounds
        self.rows: list[dict[str, Any]] = []

    def record(self, name: str, figure: Callable[[Target], float | None]) -> None:
        self.rows.append({"figure": name, **{target.name: figure(target) for target in self.both}, "error": None})

    def time(self, name: str, bursts: Callable[[Target], list[Commands]]) -> None:
        """Sends each burst to both servers in turn. The first half of the bursts is the warm-up."""
        pairs = [[micros_per_command(target, burst) for target, burst in zip(self.both, pair)] for pair in zip(*map(bursts, self.both))]
        self.record(f"{name}, us", lambda target: statistics.median(pair[self.both.index(target)] for pair in pairs[len(pairs) // 2:]))

    def repeat(self, name: str, burst: Callable[[Target], Commands]) -> None:
        self.time(name, lambda target: [burst(target)] * 2 * self.rounds)


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns a row for each figure."""
    generator = Generator(directory, 1, given.value_bytes)
    with RedisTarget(directory, 0) as redis, compare.other_side(given, directory, "a") as balsa:
        with Client(redis.load_port()) as client:
            if client.call("COMMAND", "INFO", "VADD") == [None]:
                raise TargetError(f"{given.redis} has no vector sets; give --redis the redis-server of Redis 8")
        servers = Servers(redis, balsa, given.rounds)
        print(f"Measuring a set of {given.keys:,} vectors of {DIMENSIONS} dimensions ...", file=out, flush=True)
        measure_set(servers, given.keys)
        print(f"Measuring exact searches among {EXACT_VECTORS:,} vectors of {EXACT_DIMENSIONS} dimensions ...", file=out, flush=True)
        measure_exact(servers)
        delays = probe(balsa, generator)
        for percentile in ("p50", "p99", "max"):
            servers.record(f"GET beside {BUSY_CLIENTS} such clients, {percentile} ms", lambda target: delays[f"read_{percentile}_millis"] if target is balsa else None)
    return servers.rows


def clustered(count: int, seed: int) -> list[bytes]:
    """Returns a sample of a mixture of Gaussian distributions, whose centers do not depend on the seed."""
    chance = random.Random(0)
    centers = [[chance.gauss(0, 1) for _ in range(DIMENSIONS)] for _ in range(CLUSTERS)]
    chance.seed(seed)
    return [array("f", [chance.gauss(mean, 1) for mean in chance.choice(centers)]).tobytes() for _ in range(count)]


def uniform(count: int, seed: int) -> list[bytes]:
    chance = random.Random(seed)
    return [array("f", [chance.uniform(-1, 1) for _ in range(EXACT_DIMENSIONS)]).tobytes() for _ in range(count)]


def additions(key: str, vectors: list[bytes], *options: Any) -> Commands:
    return [["VADD", key, "FP32", vector, element, *options] for element, vector in enumerate(vectors)]


def searches(key: str, queries: list[bytes], *options: Any) -> Commands:
    """NOTHREAD makes Redis faster with one client, and has no effect on Balsa."""
    return [["VSIM", key, "FP32", query, "COUNT", NEAREST, "NOTHREAD", *options] for query in queries]


def nearest(query: bytes) -> list[Any]:
    return ["FT.SEARCH", "index", f"*=>[KNN {NEAREST} @vector $query]", "PARAMS", 2, "query", query, "NOCONTENT", "DIALECT", 2]


def measure_set(servers: Servers, count: int) -> None:
    vectors, queries = clustered(count, 1), clustered(QUERIES, 2)
    empty = {target: memory(target) for target in servers.both}
    adds = additions("set", vectors)
    servers.time("VADD", lambda _: [adds[first:first + BURST] for first in range(0, count, BURST)])
    servers.record("bytes per vector", lambda target: (memory(target) - empty[target]) / count)

    send(servers.redis.load_port(), additions("exact", vectors, *UNQUANTIZED))
    exact = [set(map(int, found)) for found in exchange(servers.redis, searches("exact", queries, "TRUTH"))]

    def recall(target: Target, shift: int, *options: Any) -> float:
        """Element i has vector i + shift."""
        found = exchange(target, searches("set", queries, *options))
        return statistics.mean(len(wanted & {(int(element) + shift) % count for element in elements}) / len(wanted) for wanted, elements in zip(exact, found))

    for factor in EXPLORATION_FACTORS:
        servers.repeat(f"VSIM EF {factor}", lambda _: searches("set", queries, "EF", factor))
        servers.record(f"VSIM EF {factor}, recall", lambda target: recall(target, 0, "EF", factor))
    servers.record("VSIM TRUTH, recall", lambda target: recall(target, 0, "TRUTH"))
    for target in servers.both:
        for shift in range(1, REPLACEMENTS + 1):
            send(target.load_port(), additions("set", vectors[shift:] + vectors[:shift]))
    factor = EXPLORATION_FACTORS[-1]
    servers.record(f"VSIM EF {factor}, recall after {REPLACEMENTS} replacements", lambda target: recall(target, REPLACEMENTS, "EF", factor))


def measure_exact(servers: Servers) -> None:
    """Redis has no FT.SEARCH without a module, so VSIM with TRUTH stands in for it."""
    vectors, queries = uniform(EXACT_VECTORS, 3), uniform(QUERIES, 4)
    send(servers.redis.load_port(), additions("long", vectors, *UNQUANTIZED))
    create = f"FT.CREATE index ON HASH PREFIX 1 long: SCHEMA text TEXT vector VECTOR FLAT 6 TYPE FLOAT32 DIM {EXACT_DIMENSIONS} DISTANCE_METRIC COSINE"
    send(servers.balsa.load_port(), [create.split(), *indexed_writes(vectors)])
    servers.repeat("exact search", lambda target: searches("long", queries, "TRUTH") if target is servers.redis else list(map(nearest, queries)))


def indexed_writes(vectors: list[bytes]) -> Commands:
    return [["HSET", f"long:{i}", "text", f"word{i % 100} word{i % 1_000}", "vector", vector] for i, vector in enumerate(vectors)]


def probe(balsa: Target, generator: Generator) -> dict[str, float]:
    """Returns the latencies of a GET, while other connections add and search vectors and text."""
    short, long = clustered(QUERIES, 5), uniform(QUERIES, 6)
    kinds = [additions("set", short), searches("set", short), indexed_writes(long), list(map(nearest, long)),
             [["FT.SEARCH", "index", f"word{i}", "NOCONTENT"] for i in range(QUERIES)]]
    done = threading.Event()

    def repeat(commands: Commands) -> None:
        with Client(balsa.load_port(), timeout=120) as client:
            for words in cycle(commands):
                if done.is_set():
                    return
                client.call(*words)

    with Client(balsa.load_port()) as client:
        client.fill(generator.keys, generator.value_bytes)
    with ThreadPoolExecutor(BUSY_CLIENTS) as threads:
        clients = [threads.submit(repeat, kinds[i % len(kinds)]) for i in range(BUSY_CLIENTS)]
        try:
            generator.run(PROBE, balsa.load_port())  # The warm-up.
            result = generator.run(PROBE, balsa.load_port())
        finally:
            done.set()
    for one in clients:
        one.result()
    return result


def memory(target: Target) -> int:
    target.finish()
    with Client(target.load_port()) as client:
        return used_memory(client)


def exchange(target: Target, commands: Commands) -> list[Any]:
    """Sends the commands in pipelines, and returns the replies."""
    replies = []
    with Client(target.load_port(), timeout=120) as client:
        for first in range(0, len(commands), PIPELINE):
            pipeline = commands[first:first + PIPELINE]
            client.socket.sendall(b"".join(map(encode, pipeline)))
            replies += [client.reply() for _ in pipeline]
    for reply in replies:
        if isinstance(reply, ReplyError):
            raise TargetError(f"{target.name}: {reply}")
    return replies


def micros_per_command(target: Target, commands: Commands) -> float:
    begun = time.perf_counter()
    exchange(target, commands)
    return (time.perf_counter() - begun) * 1e6 / len(commands)


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<46}{:>10}{:>10}"
    print("\n" + line.format("", "redis", "balsa"), file=out)
    for row in rows:
        cells = ("" if row[side] is None else f"{row[side]:,.{0 if row[side] >= 100 else 1 if row[side] > 1 else 3}f}" for side in ("redis", "balsa"))
        print(line.format(row["figure"], *cells), file=out)
    print(f"\nTimes are medians of bursts, and include the client. recall: the share of the {NEAREST} nearest vectors that is found.", file=out)
