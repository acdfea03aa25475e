#!/usr/bin/env python3
"""memdi's Java client beside Lettuce: many callers that share one client, with one cluster of three nodes in memory.

Both clients get the address of the first node. Its own keys are those of a shard that it leads; the others are led by
another node. In every round the clients take turns at each kind of work. What is kept is every figure, the medians,
and the median of the ratios within a round.

    bench/client.py [--rounds 5] [--seconds 2] [--warm 4] [--callers 64]
        [--threads virtual|platform] [--out bench/results/client-DATE.json]

The nodes listen on free ports. Lettuce comes from the class path of memdi's tests, which Maven is asked for once.
"""
import argparse, json, os, random, signal, socket, statistics, subprocess, sys, tempfile, time

from cluster import EIGHT_SHARDS, ROOT, Node
from systems import Memdi, end

CLIENTS = ("memdi", "lettuce")


def free_ports(count):
    """The first of some consecutive ports that nobody uses."""
    while True:
        first = random.randrange(20000, 32000)
        taken = []
        try:
            for port in range(first, first + count):
                taken.append(socket.socket())
                taken[-1].bind(("127.0.0.1", port))
            return first
        except OSError:
            continue
        finally:
            for one in taken:
                one.close()


class Cluster(Memdi):
    """Like Memdi, on ports that are free."""

    def __init__(self, folder):
        first = free_ports(9)
        self.port, self.resp = first, first + 3
        self.nodes = [Node(i, first, first + 6, os.path.join(folder, "memdi-%d.log" % i),
                           ["--resp", "127.0.0.1:%d" % (self.resp + i), *EIGHT_SHARDS]) for i in range(3)]


class Callers:
    """bench/peers/Callers.java, which stays up."""

    def __init__(self, client, port, threads, java, class_path):
        self.process = subprocess.Popen(
            [java, "-Xmx1g", "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED",
             "-Dlogback.configurationFile=dev/memdi/logback.xml", "-Dmemdi.log.level=WARN",
             "-cp", class_path, os.path.join(ROOT, "bench", "peers", "Callers.java"), client, "127.0.0.1:%d" % port,
             threads],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, bufsize=1)

    def answer(self):
        line = self.process.stdout.readline()
        if not line:
            raise SystemExit("bench/peers/Callers.java ended; start it by hand to see why")
        return line

    def run(self, work, callers, seconds, prefix):
        self.process.stdin.write("%s %d %d %s\n" % (work, callers, seconds, prefix))
        result = json.loads(self.answer())
        if "error" in result:
            raise SystemExit("bench/peers/Callers.java: " + result["error"])
        return result

    def close(self):
        self.process.stdin.close()
        self.process.wait()


def class_path():
    """memdi, and the libraries of its tests."""
    file = os.path.join(ROOT, "target", "client-classpath.txt")
    if not os.path.exists(file):
        subprocess.run(["mvn", "-B", "-ntp", "-q", "dependency:build-classpath", "-Dmdep.outputFile=" + file,
                        "-Dmdep.includeScope=test"], cwd=ROOT, check=True)
    with open(file) as libraries:
        return os.path.join(ROOT, "target", "memdi.jar") + ":" + libraries.read().strip()


def measure(args, folder):
    java = os.path.join(subprocess.run([os.path.join(ROOT, ".mvn", "find-jdk"), "25"], check=True, text=True,
                                       stdout=subprocess.PIPE).stdout.strip(), "bin", "java")
    libraries = class_path()
    memdi, clients = Cluster(folder), {}
    try:
        memdi.await_ready()
        for name in CLIENTS:
            clients[name] = Callers(name, memdi.resp, args.threads, java, libraries)
            clients[name].answer()
        tags = {"led by the asked node": memdi.led_tag(), "led by another node": memdi.led_tag(by_first=False)}
        works = [(where, verb) for where in tags for verb in ("set", "get")]
        found = {"%s, %s" % (verb, where): {name: [] for name in CLIENTS} for where, verb in works}
        for number in range(-1, args.rounds):  # the first one warms up
            print("round %d" % (number + 1) if number >= 0 else "warming up", flush=True)
            for where, verb in works:
                for name in CLIENTS if number % 2 else reversed(CLIENTS):
                    seconds = args.warm if number < 0 else args.seconds
                    result = clients[name].run(verb, args.callers, seconds, tags[where] + ":")
                    if number >= 0:
                        found["%s, %s" % (verb, where)][name].append(result)
        return found
    finally:
        for client in clients.values():
            client.close()
        end(memdi)


def median(results, key):
    return round(statistics.median(result[key] for result in results), 3)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=2)
    parser.add_argument("--warm", type=int, default=4, help="seconds of each kind of work before the first round")
    parser.add_argument("--callers", type=int, default=64)
    parser.add_argument("--threads", choices=("virtual", "platform"), default="virtual", help="those of the callers")
    parser.add_argument("--out", help="a file for the result; that of the other kind of threads stays")
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(143))  # ends the nodes, too
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    load = os.getloadavg()[0]
    with tempfile.TemporaryDirectory(prefix="client-", dir=os.path.join(ROOT, "target")) as folder:
        found = measure(args, folder)
    result = {
        "how": "%s; %d callers in %s threads, --rounds %d --seconds %d --warm %d; %d cores, load average %.1f before" %
               (time.strftime("%Y-%m-%d"), args.callers, args.threads, args.rounds, args.seconds, args.warm,
                os.cpu_count(), load),
        "medians": {work: {name: {key: median(results, key) for key in ("per_second", "p50_ms", "p99_ms")}
                           for name, results in clients.items()} for work, clients in found.items()},
        "memdi / lettuce": {work: round(statistics.median(
            ours["per_second"] / theirs["per_second"] for ours, theirs in zip(clients["memdi"], clients["lettuce"])), 2)
            for work, clients in found.items()},
        "all": found}
    if args.out:
        kept = {}
        if os.path.exists(args.out):
            with open(args.out) as file:
                kept = json.load(file)
        with open(args.out, "w") as file:
            json.dump({**kept, args.threads: result}, file, indent=1)
            file.write("\n")
    print(json.dumps({key: result[key] for key in ("how", "medians", "memdi / lettuce")}, indent=1))


if __name__ == "__main__":
    main()
