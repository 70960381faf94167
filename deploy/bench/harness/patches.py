"""Measures each of JRaft's patches that only serve speed, by building Balsa without it."""

import copy
import shutil
import statistics
import subprocess
import time
from argparse import Namespace
from pathlib import Path
from typing import Any, NamedTuple, TextIO

from harness import compare
from harness.targets import BalsaCluster, BalsaServer, Target, TargetError

SOURCES = "raft/jraft/src/main/java/dev/balsa/raft/jraft"
# Commands in a round, by the number of clients. Without clients, a round measures the idle servers.
REQUESTS = {1: 1_500, 50: 15_000}
IDLE_SECONDS = 2
WARM_UP_ROUNDS = 2


class Patch(NamedTuple):
    """The edit that removes a patch, and the deployment that the patch is meant for."""
    name: str
    source: str
    old: str
    new: str
    nodes: int
    groups: int
    clients: tuple[int, ...]


PATCHES = [
    Patch("DirectAppend", "JRaftGroup.java", "GroupThreads.atOnce(() -> DirectAppend.append((NodeImpl) node, entry, inFlight, term))",
          "node.apply(new com.alipay.sofa.jraft.entity.Task(entry, inFlight, term))", 3, 1, (1, 50)),
    Patch("CommittedHere", "patch/NodeRings.java", "() -> isHandled(commits, here)", "() -> false", 3, 1, (1, 50)),
    Patch("LogWriter", "JRaftGroup.java", "replica.write(append)", "append.run()", 1, 1, (1, 50)),
    Patch("LogThread", "patch/NodeRings.java", "logThread != null &&", "false &&", 3, 6, (1, 50)),
    Patch("read timer", "patch/NodeRings.java", "((ExecutorService) PrivateField.READ_TIMER.of(reads)).shutdown();", "", 3, 6, (0,)),
    Patch("RpcThreads", "JRaftHost.java", "RpcThreads.useVirtualOnes();", "", 3, 6, (0,)),
]


def run(given: Namespace, directory: Path, out: TextIO) -> list[dict[str, Any]]:
    """Returns a row for each patch and number of clients, with the ratios of the build with the patch to that without."""
    whole = package(given.balsa, directory / "whole")
    rows = []
    for number, patch in enumerate(PATCHES):
        reduced = package(given.balsa, directory / f"without{number}")
        remove(patch, given.balsa.parent, reduced.parent)
        with server(patch, whole, directory / f"a{number}") as one, server(patch, reduced, directory / f"b{number}") as other:
            for clients in patch.clients:
                print(f"{patch.name}, {clients} clients", file=out, flush=True)
                pairs = [(measure(given, one, clients), measure(given, other, clients)) for _ in range(WARM_UP_ROUNDS + given.rounds)]
                ratios = {key: statistics.median(a[key] / b[key] for a, b in pairs[WARM_UP_ROUNDS:]) for key in pairs[0][0]}
                rows.append({"patch": patch.name, "nodes": patch.nodes, "groups": patch.groups, "clients": clients, **ratios, "error": None})
    return rows


def package(launcher: Path, home: Path) -> Path:
    """Copies the build of a checkout into the layout of a package. Returns its launcher."""
    target = launcher.parent / "node/target"
    shutil.copytree(target / "lib", home / "lib")
    for file in [*target.glob("balsa-node-*.jar"), *target.glob("classes/dev/balsa/node/cli/*.flags")]:
        shutil.copy(file, home / "lib")
    (home / "cache").mkdir()
    (home / "runtime").symlink_to(subprocess.check_output([launcher, "jdk"], text=True).strip())
    return Path(shutil.copy(launcher, home))


def remove(patch: Patch, checkout: Path, home: Path) -> None:
    text = (checkout / SOURCES / patch.source).read_text()
    if text.count(patch.old) != 1:
        raise TargetError(f"{patch.source} must contain this exactly once: {patch.old}")
    source = home / Path(patch.source).name
    source.write_text(text.replace(patch.old, patch.new))
    subprocess.run([home / "runtime/bin/javac", "-proc:none", "-parameters", "-cp", f"{home}/lib/*", "-d", home / "classes", source], check=True)
    subprocess.run([home / "runtime/bin/jar", "--update", "--file", *home.glob("lib/balsa-raft-jraft-*.jar"), "-C", home / "classes", "."], check=True)


def server(patch: Patch, launcher: Path, directory: Path) -> Target:
    return BalsaServer(directory, launcher) if patch.nodes == 1 else BalsaCluster(directory, launcher, patch.nodes, patch.groups)


def measure(given: Namespace, target: Target, clients: int) -> dict[str, float]:
    before = target.usage(precise=True)
    figures = {}
    if clients == 0:
        time.sleep(IDLE_SECONDS)
    else:
        load = copy.copy(given)
        load.clients = clients
        result = compare.run_benchmark(load, target.load_port(), 1, REQUESTS[clients], given.keys, ["-t", "set"])
        if "error" in result:
            raise TargetError(result["error"])
        figures["per_second"] = result["per_second"]
    return {**figures, "cpu": target.usage(precise=True).since(before).micros_without_compiler}


def table(rows: list[dict[str, Any]], out: TextIO) -> None:
    line = "{:<32}{:>6}{:>8}{:>9}{:>8}{:>8}"
    print("\n" + line.format("patch (ratio with / without)", "nodes", "groups", "clients", "SET /s", "CPU"), file=out)
    for row in rows:
        ratios = (f"{row[key]:.2f}" if key in row else "" for key in ("per_second", "cpu"))
        print(line.format(row["patch"], row["nodes"], row["groups"], row["clients"], *ratios), file=out)
