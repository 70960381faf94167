"""Network namespaces for three zones with a delay between them, and for a client that has a direct link to each zone."""

import ctypes
import fcntl
import itertools
import os
import secrets
import shutil
import socket
import statistics
import struct
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from harness import native
from harness.machine import MachineError

ZONES = 3
CLIENT_NUMBER = 100
# Jumbo frames, as within a cloud provider's region.
MTU = 9000
QUEUE_PACKETS = 10_000
PROBES = 25
PROBE_TIMEOUT_SECONDS = 5
# The measured round-trip time may differ from the requested one by this share plus this constant.
TOLERANCE_SHARE = 0.1
TOLERANCE_MILLIS = 0.3
# From the Linux headers.
CLONE_NEWNET = 0x40000000
TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000


@dataclass(frozen=True)
class Host:
    """A network namespace with one address."""

    namespace: str
    number: int

    @property
    def address(self) -> str:
        return f"10.213.0.{self.number}"

    def command(self, words: list[str]) -> list[str]:
        """Returns a command line that runs `words` on this host."""
        return ["ip", "netns", "exec", self.namespace, *words]

    def configure(self, line: str) -> None:
        """Runs a command of ip or tc for this host."""
        tool, *words = line.split()
        execute(tool, "-n", self.namespace, *words)

    def delete(self) -> None:
        """Deletes the namespace, if it exists."""
        subprocess.run(["ip", "netns", "delete", self.namespace], capture_output=True, check=False)

    @contextmanager
    def entered(self) -> Iterator[None]:
        """Moves this thread to the host. Sockets and processes that it creates there stay there."""
        with open("/proc/thread-self/ns/net", "rb") as previous, open(f"/var/run/netns/{self.namespace}", "rb") as namespace:
            set_namespace(namespace.fileno())
            try:
                yield
            finally:
                set_namespace(previous.fileno())


@dataclass(frozen=True)
class Network:
    zones: list[Host]
    client: Host
    delayed_by: str


def check_prerequisites() -> None:
    if os.geteuid() != 0:
        raise MachineError("--zones creates network namespaces, so it must run as root")
    if not shutil.which("ip") or not shutil.which("tc"):
        raise MachineError("--zones needs ip and tc (on Debian and Ubuntu: apt-get install iproute2)")
    native.compiler()


@contextmanager
def create(rtt_millis: float, directory: Path) -> Iterator[Network]:
    """Creates the hosts and their links, and removes them on exit. The machine's own network is not changed."""
    prefix = f"balsa-bench-{os.getpid()}-{secrets.token_hex(2)}"
    zones = [Host(f"{prefix}-zone{number}", number) for number in range(1, ZONES + 1)]
    client = Host(f"{prefix}-client", CLIENT_NUMBER)
    delay_micros = round(rtt_millis * 1000 / 2)
    with ExitStack() as stack:
        for host in [*zones, client]:
            # Registered first, because a signal can arrive while the namespace is being created.
            stack.callback(host.delete)
            execute("ip", "netns", "add", host.namespace)
            host.configure("ip link set dev lo up")
        for zone in zones:
            link(client, zone)
        if has_netem(client):
            link_with_netem(zones, delay_micros)
            yield Network(zones, client, "netem")
        else:
            link_with_router(zones, delay_micros, directory, stack)
            yield Network(zones, client, "a user-space router")


def link(one: Host, other: Host) -> None:
    """Connects two hosts with a veth pair."""
    one.configure(f"ip link add name to{other.number} type veth peer name to{one.number} netns {other.namespace}")
    for near, far in ((one, other), (other, one)):
        near.configure(f"ip address add {near.address} peer {far.address} dev to{far.number}")
        near.configure(f"ip link set dev to{far.number} mtu {MTU} up")


def has_netem(host: Host) -> bool:
    try:
        host.configure("tc qdisc add dev lo root netem")
    except MachineError:
        return False
    host.configure("tc qdisc delete dev lo root")
    return True


def link_with_netem(zones: list[Host], delay_micros: int) -> None:
    for one, other in itertools.combinations(zones, 2):
        link(one, other)
    for near, far in itertools.permutations(zones, 2):
        near.configure(f"tc qdisc add dev to{far.number} root netem delay {delay_micros}us limit {QUEUE_PACKETS}")


def link_with_router(zones: list[Host], delay_micros: int, directory: Path, stack: ExitStack) -> None:
    devices = []
    for zone in zones:
        with zone.entered():
            try:
                device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
                stack.callback(os.close, device)
                fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"router", IFF_TUN | IFF_NO_PI))
            except OSError as error:
                raise MachineError(f"--zones needs a kernel with netem or TUN devices: {error}") from error
        devices.append(device)
        zone.configure(f"ip address add {zone.address}/24 dev router")
        zone.configure(f"ip link set dev router mtu {MTU} txqueuelen {QUEUE_PACKETS} up")
    # The high priority keeps the delay constant while the servers occupy all cores.
    command = ["nice", "-n", "-20", str(native.program("router", directory)), str(delay_micros), *map(str, devices)]
    router = stack.enter_context(subprocess.Popen(command, stdin=subprocess.DEVNULL, pass_fds=devices, start_new_session=True))
    stack.callback(router.kill)


def verified_rtt_millis(pairs: list[tuple[Host, Host]], expected_millis: float) -> float:
    """Returns the median round-trip time of the pairs. Checks each pair's minimum, which other load on the machine hardly affects."""
    samples = []
    for one, other in pairs:
        millis = round_trips_millis(one, other)
        if abs(min(millis) - expected_millis) > TOLERANCE_SHARE * expected_millis + TOLERANCE_MILLIS:
            raise MachineError(f"the round-trip time between {one.address} and {other.address} is {min(millis):.2f} ms instead of {expected_millis:g} ms")
        samples += millis
    return statistics.median(samples)


def round_trips_millis(one: Host, other: Host) -> list[float]:
    millis = []
    with udp_socket(one) as first, udp_socket(other) as second:
        for _ in range(PROBES):
            start = time.perf_counter()
            for sender, receiver in ((first, second), (second, first)):
                try:
                    sender.sendto(b"x", receiver.getsockname())
                    receiver.recv(1)
                except OSError as error:
                    raise MachineError(f"no connectivity between {one.address} and {other.address}: {error}") from error
            millis.append((time.perf_counter() - start) * 1000)
    return millis


def udp_socket(host: Host) -> socket.socket:
    with host.entered():
        result = socket.socket(type=socket.SOCK_DGRAM)
    result.bind((host.address, 0))
    result.settimeout(PROBE_TIMEOUT_SECONDS)
    return result


def set_namespace(descriptor: int) -> None:
    # os.setns requires Python 3.12.
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, CLONE_NEWNET) != 0:
        raise MachineError(f"cannot enter a network namespace: {os.strerror(ctypes.get_errno())}")


def execute(*words: str) -> None:
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise MachineError(f"{' '.join(words)}: {done.stderr.strip()}")
