"""Measures throughput per second after a start and on a new leader, and the write outage when nodes are killed."""

import os
import re
import signal
import statistics
import subprocess
import threading
import time
from argparse import Namespace
from contextlib import ExitStack
from pathlib import Path
from typing import Any, TextIO

from harness import compare
from harness.resp import Client, ReplyError
from harness.targets import BalsaCluster, BalsaServer, RedisTarget, Target, TargetError, signal_group, wait_for_write

SHOWN_SECONDS = (1, 2, 5, 10)
# The last seconds of the load count as warm.
WARM_SECONDS = 5


class Load(threading.Thread):
    """Runs redis-benchmark until stopped. It reports its throughput four times a second."""

    def __init__(self, given: Namespace, port: int, command: str, pipeline: int) -> None:
        super().__init__(daemon=True)
        words = compare.benchmark_words(given, port, pipeline, 2_000_000_000, given.keys)
        self.process = subprocess.Popen(words + ["-q", "-t", command, "-d", str(given.value_bytes)], stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL, start_new_session=True)
        self.speeds: list[tuple[float, float]] = []
        self.start()

    def run(self) -> None:
        assert self.process.stdout is not None
        while text := os.read(self.process.stdout.fileno(), 4096):
            self.speeds += [(time.monotonic(), float(speed)) for speed in re.findall(rb"rps=([\d.]+)", text)]

    def __enter__(self) -> "Load":
        return self

    def __exit__(self, *_: object) -> None:
        signal_group(self.process, signal.SIGKILL)
        self.process.wait()

    def speed(self, begin: float, seconds: float) -> float:
        """Returns the commands per second in an interval, waiting until the interval has passed."""
        time.sleep(max(0.0, begin + seconds + 0.2 - time.monotonic()))
        # Each sample covers the preceding quarter of a second.
        speeds = [speed for at, speed in list(self.speeds) if begin < at - 0.125 <= begin + seconds]
        if not speeds:
            raise TargetError("redis-benchmark has exited")
        return statistics.mean(speeds)

    def shown(self, begin: float) -> list[float]:
        return [self.speed(begin + second - 1, 1) for second in SHOWN_SECONDS]


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """A row for each server, command, pipeline and event, with a run for each round."""
    runs: dict[tuple[str, str, int, str], list[dict[str, Any]]] = {}
    for command in given.commands:
        for pipeline in given.pipelines:
            for number in range(given.rounds):
                for title, target in targets(given, directory / f"{command}-{pipeline}-{number}"):
                    compare.progress(f"  {command} pipeline {pipeline}, start {number + 1} of {given.rounds}, {title}", out)
                    for event, figures in measure(given, target, command, pipeline).items():
                        runs.setdefault((title, command, pipeline, event), []).append(figures)
    compare.progress("", out)
    return [{"server": title, "command": command, "pipeline": pipeline, "event": event, "runs": of_row, "error": None}
            for (title, command, pipeline, event), of_row in runs.items()]


def targets(given: Namespace, where: Path) -> list[tuple[str, Target]]:
    found: list[tuple[str, Target]] = []
    launchers = {"before": given.against, "balsa": given.balsa} if given.against else {"balsa": given.balsa}
    if given.scenario != "b":
        if not given.against:
            found += [(name, RedisTarget(where, 0, name=name, program=program)) for name, program in compare.peers(given).items()]
        found += [(name, BalsaServer(where, launcher.resolve(), name=name)) for name, launcher in launchers.items()]
    if given.scenario != "a":
        found += [(f"{name}, three nodes", BalsaCluster(where, launcher.resolve(), groups=given.groups or 1, name=f"{name}-up"))
                  for name, launcher in launchers.items()]
    return found


def measure(given: Namespace, target: Target, command: str, pipeline: int) -> dict[str, dict[str, Any]]:
    """Returns, by event, the outage, the throughput in the following seconds, and the warm throughput."""
    begun = time.monotonic()
    with ExitStack() as stack:
        stack.enter_context(target)
        ready = time.monotonic()
        load = stack.enter_context(Load(given, target.front_port(), command, pipeline))
        first = load.shown(ready)
        if isinstance(target, RedisTarget):
            seconds = SHOWN_SECONDS[-1]
        else:
            # Each JVM needs its own warm-up.
            seconds = max(SHOWN_SECONDS[-1], given.warm_seconds * len(target.names()))
        warm = load.speed(ready + seconds - WARM_SECONDS, WARM_SECONDS)
        events: dict[str, dict[str, Any]] = {"start": {"pause": ready - begun, "speeds": first, "warm": warm}}
        if isinstance(target, BalsaCluster):
            # Paused rather than killed: `up` would restart it on the cores being measured.
            leader = target.leader_pid()
            pause = interrupt(target, [leader], signal.SIGSTOP)
            events["new leader"] = {"pause": pause, "speeds": load.shown(time.monotonic()), "warm": warm}
            os.kill(leader, signal.SIGCONT)
            target.wait_for_nodes()
            events["leader killed"] = {"pause": interrupt(target, [target.leader_pid()], signal.SIGKILL)}
            target.wait_for_nodes()
            events["all killed"] = {"pause": interrupt(target, list(target.node_pids().values()), signal.SIGKILL)}
    return events


def interrupt(target: BalsaCluster, pids: list[int], number: signal.Signals) -> float:
    """Seconds from the signal to the next acknowledged write."""
    with Client(target.front_port(), timeout=60) as client:
        begun = time.monotonic()
        for pid in pids:
            os.kill(pid, number)
        try:
            client.call("SET", "bench:ready", "1")
        except (OSError, ReplyError):
            wait_for_write(target.front_port())
        return time.monotonic() - begun


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<22}{:<5}{:>5}  {:<14}{:>10}{:>11}" + "{:>11}" * len(SHOWN_SECONDS)
    print("\n" + line.format("server", "cmd", "pipe", "after", "pause s", "warm /s", *(f"second {one}" for one in SHOWN_SECONDS)), file=out)
    for row in rows:
        runs = row["runs"]
        cells = [""] * (1 + len(SHOWN_SECONDS))
        if "warm" in runs[0]:
            cells = [f"{statistics.median(run['warm'] for run in runs):,.0f}"]
            cells += [f"{statistics.median(run['speeds'][i] / run['warm'] for run in runs):.0%}" for i in range(len(SHOWN_SECONDS))]
        pause = statistics.median(run["pause"] for run in runs)
        print(line.format(row["server"], row["command"].upper(), row["pipeline"], row["event"], f"{pause:.1f}", *cells).rstrip(), file=out)
    print("\nMedians. pause: time until the first acknowledged write. second n: throughput in that second, relative to the warm throughput.", file=out)
