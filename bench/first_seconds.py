#!/usr/bin/env python3
"""How fast a node is right after it says that it is ready, beside its speed when it is warm.

Three nodes on disk. One connection sends bursts of 500 SET to the first node, and waits for the answers to each.
First all nodes start at once. Then, when they are warm, the first one restarts, as in a rolling restart.

    bench/first_seconds.py [--warm-up 0s,10s] [--rounds 3] [--warm 50] [--out bench/results/first-seconds-DATE.json]

--warm-up lists the values of memdi.node.warm-up to compare. --warm is the time of load after which nodes count as
warm; their speed is that of its last fifth.
"""
import argparse, collections, json, os, socket, statistics, subprocess, tempfile, time

from cluster import ROOT
from systems import VALUE, Memdi, end

BURST, KEYS, FIRST = 500, 10000, 2


def writes_by_second(port, seconds):
    bursts = ["".join("*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$%d\r\n%s\r\n" % (key, len(VALUE), VALUE)
                      for key in range(first, first + BURST)).encode() for first in range(0, KEYS, BURST)]
    done = collections.Counter()
    with socket.create_connection(("127.0.0.1", port), 60) as connection, connection.makefile("rb") as answers:
        begun, sent = time.monotonic(), 0
        while time.monotonic() - begun < seconds:
            connection.sendall(bursts[sent % len(bursts)])
            sent += 1
            answer = answers.read(5 * BURST)
            if answer != b"+OK\r\n" * BURST:
                raise SystemExit("memdi said: %r" % answer.replace(b"+OK\r\n", b"")[:200])
            done[int(time.monotonic() - begun)] += BURST
    return [done[second] for second in range(seconds)]


def after_start(memdi, begun, seconds):
    memdi.await_ready()
    ready = time.monotonic() - begun
    return {"ready_s": round(ready, 1), "by_second": writes_by_second(memdi.resp, seconds)}


def one_round(folder, warm_up, warm):
    begun = time.monotonic()
    memdi = Memdi(folder, ["--warm-up", warm_up])
    try:
        together = after_start(memdi, begun, warm)
        first = memdi.nodes[0]
        first.process.terminate()
        first.process.wait()
        begun = time.monotonic()
        first.start()
        alone = after_start(memdi, begun, 2 * FIRST)
    finally:
        end(memdi)
    warm_rate = statistics.mean(together["by_second"][-max(1, warm // 5):])
    for start in (together, alone):
        start["first"] = statistics.mean(start["by_second"][:FIRST])
        start["of_warm"] = round(start["first"] / warm_rate, 2)
    return {"warm": round(warm_rate), "all start": together, "one restarts": alone}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--warm-up", default="0s,10s")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--warm", type=int, default=50)
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    found = {warm_up: [] for warm_up in args.warm_up.split(",")}
    for _ in range(args.rounds):
        for warm_up, rounds in found.items():
            with tempfile.TemporaryDirectory(prefix="first-seconds-", dir=os.path.join(ROOT, "target")) as folder:
                rounds.append(one_round(folder, warm_up, args.warm))
            print("warm-up %s: %s" % (warm_up, rounds[-1]), flush=True)
    medians = {warm_up: {"warm": statistics.median(r["warm"] for r in rounds),
                         **{start: {key: statistics.median(r[start][key] for r in rounds)
                                    for key in ("ready_s", "first", "of_warm")}
                            for start in ("all start", "one restarts")}}
               for warm_up, rounds in found.items()}
    print(json.dumps(medians, indent=1))
    if args.out:
        how = "%s; --rounds %d --warm %d; %d cores" % (time.strftime("%Y-%m-%d"), args.rounds, args.warm, os.cpu_count())
        with open(args.out, "w") as out:
            json.dump({"how": how, "medians": medians, "all": found}, out)
            out.write("\n")


if __name__ == "__main__":
    main()
