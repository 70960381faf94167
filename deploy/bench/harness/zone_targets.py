"""The servers of --zones: one process in each zone, with a slow disk. The caller must be on the client's host."""

import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from harness.network import Host
from harness.resp import Client, ReplyError
from harness.targets import START_SECONDS, Target, TargetError, wait_for_replica, wait_for_write

CLIENT_TIMEOUT_SECONDS = 120


@dataclass(frozen=True)
class SlowDisk:
    """The library that delays fsync, and its delay."""

    library: Path
    millis: float

    def command(self, words: list[str]) -> list[str]:
        return ["env", f"LD_PRELOAD={self.library}", f"SYNC_DELAY_MICROS={round(self.millis * 1000)}", *words]


class ZoneTarget(Target):
    """Three servers that listen on the same port."""

    def __init__(self, directory: Path, name: str, program: str, port: int, zones: list[Host], disk: SlowDisk) -> None:
        self.name = name
        super().__init__(directory)
        self.program = program
        self.port = port
        self.zones = zones
        self.disk = disk

    def arguments(self, zone: Host) -> list[str]:
        raise NotImplementedError

    def address(self, role: str) -> str:
        """The current address of the "leader" or of a "follower"."""
        raise NotImplementedError

    def start(self) -> None:
        for zone in self.zones:
            data = self.directory.resolve() / f"data{zone.number}"
            data.mkdir()
            words = [self.program, *self.arguments(zone), "--bind", zone.address, "--port", str(self.port), "--protected-mode", "no",
                     "--dir", str(data), "--appendfsync", "always"]
            self.spawn(f"{self.name} {zone.number}", zone.command(self.disk.command(words)))
        for zone, (title, process) in zip(self.zones, self.processes):
            self.wait_for_ping(title, process, self.port, zone.address)
            if self.disk.library.name not in Path(f"/proc/{process.pid}/maps").read_text():
                raise TargetError(f"{title} has not loaded {self.disk.library}, so its fsync is not delayed; is it linked statically?")

    @contextmanager
    def client(self, purpose: str, host: str, port: int) -> Iterator[Client]:
        """A connection whose failures are reported with their purpose and the servers' logs."""
        try:
            with Client(port, timeout=CLIENT_TIMEOUT_SECONDS, host=host) as client:
                yield client
        except (OSError, ReplyError) as error:
            raise TargetError(f"{self.name}: {purpose} failed on {host}: {error}{self.last_complaints()}") from error

    def fill(self, keys: int, value_bytes: int) -> None:
        with self.client("filling", self.address("leader"), self.port) as client:
            client.fill(keys, value_bytes)


class RedisInZones(ZoneTarget):
    """A primary in the first zone, and a replica in each of the others."""

    def arguments(self, zone: Host) -> list[str]:
        replica = [] if zone == self.zones[0] else ["--replicaof", self.zones[0].address, str(self.port)]
        return ["--save", "", "--appendonly", "yes", "--repl-diskless-sync-delay", "0", *replica]

    def start(self) -> None:
        super().start()
        for zone in self.zones[1:]:
            wait_for_replica(self.port, zone.address)

    def address(self, role: str) -> str:
        return self.zones[0 if role == "leader" else 1].address

    def rewrites(self) -> bool:
        return len(self.names()) > len(self.processes)


class BalsaInZones(ZoneTarget):
    """Three nodes with one group."""

    secret = secrets.token_hex(16)
    read_consistency = "quorum"

    def arguments(self, zone: Host) -> list[str]:
        members = ",".join(member.address for member in self.zones)
        return ["node", "--cluster-members", members, "--node-name", zone.address, "--cluster-secret", self.secret, "--groups", "1"]

    def start(self) -> None:
        super().start()
        for zone in self.zones:
            wait_for_write(self.port, zone.address)

    def address(self, role: str) -> str:
        addresses = [zone.address for zone in self.zones]
        deadline = time.monotonic() + START_SECONDS
        with self.client("CLUSTER SLOTS", addresses[0], self.port + 100) as client:
            while not (slots := client.call("CLUSTER", "SLOTS")):
                if time.monotonic() > deadline:
                    raise TargetError(f"the cluster has no leader{self.last_complaints()}")
                time.sleep(0.1)
        leader = addresses.index(slots[0][2][0].decode())
        return addresses[leader if role == "leader" else (leader + 1) % len(addresses)]

    def configure(self, name: str, value: str) -> None:
        with self.client(f"CONFIG SET {name} {value}", self.address("leader"), self.port) as client:
            client.call("CONFIG", "SET", name, value)

    def use_read_consistency(self, mode: str) -> None:
        if mode != self.read_consistency:
            self.configure("read-consistency", mode)
            self.read_consistency = mode
