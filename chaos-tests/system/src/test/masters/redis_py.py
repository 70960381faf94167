"""What redis-py makes of a cluster: 300 keys, and commands that go to all masters. Arguments: host:port ..."""
import sys

from redis.cluster import ClusterNode, RedisCluster

nodes = [ClusterNode(host, int(port)) for host, port in (address.split(":") for address in sys.argv[1:])]
client = RedisCluster(startup_nodes=nodes, decode_responses=True)
client.flushall()
for i in range(300):
    client.set(f"key:{i}", i)
masters = RedisCluster.PRIMARIES
print("counted", client.dbsize(target_nodes=masters))
print("listed", len(client.keys("*", target_nodes=masters)))
print("scanned", len(set(client.scan_iter(count=50))))
add = "return redis.call('INCRBY', KEYS[1], ARGV[1])"
print("scripts", sum(int(client.eval(add, 1, f"key:{i}", 1)) for i in range(300)))
channel = client.pubsub()
channel.subscribe("news")
while channel.get_message(timeout=10)["type"] != "subscribe":
    pass
client.publish("news", "hello")
print("heard", channel.get_message(timeout=10)["data"])
client.flushall()
print("left", client.dbsize(target_nodes=masters), client.get("key:1"))
