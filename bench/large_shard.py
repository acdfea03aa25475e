#!/usr/bin/env python3
"""How long a follower is away with one large shard, compared with eight. Three nodes, default settings.

    bench/large_shard.py [--only PART[,PART...]] [--keys 10000000]

parts: restart   on disk: the follower loads its snapshots, and replays its logs
       catch-up  in memory: the follower starts empty, and gets the leaders' snapshots
       behind    on disk: it restarts, and then needs snapshots, since it has missed 512 MiB of writes
       reshard   on disk: the time from one shard to eight, for all keys and for a tenth of them
       waits     on disk: the longest waits of clients while a million keys go from 1 to 8 to 3 shards and back to 1,
                 beside those without a resharding; it needs Node.js and npm

A follower's time runs from the start of the process after kill -9 until all its replicas vote, have all keys, and have applied
what was committed before. A fifth of the keys is overwritten between two restarts, since the length of the logs decides
their time. A ratio is that of the means.

Exits with 1 if a figure misses its aim, or if a client gets an error.
One cluster runs at a time. Ten million keys need about 12 GB.
"""
import argparse, collections, contextlib, json, os, statistics, tempfile, time

from cluster import ROOT, get, wait
from recovery import prepare, run, write_rdb
from steady_clients import SteadyClients
from systems import Memdi, await_ports, end, post

PARTS = ("restart", "catch-up", "behind", "reshard", "waits")
AIM = 1.5
RESHARD_AIM = 12
WAIT_AIM_MS = 1000
DROP_AFTER = ["--set", "memdi.resharding.drop-after=5s"]


@contextlib.contextmanager
def filled(shards, durable, rdb, args, more=()):
    with tempfile.TemporaryDirectory(dir=os.path.dirname(rdb)) as folder:
        memdi = Memdi(folder, ["--set", "memdi.cluster.shards=%d" % shards, *more], durable, args.number)
        try:
            await_ports(memdi, [node.http for node in memdi.nodes])
            memdi.await_ready()
            run(memdi, "import", rdb)
            yield memdi
        finally:
            end(memdi)


def replicas(node):
    return [it for it in json.loads(get(node.http, "/status", 30)[1]).get("shards", []) if it["keyspace"] == "default"]


def outrun_logs(node):
    value = os.urandom(128 << 10).hex()
    for i in range(2048):
        status, answer = post(node.http, "/kv/filler%d?timeout=60s" % (i % 256), value, "PUT")
        if status >= 300:
            raise SystemExit("memdi: %d %s" % (status, answer[:500]))


def seconds_away(memdi, keys, meanwhile=lambda node: None):
    memdi.await_ready()
    follower, _, leader = sorted(memdi.nodes, key=lambda node: sum(it["role"] == "leader" for it in replicas(node)))
    follower.kill()
    meanwhile(leader)
    applied = {it["shard"]: it["appliedIndex"] for it in replicas(leader)}

    def caught_up():
        done = [it for it in replicas(follower)
                if it["role"] in ("follower", "leader") and it["appliedIndex"] >= applied[it["shard"]]]
        return len(done) == len(applied) and sum(it["keys"] for it in done) >= keys

    begun = time.monotonic()
    follower.start()
    wait("the follower", caught_up, 900)
    return time.monotonic() - begun


def measure(shards, parts, rdb, fifth, args):
    """Yields a part and its seconds for each round."""
    if parts & {"restart", "behind"}:
        with filled(shards, True, rdb, args) as memdi:
            for turn in range(args.rounds if "restart" in parts else 0):
                if turn:
                    memdi.await_ready()
                    run(memdi, "import", "--into-existing", fifth)
                yield "restart", seconds_away(memdi, args.keys)
            for _ in range(args.rounds if "behind" in parts else 0):
                yield "behind", seconds_away(memdi, args.keys, outrun_logs)
    if "catch-up" in parts:
        with filled(shards, False, rdb, args) as memdi:
            for _ in range(args.rounds):
                yield "catch-up", seconds_away(memdi, args.keys)


def seconds_to_reshard(keys, folder, args):
    rdb = os.path.join(folder, "reshard.rdb")
    write_rdb(rdb, keys)
    with filled(1, True, rdb, args) as memdi:
        begun = time.monotonic()
        run(memdi, "keyspace", "reshard", "default", "--shards", "8", "--wait")
        seconds = time.monotonic() - begun
    print("  reshard, %d keys: %.1f s" % (keys, seconds), flush=True)
    return seconds


def longest_wait(folder, args):
    """Prints the waits of each step, up to the drop of the old shards. Returns the longest in a resharding."""
    rdb = os.path.join(folder, "waits.rdb")
    write_rdb(rdb, args.wait_keys)

    def report(step, begun):
        waits = clients.take_longest_waits()
        print("  %s, %.0f s: longest waits in ms: %s" % (
            step, time.monotonic() - begun, ", ".join("%s %d" % it for it in waits.items())), flush=True)
        return max(waits.values())

    def calm(step):
        begun = time.monotonic()
        time.sleep(args.calm)
        return report(step, begun)

    def reshard(shards):
        begun = time.monotonic()
        run(memdi, "keyspace", "reshard", "default", "--shards", str(shards), "--wait")
        seconds = time.monotonic() - begun
        wait("the drop of the old shards", lambda: all(len(replicas(node)) == shards for node in memdi.nodes), 600)
        return report("to %d shards in %.0f s; with the drop" % (shards, seconds), begun)

    with filled(1, True, rdb, args, DROP_AFTER) as memdi, SteadyClients(memdi) as clients:
        calm("warm-up")
        without = calm("no resharding")
        longest = max(reshard(shards) for shards in (8, 3, 1))
    print("longest wait with %d keys: %d ms in a resharding (aim: at most %d), %d ms without one" % (
        args.wait_keys, longest, WAIT_AIM_MS, without))
    return longest


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=10_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--wait-keys", type=int, default=1_000_000, help="the keys of the part waits")
    parser.add_argument("--calm", type=int, default=45, help="the seconds of its warm-up, and of its time without a resharding")
    args, parts = prepare(parser, PARTS)
    times = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="large-shard-", dir=os.path.join(ROOT, "target")) as folder:
        rdb, fifth = os.path.join(folder, "all.rdb"), os.path.join(folder, "fifth.rdb")
        if parts - {"reshard", "waits"}:
            write_rdb(rdb, args.keys)
            write_rdb(fifth, args.keys // 5)
        for shards in (8, 1):
            for part, seconds in measure(shards, parts, rdb, fifth, args):
                print("  %s, shards = %d: %.1f s" % (part, shards, seconds), flush=True)
                times[part, shards].append(seconds)
        growth = 0
        if "reshard" in parts:
            parts.remove("reshard")
            growth = seconds_to_reshard(args.keys, folder, args) / seconds_to_reshard(args.keys // 10, folder, args)
            print("reshard, all keys / a tenth: %.1f (aim: at most %g)" % (growth, RESHARD_AIM))
        longest = 0
        if "waits" in parts:
            parts.remove("waits")
            longest = longest_wait(folder, args)
    ratios = {part: statistics.mean(times[part, 1]) / statistics.mean(times[part, 8]) for part in sorted(parts)}
    for part, ratio in ratios.items():
        print("%s, one shard / eight: %.2f (aim: at most %g)" % (part, ratio, AIM))
    raise SystemExit(max(ratios.values(), default=0) > AIM or growth > RESHARD_AIM or longest > WAIT_AIM_MS)


if __name__ == "__main__":
    main()
