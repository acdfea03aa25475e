#!/usr/bin/env python3
"""The CPU time of the main operations on each way into a node, as a ratio to the Redis protocol's.

    bench/ways.py [--only REGEX] [--rounds 3] [--turn 0.2] [--warm 4] [--out FILE]

One client sends one request at a time to one node. The first column is the Redis protocol with a keyspace in memory,
in microseconds. The others are ratios to it, from the round with the median ratio. CPU time is that of the node without
its compilers; for an embedded node it includes the caller. RocksDB's log is written without waiting for an fsync.

Each case is first warmed, for 15,000 requests and until the compilers have little to do, or for at most --warm.
JSON and search are compared with the plain command that moves as many bytes. --only matches "ROW, COLUMN".
It needs a built checkout and Linux, and takes about ten minutes.
"""
import argparse, collections, json, os, re, subprocess, tempfile, time

from cluster import ROOT
from loads import java, median_round
from systems import OneMemdi, end
from wide_cases import noise
from write_cost import Costs

KEYSPACES = """pekko.http.server.idle-timeout = 1h  # a connection waits for the turns of all others
memdi.keyspaces = [
  { name = default, durability = memory }
  { name = leaderless, mode = leaderless, durability = memory }
  { name = rocksdb, engine = rocksdb, durability = async }
]
"""
GRPC, KEYS = 4271, 100
DRILL = 15000  # requests, after which the second compiler has seen code that runs once in each
SMALL, MEDIUM, LARGE = (noise(length).decode() for length in (100, 1000, 100000))


def fields(count):
    return " ".join("field%d value-of-%d" % (n, n) for n in range(count))


def document(items):
    """About 100 bytes for each item."""
    return json.dumps({"count": 0, "items": [{"id": n, "price": n + 0.95, "title": SMALL[:62]} for n in range(items)]},
                      separators=(",", ":"))


# Each row has its command, and the writes that it needs first.
OPERATIONS = {
    "GET 100 B": ("GET small:#", "SET small:# " + SMALL),
    "GET 100 kB": ("GET large:#", "SET large:# " + LARGE),
    "SET 100 B": ("SET small:# " + SMALL,),
    "SET 100 kB": ("SET large:# " + LARGE,),
    "MGET 100": ("MGET " + " ".join("small:%d" % n for n in range(KEYS)), "SET small:# " + SMALL),
    "HINCRBY": ("HINCRBY counts:# visits 1",),
    "HSET 1,000": ("HSET written:# " + fields(1000),),
    "HGETALL 10": ("HGETALL few:#", "HSET few:# " + fields(10)),
    "HGETALL 1,000": ("HGETALL many:#", "HSET many:# " + fields(1000)),
}
WAYS = {"HTTP": ("http", "default"), "gRPC": ("grpc", "default"), "Java client": ("java", "default"),
        "embedded": ("embedded", "default"), "leaderless": ("resp", "leaderless"), "RocksDB": ("resp", "rocksdb")}
PLAIN = ("resp", "default")

INDEX = "FT.CREATE items ON HASH PREFIX 1 item: SCHEMA shop TAG price NUMERIC title TEXT"
ITEM = "shop all,shop# price # title green,tea,number,#"
# The plain command, and the one that is compared with it.
PAIRS = {
    "JSON.GET 1 kB": (("GET medium:#", "SET medium:# " + MEDIUM), ("JSON.GET doc:#", "JSON.SET doc:# $ " + document(10))),
    "JSON.GET 100 kB": (OPERATIONS["GET 100 kB"], ("JSON.GET big:#", "JSON.SET big:# $ " + document(1000))),
    "JSON.SET 1 kB": (("SET medium:# " + MEDIUM,), ("JSON.SET doc:# $ " + document(10),)),
    "JSON.SET 100 kB": (OPERATIONS["SET 100 kB"], ("JSON.SET big:# $ " + document(1000),)),
    "JSON.NUMINCRBY 100 kB": (OPERATIONS["HINCRBY"],
                              ("JSON.NUMINCRBY big:# $.count 1", "JSON.SET big:# $ " + document(1000))),
    "indexed HINCRBY": (OPERATIONS["HINCRBY"], ("HINCRBY item:# price 1", "HSET item:# " + ITEM)),
    "FT.SEARCH 1": (OPERATIONS["HGETALL 10"], ("FT.SEARCH items @shop:{shop#}", "HSET item:# " + ITEM)),
    "FT.SEARCH 100": (("HGETALL some:#", "HSET some:# " + fields(350)),
                      ("FT.SEARCH items @shop:{all} LIMIT 0 100", "HSET item:# " + ITEM)),
}


class Clients:
    """bench/peers/Ways.java, which stays up. The embedded node runs in it."""

    def __init__(self, node, folder):
        self.node, self.rates, self.sent, self.is_warm = node, {}, collections.Counter(), False
        settings = ["cluster.expect=1", "cluster.replicas=1", "cluster.host=127.0.0.1", "cluster.port=26691",
                    "node.http.enabled=off", "log.level=WARN"]
        self.process = subprocess.Popen(
            [java(), "@" + os.path.join(ROOT, "conf", "jvm.options"), "-Dlogback.configurationFile=dev/memdi/logback.xml",
             *("-Dmemdi." + setting for setting in settings), "-cp",
             os.pathsep.join(os.path.join(ROOT, "target", path) for path in ("memdi.jar", "lib/*")),
             os.path.join(ROOT, "bench", "peers", "Ways.java")],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1, cwd=folder)

    def send(self, way, command, count):
        port = {"http": self.node.port, "grpc": GRPC}.get(way[0], self.node.resp)
        self.process.stdin.write("%s %d %s %d %d %s\n" % (way[0], port, way[1], KEYS, count, command))
        answer = self.process.stdout.readline()
        if answer != "\n":
            raise SystemExit("%s by %s in %s: %s" % (command[:40], *way, answer or "the client has ended"))

    def turn(self, way, commands, seconds):
        """Returns the microseconds of one request, in a turn of about that much CPU time."""
        if (way, commands) not in self.rates:
            for write in commands[1:]:
                self.send(way, write, KEYS)
        count = max(20, round(seconds * self.rates.get((way, commands), 0)))
        costs = Costs([(self.process if way[0] == "embedded" else self.node.process).pid])
        self.send(way, commands[0], count)
        found, threads = costs.since(count)
        self.rates[way, commands] = 1e6 / found["cpu_us"]
        compiling = sum(thread["cpu_us"] for name, thread in threads.items() if "Compiler" in name)
        self.sent[way, commands] += count
        self.is_warm = compiling < found["cpu_us"] / 5 and self.sent[way, commands] >= DRILL
        return found["cpu_us"]


def comparisons():
    """The row, the column, and the way and commands of both sides."""
    for row, commands in OPERATIONS.items():
        for column, way in WAYS.items():
            yield row, column, (way, commands), (PLAIN, commands)
    for row, (plain, commands) in PAIRS.items():
        yield row, "JSON, search", (PLAIN, commands), (PLAIN, plain)


def measure(clients, chosen, args):
    clients.send(PLAIN, INDEX, 1)
    sides = list(dict.fromkeys(side for _, _, *both in chosen for side in both))
    for side in sides:  # a case that fails does so at once
        clients.turn(*side, 0)
    for number, side in enumerate(sides):
        print("\rwarming up: %d of %d" % (number + 1, len(sides)), end="", flush=True)
        for done in range(round(args.warm / args.turn)):
            clients.turn(*side, args.turn)
            if done >= 2 and clients.is_warm:
                break
    rounds = []
    for number in range(args.rounds):
        print("\nround %d" % (number + 1), end="", flush=True)
        rounds.append({side: clients.turn(*side, args.turn) for side in sides})
    rows = {}
    for row, column, side, plain in chosen:
        used, base = median_round([(found[side], found[plain]) for found in rounds])
        rows.setdefault(row, {"us": round(base, 1)})[column] = round(used / base, 2)
    return rows


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="", metavar="REGEX")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--turn", type=float, default=0.2, help="CPU seconds of each turn")
    parser.add_argument("--warm", type=float, default=4, help="the most CPU seconds that warm a case")
    parser.add_argument("--out", metavar="FILE")
    args = parser.parse_args()
    chosen = [each for each in comparisons() if re.search(args.only, "%s, %s" % each[:2])]
    with tempfile.TemporaryDirectory(prefix="ways-") as folder:
        config = os.path.join(folder, "keyspaces.conf")
        with open(config, "w") as file:
            file.write(KEYSPACES)
        node = OneMemdi(folder, ["--data", os.path.join(folder, "data"), "--config", config,
                                 "--grpc", "127.0.0.1:%d" % GRPC])
        clients = Clients(node, folder)
        try:
            node.await_ready()
            rows = measure(clients, chosen, args)
        finally:
            clients.process.kill()
            end(node)
    columns = list(dict.fromkeys(column for row in rows.values() for column in row))
    print("\n%-22s" % "" + "".join("%13s" % column for column in columns))
    for name, row in rows.items():
        print("%-22s" % name + "".join("%13s" % row.get(column, "") for column in columns))
    if args.out:
        with open(args.out, "w") as out:
            json.dump({"date": time.strftime("%Y-%m-%d"), "rows": rows}, out, indent=1)
            out.write("\n")


if __name__ == "__main__":
    main()
