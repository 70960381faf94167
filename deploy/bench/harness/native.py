"""Compiles the C programs in the directory `native`."""

import os
import shutil
import subprocess
from pathlib import Path

from harness.machine import MachineError

SOURCES = Path(__file__).resolve().parents[1] / "native"


def compiler() -> str:
    name = os.environ.get("CC", "cc")
    if not (path := shutil.which(name)):
        raise MachineError(f"this mode needs a C compiler, but {name} was not found (on Debian and Ubuntu: apt-get install gcc libc6-dev)")
    return path


def program(name: str, directory: Path) -> Path:
    return build(name, directory / name, ["-lm"])


def library(name: str, directory: Path) -> Path:
    return build(name, directory / f"{name}.so", ["-shared", "-fPIC"])


def build(name: str, output: Path, flags: list[str]) -> Path:
    source = SOURCES / f"{name}.c"
    done = subprocess.run([compiler(), "-O2", "-Wall", "-Wextra", "-Werror", "-o", str(output), str(source), *flags], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise MachineError(f"cannot compile {source}:\n{done.stderr}")
    return output.resolve()
