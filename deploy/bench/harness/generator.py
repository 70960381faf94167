"""Runs the load generator in native/load.c."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from harness import native
from harness.resp import LOOPBACK
from harness.targets import TargetError

# The share of reads, and whether keys are Zipfian instead of uniform.
WORKLOADS = {"get": (1.0, False), "set": (0.0, False), "ycsb-a": (0.5, True), "ycsb-b": (0.95, True)}


class LoadError(TargetError):
    """A run failed, for example with an error reply or a lost connection."""


@dataclass(frozen=True)
class Load:
    """The parameters of a run. A rate of 0 is a closed loop. Only a generator with derived values sends pipelines."""

    workload: str
    clients: int
    rate: int
    seconds: float
    seed: int = 1
    pipeline: int = 1
    keys: range | None = None  # A part of the generator's keys.
    tick_micros: int = 0  # An open loop sends the requests of each tick together.


class Generator:
    """The load generator, and the data that it expects. Generations above 0 have the values of native/values.h."""

    def __init__(self, directory: Path, keys: int, value_bytes: int, generation: int = 0) -> None:
        self.program = native.program("load", directory)
        self.keys = keys
        self.value_bytes = value_bytes
        self.generation = generation

    def run(self, load: Load, port: int, host: str = LOOPBACK, waitaof: bool = False) -> dict[str, float]:
        """Returns the throughput and the latencies."""
        with self.running(load, port, host, waitaof) as result:
            pass
        return result

    @contextmanager
    def running(self, load: Load, port: int, host: str = LOOPBACK, waitaof: bool = False) -> Iterator[dict[str, float]]:
        """Runs the load beside the body. The exit waits for the end of the load, and fills in the result."""
        read_share, zipfian = WORKLOADS[load.workload]
        keys = load.keys or range(self.keys)
        options = {"host": host, "port": port, "clients": load.clients, "seconds": load.seconds, "rate": load.rate, "read-share": read_share,
                   "zipfian": int(zipfian), "waitaof": int(waitaof), "first-key": keys.start, "keys": len(keys), "value-bytes": self.value_bytes,
                   "tick-micros": load.tick_micros, "generation": self.generation, "pipeline": load.pipeline, "seed": load.seed}
        words = [str(self.program), *(f"{name}={value}" for name, value in options.items())]
        result: dict[str, float] = {}
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            try:
                yield result
                output, errors = process.communicate()
            finally:
                process.kill()
        if process.returncode != 0:
            raise LoadError(" ".join(errors.split()) or f"status {process.returncode}")
        result.update(json.loads(output))
