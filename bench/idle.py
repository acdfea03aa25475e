#!/usr/bin/env python3
"""What a cluster costs that has nothing to do.

Starts ./memdi local, waits until the cluster is whole and the JVMs have settled, and prints the CPU time (in
percent of a core) and the context switches per second of the nodes, in all and by thread. Both depend little on
what else the machine does. A process that wakes up to find nothing to do counts as one switch.

With --keys, a second cluster is measured at the same time. It has so many keys of 100 bytes in a leaderless keyspace.

    bench/idle.py [--settle 60] [--seconds 30] [--runs 3] [--keys 2000000] [--base-port 3601] [--in-memory]
                  [--config FILE] [--set KEY=VALUE ...] [--java OPTION ...] [--out bench/results/FILE.json]

Needs nothing but Python 3.
"""
import argparse, collections, json, os, re, shutil, signal, subprocess, sys, tempfile, time
from types import SimpleNamespace

from away import load
from cluster import OPEN, ROOT, get, wait, whole
from systems import VALUE, post
from write_cost import TICK_US, stat


def thread_names(pid):
    """The Java threads' names by their ids; /proc has the first 15 letters only."""
    jcmd = os.path.join(os.path.dirname(os.readlink("/proc/%d/exe" % pid)), "jcmd")
    dump = subprocess.run([jcmd, str(pid), "Thread.print"], stdout=subprocess.PIPE, text=True).stdout
    return {nid: name for name, nid in re.findall(r'^"(.*?)" .*?\bnid=(\d+)', dump, re.MULTILINE)}


def threads(pids):
    """For each thread: its CPU time in microseconds and its context switches."""
    found = {}
    for pid in pids:
        for task in os.listdir("/proc/%d/task" % pid):
            base = "/proc/%d/task/%s/" % (pid, task)
            try:
                switches = re.findall(r"\nvoluntary_ctxt_switches:\s+(\d+)", open(base + "status").read())
                found[task] = sum(stat(base + "stat")), int(switches[0])
            except OSError:
                pass  # it ended meanwhile
    return found


def spent(before, after, names, took):
    sums = collections.defaultdict(lambda: [0, 0])
    for task, (cpu, switches) in after.items():
        cpu_before, switches_before = before.get(task, (0, 0))
        thread = re.sub(r"[-#_ ]*[0-9]+$", "", names.get(task, "unknown"))
        for name in ("all", thread) if "CompilerThread" in thread else ("all", "all but the JIT compilers", thread):
            sums[name][0] += cpu - cpu_before
            sums[name][1] += switches - switches_before
    return {name: {"cpu_percent": round(cpu / took / 1e4, 2), "switches_per_second": round(switches / took, 1)}
            for name, (cpu, switches) in sorted(sums.items(), key=lambda e: -e[1][1]) if switches}


def children(pid):
    tasks = ["/proc/%d/task/%s/children" % (pid, task) for task in os.listdir("/proc/%d/task" % pid)]
    return [int(child) for task in tasks for child in open(task).read().split()]


class Cluster:
    """./memdi local; 30 ports from the given one on are used."""

    def __init__(self, folder, port, options):
        self.nodes = [SimpleNamespace(http=port + i, login=OPEN) for i in range(3)]
        folder = os.path.join(folder, str(port))
        self.process = subprocess.Popen(
            [os.path.join(ROOT, "memdi"), "local", "--base-http-port", str(port), "--base-resp-port", str(port + 10),
             "--base-cluster-port", str(port + 20), "--logs", os.path.join(folder, "logs"),
             "--data", os.path.join(folder, "data"), *options], stdout=subprocess.DEVNULL)

    def await_whole(self):
        wait("the cluster to be whole", lambda: self.process.poll() is not None or whole(self.nodes), seconds=600)
        if self.process.poll() is not None:
            sys.exit("./memdi local ended")

    def fill(self, keys):
        post(self.nodes[0].http, "/cluster/keyspaces/carts?mode=leaderless&durability=memory", "", "PUT")
        wait("the keyspace", lambda: all(b'"carts"' in get(n.http, "/cluster/keyspaces")[1] for n in self.nodes))
        load(self.nodes[0], keys, VALUE, "all")

    def know_threads(self):
        self.pids = children(self.process.pid)
        self.names = {task: "the JVM's own" for task in threads(self.pids)}
        for pid in self.pids:
            self.names.update(thread_names(pid))

    def end(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait()


def measure(clusters, seconds):
    """What each took in the same time."""
    before, begin = [threads(c.pids) for c in clusters], time.monotonic()
    time.sleep(seconds)
    after, took = [threads(c.pids) for c in clusters], time.monotonic() - begin
    return [spent(b, a, c.names, took) for b, a, c in zip(before, after, clusters)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--settle", type=int, default=60, help="seconds before anything is measured")
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--keys", type=int, default=0, help="of a second cluster's leaderless keyspace")
    parser.add_argument("--base-port", type=int, default=3601, help="30 ports from there on are used, 60 with --keys")
    parser.add_argument("--in-memory", action="store_true")
    parser.add_argument("--config", help="as of ./memdi local")
    parser.add_argument("--set", action="append", default=[])
    parser.add_argument("--java", action="append", default=[])
    parser.add_argument("--out")
    args = parser.parse_args()
    if args.java:
        os.environ["MEMDI_JAVA_OPTS"] = " ".join(args.java)
    options = ["--in-memory"] if args.in_memory else []
    options += ["--config", args.config] if args.config else []
    options += [word for s in args.set for word in ("--set", s)]
    folder = tempfile.mkdtemp(prefix="memdi-idle-")
    clusters, found = {}, {}
    try:
        for name in ["empty", "%d keys" % args.keys][:2 if args.keys else 1]:
            clusters[name] = Cluster(folder, args.base_port + 30 * len(clusters), options)
            clusters[name].await_whole()
            found[name] = []
        if args.keys:
            clusters[name].fill(args.keys)
        time.sleep(args.settle)
        for cluster in clusters.values():
            cluster.know_threads()
        for _ in range(args.runs):
            for name, result in zip(found, measure(clusters.values(), args.seconds)):
                found[name].append(result)
                print("%s: %.2f %% of a core, %.2f %% without the JIT compilers, %.1f switches per second" % (
                    name, result["all"]["cpu_percent"], result["all but the JIT compilers"]["cpu_percent"],
                    result["all"]["switches_per_second"]), flush=True)
        for name, runs in found.items():
            print(name)
            for thread, share in runs[-1].items():
                print("  %-55s %6.2f %% %8.1f" % (thread, share["cpu_percent"], share["switches_per_second"]))
    finally:
        for cluster in clusters.values():
            cluster.end()
        shutil.rmtree(folder, ignore_errors=True)
    if args.out:
        result = {"date": time.strftime("%Y-%m-%d"), "how": " ".join(["bench/idle.py"] + sys.argv[1:]), "runs": found}
        with open(args.out, "w") as out:
            out.write(json.dumps(result, indent=1) + "\n")


if __name__ == "__main__":
    main()
