#!/usr/bin/env python3
"""The CPU time of a pipelined GET, beside another build.

    bench/read_cost.py --other FOLDER [--pairs 3] [--rounds 40]

Each build runs as a single node, which answers from its own table. That is the cheapest request, so added work shows
most. The builds take short turns, and a ratio is the median of those within a round. No two JVMs compile alike, so the
script starts several pairs. CPU time is that of the node without its compilers.

It takes about a minute for each pair. Needs redis-tools (Debian's name).
"""
import argparse, os, statistics, tempfile

from cluster import ROOT
from loads import redis_benchmark
from peers import GET, SET
from systems import OneMemdi, end
from write_cost import Costs

REQUESTS = 160000


def cpu_us(node, pipeline):
    used = Costs([node.process.pid])
    redis_benchmark(node.resp, GET, 50, pipeline, 0, requests=REQUESTS)
    return used.since(REQUESTS)[0]["cpu_us"]


def pair(folder, args):
    nodes = [OneMemdi(folder, number=number, root=root) for number, root in enumerate((args.this, args.other))]
    try:
        for node in nodes:
            node.await_ready()
            redis_benchmark(node.resp, SET, 50, 16, 0, requests=100000)
        rounds = []
        for number in range(args.warm + args.rounds):
            found = {node: cpu_us(node, args.pipeline) for node in (reversed(nodes) if number % 2 else nodes)}
            rounds.append([found[node] for node in nodes])
        return rounds[args.warm:]
    finally:
        for node in nodes:
            end(node)


def report(name, rounds):
    this, other = (statistics.median(times) for times in zip(*rounds))
    low, middle, high = statistics.quantiles([a / b for a, b in rounds], n=4)
    print("%s: %.3f us, other build %.3f us; ratio %.3f (quartiles %.3f and %.3f)"
          % (name, this, other, middle, low, high), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--other", required=True, help="the folder of another build")
    parser.add_argument("--this", default=ROOT, help="the folder of the build to judge")
    parser.add_argument("--pipeline", type=int, default=16)
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--rounds", type=int, default=40)
    parser.add_argument("--warm", type=int, default=25, help="rounds that do not count")
    args = parser.parse_args()
    rounds = []
    with tempfile.TemporaryDirectory(prefix="read-cost-") as folder:
        for number in range(args.pairs):
            rounds += pair(folder, args)
            report("pair %d" % (number + 1), rounds[-args.rounds:])
    report("all", rounds)


if __name__ == "__main__":
    main()
