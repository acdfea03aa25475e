#!/usr/bin/env python3
"""What it costs that pipelines take effect in order: the default beside ordered-writes = off.

    bench/ordered.py [--rounds 5] [--warm 4] [--sets 400000] [--ask 0] [--memory] [--more] [--set KEY=VALUE ...]

Starts two clusters of three nodes, on disk unless --memory, and loads them in turn. The loads are 50 connections with
pipelines of 16 SETs over all shards, and redis-cli --pipe. --more adds pipelines of GETs and of HSETs. They ask the
node that leads most shards; with --ask 1 or 2, one of the others. A ratio is the median of those within a round. CPU
time is that of all three nodes without their compilers, and means more than the rate on a busy machine.

Needs redis-benchmark and redis-cli, and takes a few minutes.
"""
import argparse, os, statistics, subprocess, tempfile, time

import loads
from cluster import EIGHT_SHARDS
from systems import VALUE, Memdi, end
from wide_cases import encode
from write_cost import Costs


def port(cluster, rank):
    leaders = [leader for _, leader in cluster.commits().values()]
    return cluster.resp + sorted(range(3), key=lambda i: -leaders.count(cluster.nodes[i].name))[rank]


def pipelines(*words):
    return lambda at, args: loads.redis_benchmark(at, words, 50, 16, 0, requests=args.sets)


def pipe(at, args):
    with open(args.commands, "rb") as commands:
        subprocess.run(["redis-cli", "-p", str(at), "--pipe"], stdin=commands, check=True, stdout=subprocess.DEVNULL)


def turn(cluster, load, args):
    """Returns the commands a second, and the microseconds of CPU time for each."""
    at, used, begun = port(cluster, args.ask), Costs([p.pid for p in cluster.processes()]), time.monotonic()
    load(at, args)
    return args.sets / (time.monotonic() - begun), used.since(args.sets)[0]["cpu_us"]


def compare(name, load, clusters, args):
    rounds = [[turn(cluster, load, args) for cluster in clusters] for _ in range(args.warm + args.rounds)][args.warm:]
    for column, unit in enumerate(("%.0f a second", "%.2f us of CPU time")):
        ordered, off = ([turns[i][column] for turns in rounds] for i in range(2))
        print(("%s: in order " + unit + ", off " + unit + "; ratio %.2f")
              % (name, statistics.median(ordered), statistics.median(off),
                 statistics.median(a / b for a, b in zip(ordered, off))), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm", type=int, default=4, help="rounds that do not count")
    parser.add_argument("--sets", type=int, default=400000, help="the commands of one turn")
    parser.add_argument("--ask", type=int, choices=range(3), default=0)
    parser.add_argument("--memory", action="store_true")
    parser.add_argument("--more", action="store_true")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting of all nodes")
    args = parser.parse_args()
    chosen = {"pipelines of 16 SETs": pipelines("SET", "k__rand_int__", VALUE), "redis-cli --pipe": pipe}
    if args.more:
        chosen["pipelines of 16 GETs"] = pipelines("GET", "k__rand_int__")
        chosen["pipelines of 16 HSETs"] = pipelines("HSET", "h__rand_int__", "field", VALUE)
    with tempfile.TemporaryDirectory(prefix="ordered-") as folder:
        args.commands, clusters = os.path.join(folder, "commands"), []
        with open(args.commands, "wb") as commands:
            commands.writelines(encode(["SET", "key:%d" % number, VALUE]) for number in range(args.sets))
        try:
            for number, own in enumerate(([], ["memdi.node.resp.ordered-writes=off"])):
                options = [word for setting in args.set + own for word in ("--set", setting)]
                clusters.append(Memdi(folder, [*EIGHT_SHARDS, *options], durable=not args.memory, number=number))
                clusters[-1].await_ready()
            for name, load in chosen.items():
                compare(name, load, clusters, args)
        finally:
            for cluster in clusters:
                end(cluster)


if __name__ == "__main__":
    main()
