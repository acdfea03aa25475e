# Uses redis-py with its client-side cache: python cache.py PORT OTHER_PORT
# Ends with an error if a read is stale or misses the cache.

import sys
import time

from redis import Redis
from redis.cache import CacheConfig

port, other_port = map(int, sys.argv[1:])
cached = Redis(port=port, protocol=3, cache_config=CacheConfig(), decode_responses=True)
other = Redis(port=other_port)


def reads_at_server():
    return cached.info("commandstats").get("cmdstat_get", {}).get("calls", 0)


for number in map(str, range(50)):
    cached.set("py", number)
    cached.hset("py:hash", "f", number)
    assert cached.get("py") == number, "an own write is missing"
    assert cached.hget("py:hash", "f") == number, "an own write is missing"

before = reads_at_server()
for _ in range(100):
    cached.get("py")
assert reads_at_server() - before < 10, "the cache is not used"

other.set("py", "new")
while cached.get("py") != "new":
    time.sleep(0.01)
print("DONE")
