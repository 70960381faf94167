"""A Celery worker, and a producer of tasks for both instances that waits for the results of the spared worker."""

import itertools
import logging
import multiprocessing
import os
import time

import celery.exceptions
import kombu.exceptions
import redis.exceptions
from celery import Celery, signals

INSTANCE = os.environ["INSTANCE"]
# Celery reads the stored results before it subscribes again, so it can miss a result while it reconnects.
RESULT_TIMEOUT = 3 if INSTANCE == "exposed" else None
DISCONNECTED = (redis.exceptions.ConnectionError, kombu.exceptions.OperationalError, celery.exceptions.TimeoutError)

app = Celery(broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])


def say(word, value):
    os.write(1, f"{word} {value}\n".encode())


class Warnings(logging.Handler):
    def emit(self, record):
        say("logged", self.format(record))


@signals.setup_logging.connect
def report_warnings(**_):
    logging.getLogger().addHandler(Warnings(logging.WARNING))


@app.task(name="job")
def job(name):
    say("ran", name)
    return name


def produce():
    for n, queue in enumerate(itertools.cycle(["exposed", "spared"])):
        name = f"{INSTANCE}-{queue}-{n:05}"
        try:
            result = job.apply_async([name], queue=queue)
            say("sent", name)
            if queue == "spared" and result.get(timeout=RESULT_TIMEOUT) != name:
                say("error", f"the result of {name} is {result.result}")
        except DISCONNECTED as error:
            say("disconnected", repr(error))
        time.sleep(0.1)


worker = multiprocessing.get_context("fork").Process(
    target=app.worker_main, args=(["--quiet", "worker", "--concurrency=2", f"--queues={INSTANCE}", f"--hostname={INSTANCE}"],))
worker.start()
try:
    report_warnings()
    produce()
finally:
    worker.terminate()
