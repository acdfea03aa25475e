#!/usr/bin/env python3
"""Pauses of one node with many keys, and what clients see of them, for each choice of JVM options.

    bench/pauses.py [--keys 10000000] [--value 200] [--heap 7g] [--steps fill,age,mix,overwrite] [--seconds 30]
                    [--java="-XX:+UseZGC" ...] [--logs FOLDER]

For each --java (its options in one word; none: the launcher's own) a node is started, and prints a line for each step:

    fill       sets all keys
    age        overwrites random keys in pipelines, until a quarter of them is garbage and G1 starts to mark the heap
    mix        the mix of application.py at full speed for --seconds; after "age", G1 collects that garbage meanwhile
    overwrite  overwrites in pipelines for --seconds, which shows whether the collector keeps up

Pauses are the JVM's safepoints, from its log, so whatever they are for. Needs gcc and Linux.
"""
import argparse, contextlib, glob, json, os, re, signal, tempfile, time

from application import Client, resident_mib, result_of
from systems import OneMemdi, end

SAFEPOINT = re.compile(r'Safepoint "\w+".*Total: +(\d+) ns')
COLLECTOR_THREADS = ("GC Thread", "G1 ", "ZWorker", "Shenandoah")
PIPELINE = 64  # of application.c
PATIENCE = 3600


class Node:
    """A node with its client and its log."""

    def __init__(self, memdi, client, log, value):
        self.memdi, self.client, self.log, self.value = memdi, client, log, value

    def start(self, work, seconds):
        connections = 50 if work == "mix" else 8
        return self.client.start(work, 0, seconds, [self.memdi.resp], options=["-c", connections, "-v", self.value])

    def result(self, load, batch):
        row = result_of(load)
        if row["errors"]:
            raise SystemExit("the node answered with " + row["first_error"])
        return {"per_second": row["per_second"] * batch, "p99_ms": row["p99_ms"], "longest_ms": row["longest_ms"]}, \
            row["requests"] * batch

    def run(self, work, seconds):
        return self.result(self.start(work, seconds), 1 if work == "mix" else PIPELINE)[0]

    def age(self):
        written = 0
        while written < self.client.keys / 4:
            written += self.result(self.start("overwrite", 1), PIPELINE)[1]
        with open(self.log) as log:
            is_g1 = "Using G1" in log.read()
            load = self.start("overwrite", PATIENCE if is_g1 else 1)
            time.sleep(0.2)
            while load.poll() is None and "Concurrent Mark Cycle\n" not in log.read():
                time.sleep(0.2)
        load.send_signal(signal.SIGINT)
        return self.result(load, PIPELINE)[0]


def pauses(text):
    took = sorted(int(nanos) / 1e6 for nanos in SAFEPOINT.findall(text)) or [0]
    return {"pauses": len(took), "median_pause_ms": round(took[len(took) // 2], 1),
            "longest_pause_ms": round(took[-1], 1), "paused_ms": round(sum(took)),
            "mixed": len(re.findall(r"\(Mixed\).*ms", text)), "full": len(re.findall(r"Pause Full.*ms", text))}


def collector_cpu_seconds(process):
    ticks = 0
    for path in glob.glob("/proc/%d/task/*/stat" % process.pid):
        with contextlib.suppress(OSError), open(path) as file:  # the thread may have ended
            name, _, rest = file.read().partition("(")[2].rpartition(")")
            ticks += sum(map(int, rest.split()[11:13])) if name.startswith(COLLECTOR_THREADS) else 0
    return ticks / os.sysconf("SC_CLK_TCK")


def measure(args, options, folder, log):
    client = Client(folder, args.keys)
    os.environ["MEMDI_JAVA_OPTS"] = "-Xmx%s -Xlog:gc*,gc+phases=debug,safepoint:file=%s:uptime:filecount=0 %s" % (
        args.heap, log, options)
    memdi = OneMemdi(folder)
    try:
        memdi.await_ready()
        node = Node(memdi, client, log, args.value)
        with open(log) as lines:
            for step in args.steps.split(","):
                lines.read()
                cpu = collector_cpu_seconds(memdi.process)
                row = (node.age() if step == "age" else node.run(step, args.seconds)) | pauses(lines.read())
                row["collector_cpu_s"] = round(collector_cpu_seconds(memdi.process) - cpu, 1)
                print("%-9s" % step, json.dumps(row | {"resident_mib": resident_mib(memdi)}), flush=True)
    finally:
        end(memdi)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--java", action="append", default=[])
    parser.add_argument("--keys", type=int, default=10_000_000)
    parser.add_argument("--value", type=int, default=200, help="its bytes, at most 200")
    parser.add_argument("--heap", default="7g")
    parser.add_argument("--steps", default="fill,age,mix,overwrite")
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--logs", help="a folder that keeps the collector's logs")
    args = parser.parse_args()
    for number, options in enumerate(args.java or [""]):
        print("options:", options or "the launcher's", flush=True)
        with tempfile.TemporaryDirectory(prefix="memdi-pauses-") as folder:
            logs = os.path.abspath(args.logs or folder)
            os.makedirs(logs, exist_ok=True)
            measure(args, options, folder, os.path.join(logs, "gc-%d.log" % number))


if __name__ == "__main__":
    main()
