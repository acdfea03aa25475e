#!/usr/bin/env python3
"""What scripts and work over several shards cost, on three nodes with eight shards.

    bench/transactions.py [--only PART[,PART...]] [--out bench/results/FILE.json]

parts: mget    an MGET of ten keys
       script  a rate limiter's script beside INCR
       alone   the same on one node
       bullmq  BullMQ with 50 workers, beside a queue whose keys are all in one shard, and Redis with two replicas

All but the last have 50 connections, with pipelines of 1 and 16. All systems keep running, so that their turns can be
short. A ratio is the median of those within a round. CPU time is that of the servers, without their compilers.

It takes about five minutes on two cores. Needs redis-tools and redis-server (Debian's names), Node.js and npm.
"""
import argparse, json, os, statistics, subprocess, tempfile, time

from cluster import EIGHT_SHARDS, ROOT
from loads import HERE, redis_benchmark
from peers import GET, SET
from systems import Memdi, OneMemdi, Redis, end
from write_cost import Costs

INCR = ["INCR", "count:__rand_int__"]
MGET = ["MGET"] + 10 * GET[1:]
LIMITER = """local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('EXPIRE', KEYS[1], ARGV[1]) end
return count <= tonumber(ARGV[2]) and 1 or 0"""
IN_FIRST_SHARD = "{06S}"  # slot 0, so both queues have the same coordinator


def costs(system):
    return Costs([process.pid for process in system.processes()])


def by_redis_benchmark(system, command, pipeline, seconds):
    rate = 2000

    def ask():
        nonlocal rate
        requests, used = 50 * pipeline * max(2, int(rate * seconds / 50 / pipeline)), costs(system)
        row = redis_benchmark(system.resp, command, 50, pipeline, 0, requests=requests)
        rate = row["per_second"]
        return {"per_second": rate, "cpu_us": used.since(requests)[0]["cpu_us"]}
    return ask


def by_bullmq(system, queue, seconds):
    def ask():
        out = subprocess.run([os.path.join(HERE, "bullmq.mjs"), str(system.resp), "50", str(seconds), "2", queue],
                             stdout=subprocess.PIPE, text=True, check=True).stdout
        return {"per_second": int(out.split()[0])}
    return ask


def compare(works, warm_seconds, rounds):
    """Each work has contenders by name; the first is set beside the others."""
    until = time.monotonic() + warm_seconds
    while time.monotonic() < until:
        for contenders in works.values():
            for name, ask in contenders.items():
                if name != "redis":  # only a JVM needs it
                    ask()
    found = {work: {name: [] for name in contenders} for work, contenders in works.items()}
    for number in range(rounds):
        for work, contenders in works.items():
            for name in reversed(contenders) if number % 2 else contenders:
                found[work][name].append(contenders[name]())
    return {work: summary(work, rows) for work, rows in found.items()}


def summary(work, found):
    first, *others = found
    keys = found[first][0]
    medians = {name: {key: round(statistics.median(row[key] for row in rows), 1) for key in keys}
               for name, rows in found.items()}
    ratios = {name: {key: round(statistics.median(a[key] / b[key] for a, b in zip(found[first], found[name])), 2)
                     for key in keys} for name in others}
    print("%s: %s\n  ratios: %s" % (work, medians, ratios), flush=True)
    return {"medians": medians, "ratios": ratios, "all": found}


def mget(memdi, folder, args):
    redis_benchmark(memdi.resp, SET, 50, 16, 0, requests=100000)
    return compare({"MGET, 50x%d" % pipeline: {"memdi": by_redis_benchmark(memdi, MGET, pipeline, 0.5)}
                    for pipeline in (1, 16)}, 3 * args.warm, args.rounds)


def script(memdi, folder, args, work="rate limiter"):
    sha = subprocess.run(["redis-cli", "-p", str(memdi.resp), "SCRIPT", "LOAD", LIMITER], stdout=subprocess.PIPE,
                         text=True, check=True).stdout.strip()
    limiter = ["EVALSHA", sha, "1", "limit:__rand_int__", "60", "100"]
    return compare({"%s, 50x%d" % (work, pipeline): {"script": by_redis_benchmark(memdi, limiter, pipeline, 0.5),
                                                     "INCR": by_redis_benchmark(memdi, INCR, pipeline, 0.5)}
                    for pipeline in (1, 16)}, len(memdi.processes()) * args.warm, args.rounds)


def alone(memdi, folder, args):
    node = OneMemdi(folder, EIGHT_SHARDS)
    try:
        node.await_ready()
        return script(node, folder, args, "rate limiter, one node")
    finally:
        end(node)


def bullmq(memdi, folder, args):
    redis = Redis(folder, replicas=2, append_only=False)
    try:
        redis.await_ready()
        return compare({"BullMQ": {"memdi": by_bullmq(memdi, "bench", 3),
                                   "one shard": by_bullmq(memdi, IN_FIRST_SHARD, 3),
                                   "redis": by_bullmq(redis, "bench", 3)}}, args.warm, args.rounds // 3 + 1)
    finally:
        end(redis)


PARTS = {"mget": mget, "script": script, "alone": alone, "bullmq": bullmq}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", help="by default all parts")
    parser.add_argument("--rounds", type=int, default=7, help="BullMQ has a third of them")
    parser.add_argument("--warm", type=int, default=20, help="about the seconds of load before a contender's first round")
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    names = args.only.split(",") if args.only else list(PARTS)
    if not set(names) <= set(PARTS):
        parser.error("the parts are " + ", ".join(PARTS))
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    commit = subprocess.run(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, stdout=subprocess.PIPE, text=True).stdout
    result = {"how": "%s, commit %s; --rounds %d --warm %d; %d cores, load %.1f before" % (
        time.strftime("%Y-%m-%d"), commit.strip(), args.rounds, args.warm, os.cpu_count(), os.getloadavg()[0])}
    with tempfile.TemporaryDirectory(prefix="transactions-", dir=os.path.join(ROOT, "target")) as folder:
        memdi = Memdi(folder, EIGHT_SHARDS, durable=False)
        try:
            memdi.await_ready()
            for name in names:
                result.update(PARTS[name](memdi, folder, args))
        finally:
            end(memdi)
    if args.out:
        with open(args.out, "w") as file:
            json.dump(result, file, indent=1)
            file.write("\n")


if __name__ == "__main__":
    main()
