"""The servers under test: starting and stopping them, and finding their ports and processes."""

import os
import random
import signal
import socket
import subprocess
import time
from pathlib import Path

from harness import procfs
from harness.resp import LOOPBACK, Client, ReplyError
from harness.tls import Certificate

START_SECONDS = 300
STOP_SECONDS = 15
FINISH_SECONDS = 30
LOOK_SECONDS = 0.15
BUSY_SHARE = 0.25


class TargetError(Exception):
    """A server failed to start or to respond; the message includes details from its log."""


class Target:
    """One side of a comparison. Use as a context manager, which always stops all processes on exit."""

    name = ""

    def __init__(self, directory):
        self.directory = directory / self.name
        self.directory.mkdir(parents=True)
        self.processes = []
        self.tls_port = 0
        self.tls_words = []

    def serve_tls(self, certificate: Certificate) -> None:
        """Adds a TLS port for the load. Call it before starting a standalone server."""
        self.tls_port = free_ports([0])[0]
        self.tls_words = certificate.server_words(self.tls_port)

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        raise NotImplementedError

    def load_port(self):
        """The port that redis-benchmark connects to."""
        raise NotImplementedError

    def ways(self):
        """The ports to load, by scenario name suffix."""
        return {"": lambda: self.tls_port or self.load_port()}

    def front_port(self) -> int:
        """The port that serves all keys to non-cluster clients."""
        return self.load_port()

    def launch(self, title, command, ready_port):
        """Starts a process and waits until it answers PING."""
        self.wait_for_ping(title, self.spawn(title, command), ready_port)

    def spawn(self, title: str, command: list[str]) -> subprocess.Popen:
        """Starts a process in its own process group."""
        with open(self.directory / f"{title}.log", "wb") as output:
            process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, cwd=self.directory,
                start_new_session=True)
        self.processes.append((title, process))
        return process

    def wait_for_ping(self, title: str, process: subprocess.Popen, port: int, host: str = LOOPBACK) -> None:
        log = self.directory / f"{title}.log"
        deadline = time.monotonic() + START_SECONDS
        while not answers(port, host):
            if process.poll() is not None:
                raise TargetError(f"{title} exited with status {process.returncode} during startup:\n{tail(log)}")
            if time.monotonic() > deadline:
                raise TargetError(f"{title} does not answer on port {port} after {START_SECONDS} s:\n{tail(log)}")
            time.sleep(0.1)

    def names(self):
        """Maps the ids of the current processes to display names."""
        names = {}
        for title, process in self.processes:
            family = procfs.family([process.pid])
            names[process.pid] = title
            for pid in family[1:]:
                names[pid] = self.title_of(pid) or f"{title}, child"
        return names

    def title_of(self, pid):
        """Returns the display name of a child process, or an empty string."""
        del pid
        return ""

    def usage(self, precise: bool = False) -> procfs.Usage:
        return procfs.usage(self.names(), precise)

    def finish(self) -> None:
        """Waits for background work, such as a snapshot or an AOF rewrite, so that it does not slow the next side."""
        deadline = time.monotonic() + FINISH_SECONDS
        while time.monotonic() < deadline:
            before = self.usage()
            time.sleep(LOOK_SECONDS)
            busy = self.usage().since(before).micros_without_compiler > BUSY_SHARE * LOOK_SECONDS * 1e6
            if not busy and not self.rewrites():
                return

    def rewrites(self) -> bool:
        """Returns whether a child process exists; it may use no CPU while it waits for the disk."""
        return False

    def rss_bytes(self):
        return procfs.rss_bytes(self.names())

    def last_complaints(self, most=4):
        """The newest warnings and errors in the log of each process, for a run that failed. The numbered files are Raft log segments."""
        text = ""
        for log in sorted(path for path in self.directory.rglob("*log") if path.is_file() and not path.stem.isdigit()):
            complaints = [line for line in tail(log, 200).splitlines() if " WARN " in line or " ERROR " in line]
            text += "".join(f"\n    {log.relative_to(self.directory)}: {line}" for line in complaints[-most:])
        return text

    def stop(self):
        for _, process in reversed(self.processes):
            signal_group(process, signal.SIGTERM)
        deadline = time.monotonic() + STOP_SECONDS
        for _, process in reversed(self.processes):
            try:
                process.wait(max(0.1, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                pass
            # Also kills the children that remain in the process group.
            signal_group(process, signal.SIGKILL)
            process.wait()
        self.processes = []


class RedisTarget(Target):
    """redis-server, or a compatible server, with optional replicas."""

    program = "redis-server"
    modules: list[Path] = []

    def __init__(self, directory, replicas, persistent=True, name="redis", program=None):
        self.name = name
        self.program = program or RedisTarget.program
        super().__init__(directory)
        self.replicas = replicas
        self.persistent = persistent
        self.ports = free_ports(range(replicas + 1))

    def start(self):
        for i, port in enumerate(self.ports):
            title = f"{self.name}" if i == 0 else f"{self.name} replica {i}"
            data = self.directory / f"data{i}"
            data.mkdir(exist_ok=True)
            command = [self.program, "--port", str(port), "--bind", "127.0.0.1", "--dir", str(data), "--save", ""]
            if self.persistent:
                command += ["--appendonly", "yes", "--appendfsync", "always"]
            for module in self.modules:
                command += ["--loadmodule", str(module.resolve())]
            if i > 0:
                command += ["--replicaof", "127.0.0.1", str(self.ports[0])]
            self.launch(title, command + self.tls_words, port)
        for port in self.ports[1:]:
            wait_for_replica(port)

    def load_port(self):
        return self.ports[0]

    def rewrites(self) -> bool:
        return len(self.names()) > len(self.processes)


class BalsaServer(Target):
    """`balsa server`: one process, one replica."""

    def __init__(self, directory, launcher, name="balsa", options=()):
        self.name = name
        self.options = options
        super().__init__(directory)
        self.launcher = launcher
        self.port = free_ports([0, 100, 10_000])[0]

    def start(self):
        data = self.directory / "data"
        data.mkdir(exist_ok=True)
        command = [str(self.launcher), "server", "--port", str(self.port), "--dir", str(data),
                   "--appendfsync", "always", *self.options]
        self.launch("balsa", command + self.tls_words, self.port)
        wait_for_write(self.port)

    def load_port(self):
        return self.port


class BalsaCluster(Target):
    """`balsa up`: the nodes, and a proxy that runs in the parent process."""

    def __init__(self, directory, launcher, nodes=3, groups=1, name="balsa"):
        self.name = name
        super().__init__(directory)
        self.launcher = launcher
        self.nodes = nodes
        self.groups = groups
        offsets = [0, 200] + [i + d for i in range(1, nodes + 1) for d in (0, 100, 200, 10_000)]
        self.port = free_ports(offsets)[0]

    def start(self):
        command = [str(self.launcher), "up", "--nodes", str(self.nodes), "--groups", str(self.groups), "--port", str(self.port),
                   "--dir", str(self.directory / "data")]
        self.launch("front", command, self.port)
        wait_for_write(self.port)
        self.wait_for_nodes()

    def wait_for_nodes(self) -> None:
        """Waits until every node accepts a write."""
        for i in range(1, self.nodes + 1):
            wait_for_write(self.port + i)

    def title_of(self, pid):
        directory = procfs.working_directory(pid).name
        return f"node {directory[4:]}" if directory.startswith("node") else ""

    def load_port(self):
        """The non-cluster port of the leader of group 0."""
        with Client(self.port + 101) as client:
            leader = client.call("CLUSTER", "SLOTS")[0][2][1]
        return leader - 100 if leader > self.port + 100 else leader

    def node_pids(self) -> dict[int, int]:
        """Maps node numbers to process ids."""
        return {int(name[5:]): pid for pid, name in self.names().items() if name.startswith("node ")}

    def leader_pid(self) -> int:
        """The process id of the leader of group 0."""
        return self.node_pids()[self.load_port() - self.port]

    def front_port(self):
        return self.port

    def ways(self):
        # With several groups no node leads them all.
        return {"": self.load_port, "-front": self.front_port} if self.groups == 1 else {"-front": self.front_port}


def free_ports(offsets):
    """A base port such that base + offset is free for each offset; returns those ports."""
    for _ in range(200):
        base = random.randrange(20_000, 30_000)
        ports = [base + offset for offset in offsets]
        if all(is_free(port) for port in ports):
            return ports
    raise TargetError("found no free ports between 20000 and 40000")


def is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def answers(port, host=LOOPBACK):
    try:
        with Client(port, timeout=1.0, host=host) as client:
            return client.call("PING") == b"PONG"
    except (OSError, ReplyError):
        return False


def wait_for_replica(port: int, host: str = LOOPBACK) -> None:
    """Waits until a Redis replica has synchronized with its master."""
    deadline = time.monotonic() + START_SECONDS
    with Client(port, host=host) as client:
        while client.info("replication").get("master_link_status") != "up":
            if time.monotonic() > deadline:
                raise TargetError(f"the replica on port {port} cannot reach its master")
            time.sleep(0.1)


def wait_for_write(port, host=LOOPBACK):
    """Waits until a write succeeds, which shows that there is a leader and that this port reaches it."""
    deadline = time.monotonic() + START_SECONDS
    last = ""
    while time.monotonic() < deadline:
        try:
            with Client(port, timeout=5.0, host=host) as client:
                if client.call("SET", "bench:ready", "1") == b"OK":
                    return
        except (OSError, ReplyError) as error:
            last = str(error)
        time.sleep(0.2)
    raise TargetError(f"no write succeeded on port {port} within {START_SECONDS} s: {last}")


def signal_group(process, number):
    try:
        os.killpg(process.pid, number)
    except (ProcessLookupError, PermissionError):
        pass


def tail(log, lines=15):
    return "\n".join(log.read_text(errors="replace").splitlines()[-lines:])
