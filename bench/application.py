#!/usr/bin/env python3
"""What an application sends, on memdi with default settings and on Valkey with the same durability.

    bench/application.py [--only PART[,PART...]] [--other FOLDER] [--out bench/results/application-DATE.json]

The mix has 55 % GET, 10 % MGET of ten keys, 15 % SET ... EX, 10 % a rate limiter's script, and 10 % transactions as
sessions and queues send them. There are 50 connections, and a million keys with values of 200 bytes. Valkey has two
replicas and `appendfsync always`, and WAITAOF follows each write. So both have a write on two disks.

parts: cluster   three nodes: the first 20 s, each work at the primary, a fixed rate, the mix at another node, BullMQ
       restarts  the same nodes at a third of their rate: a rolling restart, and kill -9 of the primary
       shards    the mix on three nodes with eight shards

--other FOLDER also compares the mix with that of another build.

The systems take turns, since the speed of a shared machine drifts. Each figure is that of the round with the median ratio.
A turn begins when both systems are idle, since one's snapshot or collection would otherwise slow the other.
It takes about 25 minutes on two cores. Needs gcc, valkey-server, Node.js and npm, and Linux.
"""
import argparse, json, os, signal, subprocess, tempfile, time

from cluster import EIGHT_SHARDS, ROOT, get, wait, whole
from loads import HERE, median_round
from systems import Memdi, Valkey, end

WORKS = ("mix", "get", "mget", "setex", "limiter", "session", "enqueue")
FIXED_RATE = 3000
GOOD_P99_MS = 100
TURN_SECONDS = 5
FIXED_RATE_SECONDS = 20  # long enough for a collection of the whole heap
BULLMQ_ROUNDS = 9  # its turns are short, and one stall halves a rate
IDLE_CORES = 0.1


class Client:
    """bench/application.c."""

    def __init__(self, folder, keys):
        self.program, self.keys = os.path.join(folder, "application"), keys
        subprocess.run(["gcc", "-O2", "-o", self.program, os.path.join(HERE, "application.c")], check=True)

    def start(self, work, rate, seconds, ports, waitaof=False, options=()):
        words = [*options, work, rate, seconds, self.keys, int(waitaof), *ports]
        return subprocess.Popen([self.program, *map(str, words)], stdout=subprocess.PIPE, text=True)

    def run(self, system, work, seconds, rate=0, port=None):
        waitaof = isinstance(system, Valkey) and len(system.ports) > 1
        port, cpu, began = port or primary_port(system), cpu_seconds(system), time.monotonic()
        row = result_of(self.start(work, rate, seconds, [port], waitaof))
        cores = round((cpu_seconds(system) - cpu) / (time.monotonic() - began), 2)
        if row["errors"]:
            raise SystemExit("%s answered %s with %s" % (system.name, work, row["first_error"]))
        return {"per_second": row["per_second"], "p99_ms": row["p99_ms"], "cores": cores,
                "resident_mib": resident_mib(system)}

    def prepare(self, system, warm_seconds):
        print("filling and warming %s" % system.name, flush=True)
        self.run(system, "fill", 0)
        self.run(system, "mix", 3 if isinstance(system, Valkey) else warm_seconds)


def result_of(process):
    output, _ = process.communicate()
    if process.returncode:
        raise SystemExit("bench/application.c has failed")
    return json.loads(output)


def primary(memdi):
    name = json.loads(get(memdi.port, "/cluster")[1])["primary"]
    return next(number for number, node in enumerate(memdi.nodes) if node.name == name)


def primary_port(system):
    return system.resp + (primary(system) if isinstance(system, Memdi) else 0)


def resident_mib(system):
    """Of its largest process."""
    def of(process):
        with open("/proc/%d/statm" % process.pid) as file:
            return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") >> 20
    return max(map(of, system.processes()))


def cpu_seconds(system):
    """Of all its processes and their ended children, with the JIT compilers and the collector."""
    def ticks(process):
        with open("/proc/%d/stat" % process.pid) as file:
            return sum(map(int, file.read().rsplit(")", 1)[1].split()[11:15]))
    return sum(map(ticks, system.processes())) / os.sysconf("SC_CLK_TCK")


def await_idle(systems):
    """Gives up after half a minute, since some work never ends, such as the expiry of many keys."""
    for _ in range(60):
        before = sum(map(cpu_seconds, systems))
        time.sleep(0.5)
        if sum(map(cpu_seconds, systems)) - before < 0.5 * IDLE_CORES:
            return


def summary(name, ours, theirs):
    found = {"memdi": {}, "valkey": {}, "ratios": {}, "ranges": {}}
    for key in ours[0]:
        pairs = [(a[key], b[key]) for a, b in zip(ours, theirs)]
        found["memdi"][key], found["valkey"][key] = a, b = median_round(pairs)
        found["ratios"][key] = round(a / b, 2)
        found["ranges"][key] = [round(extreme(a / b for a, b in pairs), 2) for extreme in (min, max)]
    print("%s: %s" % (name, found), flush=True)
    return {name: dict(found, rounds={"memdi": ours, "valkey": theirs})}


def compare(name, memdi, valkey, rounds, measure):
    """A first round does not count, since the JVM may meet new code."""
    def turn(system):
        await_idle([memdi, valkey])
        return measure(system)
    measure(memdi)
    rows = [(turn(memdi), turn(valkey)) for _ in range(rounds)]
    return summary(name, *zip(*rows))


def bullmq(system, warm_seconds=1):
    """Valkey does not wait for its replicas here, since BullMQ sends no WAITAOF."""
    words = [os.path.join(HERE, "bullmq.mjs"), primary_port(system), 50, 3, warm_seconds]
    output = subprocess.run(list(map(str, words)), stdout=subprocess.PIPE, text=True, check=True).stdout
    return {"per_second": int(output.split()[0])}


def cluster(client, memdi, valkey, first_seconds, args):
    found = summary("first 20 s", [first_seconds[memdi]], [first_seconds[valkey]])
    found |= compare("fixed rate", memdi, valkey, args.rounds,
                     lambda it: client.run(it, "mix", FIXED_RATE_SECONDS, FIXED_RATE))
    for work in WORKS:
        found |= compare(work, memdi, valkey, args.rounds, lambda it: client.run(it, work, TURN_SECONDS))
    other = {memdi: memdi.resp + (primary(memdi) + 1) % 3, valkey: valkey.resp}
    client.run(memdi, "mix", args.warm / 3, port=other[memdi])
    found |= compare("mix at another node", memdi, valkey, args.rounds,
                     lambda it: client.run(it, "mix", TURN_SECONDS, port=other[it]))
    bullmq(memdi, args.warm / 2)
    return found | compare("BullMQ", memdi, valkey, BULLMQ_ROUNDS, bullmq)


def restarts(client, memdi):
    """Each step has a client of its own. It gives the seconds until the p99 stays good, or None if it never does."""
    rate, found = client.run(memdi, "mix", 5)["per_second"] // 3, []

    def step(name, number, stop, seconds):
        node = memdi.nodes[number]
        name += " of the primary" if number == primary(memdi) else " of another node"
        load = client.start("mix", rate, seconds, [memdi.resp + i for i in range(3)])
        time.sleep(1)
        node.process.send_signal(stop)
        node.process.wait()
        if stop == signal.SIGTERM:
            node.start()
        row = result_of(load)
        p99s = [row["p99_ms_by_second"].get(str(second)) for second in range(1, seconds - 1)]
        good_from = max([at + 1 for at, p99 in enumerate(p99s) if p99 is None or p99 >= GOOD_P99_MS], default=0)
        found.append({"step": name, "good_after_s": good_from if good_from < len(p99s) else None,
                      "errors": row["errors"], "first_error": row["first_error"], "p99_ms_by_second": p99s})
        print(found[-1], flush=True)
        if stop == signal.SIGTERM:
            wait("the restarted node", lambda: whole(memdi.nodes), 600)

    last = primary(memdi)
    for number in ((last + 1) % 3, (last + 2) % 3, last):
        step("restart", number, signal.SIGTERM, 45)
    step("kill", primary(memdi), signal.SIGKILL, 30)
    return {"restarts": {"per_second": rate, "steps": found}}


def started(system, running):
    running.append(system)
    system.await_ready()
    return system


def of_three_nodes(folder, parts, running, args):
    client, found, first_seconds = Client(folder, args.keys), {}, {}

    def prepared(system):
        time.sleep(5)
        first_seconds[system] = client.run(system, "mix", 20, FIXED_RATE)
        client.prepare(system, args.warm)
        return system

    valkey = prepared(started(Valkey(folder, replicas=2), running)) if parts - {"restarts"} else None
    if parts & {"cluster", "restarts"}:
        memdi = prepared(started(Memdi(folder, ["--warm-up", args.node_warm_up] * bool(args.node_warm_up)), running))
        found |= cluster(client, memdi, valkey, first_seconds, args) if "cluster" in parts else {}
        if args.other:
            other = started(Memdi(folder, number=2, root=os.path.abspath(args.other)), running)
            client.prepare(other, args.warm)
            found |= compare("mix, to the other build in place of Valkey", memdi, other, 2 * args.rounds - 1,
                             lambda it: client.run(it, "mix", TURN_SECONDS))
            end(other)
        found |= restarts(client, memdi) if "restarts" in parts else {}
        end(memdi)
    if "shards" in parts:
        memdi = started(Memdi(folder, EIGHT_SHARDS, number=1), running)
        client.prepare(memdi, args.warm)
        found |= compare("mix with eight shards", memdi, valkey, args.rounds,
                         lambda it: client.run(it, "mix", TURN_SECONDS))
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="cluster,restarts,shards")
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm", type=int, default=90, help="the seconds of load after the keys are set")
    parser.add_argument("--node-warm-up", help="for cluster and restarts: the nodes' --warm-up, such as 10s")
    parser.add_argument("--other", metavar="FOLDER", help="for cluster and restarts: another build")
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    parts = set(args.only.split(","))
    if parts - {"cluster", "restarts", "shards"}:
        parser.error("the parts are cluster, restarts and shards")
    target = os.path.join(ROOT, "target")
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    subprocess.run([os.path.join(ROOT, "src", "packaging", "start-cache"), target], check=True)
    commit = subprocess.run(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, stdout=subprocess.PIPE, text=True).stdout
    found = {"how": "%s, commit %s; --keys %d --rounds %d --warm %d; %d cores" % (
        time.strftime("%Y-%m-%d"), commit.strip(), args.keys, args.rounds, args.warm, os.cpu_count())}
    running = []
    with tempfile.TemporaryDirectory(prefix="application-", dir=target) as folder:
        try:
            found |= of_three_nodes(folder, parts, running, args)
        finally:
            for system in running:
                end(system)
    if args.out:
        with open(args.out, "w") as file:
            print(json.dumps(found, indent=1), file=file)


if __name__ == "__main__":
    main()
