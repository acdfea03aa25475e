#!/usr/bin/env python3
"""What each kind of request costs the primary of three default nodes, in counts that hardly depend on the machine.

    bench/counts.py [--only WORK[,WORK...]] [--sites] [--keys N] [--warm SECONDS] [--root FOLDER]

The works are those of application.py. One kind runs at 1,000 requests a second, so that most writes commit alone, and
the mix at 3,000. The counts include what a busy node does anyway, such as heartbeats.

    bytes      allocated on the heap; --sites also shows where, by samples
    wake-ups   context switches of all threads
    CPU        microseconds of all three nodes, without the JIT compilers. It does depend on the machine
    messages   that actors have received, and fsyncs, both counted by JFR
    calls      system calls, by strace. That slows the node, so they are counted at 200 requests a second

--root is the folder of another build. It takes about six minutes. Needs gcc, strace and Linux.
"""
import argparse, os, re, signal, subprocess, tempfile, time

from application import FIXED_RATE, WORKS, Client, primary
from cluster import ROOT, get
from systems import Memdi, end
from write_cost import Allocations, Costs, jdk_tool

SECONDS, LONE_RATE, TRACED_RATE = 5, 1000, 200
METHODS = {"messages": "org.apache.pekko.actor.ActorCell::invoke", "fsyncs": "sun.nio.ch.FileChannelImpl::force"}


class Counter:
    def __init__(self, folder, client, memdi):
        self.folder, self.client, self.memdi = folder, client, memdi
        self.node = memdi.nodes[primary(memdi)]
        self.pid = self.node.process.pid

    def load(self, work, rate=None):
        """Returns the number of requests."""
        rate = rate or (FIXED_RATE if work == "mix" else LONE_RATE)
        return self.client.run(self.memdi, work, SECONDS, rate)["per_second"] * SECONDS

    def allocated(self):
        metrics = get(self.node.http, "/metrics", 30)[1].decode()
        return float(re.search(r"^jvm_gc_memory_allocated_bytes_total (\S+)", metrics, re.M)[1])

    def undisturbed(self, work):
        self.client.run(self.memdi, work, 2)  # the JVM may meet new code
        first, before = self.allocated(), self.allocated()
        own, everyone = Costs([self.pid]), Costs([process.pid for process in self.memdi.processes()])
        count = self.load(work)
        row = {"wake-ups": own.since(count)[0]["switches"], "CPU": round(everyone.since(count)[0]["cpu_us"])}
        of_scrape = before - first
        return {"bytes": round((self.allocated() - before - of_scrape) / count), **row}

    def sites(self, work):
        allocations = Allocations([self.pid])
        return allocations.since(self.load(work))[1]

    def methods(self, work):
        file = os.path.join(self.folder, work + ".jfr")
        jdk_tool("jcmd", self.pid, "JFR.start", "name=counts", "settings=none", "+jdk.MethodTiming#enabled=true",
                 "+jdk.MethodTiming#period=endChunk", "+jdk.MethodTiming#filter=" + ";".join(METHODS.values()))
        count = self.load(work)
        jdk_tool("jcmd", self.pid, "JFR.stop", "name=counts", "filename=" + file)
        events = jdk_tool("jfr", "print", "--events", "jdk.MethodTiming", file)
        calls = dict(re.findall(r"method = (\S+?)\(.*\s+invocations = (\d+)", events))
        return {name: round(int(calls[method.replace("::", ".")]) / count, 2) for name, method in METHODS.items()}

    def system_calls(self, work):
        file = os.path.join(self.folder, work + ".strace")
        strace = subprocess.Popen(["strace", "-fqc", "-U", "calls,name", "-o", file, "-p", str(self.pid)])
        time.sleep(0.5)
        count = self.load(work, TRACED_RATE)
        strace.send_signal(signal.SIGINT)
        strace.wait()
        with open(file) as text:
            calls = {name: int(n) / count for n, name in re.findall(r"^ *(\d+) (\w+)$", text.read(), re.M)}
        if "total" not in calls:
            raise SystemExit("strace could not attach to the node: run this as root")
        total = calls.pop("total")
        frequent = sorted(((n, name) for name, n in calls.items() if n >= 0.5), reverse=True)
        return {"calls": "%.1f (%s)" % (total, ", ".join("%s %.1f" % (name, n) for n, name in frequent))}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default=",".join(WORKS))
    parser.add_argument("--sites", action="store_true")
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--warm", type=int, default=60, help="the seconds of load after the keys are set")
    parser.add_argument("--root", default=ROOT, type=os.path.abspath)
    args = parser.parse_args()
    rows = {work: {} for work in args.only.split(",")}
    if set(rows) - set(WORKS):
        parser.error("the works are " + ", ".join(WORKS))
    subprocess.run([os.path.join(args.root, "memdi"), "--version"], check=True)  # builds what is not built
    subprocess.run([os.path.join(args.root, "src", "packaging", "start-cache"), os.path.join(args.root, "target")],
                   check=True)
    with tempfile.TemporaryDirectory(prefix="memdi-counts-") as folder:
        client, memdi = Client(folder, args.keys), Memdi(folder, root=args.root)
        try:
            memdi.await_ready()
            client.prepare(memdi, args.warm)
            counter = Counter(folder, client, memdi)
            # JFR makes the JVM compile some code again, so the bytes and the CPU time come first.
            for measure in (counter.undisturbed, counter.methods, counter.system_calls):
                print("counting: " + measure.__name__.replace("_", " "), flush=True)
                for work, row in rows.items():
                    row |= measure(work)
            for work, row in rows.items():
                print("%-8s %s" % (work, "  ".join("%s %s" % count for count in row.items())), flush=True)
                for site in counter.sites(work) if args.sites else []:
                    print("         " + site)
        finally:
            end(memdi)


if __name__ == "__main__":
    main()
