#!/usr/bin/env python3
"""What a client of one node gains when the leaders follow its requests.

Three nodes in memory; the first one gets SET for keys of all shards. That is measured with evenly spread leaders, and
again after the balancer has moved them. The yardstick in each round is the same load for keys that the node leads.

    bench/hop.py [--rounds 3] [--seconds 2] [--warm 90] [--follow 90] [--out bench/results/hop-DATE.json]

--follow is the time of load in which the leaders may move. Needs redis-benchmark (Debian: redis-tools).
"""
import argparse, json, os, statistics, subprocess, tempfile, time

from cluster import ROOT
from peers import SET, at_leader, by_redis_benchmark
from systems import VALUE, Memdi, end, post

CONNECTIONS = [(1, 1), (16, 1), (64, 1), (256, 1)]


def balance(memdi, value):
    status, answer = post(memdi.port, "/cluster/settings/memdi.placement.balance", value, "PUT")
    if status != 202:
        raise SystemExit("memdi: %d %s" % (status, answer[:500]))


def load(asks, seconds):
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        for level in CONNECTIONS:
            for ask in asks:
                ask(*level, 1)


def measure(memdi, any_shard, led_shard, args):
    leaders = [leader for _, leader in memdi.commits().values()]
    found = {"shards": len(leaders), "led": leaders.count(memdi.nodes[0].name), "connections": {}}
    rates = {level: [] for level in CONNECTIONS}
    for _ in range(args.rounds):
        for level, pairs in rates.items():
            pairs.append([ask(*level, args.seconds)["per_second"] for ask in (any_shard, led_shard)])
    for (connections, _), pairs in rates.items():
        found["connections"][connections] = {
            "per_second": round(statistics.median(rate for rate, _ in pairs)),
            "ratio": round(statistics.median(rate / yardstick for rate, yardstick in pairs), 2), "all": pairs}
    print("leads %d of %d shards: %s" % (found["led"], found["shards"], ", ".join(
        "%d connections %d/s (%.2f)" % (connections, row["per_second"], row["ratio"])
        for connections, row in found["connections"].items())), flush=True)
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=2)
    parser.add_argument("--warm", type=int, default=90)
    parser.add_argument("--follow", type=int, default=90)
    parser.add_argument("--out")
    args = parser.parse_args()
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    result = {"how": "%s; --rounds %d --seconds %d --warm %d --follow %d; %d cores, load average %.1f before" % (
        time.strftime("%Y-%m-%d"), args.rounds, args.seconds, args.warm, args.follow, os.cpu_count(),
        os.getloadavg()[0])}
    with tempfile.TemporaryDirectory(prefix="hop-", dir=os.path.join(ROOT, "target")) as folder:
        memdi = Memdi(folder, durable=False)
        try:
            memdi.await_ready()
            any_shard, led_shard = by_redis_benchmark(memdi.resp, SET), at_leader(memdi, "SET", VALUE)
            balance(memdi, "off")
            print("warming up", flush=True)
            load([any_shard, led_shard], args.warm)
            result["spread"] = measure(memdi, any_shard, led_shard, args)
            balance(memdi, "on")
            load([any_shard], args.follow)
            balance(memdi, "off")  # the yardstick's load would move them again
            result["followed"] = measure(memdi, any_shard, led_shard, args)
        finally:
            end(memdi)
    if args.out:
        with open(args.out, "w") as file:
            print(json.dumps(result), file=file)


if __name__ == "__main__":
    main()
