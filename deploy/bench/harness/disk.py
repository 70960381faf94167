"""Measures the disk with direct I/O, and measures and evicts the files of a directory."""

import mmap
import os
import random
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

PAGE_BYTES = 4096
CHUNK_BYTES = 1 << 20
READS_MAX = 100_000


@dataclass(frozen=True)
class Speed:
    """The latency of random reads of one page, and the sequential bandwidth. One request is in flight at a time."""

    p50_micros: float
    p99_micros: float
    read_bytes_per_second: float
    write_bytes_per_second: float


def measure(directory: Path, file_bytes: int, seconds: float) -> Speed:
    path = directory / "disk-probe"
    offsets = range(0, file_bytes, CHUNK_BYTES)
    size = len(offsets) * CHUNK_BYTES
    file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL | os.O_DIRECT, 0o600)
    try:
        # Direct I/O needs aligned buffers.
        with mmap.mmap(-1, CHUNK_BYTES) as chunk, mmap.mmap(-1, PAGE_BYTES) as page:
            chunk.write(os.urandom(CHUNK_BYTES))
            began = time.monotonic()
            for offset in offsets:
                os.pwrite(file, chunk, offset)
            os.fsync(file)
            write_rate = size / (time.monotonic() - began)
            micros = random_reads(file, page, size, seconds)
            began = time.monotonic()
            for offset in offsets:
                os.preadv(file, [chunk], offset)
            return Speed(micros[len(micros) // 2], micros[len(micros) * 99 // 100], size / (time.monotonic() - began), write_rate)
    finally:
        os.close(file)
        path.unlink()


def random_reads(file: int, page: mmap.mmap, size: int, seconds: float) -> list[float]:
    """Returns the sorted latencies in microseconds. No page is read twice."""
    pages = range(0, size, PAGE_BYTES)
    offsets = random.sample(pages, min(READS_MAX, len(pages)))
    micros = []
    deadline = time.monotonic() + seconds
    for offset in offsets:
        began = time.monotonic()
        os.preadv(file, [page], offset)
        micros.append((time.monotonic() - began) * 1e6)
        if began > deadline:
            break
    return sorted(micros)


def files(directory: Path) -> Iterator[str]:
    return (os.path.join(parent, name) for parent, _, names in os.walk(directory) for name in names)


def used_bytes(directory: Path) -> int:
    """The space that the files occupy, as du counts it. A server may delete files meanwhile."""
    total = 0
    for path in files(directory):
        with suppress(FileNotFoundError):
            total += os.stat(path).st_blocks * 512
    return total


def evict(directory: Path, sync: bool) -> None:
    """Removes the files from the page cache. Without `sync`, changed pages stay."""
    for path in files(directory):
        with suppress(FileNotFoundError), open(path, "rb", buffering=0) as file:
            if sync:
                os.fdatasync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
