"""The servers of --tier: Balsa with or without a tier, and Kvrocks."""

import os
import re
import shutil
import signal
import subprocess
import time
from argparse import Namespace
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from threading import Event
from typing import Self

from harness import disk
from harness.resp import LOOPBACK, Client, ReplyError
from harness.targets import Target, TargetError, free_ports, signal_group, tail, wait_for_write
from harness.tier_data import REPLY_SECONDS, WrongData
from harness.waiting import STEP_SECONDS_MAX, is_saving, wait_until

TIER_MAX_BYTES = "100gb"
EVICTION_SECONDS = 0.1
PROBE_SECONDS = 0.02


class Server(Target):
    """One process whose data is disposable: it is killed, and the exit of the context removes its files."""

    def __init__(self, directory: Path, name: str) -> None:
        self.name = name
        super().__init__(directory.resolve())
        self.data = self.directory / "data"
        self.data.mkdir()
        self.port = free_ports([0, 100, 10_000])[0]

    def __exit__(self, *exception: object) -> None:
        self.stop()
        if isinstance(error := exception[1], Exception):
            error.add_note(self.last_complaints())
        shutil.rmtree(self.directory, ignore_errors=True)

    @property
    def pid(self) -> int:
        return self.processes[0][1].pid

    def load_port(self) -> int:
        return self.port

    def client(self) -> Client:
        return Client(self.port, timeout=REPLY_SECONDS)

    def stop(self) -> None:
        for _, process in self.processes:
            signal_group(process, signal.SIGKILL)
        super().stop()

    @contextmanager
    def uncached(self) -> Iterator[None]:
        """Keeps the page cache from serving the reads of the body. A server with direct I/O needs no help."""
        yield


class Balsa(Server):
    """A standalone server. It has no tier and no memory limit if `maxmemory_mb` is 0."""

    def __init__(self, directory: Path, name: str, given: Namespace, maxmemory_mb: int, *options: str) -> None:
        super().__init__(directory, name)
        self.maxmemory_bytes = maxmemory_mb << 20
        self.tier_directory = self.data / "tier"
        self.plain_command = [str(given.balsa.absolute()), "server", "--bind", LOOPBACK, "--port", str(self.port), "--dir", str(self.data),
                              "--appendfsync", "always", "--save", ""]
        self.tier_options = []
        if maxmemory_mb:
            settings = [word for setting in given.set for word in f"--{setting}".split(maxsplit=1)]
            self.tier_options = ["--tier-max-bytes", TIER_MAX_BYTES, "--maxmemory", f"{maxmemory_mb}mb", *options, *settings]

    def copy_of(self, other: "Balsa") -> Self:
        """Gives this server the data of an idle one, before its start. Snapshots are immutable, so they are linked."""
        def copy(source: str, target: str) -> None:
            if "snapshots" in Path(source).relative_to(other.data).parts:
                os.link(source, target)
            else:
                shutil.copyfile(source, target)

        shutil.copytree(other.data, self.data, ignore=shutil.ignore_patterns(other.tier_directory.name), copy_function=copy, dirs_exist_ok=True)
        return self

    def start(self) -> None:
        self.launch(self.name, self.plain_command + self.tier_options, self.port)
        wait_for_write(self.port)
        with self.client() as client:
            client.call("DEL", "bench:ready")
        if self.tier_options:
            wait_until(lambda: self.tier()["tier_state"] != "opening")

    def restart(self, with_tier: bool) -> float:
        """Starts a killed server with an empty page cache. Returns the seconds until a GET succeeds."""
        disk.evict(self.data, sync=True)
        began = time.monotonic()
        process = self.spawn(self.name, self.plain_command + (self.tier_options if with_tier else []))
        while time.monotonic() < began + STEP_SECONDS_MAX and process.poll() is None:
            try:
                with self.client() as client:
                    if client.call("GET", "key:000000000000") is None:
                        raise WrongData("the first GET after the restart found no value")
                return time.monotonic() - began
            except (OSError, ReplyError):
                time.sleep(PROBE_SECONDS)
        raise TargetError(f"no GET succeeded after the restart:\n{tail(self.directory / f'{self.name}.log')}")

    def info(self, section: str) -> dict[str, str]:
        with self.client() as client:
            return client.info(section)

    def tier(self) -> dict[str, str]:
        """The fields of a tier that is in service."""
        fields = self.info("tier")
        if fields.get("tier_state", "off") in ("off", "failed"):
            raise TargetError(f"the tier of {self.name} is {fields.get('tier_state', 'missing')}")
        return fields

    def count(self, field: str) -> int:
        return int(self.tier()[field])

    def settle(self) -> None:
        """Waits for a running snapshot, and for other background work."""
        with self.client() as client:
            wait_until(lambda: not is_saving(client))
        self.finish()

    def snapshot(self) -> float:
        """Returns the seconds that a snapshot takes."""
        with self.client() as client:
            client.call("SET", "changed", 1)  # Balsa writes no second snapshot of the same state.
            began = time.monotonic()
            client.call("BGREWRITEAOF")
            wait_until(lambda: not is_saving(client))
            if client.info("persistence")["aof_last_bgrewrite_status"] != "ok":
                raise TargetError("the snapshot failed")
        return time.monotonic() - began

    def heap_bytes(self) -> tuple[int, int]:
        """The maximum and the committed size of the Java heap."""
        reserved, committed = self.jcmd("GC.heap_info", r"reserved (\d+)K, committed (\d+)K")
        return reserved * 1024, committed * 1024

    def failed_compilations(self) -> int:
        """A JIT compiler that retries a method continually takes a core from the measurement."""
        return self.jcmd("PerfCounter.print", r"sun\.ci\.totalBailouts=(\d+)")[0]

    def jcmd(self, command: str, pattern: str) -> list[int]:
        """Returns the numbers that the groups of the pattern match in the output of a diagnostic command."""
        beside_java = Path(f"/proc/{self.pid}/exe").resolve().with_name("jcmd")
        words = [str(beside_java) if beside_java.exists() else "jcmd", str(self.pid), command]
        text = subprocess.run(words, capture_output=True, text=True, timeout=REPLY_SECONDS, check=False).stdout
        if not (match := re.search(pattern, text)):
            raise TargetError(f"unexpected output of jcmd {command}: {text.strip()}")
        return [int(number) for number in match.groups()]


class Kvrocks(Server):
    """Kvrocks with synced writes. Version 2.14 has no directive for direct I/O."""

    def __init__(self, directory: Path, program: str, cache_mb: int) -> None:
        super().__init__(directory, "kvrocks")
        self.program = program
        self.cache_mb = cache_mb

    def start(self) -> None:
        directives = {
            "bind": LOOPBACK, "port": self.port, "dir": self.data, "log-dir": "stdout",
            "rocksdb.write_options.sync": "yes", "rocksdb.block_cache_size": self.cache_mb,
            # By default, up to 16 GB of old write-ahead logs are kept for replicas.
            "rocksdb.wal_ttl_seconds": 0, "rocksdb.wal_size_limit_mb": 0}
        file = self.directory / "kvrocks.conf"
        file.write_text("".join(f"{name} {value}\n" for name, value in directives.items()))
        self.launch(self.name, [self.program, "-c", str(file)], self.port)

    def settle(self) -> None:
        """Waits for flushes and compactions."""
        with self.client() as client:
            wait_until(lambda: all(client.info("rocksdb")[name] == "0" for name in ("num_running_flushes", "num_running_compactions")))
        self.finish()

    @contextmanager
    def uncached(self) -> Iterator[None]:
        disk.evict(self.data, sync=True)
        with repeating(EVICTION_SECONDS, lambda: disk.evict(self.data, sync=False)):
            yield


@contextmanager
def repeating(seconds: float, action: Callable[[], None]) -> Iterator[None]:
    """Repeats an action beside the body. The exit raises the exception of the action, if there was one."""
    done = Event()

    def repeat() -> None:
        while not done.wait(seconds):
            action()

    with ThreadPoolExecutor(1) as pool:
        future = pool.submit(repeat)
        try:
            yield
        finally:
            done.set()
        future.result()
