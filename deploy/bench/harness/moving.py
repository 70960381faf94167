"""Migrates slots back and forth under write load, and measures client latency on the migrating and the other slots, compared with Valkey 9."""

import binascii
import os
import re
import statistics
import threading
import time
from argparse import Namespace
from collections.abc import Callable
from pathlib import Path
from typing import Any, TextIO

from harness.resp import Client, encode
from harness.targets import BalsaCluster, RedisTarget, Target, TargetError, free_ports

TICK_SECONDS = 0.005
BATCHES = 100
SLOTS = 16_384
# Group 0, or the first primary, owns the slots up to 8191; a sixteenth of them moves.
SOURCE_SLOTS = SLOTS // 2
MOVING_SLOTS = SOURCE_SLOTS // 16
MOVING_BYTES = 48 << 20
FILLER_BYTES = 1_000
WRITTEN_KEYS = 32_000
MOVE_SECONDS_MAX = 60
REPLY_SECONDS_MAX = 3


class ValkeyCluster(RedisTarget):
    """Two primaries with half of the slots each, and as many replicas each as Balsa has followers."""

    def __init__(self, directory: Path, program: str, replicas: int):
        super().__init__(directory, 0, name="valkey", program=program)
        count = 2 * (1 + replicas)
        self.ports = free_ports([offset + bus for bus in (0, 10_000) for offset in range(count)])[:count]
        self.ids: list[bytes] = []

    def start(self) -> None:
        for i, port in enumerate(self.ports):
            (data := self.directory / f"data{i}").mkdir()
            self.launch(f"valkey {i}", [self.program, "--port", str(port), "--bind", "127.0.0.1", "--dir", str(data), "--save", "",
                                        "--appendonly", "yes", "--appendfsync", "always", "--cluster-enabled", "yes"], port)
            with Client(port) as client:
                self.ids.append(client.call("CLUSTER", "MYID"))
                if i < 2:
                    client.call("CLUSTER", "ADDSLOTSRANGE", i * SOURCE_SLOTS, (i + 1) * SOURCE_SLOTS - 1)
                client.call("CLUSTER", "MEET", "127.0.0.1", self.ports[0])
        for i, port in enumerate(self.ports):
            with Client(port) as client:
                until(lambda: b"cluster_state:ok" in client.call("CLUSTER", "INFO"), "Valkey's cluster")
                if i >= 2:
                    client.call("CLUSTER", "REPLICATE", self.ids[i % 2])
                    until(lambda: client.info("replication").get("master_link_status") == "up", "Valkey's replica")

    def move(self, target: int) -> tuple[float, bool]:
        """Returns the seconds until the source has released the slots, and whether the migration succeeded."""
        with Client(self.ports[1 - target], timeout=MOVE_SECONDS_MAX) as client:
            known = {job[b"name"] for job in jobs(client)}
            begun = time.monotonic()
            client.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, MOVING_SLOTS - 1, "NODE", self.ids[target])

            def state() -> bytes:
                return next(job[b"state"] for job in jobs(client) if job[b"name"] not in known)

            until(lambda: state() in (b"success", b"failed", b"cancelled"), "Valkey's migration")
            return time.monotonic() - begun, state() == b"success"


class BalsaGroups(BalsaCluster):
    """Two groups; sends the same migration request as `balsa cluster move`."""

    def move(self, target: int) -> tuple[float, bool]:
        """Returns the seconds from the start of the copy until the source has released the slots."""
        with Client(self.load_port() + 100, timeout=MOVE_SECONDS_MAX) as client:
            def slots(group: int, *words: Any) -> Any:
                return client.call("BALSA", "GROUP", group, "BALSA", "SLOTS", *words)

            source = 1 - target
            slots(source, "ORDER", f"{source * SOURCE_SLOTS}-{(source + 1) * SOURCE_SLOTS - 1}", target, f"0-{MOVING_SLOTS - 1}")
            until(lambda: slots(target, "SHOW")[2] != b"" or len(slots(source, "SHOW")) == 4, "the copy")
            begun = time.monotonic()
            until(lambda: len(slots(source, "SHOW")) == 4, "the move")
            return time.monotonic() - begun, True


def jobs(client: Client) -> list[dict[bytes, Any]]:
    return [dict(zip(job[::2], job[1::2])) for job in client.call("CLUSTER", "GETSLOTMIGRATIONS")]


def until(done: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + MOVE_SECONDS_MAX
    while not done():
        if time.monotonic() > deadline:
            raise TargetError(f"timed out waiting for {what} after {MOVE_SECONDS_MAX} s")
        time.sleep(0.02)


def keys(prefix: bytes, count: int, first_slot: int, end_slot: int) -> list[bytes]:
    """Returns `count` keys in the slot range, using hash tags."""
    tags = [tag for tag in (b"%d" % i for i in range(4 * SLOTS)) if first_slot <= binascii.crc_hqx(tag, 0) % SLOTS < end_slot]
    return [b"%s{%s}%d" % (prefix, tags[i % len(tags)], i) for i in range(count)]


class Writer(threading.Thread):
    """Sends SETs at a fixed rate, follows MOVED and reconnects after a timeout. Latency counts from a batch's scheduled time."""

    def __init__(self, port: int, names: list[bytes], rate: float, value_bytes: int):
        super().__init__(daemon=True)
        self.port = port
        self.client = Client(port, timeout=REPLY_SECONDS_MAX)
        self.unanswered = 0
        self.count = max(1, round(rate * TICK_SECONDS))
        commands = [encode((b"SET", name, b"x" * value_bytes)) for name in names]
        self.batches = [b"".join(commands[(batch * self.count + i) % len(commands)] for i in range(self.count)) for batch in range(BATCHES)]
        self.longest = 0.0
        self.done = 0
        self.error = ""
        self.stopped = threading.Event()

    def run(self) -> None:
        due = time.monotonic()
        try:
            while not self.stopped.is_set():
                time.sleep(max(0.0, due - time.monotonic()))
                ticks = min(BATCHES // 4, 1 + int((time.monotonic() - due) / TICK_SECONDS))
                self.send(b"".join(self.batches[(self.done // self.count + i) % BATCHES] for i in range(ticks)), ticks * self.count)
                self.longest = max(self.longest, (time.monotonic() - due) * 1000)
                self.done += ticks * self.count
                # The backlog is capped, so a server that cannot sustain the rate does not appear to stall forever.
                due = max(due + ticks * TICK_SECONDS, time.monotonic() - TICK_SECONDS * BATCHES / 4)
        except OSError as error:
            self.error = str(error)

    def send(self, commands: bytes, count: int) -> None:
        deadline = time.monotonic() + MOVE_SECONDS_MAX
        while time.monotonic() < deadline:
            try:
                replies = self.exchange(commands, count)
                if len(replies) == 5 * count:
                    return
                error = replies[replies.index(b"-"):].split(b"\r\n")[0].decode(errors="replace")
                if not error.startswith("-MOVED"):
                    raise OSError(error)
                self.port = int(error.rsplit(":", 1)[1])
            except TimeoutError:
                self.unanswered += 1
            self.client.__exit__()
            self.client = Client(self.port, timeout=REPLY_SECONDS_MAX)
        raise OSError(f"SETs did not complete within {MOVE_SECONDS_MAX} s")

    def exchange(self, commands: bytes, count: int) -> bytes:
        self.client.socket.sendall(commands)
        replies = b""
        while replies.count(b"\n") < count:
            if not (more := self.client.socket.recv(1 << 16)):
                raise OSError("the connection was closed")
            replies += more
        return replies

    def take(self) -> float:
        """Returns the maximum latency since the last call, in milliseconds."""
        if self.error:
            raise TargetError(self.error)
        longest, self.longest = self.longest, 0.0
        return longest


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each server, measured in turn because two servers under load would starve each other."""
    nodes = 3 if given.scenario == "b" else 1
    valkey = [ValkeyCluster(directory, given.valkey, nodes - 1)] if given.valkey else []
    rows = []
    for target in [*valkey, BalsaGroups(directory, given.balsa, nodes=nodes, groups=2)]:
        with target:
            print(f"{target.name}: {given.rounds} moves ...", file=out, flush=True)
            rows.append(measure(given, target))
    return rows


def measure(given: Namespace, target: Any) -> dict[str, Any]:
    fill(target)
    share = MOVING_SLOTS / SOURCE_SLOTS
    writers = [Writer(target.load_port(), keys(b"moves", int(WRITTEN_KEYS * share), 0, MOVING_SLOTS), given.move * share, given.value_bytes),
               Writer(target.load_port(), keys(b"stays", WRITTEN_KEYS, MOVING_SLOTS, SOURCE_SLOTS), given.move * (1 - share), given.value_bytes)]
    for writer in writers:
        writer.start()
    try:
        place = 0
        warm = time.monotonic() + given.warm_seconds
        while time.monotonic() < warm:
            place ^= target.move(1 - place)[1]
        moves = []
        begun, before = time.monotonic(), sum(writer.done for writer in writers)
        for _ in range(given.rounds):
            for writer in writers:
                writer.take()
            seconds, moved = target.move(1 - place)
            place ^= moved
            time.sleep(0.1)
            moves.append((seconds, moved, *(writer.take() for writer in writers)))
        rate = (sum(writer.done for writer in writers) - before) / (time.monotonic() - begun)
        calm = []
        for _ in range(min(given.rounds, 10)):
            time.sleep(statistics.median(move[0] for move in moves))
            calm.append(writers[1].take())
    finally:
        for writer in writers:
            writer.stopped.set()
    return {"server": target.name, "per_second": rate, "failed": sum(not move[1] for move in moves), "error": None,
            "unanswered": sum(writer.unanswered for writer in writers),
            "megabytes_per_second": (MOVING_BYTES >> 20) / statistics.median(move[0] for move in moves), "calm": statistics.median(calm),
            "moving": sorted(move[2] for move in moves), "others": sorted(move[3] for move in moves), "logged": logged(target, given.rounds)}


def fill(target: Target) -> None:
    names = keys(b"fills", MOVING_BYTES // FILLER_BYTES, 0, MOVING_SLOTS)
    with Client(target.load_port(), timeout=MOVE_SECONDS_MAX) as client:
        for first in range(0, len(names), 1_000):
            batch = names[first:first + 1_000]
            client.socket.sendall(b"".join(encode((b"SET", name, binascii.hexlify(os.urandom(FILLER_BYTES // 2)))) for name in batch))
            if client.file.read(5 * len(batch)) != b"+OK\r\n" * len(batch):
                raise TargetError("not every SET was answered with OK")


def logged(target: Target, last: int) -> list[float]:
    """Returns the sorted pauses of the last migration batches, from the fence to the end, as logged by Balsa."""
    text = "".join(log.read_text(errors="replace") for log in target.directory.glob("data/node*/log") if log.is_file())
    return sorted(float(millis) for millis in re.findall(r"their clients waited for (\d+) ms", text)[-last:])


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<9}{:>10}{:>8}{:>12}{:>7}{:>16}{:>16}{:>16}{:>14}"
    print("\nMaximum latency during each migration, in milliseconds: median and 99th percentile.\n", file=out)
    print(line.format("server", "SET /s", "failed", "unanswered", "MB/s", "logged pause", "migrating slots", "other slots", "no migration"), file=out)
    for row in rows:
        waits = (f"{statistics.median(one):.0f}, {one[-(len(one) // 100) - 1]:.0f}" if one else "-" for one in (row["logged"], row["moving"], row["others"]))
        print(line.format(row["server"], f"{row['per_second']:,.0f}", row["failed"], row["unanswered"], f"{row['megabytes_per_second']:.0f}",
                          *waits, f"{row['calm']:.0f}"), file=out)
