"""Counts through a cluster client of redis-py, a round of 30 keys for each line of input. Arguments: host:port ..."""

import sys

from redis.cluster import ClusterNode, RedisCluster

KEYS = 30

client = RedisCluster(startup_nodes=[ClusterNode(address.split(":")[0], int(address.split(":")[1])) for address in sys.argv[1:]])
for _ in sys.stdin:
    try:
        print(*(client.incr(f"redis-py:{key}") for key in range(KEYS)), flush=True)
    except Exception as error:
        print(repr(error), flush=True)
