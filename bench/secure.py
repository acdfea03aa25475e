#!/usr/bin/env python3
"""What TLS and users cost: CPU time over all nodes for each write and each pipelined GET, beside a plain cluster.

Starts four clusters of three nodes: plain, with users, with TLS, with both. In each round every cluster is asked in
turn, and compared with the plain one; the table has the medians of the rounds. Clients of the clusters with users sign
in as a user who may use the keys with four prefixes. What the checks of keys cost is measured at the same nodes: there,
a user who may do everything asks in turn with the other one.

    bench/secure.py [--rounds 9] [--seconds 4] [--warm 100000] [--connections 1,16,64] [--pipeline 16]
                    [--pairs 200] [--only plain,TLS] [--out bench/results/FILE.json]

Prints a table. Needs wrk and redis-benchmark, both with TLS, as those of Debian.
"""
import argparse, json, os, shutil, signal, statistics, sys, tempfile, time

import loads
from cluster import Node, wait, whole
from login import Login, tls, users
from write_cost import Costs

ROLES = {"all": ["read,write", "status"],
         "few": ["read,write default/" + prefix for prefix in ("a:", "k0", "key", "z:")]}
NAMES = ["plain", "users", "TLS", "both"]


class Cluster:
    """Three nodes, and how two users reach them; without users, these are the same."""

    def __init__(self, name, folder, port):
        self.name, self.port = name, port
        os.mkdir(folder)
        options, ca = tls(folder) if name in ("TLS", "both") else ([], None)
        access, known = users(folder, ROLES) if name in ("users", "both") else ([], {})
        self.logins = {role: Login(options + access, ca, role if known else None, known.get(role)) for role in ROLES}
        self.nodes = [Node(i, port, port + 20, os.path.join(folder, "n%d.log" % i),
                           ["--resp", "127.0.0.1:%d" % (port + 10 + i)], self.logins["all"]) for i in range(3)]

    def put(self, connections, seconds):
        return loads.wrk(self.port, "put.lua", connections, seconds, login=self.logins["few"])

    def get(self, pipeline, seconds, role="few", requests=None):
        return loads.redis_benchmark(self.port + 10, ["GET", "k__rand_int__"], 50, pipeline, seconds,
                                     login=self.logins[role], requests=requests)

    def warm(self, requests, pipeline):
        done = 0
        while done < requests:
            done += self.put(64, 3)["requests"]
        for role in ROLES:
            done = 0
            while done < requests * 5:
                done += self.get(pipeline, 3, role)["requests"]

    def cost(self, work):
        """CPU time in microseconds for each request."""
        costs = Costs([n.process.pid for n in self.nodes])
        row = work(self)
        if row.get("errors"):
            sys.exit("%s: %d requests failed" % (self.name, row["errors"]))
        return costs.since(row["requests"])[0]["cpu_us"]


def works(args):
    every = {"PUT, %d connection%s" % (n, "" if n == 1 else "s"): lambda cluster, n=n: cluster.put(n, args.seconds)
             for n in args.connections}
    every["GET, pipelines of %d" % args.pipeline] = lambda cluster: cluster.get(args.pipeline, args.seconds)
    return every


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=9)
    parser.add_argument("--seconds", type=int, default=4)
    parser.add_argument("--warm", type=int, default=100_000, help="writes to each cluster before anything is measured")
    parser.add_argument("--connections", default="1,16,64", type=lambda text: [int(n) for n in text.split(",")])
    parser.add_argument("--pipeline", type=int, default=16)
    parser.add_argument("--pairs", type=int, default=200, help="runs of each user, for the checks of keys")
    parser.add_argument("--only", default=",".join(NAMES), type=lambda text: text.split(","))
    parser.add_argument("--out")
    args = parser.parse_args()
    folder, load, clusters = tempfile.mkdtemp(prefix="memdi-secure-"), os.getloadavg()[0], []
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))  # and the nodes with it
    figures = {}  # (work, cluster): one for each round
    try:
        for name in args.only:
            clusters.append(Cluster(name, os.path.join(folder, name), 4301 + 100 * NAMES.index(name)))
            wait("the cluster to be whole: " + name, lambda: whole(clusters[-1].nodes))
        for cluster in clusters:
            cluster.warm(args.warm, args.pipeline)
        for number in range(args.rounds):
            turn = clusters if number % 2 == 0 else clusters[::-1]
            for title, work in works(args).items():
                for cluster in turn:
                    figures.setdefault((title, cluster.name), []).append(cluster.cost(work))
            print("round %d of %d" % (number + 1, args.rounds), file=sys.stderr, flush=True)
        for cluster in clusters:
            if cluster.name == "users":
                print("checks of keys: %d pairs" % args.pairs, file=sys.stderr, flush=True)
                for number in range(args.pairs):
                    for role in list(ROLES)[::1 if number % 2 == 0 else -1]:
                        figures.setdefault((role, "users"), []).append(
                            cluster.cost(lambda c: c.get(args.pipeline, 0, role, requests=100_000)))
    finally:
        for cluster in clusters:
            for node in cluster.nodes:
                node.kill()
    shutil.rmtree(folder, ignore_errors=True)
    report(args, figures, load)


def more(these, those):
    """By how much these figures are higher than those of the same rounds, in percent."""
    return round(100 * (statistics.median(a / b for a, b in zip(these, those)) - 1), 1)


def error(these, those):
    """The standard error of `more`, in percent."""
    ratios = [a / b for a, b in zip(these, those)]
    return round(100 * 1.25 * statistics.stdev(ratios) / len(ratios) ** 0.5, 1)


def report(args, figures, load):
    base, *others = args.only
    rows = {title: {base: "%.2f µs" % statistics.median(figures[title, base]),
                    **{name: "%+.1f %%" % more(figures[title, name], figures[title, base]) for name in others}}
            for title in works(args)}
    print("| CPU time for | %s |\n|%s" % (" | ".join(args.only), "---|" * (len(args.only) + 1)))
    for title, row in rows.items():
        print("| %s | %s |" % (title, " | ".join(row.values())))
    if "users" in args.only:
        few, every = figures["few", "users"], figures["all", "users"]
        rows["checks of keys"] = "%+.1f %% (standard error %.1f)" % (more(few, every), error(few, every))
        print("\nThe checks of keys add %s to a pipelined GET." % rows["checks of keys"])
    if args.out:
        with open(args.out, "w") as out:
            out.write(json.dumps(
                {"date": time.strftime("%Y-%m-%d"), "how": " ".join(["bench/secure.py"] + sys.argv[1:]),
                 "machine": "%d cores; load average at the start %.1f, at the end %.1f" % (
                     os.cpu_count(), load, os.getloadavg()[0]),
                 "rows": rows, "rounds": {" | ".join(key): value for key, value in figures.items()}}, indent=1) + "\n")


if __name__ == "__main__":
    main()
