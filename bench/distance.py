#!/usr/bin/env python3
"""The round trips between nodes that a request takes. On loopback they are free; between zones they are its latency.

    bench/distance.py [--rtt MS] [--json FILE] [-- OPTIONS OF memdi node]

Three nodes on disk run in network namespaces, with a long round trip between them, so that CPU time hardly counts.
The client is near the primary. Each figure is a request's median time divided by the round trip: from one client, and
from 30 at once. A replicated write takes at least 1. It takes two to three minutes. Needs root, gcc and iproute2.
"""
import argparse, json, os, random, shutil, socket, statistics, subprocess, sys, tempfile, threading, time

from cluster import ROOT

parser = argparse.ArgumentParser(usage=__doc__)
parser.add_argument("--rtt", type=float, default=40)
parser.add_argument("--json")
parser.add_argument("node", nargs="*")
parser.add_argument("--client", action="store_true", help=argparse.SUPPRESS)
args = parser.parse_args()
HOSTS = ["10.78.0.1", "10.78.0.2", "10.78.0.3"]
LIMITER = "local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('expire', KEYS[1], 60) end return n"
JOB = "local id = redis.call('incr', KEYS[1]) redis.call('hset', 'job:' .. id, 'data', 'x') return redis.call('lpush', KEYS[2], id)"


def key():
    return f"k{random.randrange(10**6)}"


def twenty(group):
    return [command for _ in range(20) for command in group()]


REQUESTS = {
    "GET": lambda: [["get", key()]],
    "MGET of ten": lambda: [["mget", *(key() for _ in range(10))]],
    "SET EX": lambda: [["set", key(), "v", "ex", 60]],
    "a limiter's script": lambda: [["eval", LIMITER, 1, "l" + key()]],
    "a queue's script": lambda: [["eval", JOB, 2, "queue:id", "queue:waiting"]],
    "a session's MULTI": lambda: [["multi"], ["hset", "s" + key(), "a", 1], ["zadd", "expirations", 1, key()], ["exec"]],
    "DEL of three": lambda: [["del", key(), key(), key()]],
    "pipeline of 3 writes": lambda: [["incr", "n" + key()] for _ in range(3)],
    "pipeline of 50 writes": lambda: [["hset", "h" + key(), "a", 1] for _ in range(50)],
    "20 transactions": lambda: twenty(lambda: [["multi"], ["incr", "n" + key()], ["expire", key(), 60], ["exec"]]),
    "20 of SET, PUBLISH": lambda: twenty(lambda: [["set", key(), "v"], ["publish", "news", 1]]),
    "20 of script, PUBLISH": lambda: twenty(lambda: [["eval", LIMITER, 1, "l" + key()], ["publish", "news", 1]]),
    "20 of SELECT, SET": lambda: twenty(lambda: [["select", 0], ["set", key(), "v"]]),
    "20 of SET, WAIT 1": lambda: twenty(lambda: [["set", key(), "v"], ["wait", 1, 0]]),
    "pipeline of 1,000 writes": lambda: [["set", key(), "v", "ex", 60] for _ in range(1000)],
}


class Redis:
    def __init__(self, host):
        self.socket = socket.create_connection((host, 6379), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.replies = self.socket.makefile("rb")

    def __call__(self, commands):
        self.socket.sendall("".join(f"*{len(c)}\r\n" + "".join(f"${len(str(w))}\r\n{w}\r\n" for w in c) for c in commands).encode())
        return [self.reply() for _ in commands]

    def reply(self):
        line = self.replies.readline()
        kind, rest = line[:1], line[1:-2]
        if kind in (b"-", b""):
            raise OSError(rest.decode())
        if kind == b"$" and int(rest) >= 0:
            return self.replies.read(int(rest) + 2)[:-2].decode()
        return [self.reply() for _ in range(int(rest))] if kind == b"*" else rest


def primary():
    for _ in range(400):
        try:
            Redis(HOSTS[0])([["set", "a", 1]])
            time.sleep(15)  # the leaders gather
            return Redis(HOSTS[0])([["sentinel", "get-master-addr-by-name", "mymaster"]])[0][0]
        except OSError:
            time.sleep(1)
    sys.exit("never ready")


def round_trips(host, request, clients, repeats):
    times = []

    def client():
        ask = Redis(host)
        for _ in range(repeats):
            commands = request()
            time.sleep(random.random() * args.rtt / 1000)
            begun = time.monotonic()
            ask(commands)
            times.append(time.monotonic() - begun)

    threads = [threading.Thread(target=client) for _ in range(clients)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if len(times) < clients * repeats:
        sys.exit("a request failed")
    return round(statistics.median(times) * 1000 / args.rtt, 1)


def measure():
    host, found = primary(), {}
    subscriber = Redis(next(other for other in HOSTS if other != host))
    subscriber([["subscribe", "news"]])
    subscriber.socket.settimeout(None)
    threading.Thread(target=lambda: all(iter(lambda: subscriber.socket.recv(1 << 16), b"")), daemon=True).start()
    for name, request in REQUESTS.items():
        is_long = "1,000" in name or name.startswith("20 ")
        # The JVM compiles a method after hundreds of calls. Before that, CPU time hides the round trips.
        round_trips(host, request, *((4, 15) if is_long else (30, 100)))
        found[name] = [round_trips(host, request, 1, 15)]
        if not is_long:
            found[name].append(round_trips(host, request, 30, 10))
        print(f"{name:26}", *(f"{n:5}" for n in found[name]), file=sys.stderr, flush=True)
    print(json.dumps(found))


def node(i, folder):
    host, seeds = HOSTS[i], ",".join(f"{seed}:25521" for seed in HOSTS)
    return [os.path.join(ROOT, "memdi"), "node", "--name", f"n{i}", "--http", f"{host}:3001", "--resp", f"{host}:6379",
            "--cluster", f"{host}:25521", "--seeds", seeds, "--data", f"{folder}/{i}", "--durability", "sync",
            "--set=memdi.access.anonymous=admin", *args.node]


def main():
    folder, nodes, name = tempfile.mkdtemp(), [], f"far{os.getpid() % 1000}h"
    subprocess.run(["gcc", "-O2", "-o", folder + "/wire", os.path.join(ROOT, "bench", "distance.c")], check=True)
    wire = subprocess.Popen([folder + "/wire", name, "4", str(int(args.rtt * 500))], stdout=subprocess.PIPE)
    wire.stdout.readline()
    inside = lambda i: ["ip", "netns", "exec", f"{name}{i + 1}"]
    try:
        for i in range(1, 5):
            host = f"{name}{i}"
            subprocess.run(f"ip netns add {host} && ip link set {host} netns {host} && ip -n {host} addr add 10.78.0.{i}/24 dev {host} "
                           f"&& ip -n {host} link set {host} mtu 9000 up && ip -n {host} link set lo up", shell=True, check=True)
        nodes = [subprocess.Popen(inside(i) + node(i, folder), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for i in range(3)]
        results = subprocess.run(inside(3) + [sys.executable, __file__, "--rtt", str(args.rtt), "--client"], stdout=subprocess.PIPE, check=True, text=True).stdout
    finally:
        for process in nodes + [wire]:
            process.kill(), process.wait()
        for i in range(1, 5):
            subprocess.run(["ip", "netns", "del", f"{name}{i}"])
        shutil.rmtree(folder)
    if args.json:
        open(args.json, "w").write(results)


measure() if args.client else main()
