#!/usr/bin/env python3
"""The hit rate of memdi and Redis with the same eviction policy and the same number of keys.

    bench/eviction.py [--policies allkeys-lru,allkeys-lfu,allkeys-random] [--build FOLDER] [--out bench/results/FILE.json]

Both get the same requests: a GET of one of 100,000 keys, Zipf-distributed with exponent 0.99, and a SET after a miss.
They hold about 10,000 keys. The first half of each run is not counted. The rate is limited, because Redis measures idle
time in seconds: a faster run would make its LRU look worse than it is. Exits with 1 if they differ by over two points.

It takes 30 seconds for each policy. Needs redis-server.
"""
import argparse, itertools, json, random, socket, statistics, sys, tempfile, time

from cluster import EIGHT_SHARDS, ROOT
from systems import VALUE, OneMemdi, Redis, await_ports, end, post

KEYS, HELD, EXPONENT, BATCH = 100_000, 10_000, 0.99, 50
TARGET = 0.95  # the part of its quota that memdi keeps


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), 60)
        self.replies = self.socket.makefile("rb")

    def all(self, commands):
        self.socket.sendall("".join(command + "\r\n" for command in commands).encode())
        return [self.reply() for _ in commands]

    def one(self, command):
        return self.all([command])[0]

    def reply(self):
        line = self.replies.readline().decode().strip()
        if line[:1] in ("-", ""):
            raise SystemExit("a request failed: " + line)
        if line[0] == "$":
            return None if line == "$-1" else self.replies.read(int(line[1:]) + 2).decode()
        return line[1:]

    def store(self, keys):
        self.all(["SET %s %s EX %d" % (key, VALUE, 10_000 + int(key[4:]) % 1000) for key in keys])

    def hits(self, keys):
        missed = [key for key, value in zip(keys, self.all(["GET " + key for key in keys])) if value is None]
        self.store(missed)
        return len(keys) - len(missed)


def limit_redis(redis, names):
    """Sets maxmemory to what the wanted number of keys takes."""
    redis.all(["CONFIG SET maxmemory 0", "FLUSHALL"])
    for first in range(0, HELD, BATCH):
        redis.store(names[first:first + BATCH])
    used = redis.one("INFO memory").split("used_memory:")[1].split()[0]
    redis.all(["FLUSHALL", "CONFIG SET maxmemory " + used])


def limit_memdi(node, keys):
    status, body = post(node.port, "/cluster/keyspaces/default/quota?keys=%d" % round(keys / TARGET), "", "PUT")
    if status != 202:
        raise SystemExit(body.decode())


def compare(policy, node, systems, seconds, rate):
    draw = random.Random(1)
    names = ["key:%06d" % number for number in draw.sample(range(KEYS), KEYS)]
    weights = list(itertools.accumulate(rank ** -EXPONENT for rank in range(1, KEYS + 1)))
    limit_redis(systems["redis"], names)
    limit_memdi(node, HELD)
    for system in systems.values():
        system.all(["FLUSHALL", "CONFIG SET maxmemory-policy " + policy])
    hits, held = {name: [] for name in systems}, {name: [] for name in systems}
    batches, start = seconds * rate // BATCH, time.monotonic()
    for batch in range(batches):
        time.sleep(max(0, start + batch * BATCH / rate - time.monotonic()))
        keys = draw.choices(names, cum_weights=weights, k=BATCH)
        if batch == batches // 3:
            limit_memdi(node, int(systems["redis"].one("DBSIZE")))
        for name, system in systems.items():
            found = system.hits(keys)
            if batch >= batches // 2:
                hits[name].append(100 * found / BATCH)
                if batch % 100 == 0:
                    held[name].append(int(system.one("DBSIZE")))
    row = {name: {"hit_percent": round(statistics.mean(hits[name]), 2), "keys": round(statistics.mean(held[name]))}
           for name in systems}
    print(policy, row, flush=True)
    return row


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--policies", default="allkeys-lru,allkeys-lfu,allkeys-random")
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--rate", type=int, default=6000, help="GETs per second")
    parser.add_argument("--build", default=ROOT)
    parser.add_argument("--out")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        running = []
        try:
            running.append(node := OneMemdi(folder, EIGHT_SHARDS, number=7, root=args.build))
            running.append(Redis(folder, append_only=False))
            for system in running:
                system.await_ready()
                await_ports(system, [system.resp])
            systems = {system.name: Connection(system.resp) for system in running}
            rows = {policy: compare(policy, node, systems, args.seconds, args.rate) for policy in args.policies.split(",")}
        finally:
            for system in running:
                end(system)
    if args.out:
        with open(args.out, "w") as out:
            json.dump(rows, out, indent=1)
    sys.exit(any(abs(row["memdi"]["hit_percent"] - row["redis"]["hit_percent"]) > 2 for row in rows.values()))


if __name__ == "__main__":
    main()
