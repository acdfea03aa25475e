#!/usr/bin/env python3
"""Search: what an index costs, and vectors beside the vector sets of Redis 8, in about 15 minutes.

    bench/search.py [--only writes,tags,scaling,vectors] [--vectors 100000] [--shards 1,8] [--out FILE]

writes   Three nodes on disk. HSET of three fields from 50 connections: without an index, outside an index, and inside.
         The time includes a final search, which waits for the leader's indexer. Then one connection writes a hash,
         and either reads it or searches for its tag.
tags     One node. A search for a tag of one document, among 10,000 and among 100,000.
scaling  One node, its CPU time. An aggregation over 20,000 and 200,000 hashes. SET outside 1 and 1,000 indexes. A change
         of a member without a field, and a search, in documents of 1 KB and 1 MB.
vectors  One node. HNSW with 768 dimensions, M 16 and EF_CONSTRUCTION 200, without quantization. The vectors are made
         up: overlapping clusters in 32 dimensions, projected, with noise. The server's CPU time for the 10 nearest is
         taken at the lowest EF with a recall of 0.95.

A figure is the median of alternating rounds, after a warm-up. Needs numpy, redis-tools, and Redis 8 as redis8-server.
"""
import argparse, contextlib, io, json, operator, random, statistics, sys, tempfile, time
from concurrent.futures import ThreadPoolExecutor

import numpy

from commands import Server, parse
from documents import send
from loads import redis_benchmark
from systems import Memdi, OneMemdi, Redis, end

DIMENSIONS, NEAREST, RECALL, QUERIES = 768, 10, 0.95, 500
AIMS = {"writes outside an index / without": ("at least", 0.98), "writes inside an index / without": ("at least", 0.5),
        "write and search / write and read": ("under", 3), "search among 100,000 / 10,000": ("under", 2),
        "aggregation of 200,000 / 20,000": ("under", 12), "write beside 1,000 indexes / 1": ("under", 1.2),
        "change in 1 MB / 1 KB": ("under", 1.5),
        "shards=1: recall with the default EF": ("at least", RECALL), "shards=1: CPU of a query / Redis": ("under", 1.5)}


class Redis8(Redis):
    name, resp = "redis8", 24931


@contextlib.contextmanager
def running(system):
    try:
        system.await_ready()
        yield system
    finally:
        end(system)


def call(server, *words):
    return parse(io.BytesIO(send(server, [words])))


def create(server, name, schema="id TAG price NUMERIC title TEXT"):
    call(server, "FT.CREATE", name, "PREFIX", "1", name + ":", "SCHEMA", *schema.split())


def article(name, number, tag):
    return ["HSET", "%s:%s" % (name, number), "id", "t%s" % tag, "price", str(tag), "title", "green tea of lot %s" % tag]


def count(server, name):
    """Returns when the index has all writes."""
    while True:
        reply = server.ask("FT.SEARCH %s * LIMIT 0 0" % name)
        if not reply.startswith(b"-"):
            return int(parse(io.BytesIO(reply))[0])
        if b"timeout" not in reply.lower():
            sys.exit("the search failed: %r" % reply)


def find(server, name, tag):
    if call(server, "FT.SEARCH", name, "@id:{t%s}" % tag)[0] != b"1":
        sys.exit("the search misses the tag t%s" % tag)


def alternate(measures, warm_up, rounds=7):
    until = time.monotonic() + warm_up
    while time.monotonic() < until:
        for measure in measures:
            measure()
    return map(statistics.median, zip(*([measure() for measure in measures] for _ in range(rounds))))


def millis(action):
    """The mean time of an action that runs for a second."""
    start, done = time.monotonic(), 0
    while time.monotonic() < start + 1:
        action()
        done += 1
    return 1000 * (time.monotonic() - start) / done


def writes(folder, _):
    with running(Memdi(folder)) as system:
        server, requests = Server(system, cpu=False), 30000

        def rate(index):
            call(server, "FLUSHALL")
            if index:
                create(server, index)
            start = time.monotonic()
            redis_benchmark(system.resp, article("a", "__rand_int__", "__rand_int__"), 50, 1, 0, requests=requests)
            if index:
                count(server, index)
            return requests / (time.monotonic() - start)

        def write_then(searches):
            name, number, tag = "a" if searches else "b", random.randrange(10000), random.getrandbits(50)
            call(server, *article(name, number, tag))
            return find(server, name, tag) if searches else call(server, "HGETALL", "%s:%d" % (name, number))
        without, outside, inside = alternate([lambda: rate(None), lambda: rate("b"), lambda: rate("a")], 70)
        yield "writes a second without an index", without
        yield "writes outside an index / without", outside / without
        yield "writes inside an index / without", inside / without
        read, search = alternate([lambda: millis(lambda: write_then(False)), lambda: millis(lambda: write_then(True))], 70)
        yield "write and search, ms", search
        yield "write and search / write and read", search / read


def tags(folder, _):
    with running(OneMemdi(folder)) as system:
        server = Server(system, cpu=False)

        def searches(name, size):
            create(server, name)
            send(server, [article(name, i, i) for i in range(size)])
            count(server, name)
            return lambda: millis(lambda: find(server, name, random.randrange(size)))
        small, large = alternate([searches("small", 10000), searches("large", 100000)], 15)
        yield "search by tag among 100,000, ms", large
        yield "search among 100,000 / 10,000", large / small


def scaling(folder, _):
    with running(OneMemdi(folder)) as system:
        server = Server(system, cpu=True)

        def cpu(commands, pipelined=False):
            start = time.clock_gettime(server.clock)
            for batch in [commands] if pipelined else [[it] for it in commands]:
                send(server, batch)
            return time.clock_gettime(server.clock) - start

        def aggregations(name, size):
            create(server, name, "g TAG")
            send(server, [["HSET", "%s:%d" % (name, i), "g", str(i % 10)] for i in range(size)])
            count(server, name)
            return lambda: cpu([["FT.AGGREGATE", name, *"* GROUPBY 1 @g REDUCE COUNT 0".split()]])

        def changes(name, size):
            call(server, *"FT.CREATE {0} ON JSON PREFIX 1 {0}: SCHEMA $.id AS id TAG".format(name).split())
            call(server, "JSON.SET", name + ":1", "$", json.dumps({"id": "a", "n": 0, "log": ["x" * 100] * (size // 100)}))
            return lambda: cpu([["JSON.NUMINCRBY", name + ":1", "$.n", "1"], ["FT.SEARCH", name, "@id:{a}", "NOCONTENT"]] * 300)

        def writes_beside(indexes):
            call(server, "FLUSHALL")
            for i in range(indexes):
                create(server, "t%d" % i)
            count(server, "t%d" % (indexes - 1))
            return cpu([["SET", "plain:%d" % i, "1"] for i in range(100000)], pipelined=True)
        small, large = alternate([aggregations("small", 20000), aggregations("large", 200000)], 15)
        yield "aggregation of 200,000 / 20,000", large / small
        small, large = alternate([changes("short", 1000), changes("long", 1000000)], 15)
        yield "change in 1 MB / 1 KB", large / small
        one, many = alternate([lambda: writes_beside(1), lambda: writes_beside(1000)], 15)
        yield "write beside 1,000 indexes / 1", many / one


def embeddings(size):
    generator = numpy.random.default_rng(1)

    def normal(*shape):
        return generator.standard_normal(shape, dtype=numpy.float32)
    points = normal(100, 32)[generator.integers(100, size=size)] + normal(size, 32)
    points = points @ normal(32, DIMENSIONS) + 2 * normal(size, DIMENSIONS)
    return points / numpy.linalg.norm(points, axis=1, keepdims=True)


class Neighbours:
    """An index of memdi, or a vector set."""

    def __init__(self, title, system):
        self.title, self.server, self.is_memdi = title, Server(system, cpu=True), system.name == "memdi"

    def cpu(self):
        return time.clock_gettime(self.server.clock)

    def load(self, points):
        """Returns the CPU time for each vector in ms, including the merges that follow."""
        start = before = self.cpu()
        if self.is_memdi:
            create(self.server, "v", "v VECTOR HNSW 6 TYPE FLOAT32 DIM %d DISTANCE_METRIC COSINE" % DIMENSIONS)
        for first in range(0, len(points), 10000):
            print("%s: loading vector %d" % (self.title, first), file=sys.stderr)
            send(self.server, [["HSET", "v:%d" % i, "v", point.tobytes()] if self.is_memdi else
                               ["VADD", "v", "FP32", point.tobytes(), "v:%d" % i, "NOQUANT"]
                               for i, point in enumerate(points[first:first + 10000], first)])
        if self.is_memdi and count(self.server, "v") != len(points):
            sys.exit("the index lacks vectors")
        while self.cpu() - before > 1:
            before = self.cpu()
            time.sleep(10)
        return 1000 * (self.cpu() - start) / len(points)

    def query(self, vector, ef):
        if not self.is_memdi:
            return ["VSIM", "v", "FP32", vector.tobytes(), "COUNT", str(NEAREST), "NOTHREAD", *(["EF", str(ef)] if ef else [])]
        return ["FT.SEARCH", "v", "*=>[KNN %d @v $q%s]" % (NEAREST, " EF_RUNTIME %d" % ef if ef else ""),
                "NOCONTENT", "PARAMS", "2", "q", vector.tobytes(), "DIALECT", "2"]

    def recall(self, queries, truths, ef):
        return statistics.mean(len(truth & set(call(self.server, *self.query(vector, ef)))) / NEAREST
                               for vector, truth in zip(queries, truths))

    def cost(self, queries, ef):
        start = self.cpu()
        for vector in queries:
            call(self.server, *self.query(vector, ef))
        return 1000 * (self.cpu() - start) / len(queries)


def vectors(folder, args):
    queries, points = numpy.split(embeddings(QUERIES + args.vectors), [QUERIES])
    truths = [{b"v:%d" % i for i in numpy.argpartition(-row, NEAREST)[:NEAREST]} for row in queries @ points.T]
    with contextlib.ExitStack() as stack:
        stores = [Neighbours("Redis", stack.enter_context(running(Redis8(folder, append_only=False))))]
        for number, shards in enumerate(args.shards.split(",")):
            node = OneMemdi(folder, ["--set", "memdi.cluster.shards=" + shards], number, heap=4096)
            stores.append(Neighbours("shards=" + shards, stack.enter_context(running(node))))
        with ThreadPoolExecutor() as pool:
            loads = list(pool.map(lambda store: store.load(points), stores))
        measures = []
        for store, load in zip(stores, loads):
            yield store.title + ": CPU of an insert, ms", load
            yield store.title + ": recall with the default EF", store.recall(queries, truths, None)
            for ef in 10, 15, 20, 30, 40, 60, 80, 100, 150, 200, 400, 800:
                if (recall := store.recall(queries, truths, ef)) >= RECALL:
                    break
            yield "%s: recall with EF %d" % (store.title, ef), recall
            measures.append(lambda store=store, ef=ef: store.cost(queries, ef))
        costs = list(alternate(measures, 60))
        for store, cost in zip(stores, costs):
            yield store.title + ": CPU of a query, ms", cost
            if store.is_memdi:
                yield store.title + ": CPU of a query / Redis", cost / costs[0]


def main():
    parts = {part.__name__: part for part in (writes, tags, scaling, vectors)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default=",".join(parts))
    parser.add_argument("--vectors", type=int, default=100000)
    parser.add_argument("--shards", default="1,8")
    parser.add_argument("--out")
    args = parser.parse_args()
    figures, holds = {}, {"at least": operator.ge, "under": operator.lt}
    for part in args.only.split(","):
        with tempfile.TemporaryDirectory(prefix="search-") as folder:
            for title, figure in parts[part](folder, args):
                figures[title] = round(figure, 3)
                relation, aim = AIMS.get(title, (None, None))
                verdict = "%s %s%s" % (relation, aim, "" if holds[relation](figure, aim) else ": MISSED") if aim else ""
                print("%-44s %10.3f   %s" % (title, figure, verdict), flush=True)
    if args.out:
        with open(args.out, "w") as out:
            json.dump({"date": time.strftime("%Y-%m-%d"), "vectors": args.vectors, "figures": figures}, out, indent=1)
            out.write("\n")


if __name__ == "__main__":
    main()
