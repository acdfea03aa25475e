#!/usr/bin/env python3
"""The CPU time of a pipelined GET or SET, beside another build.

    bench/read_cost.py --other FOLDER [--pairs 3] [--rounds 200] [--set]

Each build runs as a single node, which answers from its own table. That is the cheapest request, so added work shows
most. The builds take short turns, and a ratio is the median of those within a round. No two JVMs compile alike, so the
script starts several pairs. CPU time is that of the node without its compilers.

It takes about a minute for each pair.
"""
import argparse, os, random, socket, statistics, tempfile

from cluster import EIGHT_SHARDS, ROOT, wait
from systems import VALUE, OneMemdi, end
from write_cost import Costs

KEYS, CONNECTIONS, SWEEPS = 10000, 50, 20
FOUND = b"$%d\r\n%s\r\n" % (len(VALUE), VALUE.encode())


def command(*words):
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words)


def sweep(connections, requests, answer):
    """Sends one pipeline on each connection, and checks all answers."""
    for connection, request in zip(connections, requests):
        connection.sendall(request)
    for connection in connections:
        if connection.recv(len(answer), socket.MSG_WAITALL) != answer:
            raise SystemExit("a wrong answer")


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def prepared(node, pipeline, sets):
    """Fills the node, and returns a function that gives it one turn."""
    node.await_ready()
    wait("the Redis port", lambda: listens(node.resp), 60)  # it opens after that of HTTP
    connections = [socket.create_connection(("127.0.0.1", node.resp)) for _ in range(CONNECTIONS)]
    keys, chosen = ["key:%012d" % number for number in range(KEYS)], random.Random(1)
    sweep(connections, [b"".join(command("SET", key, VALUE) for key in keys[i::CONNECTIONS]) for i in range(CONNECTIONS)],
          b"+OK\r\n" * (KEYS // CONNECTIONS))
    sweeps = [[b"".join(command("SET", key, VALUE) if sets else command("GET", key)
                        for key in chosen.sample(keys, pipeline)) for _ in connections]
              for _ in range(SWEEPS)]

    def turn():
        used = Costs([node.process.pid])
        for requests in sweeps:
            sweep(connections, requests, (b"+OK\r\n" if sets else FOUND) * pipeline)
        return used.since(SWEEPS * CONNECTIONS * pipeline)[0]["cpu_us"]
    return turn


def pair(folder, args):
    nodes = [OneMemdi(folder, EIGHT_SHARDS, number=number, root=root)
             for number, root in enumerate((args.this, args.other))]
    try:
        turns, rounds = [prepared(node, args.pipeline, args.set) for node in nodes], []
        for number in range(args.warm + args.rounds):
            found = {turn: turn() for turn in (reversed(turns) if number % 2 else turns)}
            rounds.append([found[turn] for turn in turns])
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
    parser.add_argument("--set", action="store_true", help="measure SET instead of GET")
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--rounds", type=int, default=200)
    parser.add_argument("--warm", type=int, default=150, help="rounds that do not count")
    args = parser.parse_args()
    rounds = []
    with tempfile.TemporaryDirectory(prefix="read-cost-") as folder:
        for number in range(args.pairs):
            rounds += pair(folder, args)
            report("pair %d" % (number + 1), rounds[-args.rounds:])
    report("all", rounds)


if __name__ == "__main__":
    main()
