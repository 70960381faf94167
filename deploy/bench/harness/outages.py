"""Three full nodes under a writer: a killed leader, a wiped follower, a long write and a second group."""

import os
import re
import shutil
import subprocess
import threading
import time
from argparse import Namespace
from collections.abc import Callable
from pathlib import Path
from typing import Any, TextIO

from harness.capacity import send_all
from harness.memory import used_memory
from harness.resp import LOOPBACK, Client, ReplyError
from harness.targets import Target, free_ports, wait_for_write
from harness.waiting import wait_until

NODES = range(3)
COUNTERS = 1_000
SET_MEMBERS = 1_000_000
LAG_ENTRIES_MAX = 500
WRITE_PAUSE_SECONDS = 0.002


class Nodes(Target):
    """Three `balsa server` processes with default settings."""

    name = "balsa"

    def __init__(self, directory: Path, launcher: Path, groups: int = 1) -> None:
        super().__init__(directory)
        self.groups = groups
        self.launcher = str(launcher)
        self.port = free_ports([i + offset for i in NODES for offset in (0, 100, 10_000)])[0]
        self.running: dict[int, subprocess.Popen] = {}

    def start(self) -> None:
        for i in NODES:
            self.start_node(i)
        for i in NODES:
            wait_for_write(self.port + i)

    def start_node(self, number: int) -> None:
        command = [self.launcher, "server", "--dir", f"node{number}", "--node-id", str(number + 1) * 40, "--port", str(self.port + number),
                   "--groups", str(self.groups)]
        for i in NODES:
            command += ["--cluster-node", str(i + 1) * 40, LOOPBACK, *(str(self.port + i + offset) for offset in (0, 100, 10_000))]
        self.running[number] = self.spawn(f"node{number}-{len(self.processes)}", command)

    def replica(self, number: int) -> dict[str, Any]:
        """The status of a node's replica of the first group; empty while the node is down."""
        try:
            with Client(self.port + number) as client:
                return fields(fields(client.call("BALSA", "STATUS"))["groups"][0])
        except (OSError, ReplyError, IndexError):
            return {}

    def leaders(self) -> list[int]:
        return [i for i in NODES if self.replica(i).get("role") == b"leader"]

    def leader(self) -> int:
        """Waits during an election or a transfer."""
        while len(leaders := self.leaders()) != 1:
            wait_until(lambda: len(self.leaders()) == 1)
        return leaders[0]

    def kill(self, number: int) -> None:
        self.running[number].kill()
        self.running[number].wait()

    def restart(self, number: int, wipes: bool) -> None:
        """Returns when the node has caught up as a member."""
        self.kill(number)
        if wipes:
            shutil.rmtree(self.directory / f"node{number}")
        self.start_node(number)
        wait_until(self.is_whole)

    def wipe_follower(self, spared_port: int) -> None:
        leader = self.leader()
        self.restart(next(i for i in NODES if i != leader and self.port + i != spared_port), True)

    def write_long(self) -> None:
        with Client(self.port + self.leader(), timeout=120) as client:
            for first in range(0, SET_MEMBERS, 1_000):
                client.call("SADD", "set", *range(first, first + 1_000))
            client.call("ZUNIONSTORE", "set", 1, "set")
            client.call("DEL", "set")

    def add_group(self) -> None:
        subprocess.run([self.launcher, "cluster", "groups", "2", "--wait=3600", f"--addr={LOOPBACK}:{self.port}"], check=True, stdout=subprocess.DEVNULL)

    def is_whole(self) -> bool:
        replicas = [self.replica(i) for i in NODES]
        applied = [replica.get("applied-index", 0) for replica in replicas]
        return all(len(replica.get("members", b"").split(b",")) == len(NODES) for replica in replicas) and max(applied) - min(applied) < LAG_ENTRIES_MAX

    def leader_changes(self) -> list[str]:
        """The log lines about new leaders and planned transfers, oldest first."""
        return sorted(f"{entry} [{log.stem}]" for log in self.directory.glob("*.log") for entry in log.read_text().splitlines()
                      if "leads in term" in entry or "leadership handed to" in entry)

    def elections(self) -> int:
        """The new leaders, without the first of each group and those of planned transfers."""
        logs = "\n".join(self.leader_changes())
        groups = re.findall(r"group (g\d+): leads in term", logs)
        return len(groups) - len(set(groups)) - logs.count("leadership handed to")


def fields(pairs: list[Any]) -> dict[str, Any]:
    return {name.decode(): value for name, value in zip(pairs[::2], pairs[1::2], strict=True)}


class Writer(threading.Thread):
    """Increments counters. Each reply shows whether all earlier increments are there, exactly once."""

    def __init__(self, port: int) -> None:
        super().__init__(daemon=True)
        self.port = port
        self.writes = 0
        self.worst = 0.0
        self.error: str | None = None

    def run(self) -> None:
        try:
            with Client(self.port, timeout=120) as client:
                while True:
                    began = time.monotonic()
                    if (count := client.call("INCR", f"counter:{self.writes % COUNTERS}")) != self.writes // COUNTERS + 1:
                        raise ReplyError(f"write {self.writes} has returned {count}")
                    self.worst = max(self.worst, time.monotonic() - began)
                    self.writes += 1
                    time.sleep(WRITE_PAUSE_SECONDS)
        except (OSError, ReplyError) as error:
            self.error = repr(error)

    def verify(self) -> None:
        """Waits until each counter has been written again."""
        enough = self.writes + COUNTERS
        wait_until(lambda: self.writes >= enough or self.error is not None)


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    rows = []
    with Nodes(directory, given.balsa) as nodes:
        with Client(nodes.port + nodes.leader(), timeout=120) as client:
            send_all(client, given.keys, lambda key, i: ["SET", key, os.urandom(given.value_bytes)], b"+OK\r\n")
            print(f"Each node holds {used_memory(client) / 1e6:,.0f} MB. Elections so far: {nodes.elections()}", file=out, flush=True)
        wait_until(nodes.is_whole)
        victim = nodes.leader()
        writer = Writer(nodes.port + (victim + 1) % len(NODES))
        writer.start()
        steps: dict[str, Callable[[], None]] = {"killed leader": lambda: nodes.restart(victim, False), "wiped follower": lambda: nodes.wipe_follower(writer.port),
                                                "long write": nodes.write_long, "second group": nodes.add_group}
        for name, step in steps.items():
            elections, writes, began, writer.worst = nodes.elections(), writer.writes, time.monotonic(), 0.0
            step()
            seconds = time.monotonic() - began
            writer.verify()
            with Client(writer.port, timeout=120) as client:
                missing = given.keys + COUNTERS + 1 - client.call("DBSIZE")
            elections = nodes.elections() - elections
            error = writer.error or (f"{missing} keys are missing" if missing > 0 else None)
            if error is None and elections > (name == "killed leader"):
                error = "an unplanned election" + nodes.last_complaints(20)
            rows.append({"step": name, "seconds": seconds, "writes": writer.writes - writes, "worst_ms": writer.worst * 1e3,
                         "elections": elections, "error": error})
            print(line(rows[-1]), file=out, flush=True)
        print("", *nodes.leader_changes(), sep="\n", file=out)
    return rows


def line(row: dict[str, Any]) -> str:
    return f"{row['step']:<16}" + "".join(f"{row[name]:>12,.0f}" for name in ("seconds", "writes", "worst_ms", "elections")) + f"  {row['error'] or ''}"


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    print("\n" + " " * 16 + "".join(f"{title:>12}" for title in ("seconds", "writes", "worst, ms", "elections")), *map(line, rows), sep="\n", file=out)
