#!/usr/bin/env python3
"""Compares memdi with etcd and Redis on this machine, in turn, in one run.

Each kind of work is measured in rounds: in every round each system runs alone (the others stand still) and is
asked by 1, 16, 64, 256 connections for some seconds. What is kept is every figure, the median of the rounds and the median
of the ratios within a round, for each of memdi's rows to each peer: figures move with the machine, ratios less so.
It prints the round with the median ratio.

    bench/peers.py [--rounds 5] [--seconds 3] [--warm 90] [--connections 1,16,64,256] [--only WORK[,WORK...]]
                   [--out bench/results/peers-DATE.json]

memdi has two rows where there are three nodes: "memdi" is any node and keys of all shards, two thirds of which
another node leads; "memdi's leader" is the node that leads the shard of the keys, which is where clients that know the
leader go, and where etcd and Redis are asked. "memdi, HTTP" and "memdi, gRPC" are any node and keys of all
shards too. "memdi, gRPC" and etcd get the same calls from the same client, bench/peers/GrpcLoad.java.

works: disk      writes on the disks of a majority: memdi by the Redis protocol, HTTP and gRPC, etcd by gRPC
       reads     linearizable reads of the same clusters
       etcd      writes in memory: memdi (quorum) by the Redis protocol and gRPC, etcd on tmpfs by gRPC, a bare replication
       wait      writes in memory beside a Redis primary with two replicas, each SET followed by WAIT 1
       shards    writes to all eight shards beside writes to one that another node leads; shards-memory: the same in memory
       one       one node of memdi, one Redis: GET and SET, 50 connections, pipelines of 1, 16, 64

Needs (Debian's names) wrk, redis-tools, redis-server, etcd-server, and Linux.
"""
import argparse, functools, json, os, shutil, signal, statistics, subprocess, tempfile, time

from cluster import EIGHT_SHARDS, ROOT
from loads import GrpcLoad, Loader, java, median_round, redis_benchmark, wrk
from systems import BareReplication, Etcd, Memdi, OneMemdi, Redis, alone, end, signal_all
from write_cost import tasks

SET = ["SET", "key:__rand_int__", "v" * 100]
GET = ["GET", "key:__rand_int__"]


class Contender:
    """A system under one kind of load: `ask(connections, pipeline, seconds)`."""

    def __init__(self, name, system, ask):
        self.name, self.system, self.ask = name, system, ask


def cpu_ticks():
    """Of all cores; the last is the time that the host of a virtual machine has stolen."""
    with open("/proc/stat") as stat:
        return [int(ticks) for ticks in stat.readline().split()[1:9]]


def compiler_seconds(system):
    """The CPU time of each thread of the JIT compilers. Empty if the system has no JVM."""
    return {thread: micros / 1e6 for process in system.processes()
            for thread, (name, micros, _) in tasks(process.pid).items() if "Compiler" in name}


def undisturbed(measure):
    """Measures once more if the host has stolen over 5 % of the CPU time, whatever the result was."""
    rows = []
    for _ in range(2):
        before, row = cpu_ticks(), measure()
        spent = [now - then for now, then in zip(cpu_ticks(), before)]
        rows.append(dict(row, stolen_percent=round(100 * spent[-1] / max(1, sum(spent)))))
        if rows[-1]["stolen_percent"] <= 5:
            break
    return min(rows, key=lambda row: row["stolen_percent"])


def by_redis_benchmark(port, command):
    return lambda connections, pipeline, seconds: redis_benchmark(port, command, connections, pipeline, seconds)


def at_leader(memdi, verb, *value):
    """Keys that the asked node leads: looked for each time, for a leader may be another one after a stand-still."""
    return lambda connections, pipeline, seconds: redis_benchmark(
        memdi.resp, [verb, memdi.led_tag() + ":__rand_int__", *value], connections, pipeline, seconds)


def by_grpc(run, memdi, peer, work):
    """One client and the same keys for both: any node of memdi, and the leader of etcd."""
    asks = lambda system: lambda connections, pipeline, seconds: run.grpc.run(system, work, connections, seconds)
    return Contender("memdi, gRPC", memdi, asks(memdi)), Contender("etcd", peer, asks(peer))


class Run:
    def __init__(self, rounds, seconds, warm, connections=(1, 16, 64, 256)):
        self.rounds, self.seconds, self.warm = rounds, seconds, warm
        self.levels = [(count, 1) for count in connections]
        self.result = {}
        self.cluster = None

    @functools.cached_property
    def grpc(self):
        """One process for all works, so that it warms up once. It ends with this one."""
        return GrpcLoad()

    def memdi(self, folder, durable):
        """Works that follow each other share their cluster, so that it warms up only once."""
        if self.cluster and self.cluster.durable != durable:
            self.end_cluster()
        self.cluster = self.cluster or Memdi(folder, EIGHT_SHARDS, durable=durable)
        return self.cluster

    def end_cluster(self):
        if self.cluster:
            end(self.cluster)
        self.cluster = None

    def warm_up(self, contender, levels):
        """Until the JIT compilers are nearly idle, since they share the cores with the requests."""
        end = time.monotonic() + self.warm
        while True:
            begun, before = time.monotonic(), compiler_seconds(contender.system)
            while time.monotonic() < begun + 3:
                for level in reversed(levels):
                    contender.ask(*level, 1)
            spent = sum(now - before.get(thread, 0) for thread, now in compiler_seconds(contender.system).items())
            if spent < 0.1 * (time.monotonic() - begun) or time.monotonic() > end:
                return

    def work(self, name, contenders, levels):
        """A contender that fails is left out."""
        systems = list(dict.fromkeys(c.system for c in contenders))
        found = {c.name: {} for c in contenders}
        running = None
        for number in range(self.rounds + 1):
            for contender in [c for c in contenders if c.name in found]:
                try:
                    is_switch, running = running is not contender.system, contender.system
                    if is_switch:
                        alone(systems, running)
                    if number == 0:
                        self.warm_up(contender, levels)
                        continue
                    if is_switch:
                        contender.ask(*levels[0], 1)
                    for level in levels:
                        result = undisturbed(lambda: contender.ask(*level, self.seconds))
                        found[contender.name].setdefault("%dx%d" % level, []).append(result)
                except (OSError, SystemExit) as reason:
                    print("%s, without %s: %s" % (name, contender.name, reason), flush=True)
                    del found[contender.name]
                    continue
                print("%s, round %d, %s: %s" % (name, number, contender.name, ", ".join(
                    "%s %.0f/s (%.2f/%.2f ms)" % (level, r[-1]["per_second"], r[-1]["p50_ms"], r[-1]["p99_ms"])
                    for level, r in found[contender.name].items())), flush=True)
        ours = [name for name in found if name.startswith("memdi")]
        self.result[name] = {
            "medians": {c: {level: {key: round(statistics.median(r[key] for r in results), 3)
                                    for key in ("per_second", "p50_ms", "p99_ms")}
                            for level, results in levels.items()} for c, levels in found.items()},
            "ratios": {name: {peer: {level: {key: round(statistics.median(
                                        a[key] / b[key] for a, b in zip(found[name][level], results) if b[key]), 3)
                                    for key in ("per_second", "p50_ms", "p99_ms")}
                                    for level, results in found[peer].items()}
                              for peer in found if peer not in ours} for name in ours},
            "all": found}


def etcd(run, folder, tmpfs):
    memdi, peer, bare = run.memdi(folder, False), Etcd(tmpfs), BareReplication(folder, java())
    yield memdi, peer, bare
    run.work("etcd", [Contender("memdi", memdi, by_redis_benchmark(memdi.resp, SET)),
                      Contender("memdi's leader", memdi, at_leader(memdi, "SET", "v" * 100)),
                      *by_grpc(run, memdi, peer, "put"),
                      Contender("bare replication", bare, by_redis_benchmark(bare.resp, SET))], run.levels)


def reads(run, folder, tmpfs):
    memdi, peer = run.memdi(folder, True), Etcd(tmpfs)
    yield memdi, peer
    by_redis_benchmark(memdi.resp, SET)(16, 16, 2)
    at_leader(memdi, "SET", "v" * 100)(16, 16, 2)
    wrk(memdi.port, "put.lua", 64, 2)
    for system in (memdi, peer):
        run.grpc.run(system, "put", 16, 0)
    run.work("reads", [Contender("memdi", memdi, by_redis_benchmark(memdi.resp, GET)),
                       Contender("memdi's leader", memdi, at_leader(memdi, "GET")),
                       Contender("memdi, HTTP", memdi, lambda c, p, s: wrk(memdi.port, "get.lua", c, s)),
                       *by_grpc(run, memdi, peer, "get")], run.levels)


def disk(run, folder, tmpfs):
    memdi, peer = run.memdi(folder, True), Etcd(folder)
    yield memdi, peer
    run.work("disk", [Contender("memdi", memdi, by_redis_benchmark(memdi.resp, SET)),
                      Contender("memdi's leader", memdi, at_leader(memdi, "SET", "v" * 100)),
                      Contender("memdi, HTTP", memdi, lambda c, p, s: wrk(memdi.port, "put.lua", c, s)),
                      *by_grpc(run, memdi, peer, "put")], run.levels)


def shards(run, folder, tmpfs, durable=True):
    memdi = run.memdi(folder, durable)
    yield [memdi]
    forwarded = lambda c, p, s: redis_benchmark(
        memdi.resp, ["SET", memdi.led_tag(by_first=False) + ":__rand_int__", SET[2]], c, p, s)
    run.work("shards, " + ("disk" if durable else "memory"),
             [Contender("memdi", memdi, by_redis_benchmark(memdi.resp, SET)), Contender("one shard", memdi, forwarded)],
             run.levels)


def wait(run, folder, tmpfs):
    """Both by the client in Java, for a fair comparison with what the ones in C cannot ask."""
    memdi, peer = run.memdi(folder, False), Redis(folder, replicas=2, append_only=False)
    yield memdi, peer
    ours, theirs = Loader(memdi.resp), Loader(peer.resp)
    run.work("wait", [Contender("memdi", memdi, lambda c, p, s: ours.run("set", c, p, s)),
                      Contender("memdi's leader", memdi, lambda c, p, s: ours.run("set", c, p, s, memdi.led_tag() + ":")),
                      Contender(peer.name, peer, lambda c, p, s: theirs.run("set-wait", c, p, s))],
             run.levels + [(50, 16)])
    ours.close()
    theirs.close()


def one(run, folder, tmpfs):
    memdi, peer = OneMemdi(folder), Redis(folder, append_only=False)
    yield memdi, peer
    for name, command in (("one node, SET", SET), ("one node, GET", GET)):
        run.work(name, [Contender("memdi", memdi, by_redis_benchmark(memdi.resp, command)),
                        Contender("redis", peer, by_redis_benchmark(peer.resp, command))],
                 [(50, 1), (50, 16), (50, 64)])


WORKS = {"disk": disk, "shards": shards, "reads": reads, "etcd": etcd, "wait": wait,
         "shards-memory": functools.partial(shards, durable=False), "one": one}


def measured(run, work, folder, tmpfs):
    """Starts a work's systems, which it yields first, waits until they are ready, and lets it go on."""
    going = work(run, folder, tmpfs)
    systems = next(going)
    if run.cluster not in systems:
        run.end_cluster()
    try:
        for system in systems:
            system.await_ready()
        next(going, None)
    finally:
        for system in systems:
            signal_all(system, signal.SIGCONT)
            if system is not run.cluster:
                end(system)


def measure_all(run, args, folder):
    commit = subprocess.run(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, stdout=subprocess.PIPE, text=True).stdout
    for name in args.only.split(","):
        load, before = os.getloadavg()[0], set(run.result)
        os.mkdir(os.path.join(folder, name))
        with tempfile.TemporaryDirectory(prefix="memdi-peers-", dir="/dev/shm") as tmpfs:
            measured(run, WORKS[name], os.path.join(folder, name), tmpfs)
        for work in set(run.result) - before:
            run.result[work]["how"] = "%s, commit %s; --rounds %d --seconds %d --warm %d; %d cores, load %.1f before" % (
                time.strftime("%Y-%m-%d"), commit.strip(), args.rounds, args.seconds, args.warm, os.cpu_count(), load)
        if args.out:
            with open(args.out, "w") as file:
                json.dump(run.result, file, indent=1)
                file.write("\n")


def print_median_rounds(name, work):
    for ours, peers in work["ratios"].items():
        for peer, levels in peers.items():
            for level in levels:
                rounds = zip(*([row["per_second"] for row in work["all"][it][level]] for it in (ours, peer)))
                a, b = median_round(rounds)
                print("%s, %s: %s %.0f/s, %s %.0f/s; ratio %.2f" % (name, level, ours, a, peer, b, a / b))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=3)
    parser.add_argument("--warm", type=int, default=90,
                        help="the most seconds of load before a first round, while the JIT compilers are busy")
    parser.add_argument("--connections", default="1,16,64,256")
    parser.add_argument("--only", default=",".join(WORKS))
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    missing = [tool for tool in ("wrk", "redis-benchmark", "redis-server", "etcd") if not shutil.which(tool)]
    if missing:
        raise SystemExit("bench/peers.py needs " + ", ".join(missing))
    os.makedirs(os.path.join(ROOT, "target"), exist_ok=True)
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    run = Run(args.rounds, args.seconds, args.warm, map(int, args.connections.split(",")))
    with tempfile.TemporaryDirectory(prefix="peers-", dir=os.path.join(ROOT, "target")) as folder:
        try:
            measure_all(run, args, folder)
        finally:
            run.end_cluster()
    for name, work in run.result.items():
        print_median_rounds(name, work)


if __name__ == "__main__":
    main()
