"""Measures the throughput and the memory of JSON documents and of Bloom filters, beside a server with the module."""

import json
import random
from argparse import Namespace
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, TextIO

from harness import compare, datatypes
from harness.datatypes import RANDOM, Case, groups, send
from harness.memory import used_memory
from harness.resp import Client
from harness.targets import RedisTarget, Target, TargetError

# A value is stored under as many keys as make up this size, so that the granularity of the allocators does not show.
FILL_BYTES = 20_000_000
FILTER_ITEMS = 1_000_000
FILTERS = 3
# A value's size as text, the number of copies to store, and the commands that store one under a key.
Value = tuple[int | None, int, Callable[[str], Iterable[list[Any]]]]


def compact(document: Any) -> str:
    return json.dumps(document, separators=(",", ":"), ensure_ascii=False)


def users(count: int) -> str:
    """Returns a document of about 90 bytes for each user. It has no spaces, which would split the words of a case."""
    return compact({"users": [{"id": i, "name": f"user{i}", "email": f"user{i}@example.com", "tags": ["a", "b"], "active": i % 2 == 0} for i in range(count)]})


def json_cases() -> list[Case]:
    def change(name: str, count: int) -> Case:
        return Case(f"JSON.SET {name}", f'JSON.SET {count} $.users[{count // 2}].name "{RANDOM}"', lambda: [["JSON.SET", count, "$", users(count)]])

    whole = users(32)
    return [Case("JSON.SET whole", f"JSON.SET whole $ {whole}"), Case("JSON.GET whole", "JSON.GET whole", [["JSON.SET", "whole", "$", whole]]),
            change("in 1 KB", 12), change("in 11 MB", 115_000)]


def json_values(samples: list[Path]) -> dict[str, Value]:
    def value(text: str) -> Value:
        size = len(text.encode())
        return size, FILL_BYTES // size + 1, lambda key: [["JSON.SET", key, "$", text]]

    chance = random.Random(1)
    documents = {
        **{sample.name: read(sample) for sample in samples},
        "768 random doubles": [chance.random() for _ in range(768)],
        "one long string": "x" * 4_706,
        "one very long string": "x" * 100_006,
        "object of 100,000 members": {f"k{i}": 1 for i in range(100_000)},
    }
    return {name: value(compact(document)) for name, document in documents.items()}


def read(sample: Path) -> Any:
    try:
        return json.loads(sample.read_bytes())
    except (OSError, ValueError) as error:
        raise TargetError(f"--sample {sample}: {error}") from error


def filled_filter(key: str) -> Iterable[list[Any]]:
    return [["BF.RESERVE", key, 0.01, FILTER_ITEMS], *groups(["BF.MADD", key], [(i,) for i in range(FILTER_ITEMS)], 1_000)]


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns the rows of the throughput, which are printed as they complete, and a row for each value."""
    if given.documents:
        command, cases, values = "JSON.SET", json_cases(), json_values(given.sample)
    else:
        # Redis does not log the addition of an item that the filter has, so nearly every item must be new.
        add = Case("BF.ADD", f"BF.ADD filter {RANDOM}", [["BF.RESERVE", "filter", 0.01, 10 * FILTER_ITEMS]], distinct=1_000_000_000)
        command, cases, values = "BF.ADD", [add], {"filter of a million items at 1 %": (None, FILTERS, filled_filter)}
    rows: list[dict[str, Any]] = [{"value": name, "text_bytes": size, "error": None} for name, (size, _, _) in values.items()]
    for target in (RedisTarget(directory / "sizes", 0, persistent=False), compare.other_side(given, directory / "sizes", "a")):
        with target, Client(target.load_port()) as client:
            if client.call("COMMAND", "INFO", command) == [None]:
                raise TargetError(f"{given.redis} has no {command}; load its module with --module FILE")
            for row, (_, copies, commands) in zip(rows, values.values()):
                row[target.name] = bytes_per_key(target, row["value"], copies, commands)
    return datatypes.run(given, cases, directory, out) + rows


def bytes_per_key(target: Target, name: str, copies: int, commands: Callable[[str], Iterable[list[Any]]]) -> float:
    """Returns the growth of used_memory for each key."""
    with Client(target.load_port(), timeout=120) as client:
        send(target.load_port(), commands("first"))  # The first use of a command allocates statistics and buffers.
        target.finish()
        before = used_memory(client)
        send(target.load_port(), (words for i in range(copies) for words in commands(f"{name[:8]}:{i}")))
        target.finish()  # An open snapshot keeps copies of what has changed.
        grown = used_memory(client) - before
        client.call("FLUSHALL", "SYNC")
        target.finish()
    return grown / copies


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<36}{:>14}{:>14}{:>14}{:>8}"
    print("\n" + line.format("used_memory per key, bytes", "compact text", "redis", "balsa", "ratio"), file=out)
    for row in rows:
        if "value" in row:
            text = f"{row['text_bytes']:,}" if row["text_bytes"] else ""
            print(line.format(row["value"], text, f"{row['redis']:,.0f}", f"{row['balsa']:,.0f}", f"{row['balsa'] / row['redis']:.2f}"), file=out)
