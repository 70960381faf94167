"""Appends 0, 1, 2 ... to a list on the master that the Sentinels name. Arguments: key host:port ..."""

import itertools
import sys
import time

import redis

sentinels = [(host, int(port)) for host, port in (address.split(":") for address in sys.argv[2:])]
master = redis.Sentinel(sentinels).master_for("mymaster")
for n in itertools.count():
    try:
        master.rpush(sys.argv[1], n)
        print("sent", n, flush=True)
    except redis.ConnectionError as error:
        print("disconnected", repr(error), flush=True)
    time.sleep(0.2)
