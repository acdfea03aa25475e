#!/usr/bin/env python3
"""Keyspaces in RocksDB compared with Kvrocks and etcd, and with ten times the heap.

    bench/engine.py [--only PART[,PART...]] [--out bench/results/FILE.json]   (--help has the sizes)

parts: kvrocks  One node beside Kvrocks: SET and GET of random keys, 50 connections, pipelines of 1 and 16. Both have
                the same cache, and several times as much data. Values don't compress, and each GET is verified.
                Neither waits for an fsync: memdi has `async`. With --sync, both wait for one. Beside the cache,
                memdi holds recent writes on the heap, and Kvrocks in its memtables. Both use the system's page cache.
       etcd     Three nodes with `sync` and RocksDB beside etcd: writes of 10,000 keys, by the Redis protocol and gRPC.
       large    One node gets ten times its heap, restarts after a stop and after a kill, and a second node gets its
                replicas under load. Shows the resident memory over time, and verifies keys at both nodes.

Each part takes at most four minutes on two cores. Systems run in turn, as in peers.py. Needs redis-tools and
etcd-server (Debian's names), and kvrocks (conda-forge has it). `large` needs about 10 GB of disk.
"""
import argparse, json, os, re, shutil, subprocess, tempfile, threading, time

import peers
from cluster import ROOT, get, wait
from loads import RandomValues
from peers import GET, SET, Contender, by_grpc, by_redis_benchmark
from systems import Etcd, Kvrocks, Memdi, OneMemdi, alone

MIB = 1 << 20
LEVELS = [(50, 1), (50, 16)]
ROCKSDB = ["--set", "memdi.cluster.engine=rocksdb"]


def kvrocks(run, folder, args):
    memdi = OneMemdi(folder, ["--data", os.path.join(folder, "memdi"), *ROCKSDB,
                              "--set", "memdi.engine.memory=%dMiB" % args.cache,
                              "--set", "memdi.cluster.durability=" + ("sync" if args.sync else "async")])
    systems = memdi, Kvrocks(folder, args.cache, args.sync)
    yield systems
    load = RandomValues(args.keys, 100)
    for system in systems:
        alone(systems, system)
        print("fill, %s: %s" % (system.name, load.run(system, "fill", 50, 16, 600)), flush=True)
    for work in ("set", "get"):
        asks = lambda system: lambda c, p, s: load.run(system, work, c, p, s)
        run.work("kvrocks, " + work.upper(), [Contender(each.name, each, asks(each)) for each in systems], LEVELS)


def etcd(run, folder, args):
    memdi, peer = Memdi(folder, ROCKSDB), Etcd(folder)
    yield memdi, peer
    run.work("etcd", [Contender("memdi", memdi, by_redis_benchmark(memdi.resp, SET)),
                      *by_grpc(run, memdi, peer, "put")], [(1, 1), (16, 1), (256, 1)])


class ResidentMemory(threading.Thread):
    """Reads the memory of nodes once a second, until it is stopped."""

    def __init__(self, nodes):
        super().__init__(daemon=True)
        self.nodes, self.phase, self.rows, self.peaks, self.stopped = nodes, "fill", [], {}, threading.Event()

    def run(self):
        begun = time.monotonic()
        while not self.stopped.wait(1):
            row = {"second": round(time.monotonic() - begun), "phase": self.phase}
            for node in list(self.nodes):
                try:
                    with open("/proc/%d/status" % node.process.pid) as status:
                        kib = dict(re.findall(r"(VmRSS|VmHWM):\s+(\d+)", status.read()))
                    row[node.node] = int(kib["VmRSS"]) >> 10
                    self.peaks[node.node] = max(self.peaks.get(node.node, 0), int(kib["VmHWM"]) >> 10)
                except (OSError, KeyError):
                    pass  # it restarts
            self.rows.append(row)


def seconds_of(*steps):
    begun = time.monotonic()
    for step in steps:
        step()
    return round(time.monotonic() - begun, 1)


def has_voters(node, count):
    return all(sum(replica["voter"] for replica in shard["replicas"]) == count
               for shard in json.loads(get(node.port, "/cluster", 30)[1])["shards"])


def large(run, folder, args):
    def node(number, **more):
        return OneMemdi(folder, ["--data", os.path.join(folder, "memdi-%d" % number), *ROCKSDB,
                                 "--set", "memdi.cluster.replicas=2", "--set", "memdi.engine.memory=%dMiB" % args.cache],
                        number, heap=args.heap, **more)

    def note(what, figure):
        found[what] = figure
        print("large, %s: %s" % (what, figure), flush=True)

    first = node(0)
    nodes, keys = [first], int(args.times * args.heap * MIB / 4096)
    yield nodes
    found = run.result["large"] = {"heap_mib": args.heap, "cache_mib": args.cache, "values_mib": keys * 4096 // MIB}
    first.stop()
    note("seconds of a restart without data", seconds_of(first.start, first.await_ready))
    load, memory = RandomValues(keys, 4096), ResidentMemory(nodes)
    memory.start()
    note("fill", load.run(first, "fill", 16, 16, 1200))

    memory.phase = "restarts"
    note("seconds of a stop", seconds_of(first.stop))
    note("seconds of a restart after a stop", seconds_of(first.start, first.await_ready))
    note("writes before the kill", load.run(first, "set", 16, 1, args.seconds))
    first.stop(kill=True)
    note("seconds of a restart after a kill", seconds_of(first.start, first.await_ready))
    note("verified at the first node", load.run(first, "get", 16, 1, args.seconds))
    note("writes before the new node", load.run(first, "set", 4, 1, args.seconds))

    memory.phase, rows = "new node", []
    nodes.append(node(1, joins=first))

    def is_filled_after_writes():
        if any(each.process.poll() is not None for each in nodes):
            raise SystemExit("a node has ended")
        rows.append(load.run(first, "set", 4, 1, 1))
        return has_voters(first, 2)

    note("seconds until the new node has its replicas",
         seconds_of(lambda: wait("the new replicas", is_filled_after_writes, 1200)))
    note("writes meanwhile", {"per_second": round(sum(row["per_second"] for row in rows) / len(rows)),
                              "max_ms": max(row["max_ms"] for row in rows),
                              "errors": sum(row["errors"] for row in rows),
                              "error_texts": sorted({row["last_error"] for row in rows if row["errors"]})})
    nodes[1].await_ready()
    note("verified at the new node", load.run(nodes[1], "local", 16, 1, args.seconds))
    memory.stopped.set()
    memory.join()
    note("peak resident MiB", memory.peaks)
    found["resident_mib"] = memory.rows
    for row in memory.rows[::10]:
        print("large, resident MiB: %s" % row)


# Each part with the programs that it needs, and its rounds and seconds by default.
PARTS = {"kvrocks": (kvrocks, ["kvrocks"], 3, 3), "etcd": (etcd, ["redis-benchmark", "etcd"], 3, 2),
         "large": (large, [], 1, 5)}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", help="by default all parts")
    parser.add_argument("--rounds", type=int)
    parser.add_argument("--seconds", type=int, help="of each measurement")
    parser.add_argument("--warm", type=int, default=90, help="as in peers.py")
    parser.add_argument("--keys", type=int, default=1_500_000, help="kvrocks: keys of 16 bytes, with values of 100")
    parser.add_argument("--sync", action="store_true", help="kvrocks: each write waits for an fsync")
    parser.add_argument("--cache", type=int, default=32, help="kvrocks and large: MiB")
    parser.add_argument("--heap", type=int, default=256, help="large: MiB")
    parser.add_argument("--times", type=float, default=10, help="large: the size of the values, in heaps")
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    names = args.only.split(",") if args.only else list(PARTS)
    for name in names:
        if name not in PARTS:
            parser.error("there is no part " + name)
        for tool in PARTS[name][1]:
            if not shutil.which(tool):
                parser.error("%s needs %s" % (name, tool))
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    commit = subprocess.run(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, stdout=subprocess.PIPE, text=True).stdout
    result = {}
    for name in names:
        part, _, rounds, seconds = PARTS[name]
        own = argparse.Namespace(**dict(vars(args), rounds=args.rounds or rounds, seconds=args.seconds or seconds))
        run, load = peers.Run(own.rounds, own.seconds, own.warm), os.getloadavg()[0]
        with tempfile.TemporaryDirectory(prefix="engine-", dir=os.path.join(ROOT, "target")) as folder:
            try:
                peers.measured(run, part, folder, own)
            except SystemExit:
                subprocess.run("tail -n 20 *.log", shell=True, cwd=folder)
                raise
        for work, figures in run.result.items():
            result[work] = dict(figures, how="%s, commit %s; %d cores, load %.1f before; %s" % (
                time.strftime("%Y-%m-%d"), commit.strip(), os.cpu_count(), load,
                {key: value for key, value in vars(own).items() if key not in ("only", "out")}))
        if args.out:
            with open(args.out, "w") as file:
                json.dump(result, file, indent=1)
                file.write("\n")
    print(json.dumps({name: {key: work[key] for key in ("medians", "ratios")}
                      for name, work in result.items() if "ratios" in work}, indent=1))


if __name__ == "__main__":
    main()
