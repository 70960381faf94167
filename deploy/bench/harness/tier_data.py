"""Writes and verifies the strings and the stream of --tier. The number of a key and a generation determine a value."""

import ctypes
import math
import time
from array import array
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from harness import native
from harness.resp import Client, ReplyError, encode
from harness.targets import TargetError

CONNECTIONS = 4
BATCH = 500
# Kvrocks syncs each command of a pipeline separately, so both servers are filled with MSET.
MSET_KEYS = 100
REPLY_SECONDS = 120
RETRY_PAUSE_SECONDS = 0.01
PASS_SECONDS_MAX = 1800
STREAM, GROUP = b"stream", b"group"
STREAM_GENERATION = 255


class WrongData(TargetError):
    """A server returned something other than what was written."""


class Data:
    """Sends commands that are refused with TRYAGAIN again, and counts them in `retries`."""

    def __init__(self, directory: Path, value_bytes: int) -> None:
        self.derive = ctypes.CDLL(str(native.library("values", directory))).derive_values
        self.derive.argtypes = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_void_p, ctypes.c_size_t, ctypes.c_uint64]
        self.derive.restype = None
        self.value_bytes = value_bytes
        self.retries = 0

    def values(self, numbers: Sequence[int], generation: int) -> list[bytes]:
        size, keys = self.value_bytes, array("Q", numbers)
        buffer = ctypes.create_string_buffer(size * len(keys))
        self.derive(buffer, size, keys.buffer_info()[0], len(keys), generation)
        joined = buffer.raw
        return [joined[start:start + size] for start in range(0, len(joined), size)]

    def fill(self, port: int, keys: int, generation: int) -> None:
        """Sets each key once. Each generation has its own order, so that neighbors on disk do not become garbage together."""
        step = next(step for step in range(int(keys * (generation * math.sqrt(2) % 1)), 2 * keys + 1) if math.gcd(step, keys) == 1)
        pair = b"$16\r\nkey:%%012d\r\n$%d\r\n%%b\r\n" % self.value_bytes

        def mset(positions: Sequence[int]) -> bytes:
            numbers = [position * step % keys for position in positions]
            pairs = [pair % both for both in zip(numbers, self.values(numbers, generation))]
            return b"".join([b"*%d\r\n$4\r\nMSET\r\n" % (2 * len(pairs) + 1), *pairs])

        for replies in self.pipelined(port, ([mset(part) for part in split(batch, MSET_KEYS)] for batch in split(range(keys), BATCH))):
            if set(replies) != {b"OK"}:
                raise WrongData("not every MSET was answered with OK")

    def verify(self, port: int, numbers: Sequence[int], generation: int) -> None:
        batches = ([b"*2\r\n$3\r\nGET\r\n$16\r\nkey:%012d\r\n" % number for number in batch] for batch in split(numbers, BATCH))
        for replies, batch in zip(self.pipelined(port, batches), split(numbers, BATCH)):
            for number, reply, value in zip(batch, replies, self.values(batch, generation)):
                if reply != value:
                    raise WrongData(f"the value of key:{number:012} is {'missing' if reply is None else 'wrong'}")

    def produce(self, port: int, entries: int) -> None:
        """Each entry holds its number, because several connections and retries change the order."""
        xadd = b"*7\r\n$4\r\nXADD\r\n$%d\r\n%b\r\n$1\r\n*\r\n$1\r\nn\r\n$12\r\n%%012d\r\n$1\r\nv\r\n$%d\r\n%%b\r\n" % (len(STREAM), STREAM, self.value_bytes)
        batches = ([xadd % both for both in zip(batch, self.values(batch, STREAM_GENERATION))] for batch in split(range(entries), BATCH))
        for replies in self.pipelined(port, batches):
            if not all(isinstance(reply, bytes) for reply in replies):
                raise WrongData("not every XADD was answered with an ID")

    def consume(self, port: int, entries: int) -> None:
        """Reads and acknowledges the stream. Each entry must arrive once, intact, and in the order of the IDs."""
        read = ["XREADGROUP", "GROUP", GROUP, "consumer", "COUNT", BATCH, "STREAMS", STREAM, ">"]
        seen, last = bytearray(entries), [0, 0]
        with Client(port, timeout=REPLY_SECONDS) as client:
            self.call(client, "XGROUP", "CREATE", STREAM, GROUP, 0)
            for _ in limited(range(entries + 1)):
                if not (reply := self.call(client, *read)):
                    break
                ids = [entry_id for entry_id, _ in reply[0][1]]
                order = [last, *(list(map(int, entry_id.split(b"-"))) for entry_id in ids)]
                if any(before >= after for before, after in zip(order, order[1:])):
                    raise WrongData(f"the entries from {ids[0].decode()} on are out of order")
                last = order[-1]
                self.check_entries(reply[0][1], seen)
                if self.call(client, "XACK", STREAM, GROUP, *ids) != len(ids):
                    raise WrongData("XACK did not acknowledge every entry")
            if missing := seen.count(0):
                raise WrongData(f"{missing:,} entries of the stream are missing")
            if pending := self.call(client, "XPENDING", STREAM, GROUP)[0]:
                raise WrongData(f"{pending:,} entries of the stream are still pending")

    def check_entries(self, entries: list[Any], seen: bytearray) -> None:
        numbers = [int(fields[1]) if fields and len(fields) == 4 and fields[1].isdigit() else len(seen) for _, fields in entries]
        for (entry_id, fields), number, value in zip(entries, numbers, self.values(numbers, STREAM_GENERATION)):
            if number >= len(seen) or seen[number] or fields != [b"n", b"%012d" % number, b"v", value]:
                raise WrongData(f"the entry {entry_id.decode()} is wrong, or a duplicate")
            seen[number] = 1

    def call(self, client: Client, *words: object) -> Any:
        command = encode(words)
        client.socket.sendall(command)
        return self.replies(client, [command])[0]

    def pipelined(self, port: int, batches: Iterable[list[bytes]]) -> Iterator[list[Any]]:
        """Yields the replies to each batch, in order. Each connection has one batch in flight."""
        with ExitStack() as stack:
            clients = [stack.enter_context(Client(port, timeout=REPLY_SECONDS)) for _ in range(CONNECTIONS)]
            sent: deque[tuple[Client, list[bytes]]] = deque()
            for index, batch in enumerate(limited(batches)):
                if len(sent) == CONNECTIONS:
                    yield self.replies(*sent.popleft())
                client = clients[index % CONNECTIONS]
                client.socket.sendall(b"".join(batch))
                sent.append((client, batch))
            for client, batch in sent:
                yield self.replies(client, batch)

    def replies(self, client: Client, commands: list[bytes]) -> list[Any]:
        """Reads the replies to commands that have been sent."""
        replies = [client.reply() for _ in commands]
        deadline = time.monotonic() + REPLY_SECONDS
        while refused := [i for i, reply in enumerate(replies) if isinstance(reply, ReplyError)]:
            for i in refused:
                if not str(replies[i]).startswith("TRYAGAIN") or time.monotonic() > deadline:
                    raise replies[i]
            self.retries += len(refused)
            time.sleep(RETRY_PAUSE_SECONDS)
            client.socket.sendall(b"".join(commands[i] for i in refused))
            for i in refused:
                replies[i] = client.reply()
        return replies


def split(numbers: Sequence[int], size: int) -> Iterator[Sequence[int]]:
    return (numbers[first:first + size] for first in range(0, len(numbers), size))


def limited(items: Iterable[Any]) -> Iterator[Any]:
    deadline = time.monotonic() + PASS_SECONDS_MAX
    for item in items:
        if time.monotonic() > deadline:
            raise TimeoutError(f"a pass over the data has not ended within {PASS_SECONDS_MAX} s")
        yield item
