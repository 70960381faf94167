"""Scripts: EVALSHA against one Balsa process and one redis-server, in turn."""

import hashlib
import json

from harness.datatypes import RANDOM, Case

DOCUMENT = json.dumps([{"id": i, "name": f"user {i}", "score": i * 1.5, "tags": ["a", "b"], "active": i % 2 == 0} for i in range(130)])


def script(name: str, code: str, arguments: str, slow: bool = False) -> Case:
    digest = hashlib.sha1(code.encode(), usedforsecurity=False).hexdigest()
    return Case(name, f"EVALSHA {digest} {arguments}", [["SCRIPT", "LOAD", code], ["SET", "document", DOCUMENT]], slow=slow)


def cases(value_bytes: int) -> list[Case]:
    value = "x" * value_bytes
    return [
        script("one SET", "return redis.call('SET', KEYS[1], ARGV[1])", f"1 key:{RANDOM} {value}"),
        script("100 INCR", "for i = 1, 100 do redis.call('INCR', KEYS[1]) end", f"1 counter:{RANDOM}"),
        script("JSON of 11 KB", "return #cjson.encode(cjson.decode(redis.call('GET', KEYS[1])))", "1 document", slow=True),
        script("100,000 sums", "local sum = 0 for i = 1, 100000 do sum = (sum + i) % 7919 end return sum", "0", slow=True),
    ]
