#!/usr/bin/env python3
"""What more nodes give: the CPU time that a request costs the busiest node and all nodes, beside Valkey Cluster.

    bench/scaling.py [--nodes 3,6,9] [--clients sentinel,cluster,java,valkey] [--out FILE] [-- OPTIONS OF memdi node]
    bench/scaling.py --nodes 3,4,6 --clients mix

All nodes share this machine, so the rate says little. With a machine for each node, the busiest one would bound it.
CPU time leaves out the JIT compilers. One cluster on disk grows by itself; only its delays are shortened.

clients: sentinel  SET and GET at the primary
         cluster   the same at each key's leader, by CLUSTER SLOTS and a pool of connections, in a cluster with redirects
         java      the same by one Java client, with 10,000 values of 100 bytes; the others have 200 bytes and a TTL
         valkey    the cluster client at Valkey Cluster. A node is three processes: a primary, and replicas of two
                   other nodes. They have `appendfsync always`, and WAITAOF follows each write
         mix       the mix of application.py at the primary, always with 50 connections

Each caller waits for its reply. A larger cluster serves more of them, so --callers counts for each node. The callers
of a shard share its log entries and fsyncs, so the cost of a write depends on their number: `--per leader` keeps that
about constant, and `--per cluster` the sum. "jit" is the compilers' share of the CPU time: raise --warm if it is high.
Needs gcc, valkey-server and Linux.
"""
import argparse, itertools, json, os, resource, signal, socket, subprocess, sys, tempfile, time

from application import Client, result_of
from client import Callers, class_path
from cluster import ROOT, Node, get, ready, wait
from loads import java
from systems import await_ports, end
from write_cost import tasks

CLIENTS = ("sentinel", "cluster", "java", "valkey", "mix")
COPIES, SLOTS, MAX_NODES, TURN_SECONDS = 3, 16384, 16, 2
EVEN_TURNS, UNEVEN_TURNS, MAX_TURNS = 3, 20, 200  # a new leader measures its load for 30 s before its shard moves
SHORT_DELAYS = ("memdi.resharding.grow-after=4s", "memdi.resharding.drop-after=2s", "memdi.placement.report-interval=2s")
STARTED = time.monotonic()


def say(text):
    print("%3.0f s  %s" % (time.monotonic() - STARTED, text), flush=True)


def ask(port, command):
    def read(reply):
        line = reply.readline().decode().strip()
        if line[:1] in ("", "-"):
            raise ValueError("%s: %s" % (command, line))
        if line[0] == "*":
            return [read(reply) for _ in range(int(line[1:]))]
        return reply.read(int(line[1:]) + 2)[:-2].decode() if line[0] == "$" else line[1:]
    with socket.create_connection(("127.0.0.1", port), 60) as connection, connection.makefile("rb") as reply:
        connection.sendall(command.encode() + b"\r\n")
        return read(reply)


class GrowingMemdi:
    name = "memdi"

    def __init__(self, folder, port, more):
        self.folder, self.nodes, self.port, self.resp, self.bus = folder, [], port, port + MAX_NODES, port + 2 * MAX_NODES
        self.more = [word for setting in SHORT_DELAYS for word in ("--set", setting)] + more

    def add(self, count):
        for i in range(len(self.nodes), count):
            own = os.path.join(self.folder, "memdi-%d" % i)
            self.nodes.append(Node(i, self.port, self.bus, own + ".log",
                                   ["--data", own, "--resp", "127.0.0.1:%d" % (self.resp + i), *self.more]))

    def settle(self, load):
        """Runs the load, since small shards move only under one, until each node has a replica and nothing moves."""
        last, turns = None, 0
        for _ in range(MAX_TURNS):
            layout = self.layout()
            last, turns = layout, turns + 1 if layout == last else 0
            if not turns:
                say("%2d nodes, shards %s" % (len(self.nodes), " ".join(",".join(map(str, nodes)) for nodes in layout)))
            held = [sum(i in nodes for nodes in layout) for i in range(len(self.nodes))]
            is_whole = min(held) > 0 and all(len(nodes) == COPIES for nodes in layout)
            if is_whole and turns >= (EVEN_TURNS if max(held) - min(held) < 2 else UNEVEN_TURNS):
                return
            load()
        sys.exit("the replicas have not come to rest on all nodes")

    def layout(self):
        """The nodes of each shard, with the leader first."""
        names = [node.name for node in self.nodes]
        shards = json.loads(get(self.nodes[0].http, "/cluster", 60)[1])["shards"]
        return [sorted((names.index(peer["node"]) for peer in shard["replicas"]), key=lambda n: (names[n] != shard["leader"]["node"], n))
                for shard in shards if shard["keyspace"] == "default" and shard["leader"]]

    def leaders(self):
        return len({nodes[0] for nodes in self.layout()})

    def primary(self):
        return int(ask(self.resp, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")[1])

    def processes(self):
        return [node.process for node in self.nodes]

    def machines(self):
        return [[process] for process in self.processes()]


class ValkeyCluster:
    """Process i runs on node i % count. The first `count` are primaries, and the others replicate later nodes."""
    name = "valkey"

    def __init__(self, folder, port, count):
        self.count, self.resp, self.running = count, port, []
        self.ports = range(port, port + COPIES * count)
        for own in self.ports:
            directory = os.path.join(folder, "valkey-%d-%d" % (count, own))
            os.makedirs(directory)
            self.running.append(subprocess.Popen(
                ["valkey-server", "--bind", "127.0.0.1", "--port", str(own), "--dir", directory, "--logfile", "log",
                 "--cluster-enabled", "yes", "--cluster-port", str(own + 10000), "--repl-diskless-sync-delay", "0",
                 "--appendonly", "yes", "--appendfsync", "always", "--save", ""]))

    def form(self):
        await_ports(self, self.ports)
        for i in range(self.count):
            ask(self.resp + i, "CLUSTER ADDSLOTSRANGE %d %d" % (SLOTS * i // self.count, SLOTS * (i + 1) // self.count - 1))
        for i, port in enumerate(self.ports):
            for other in self.ports[:i]:
                ask(port, "CLUSTER MEET 127.0.0.1 %d %d" % (other, other + 10000))
        for i, port in list(enumerate(self.ports))[self.count:]:
            primary = ask(self.resp + (i + i // self.count) % self.count, "CLUSTER MYID")
            wait("a Valkey replica", lambda: ask(port, "CLUSTER REPLICATE " + primary))
        wait("Valkey Cluster", lambda: all(
            "cluster_state:ok" in ask(port, "CLUSTER INFO") and ask(port, "INFO replication").count("state=online") == COPIES - 1
            for port in self.ports[:self.count]))

    def leaders(self):
        return self.count

    def processes(self):
        return self.running

    def machines(self):
        return [self.running[i::self.count] for i in range(self.count)]


def threads(system):
    """For each node: the name and the CPU time of its threads."""
    return [{task: thread[:2] for process in machine for task, thread in tasks(process.pid).items()}
            for machine in system.machines()]


def cost(system, load):
    """Threads that end meanwhile are missing. These are idle ones of pools, and compilers."""
    before, row = threads(system), load()
    nodes, compilers = [], 0
    for earlier, later in zip(before, threads(system)):
        spent = [("Compiler" in name, micros - earlier.get(task, (name, 0))[1]) for task, (name, micros) in later.items()]
        nodes.append(sum(micros for compiles, micros in spent if not compiles))
        compilers += sum(micros for compiles, micros in spent if compiles)
    if row.get("errors"):
        sys.exit("%s answered with %s" % (system.name, row["first_error"]))
    return {"busiest_us": round(max(nodes) / row["requests"], 2), "all_us": round(sum(nodes) / row["requests"], 1),
            "each_us": [round(micros / row["requests"], 1) for micros in nodes], "per_second": row["per_second"],
            "jit": round(compilers / (compilers + sum(nodes)), 2), "redirects": row.get("redirects", 0)}


def works_of(clients):
    return [(client, work) for client in clients for work in (["mix"] if client == "mix" else ["setex", "get"])]


class Loads:
    def __init__(self, folder, args):
        self.client, self.args, self.java = Client(folder, args.keys), args, None

    def prepare(self, system, client, work, seconds):
        """Returns the load, which has yet to start."""
        callers = self.args.callers * {"node": len(system.machines()), "leader": system.leaders(), "cluster": 1}[self.args.per]
        if client == "java":
            if not self.java:  # it stays while the cluster grows, so it has to find the new leaders
                self.java = Callers("memdi", system.resp, "virtual", java(), class_path())
                self.java.answer()
            return lambda: self.java.run(work[:3], callers, seconds, "java:")
        options = [] if client == "mix" else ["-c", callers] + ["-m"] * (client != "sentinel")
        port = system.resp if "-m" in options else system.primary()
        waitaof = client == "valkey" and work != "fill"
        return lambda: result_of(self.client.start(work, 0, seconds, [port], waitaof, options))

    def measure(self, system, clients):
        """The works take turns. Each figure is that of the round with the median time of the busiest node."""
        works, turn = works_of(clients), self.args.seconds
        rounds = [[cost(system, self.prepare(system, client, work, turn)) for client, work in works]
                  for _ in range(self.args.rounds)]
        return {"%s, %s" % work: sorted(rows, key=lambda row: row["busiest_us"])[(len(rows) - 1) // 2]
                for work, rows in zip(works, zip(*rounds))}


def record(found, count, rows):
    for work, row in rows.items():
        sizes = found.setdefault(work, {})
        sizes[count] = row
        first = next(iter(sizes.values()))
        say("%2d nodes, %-16s busiest %6.2f us (%.2f), all %6.1f us (%.2f), %6d/s, jit %.2f, each %s" % (
            count, work + ":", row["busiest_us"], row["busiest_us"] / first["busiest_us"], row["all_us"],
            row["all_us"] / first["all_us"], row["per_second"], row["jit"], row["each_us"]))


def of_memdi(folder, loads, clients, found, args):
    redirects = ["--set", "memdi.node.resp.redirect=on"] * ("cluster" in clients)
    memdi = GrowingMemdi(tempfile.mkdtemp(dir=folder), args.base_port, redirects + args.more)
    works = itertools.cycle(works_of(clients))
    try:
        for count in args.nodes:
            memdi.add(count)
            wait("%d nodes" % count, lambda: ready(memdi.nodes) and memdi.primary(), 300)
            if count == args.nodes[0]:
                loads.prepare(memdi, "sentinel" if {"sentinel", "mix"} & set(clients) else "cluster", "fill", 0)()
            turns = []

            def load():
                turns.append(loads.prepare(memdi, *next(works), TURN_SECONDS)())
            memdi.settle(load)
            while len(turns) * TURN_SECONDS < args.warm:
                load()
            layout = found.setdefault("layouts", {})[count] = memdi.layout()
            record(found, count, loads.measure(memdi, clients))
            if memdi.layout() != layout:
                say("a replica or a leader has moved during these measurements")
    finally:
        if loads.java:
            loads.java.process.kill()
        end(memdi)


def of_valkey(folder, loads, found, args):
    for count in args.nodes:
        valkey = ValkeyCluster(folder, args.base_port + 3 * MAX_NODES, count)
        try:
            valkey.form()
            loads.prepare(valkey, "valkey", "fill", 0)()
            record(found, count, loads.measure(valkey, ["valkey"]))
        finally:
            end(valkey)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--nodes", default="3,6,9", type=lambda text: sorted(map(int, text.split(","))))
    parser.add_argument("--clients", default="sentinel,cluster,java,valkey", type=lambda text: text.split(","))
    parser.add_argument("--callers", type=int, default=50)
    parser.add_argument("--per", choices=("node", "leader", "cluster"), default="node")
    parser.add_argument("--keys", type=int, default=50_000)
    parser.add_argument("--warm", type=int, default=80, help="the least seconds of load at each size before it is measured")
    parser.add_argument("--seconds", type=int, default=2, help="of one measurement")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--base-port", type=int, default=4301, help="96 ports from there on, and the same plus 10,000")
    parser.add_argument("--out", help="a file for the result")
    parser.add_argument("more", nargs="*", help="options of memdi node")
    args = parser.parse_args()
    if set(args.clients) - set(CLIENTS) or args.nodes[0] < COPIES or args.nodes[-1] > MAX_NODES:
        parser.error("the clients are %s, and the nodes from %d to %d" % (", ".join(CLIENTS), COPIES, MAX_NODES))
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(143))  # ends the nodes, too
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    found = {"how": "%s, %s; %d cores" % (time.strftime("%Y-%m-%d"), " ".join(["bench/scaling.py"] + sys.argv[1:]), os.cpu_count())}
    with tempfile.TemporaryDirectory(prefix="scaling-", dir=os.path.join(ROOT, "target")) as folder:
        loads, plain = Loads(folder, args), [client for client in args.clients if client not in ("cluster", "valkey")]
        try:
            for ours in filter(None, (plain, ["cluster"] * ("cluster" in args.clients))):
                of_memdi(folder, loads, ours, found, args)
            if "valkey" in args.clients:
                of_valkey(folder, loads, found, args)
        finally:
            if args.out:
                with open(args.out, "w") as file:
                    print(json.dumps(found, indent=1), file=file)


if __name__ == "__main__":
    main()
