"""Waiting for the background work of a server."""

import time
from collections.abc import Callable

from harness.resp import Client

POLL_SECONDS = 0.25
STEP_SECONDS_MAX = 900


def is_saving(client: Client) -> bool:
    info = client.info("persistence")
    return "1" in (info["aof_rewrite_in_progress"], info["rdb_bgsave_in_progress"])


def wait_until(condition: Callable[[], bool]) -> None:
    time.sleep(POLL_SECONDS)
    deadline = time.monotonic() + STEP_SECONDS_MAX
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"a step has not ended within {STEP_SECONDS_MAX} s")
        time.sleep(POLL_SECONDS)
