#!/usr/bin/env python3
"""How wide memdi's speed is: the server's CPU time for about 100 kinds of work, as a ratio to Valkey's.

    bench/wide.py [--only NAME,...] [--out FILE] [--other FOLDER] [--rounds 5] [--turn 0.2] [--port 21600] [--list]

It needs a built checkout, Linux, cc and valkey-server, and takes under ten minutes on a quiet machine.
--only takes cases, families and patterns such as 'z*'. --other adds a second build, for a comparison.

One node of memdi with default options, in memory, runs beside one Valkey without persistence. Both get the same
requests, in alternating turns. Small commands come in pipelines of 100 on one connection, so that system calls don't
hide them. CPU time is that of all threads but the JIT compilers, until the server is at rest again. So it includes the
collector, and Valkey's freeing in the background. All cases are warmed first, until the compilers have little to do.
A row shows the round with the median ratio. Above 1, memdi is slower.

A few cases have a far better algorithm in memdi, and would hide many slow ones in a mean. So the summary also has the
mean of the gaps, in which a ratio below 1 counts as 1.

A run with --only has less data and fewer types at each call site, so it tends to flatter memdi. The exit code is 1 if
a reply is an error, or if the servers' replies differ in their numbers of strings, integers, zeros, nulls or arrays,
or by over a quarter in their bytes.
"""
import argparse, ctypes, fnmatch, hashlib, json, os, re, signal, socket, statistics, subprocess, sys, tempfile, time

from cluster import ROOT
from wide_cases import FAMILIES, FIXTURES, PARTS, SCRIPTS, WORDS, encode

HERE = os.path.dirname(os.path.abspath(__file__))


# ---- The servers

class Fault(Exception):
    pass


class Server:
    def __init__(self, name, pid, port, library):
        self.name, self.pid, self.port, self.library = name, pid, port, library
        self.counts = (ctypes.c_long * len(PARTS))()
        self.head, self.error = ((ctypes.c_char * 256).in_dll(library, symbol) for symbol in ("head", "error"))
        self.compiled, self.filled = {}, set()
        until = time.monotonic() + 600
        while True:
            try:
                self.link = self.connect()
                self.exchange(self.link, encode(["SET", "ready", "1"]), 1)
                return
            except (OSError, Fault) as failure:
                if time.monotonic() > until or self.state(pid)[1] in "ZX":
                    sys.exit("%s has not started: %s" % (name, failure))
                time.sleep(0.2)

    def connect(self):
        link = socket.create_connection(("127.0.0.1", self.port))
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return link

    def exchange(self, link, request, replies):
        if self.library.exchange(link.fileno(), request, len(request), replies, self.counts):
            raise OSError("the connection to %s has failed" % self.name)
        if self.counts[1]:
            self.counts[1] = 0
            raise Fault("%s answers %s" % (self.name, self.error.value.decode(errors="replace").strip()))

    def fetch(self, words):
        with self.connect() as link, link.makefile("rb") as stream:
            link.sendall(encode(words))
            return stream.read(int(stream.readline()[1:]))

    def state(self, thread):
        """The name of a thread, and its letter of ps."""
        try:
            with open("/proc/%d/task/%s/stat" % (self.pid, thread)) as file:
                name, _, rest = file.read().partition("(")[2].rpartition(") ")
            return name, rest[0]
        except OSError:
            return "", "X"

    def rest(self, with_compilers=False):
        """Waits until no thread runs, for at most two seconds. Returns the CPU seconds of the rest, and of compilers."""
        until, pause = time.monotonic() + 2, 0.002
        while True:
            threads = {thread: self.state(thread) for thread in os.listdir("/proc/%d/task" % self.pid)}
            compilers = [thread for thread, (name, _) in threads.items() if name[2:].startswith(" Compiler")]
            if time.monotonic() > until or not any(state == "R" and (with_compilers or thread not in compilers)
                                                   for thread, (_, state) in threads.items()):
                break
            time.sleep(pause)
            pause = min(2 * pause, 0.1)
        for thread in compilers:
            try:
                with open("/proc/%d/task/%s/schedstat" % (self.pid, thread)) as file:
                    self.compiled[thread] = int(file.read().split()[0]) / 1e9
            except OSError:
                pass  # it has ended, and was idle before
        compiling = sum(self.compiled.values())
        return time.clock_gettime(~self.pid << 3 | 2) - compiling, compiling  # as clock_getcpuclockid


def client_library(folder):
    path = os.path.join(folder, "wide.so")
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-Wl,-Bsymbolic", "-o", path, os.path.join(HERE, "wide.c")], check=True)
    library = ctypes.CDLL(path)
    library.exchange.argtypes = [ctypes.c_int, ctypes.c_char_p, ctypes.c_long, ctypes.c_long, ctypes.c_void_p]
    return library


def start_memdi(root, port, folder):
    """Takes three ports."""
    resp, http, cluster = ("127.0.0.1:%d" % (port + n) for n in range(3))
    with open(os.path.join(folder, "memdi-%d.log" % port), "w") as log:
        return subprocess.Popen([os.path.join(os.path.abspath(root), "memdi"), "node", "--name", "one", "--resp", resp,
                                 "--http", http, "--cluster", cluster, "--seeds", cluster,
                                 "--durability", "memory", "--set", "memdi.cluster.expect=1", "--set", "memdi.cluster.replicas=1"],
                                cwd=folder, stdout=log, stderr=log)


def start_valkey(port, folder):
    return subprocess.Popen(["valkey-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "",
                             "--appendonly", "no"], cwd=folder, stdout=subprocess.DEVNULL)


# ---- The measurement

def fill(servers, cases):
    for name, text in SCRIPTS.items():
        WORDS[name] = hashlib.sha1(text.encode()).hexdigest()
        for server in servers:
            server.exchange(server.link, encode(["SCRIPT", "LOAD", text]), 1)
    for name in FIXTURES:
        lacking = [server for server in servers if name not in server.filled]
        if not lacking or not any(name in case.needs for case in cases):
            continue
        requests, size = [], 0
        for words in (*FIXTURES[name](name), None):
            if words:
                requests.append(encode(words))
                size += len(requests[-1])
            if requests and (not words or size > 100000):
                for server in lacking:
                    server.exchange(server.link, b"".join(requests), len(requests))
                requests, size = [], 0
        for server in lacking:
            server.filled.add(name)
    for case in cases:
        case.prepare(servers)


def turn(case, server):
    """Returns the CPU seconds of the server, those of its compilers, and the counts of its replies."""
    links = case.open(server)
    used = compiling = 0
    server.counts[:] = [0] * len(PARTS)
    numbers = range(case.position, case.position + case.repeats)
    for some in ([number] for number in numbers) if case.before else [numbers]:
        if case.before:
            server.exchange(server.link, *case.pipeline(case.before, 0))
        begun = server.rest()
        for number in some:
            case.run(server, links, number)
        ended = server.rest()
        used, compiling = used + ended[0] - begun[0], compiling + ended[1] - begun[1]
    for link in links:
        if link is not server.link:
            link.close()
    return used, compiling, dict(zip(PARTS, server.counts))


def play(case, servers, seconds, backwards=False):
    """Gives each server a turn, and sizes the next turns so that the slowest takes `seconds` of CPU time."""
    turns = {server.name: turn(case, server) for server in (servers[::-1] if backwards else servers)}
    expected = turns["valkey"][2]
    for name, (_, _, counts) in turns.items():
        for part in PARTS:
            if part not in case.loose and abs(counts[part] - expected[part]) > (expected[part] / 4 if part == "bytes" else 0):
                raise Fault("%s has answered with %d %s, and valkey with %d" % (name, counts[part], part, expected[part]))
    operations, slowest = case.repeats * case.depth, max(used for used, _, _ in turns.values())
    case.position += case.repeats
    case.repeats = max(1, min(2 if case.before else 8 * case.repeats, round(case.repeats * seconds / max(slowest, 1e-4))))
    return {"operations": operations, "compiler_ms": round(1000 * max(each[1] for each in turns.values()), 1),
            **{name + "_us": round(1e6 * used / operations, 4) for name, (used, _, _) in turns.items()}}


def warm(case, servers, seconds, least, most):
    """Plays until a full turn has left the compilers with little work. Waiting for them makes that independent of load."""
    for number in range(1, most + 1):
        before, repeats = sum(server.rest()[1] for server in servers), case.repeats
        play(case, servers, seconds)
        compiling = sum(server.rest(True)[1] for server in servers) - before
        if number >= least and compiling < seconds / 8 and case.repeats < 2 * repeats:
            return


def drill(case, servers):
    if case.drill:
        case.repeats = case.drill // case.depth
        play(case, servers, 0)


def measure(servers, cases, rounds, seconds, warm_ups=((6, 12), (1, 4))):
    faults = {}

    def each(what, action):
        begun = time.monotonic()
        for case in cases:
            try:
                if case.name not in faults:
                    action(case)
            except Fault as fault:
                faults[case.name] = str(fault)
        print("%s: %.0f s" % (what, time.monotonic() - begun), file=sys.stderr, flush=True)

    each("drill", lambda case: drill(case, servers))
    for least, most in warm_ups:  # the later cases undo some of the compiled code of earlier ones
        each("warm-up", lambda case: warm(case, servers, seconds / 2, least, most))
    for case in cases:
        case.repeats *= 1 if case.before else 2 * case.longer
    for number in range(rounds):
        each("round %d" % (number + 1), lambda case: case.rounds.append(
            play(case, servers, seconds * case.longer, number % 2)))
    return faults


def summary(ratios):
    return {"cases": len(ratios), "geometric_mean": round(statistics.geometric_mean(ratios), 2),
            "mean_of_gaps": round(statistics.geometric_mean([max(1, ratio) for ratio in ratios]), 2),
            "median": round(statistics.median(ratios), 2), "worst": round(max(ratios), 2),
            "above_2": sum(ratio > 2 for ratio in ratios), "above_4": sum(ratio > 4 for ratio in ratios)}


def report(families, faults):
    rows = {}
    print("%-26s %11s %11s %7s  %s" % ("CPU time of an operation", "memdi, us", "Valkey, us", "ratio", "range"))
    for family, cases in families.items():
        for case in (case for case in cases if case.rounds and case.name not in faults):
            ordered = sorted(case.rounds, key=lambda each: each["memdi_us"] / each["valkey_us"])
            low, ratio, high = (ordered[n]["memdi_us"] / ordered[n]["valkey_us"] for n in (0, len(ordered) // 2, -1))
            middle = ordered[len(ordered) // 2]
            row = rows[case.name] = {"family": family, "ratio": float("%.3g" % ratio), "memdi_us": middle["memdi_us"],
                                     "valkey_us": middle["valkey_us"], "depth": case.depth, "rounds": case.rounds}
            if "other_us" in middle:
                row["to_other"] = round(statistics.median(each["memdi_us"] / each["other_us"] for each in ordered), 2)
            print("%-26s %11.2f %11.2f %7.2f  %.2f-%.2f%s" % (
                case.name, row["memdi_us"], row["valkey_us"], ratio, low, high,
                "; %.2f of the other build" % row["to_other"] if "to_other" in row else ""))
    groups = {family: [row["ratio"] for row in rows.values() if family in (row["family"], "all")]
              for family in (*families, "all")}
    means = {family: summary(ratios) for family, ratios in groups.items() if ratios}
    print("\n%-26s %6s %9s %8s %7s %7s %8s %8s" % ("", "cases", "geo. mean", "of gaps", "median", "worst", "above 2", "above 4"))
    for family, mean in means.items():
        print("%-26s %6d %9.2f %8.2f %7.2f %7.2f %8d %8d" % (family, *mean.values()))
    rounds = [each for row in rows.values() for each in row["rounds"]]
    compiling = sum(1000 * each["compiler_ms"] for each in rounds) / (sum(
        each["operations"] * each["memdi_us"] for each in rounds) or 1)
    print("\nIn the rounds, the compilers added %.0f %% to memdi's time. Over 10 %% means that it was not warm."
          % (100 * compiling))
    return {"compilers": round(compiling, 3), "all": means.pop("all", None), "families": means, "cases": rows, "faults": faults}


def select(families, only):
    patterns = only.split(",")
    names = {case: (case.name, *re.split(", ", family)) for family, cases in families.items() for case in cases}
    for pattern in patterns:
        if not any(fnmatch.filter(each, pattern) for each in names.values()):
            sys.exit("no case or family is named " + pattern)
    return [case for case, each in names.items() if any(fnmatch.filter(each, pattern) for pattern in patterns)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="*", metavar="NAME,...")
    parser.add_argument("--out", metavar="FILE")
    parser.add_argument("--other", metavar="FOLDER", help="another build")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--turn", type=float, default=0.2, help="CPU seconds of the slower server in each turn")
    parser.add_argument("--port", type=int, default=21600, help="the first of seven")
    parser.add_argument("--list", action="store_true", help="print the cases")
    args = parser.parse_args()
    cases = select(FAMILIES, args.only)
    if args.list:
        return print("\n".join("%-26s %s" % (case.name, case.text) for case in cases))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # so that the servers end too
    begun, load, processes = time.monotonic(), os.getloadavg()[0], {}
    with tempfile.TemporaryDirectory(prefix="wide-") as folder:
        library = client_library(folder)
        try:
            processes["memdi", args.port + 1] = start_memdi(ROOT, args.port + 1, folder)
            processes["valkey", args.port] = start_valkey(args.port, folder)
            if args.other:
                processes["other", args.port + 4] = start_memdi(args.other, args.port + 4, folder)
            servers = [Server(name, process.pid, port, library) for (name, port), process in processes.items()]
            fill(servers, cases)
            print("start and data: %.0f s" % (time.monotonic() - begun), file=sys.stderr, flush=True)
            found = report(FAMILIES, measure(servers, cases, args.rounds, args.turn))
        finally:
            for process in processes.values():
                process.kill()
                process.wait()
    if args.out:
        with open(args.out, "w") as out:
            json.dump({"date": time.strftime("%Y-%m-%d"), "seconds": round(time.monotonic() - begun), "cores": os.cpu_count(),
                       "load_before_and_after": [round(load, 1), round(os.getloadavg()[0], 1)], **found}, out, indent=1)
            out.write("\n")
    sys.exit("\n".join("%s: %s" % fault for fault in found["faults"].items()) or None)


if __name__ == "__main__":
    main()
