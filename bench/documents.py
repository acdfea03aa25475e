#!/usr/bin/env python3
"""JSON documents and Bloom filters: one node of memdi beside one Kvrocks, in about three minutes.

    bench/documents.py [--rounds 3] [--seconds 0.7] [--engine rocksdb] [--out FILE]

whole    JSON.SET and JSON.GET of 1 KB, beside HSET and HGET of the same text; BF.ADD and BF.EXISTS. 10,000 keys or
         items, 50 connections, pipelines of 1 and 16.
change   JSON.SET of the last member of 1 KB and of 1 MB, one request at a time. The member is in nested objects, in one
         wide object, or in the last element of one long array. Each request stores another value.
filters  The rate of false positives among 100,000 absent items, in a full filter and in one that has grown six times.

A figure is the median of the rounds, after a warm-up. Both systems write a log, and neither waits for an fsync. Each
ratio is printed beside its aim. Needs redis-tools, and kvrocks (conda-forge has it).
"""
import argparse, json, operator, os, statistics, sys, tempfile, time

from commands import Server, encode
from loads import redis_benchmark
from systems import Kvrocks, OneMemdi, end

KEYS, ABSENT, ERROR_RATE = 10000, 100000, 0.01


def compact(value):
    return json.dumps(value, separators=(",", ":"))


def record(number):
    """About 100 bytes."""
    return {"id": number, "name": "article %d" % number, "price": 19.5, "tags": ["new", "sale"], "sold": False,
            "note": "none"}


def shapes(digits):
    """Documents of 10 ** digits records, each with the path of its last member."""
    def nested(levels):
        return {"m%d" % i: nested(levels - 1) if levels > 1 else record(i) for i in range(10)}
    last = 10 ** digits - 1
    return {"nested": (nested(digits), "$" + ".m9" * digits + ".note"),
            "wide": ({"m%d" % i: record(i) for i in range(last + 1)}, "$.m%d.note" % last),
            "array": ([record(i) for i in range(last + 1)], "$[%d].note" % last)}


TEXT = compact(shapes(1)["wide"][0])
WHOLE = [["HSET", "h:__rand_int__", "f", TEXT.replace("none", "__rand_int__", 1)], ["HGET", "h:__rand_int__", "f"],
         ["JSON.SET", "j:__rand_int__", "$", TEXT.replace("none", "__rand_int__", 1)], ["JSON.GET", "j:__rand_int__"],
         ["BF.ADD", "seen", "__rand_int____rand_int__"], ["BF.EXISTS", "seen", "__rand_int____rand_int__"]]


def send(server, commands):
    replies = b"".join(server.timed(b"".join(map(encode, commands[first:first + 100])))[1]
                       for first in range(0, len(commands), 100))
    if b"\r\n-" in b"\r\n" + replies:
        sys.exit("%s refused %s: %r" % (server.name, commands[0][0], replies[:200]))
    return replies


def prepare(server):
    """Stores the keys. Returns the loads by title, each with its connections and the length of its pipelines."""
    send(server, [["BF.RESERVE", "seen", str(ERROR_RATE), "1000000"]])
    for command in WHOLE[0], WHOLE[2]:
        send(server, [[word.replace("__rand_int__", "%012d" % i) for word in command] for i in range(KEYS)])
    loads = {"%s, pipeline %d" % (command[0], pipeline): (command, 50, pipeline)
             for pipeline in (16, 1) for command in WHOLE
             if command[0].startswith("JSON") or (pipeline == 1 if command[0].startswith("BF") else server.name == "memdi")}
    for size, digits in ("1 KB", 1), ("1 MB", 4):
        for shape, (document, path) in shapes(digits).items():
            key = shape + str(digits)
            if b'["none"]' not in send(server, [["JSON.SET", key, "$", compact(document)], ["JSON.GET", key, path]]):
                sys.exit("%s does not find %s" % (server.name, path))
            loads["change, %s, %s" % (shape, size)] = (["JSON.SET", key, path, '"__rand_int__"'], 1, 1)
    return loads


def rate(system, load, seconds, guess):
    """redis-benchmark takes a number of requests, so the last rate sizes the next run."""
    command, connections, pipeline = load
    requests = max(4 * connections * pipeline, int(guess * seconds))
    return redis_benchmark(system.resp, command, connections, pipeline, seconds, requests=requests)["per_second"]


def rates(systems, servers, args):
    loads = {(title, system): load for system, server in zip(systems, servers) for title, load in prepare(server).items()}
    runs = {}
    for (title, system), load in loads.items():
        guess, until = 10, time.monotonic() + args.seconds * (3 if system.name == "memdi" else 0.3)
        while time.monotonic() < until:
            guess = min(30 * max(guess, 4 * load[1] * load[2]), rate(system, load, args.seconds / 2, guess))
        runs[title, system] = [guess]
    for _ in range(args.rounds):
        for (title, system), load in loads.items():
            runs[title, system].append(rate(system, load, args.seconds, runs[title, system][-1]))
    rows = {}
    for (title, system), each in runs.items():
        rows.setdefault(title, {})[system.name] = round(statistics.median(each[1:]))
    return rows


def false_positives(server, capacity, items):
    key = "filter%d" % capacity

    def found(command, prefix, count):
        return send(server, [[command, key, *("%s%d" % (prefix, i) for i in range(first, first + 500))]
                             for first in range(0, count, 500)]).count(b":1\r\n")
    send(server, [["BF.RESERVE", key, str(ERROR_RATE), str(capacity)]])
    found("BF.MADD", "in", items)
    if found("BF.MEXISTS", "in", items) != items:
        sys.exit(server.name + " has a false negative")
    return found("BF.MEXISTS", "out", ABSENT) / ABSENT


def aims(rows, filters):
    for pipeline in 1, 16:
        for name, peer in ("JSON.SET", "HSET"), ("JSON.GET", "HGET"):
            title = "%s, pipeline %d" % (name, pipeline)
            ours = rows[title]["memdi"]
            yield "%s / %s" % (title, peer), ours / rows[title.replace(name, peer)]["memdi"], "at least", 0.7
            yield title + " / Kvrocks", ours / rows[title]["kvrocks"], "above", 1
    for shape in shapes(1):
        small, large = (rows["change, %s, %s" % (shape, size)]["memdi"] for size in ("1 KB", "1 MB"))
        yield "time of a change, %s, 1 MB / 1 KB" % shape, small / large, "under", 3
    for title, row in filters.items():
        yield title + " / configured", row["memdi"] / ERROR_RATE, "under", 1


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=0.7)
    parser.add_argument("--engine", choices=["memory", "rocksdb"], default="memory")
    parser.add_argument("--out")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="documents-") as folder:
        systems = [OneMemdi(folder, ["--data", os.path.join(folder, "data"), "--engine", args.engine,
                                     "--set", "memdi.cluster.durability=async"])]
        try:
            systems.append(Kvrocks(folder, cache_mib=256, sync=False))
            for system in systems:
                system.await_ready()
            servers = [Server(system, cpu=False) for system in systems]
            filters = {"false positives, " + title: {s.name: false_positives(s, capacity, 63500) for s in servers}
                       for title, capacity in (("full", 63500), ("grown", 500))}
            rows = rates(systems, servers, args)
        finally:
            for system in systems:
                end(system)
    print("%-44s %10s %10s" % ("requests a second", "memdi", "Kvrocks"))
    for title, row in {**rows, **filters}.items():
        print("%-44s %10s %10s" % (title, row["memdi"], row.get("kvrocks", "")))
    print()
    ratios, holds = {}, {"at least": operator.ge, "above": operator.gt, "under": operator.lt}
    for title, ratio, relation, aim in aims(rows, filters):
        ratios[title] = round(ratio, 2)
        print("%-44s %10.2f   %s %s%s" % (title, ratio, relation, aim, "" if holds[relation](ratio, aim) else ": MISSED"))
    if args.out:
        with open(args.out, "w") as out:
            json.dump({"date": time.strftime("%Y-%m-%d"), "engine": args.engine, "per_second": rows, "filters": filters,
                       "ratios": ratios}, out, indent=1)
            out.write("\n")


if __name__ == "__main__":
    main()
