# A writer of SentinelWriters, with redis-py: python sentinel-writer.py LIST SECRET PORT...

import sys
import time

from redis import RedisError, Sentinel

key, secret, *ports = sys.argv[1:]
sentinel = Sentinel([("127.0.0.1", int(port)) for port in ports],
    sentinel_kwargs={"socket_timeout": 1, "retry": None})
redis = sentinel.master_for("mymaster", password=secret, socket_timeout=35)

number = 0
while True:
    try:
        redis.rpush(key, number)
        print(number, flush=True)
        number += 1
        time.sleep(0.02)
    except RedisError as error:
        print(f"failed: {error!r}", flush=True)
        time.sleep(0.05)
