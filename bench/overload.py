#!/usr/bin/env python3
"""What three nodes do under overload. They share one core, so each has a third of it.

    bench/overload.py [--only PART[,PART...]] [--seconds 30] [--warm 60] [--node-options '...']

parts: rate         60 connections send three times the commands that the cluster can do, and don't wait for replies
       connections  1,500 connections each wait for a script over two shards that takes milliseconds
       burst        one connection sends 4,000 such scripts at once
       values       150 connections each write 1 MB to one shard at once, again and again

Each part prints the replies of every two seconds, the errors, and the elections. Needs taskset.
"""
import argparse, collections, os, random, re, resource, selectors, socket, subprocess, tempfile, time

from cluster import EIGHT_SHARDS, ROOT, Node, get, wait, whole

HTTP, CLUSTER, RESP = 18480, 18490, 18470
LIMITER = "local n = redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], 60) return n"
SLOW = "local n = 0 for i = 1, 100000 do n = n + i end redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])"
STEP = 2  # seconds


def encode(*words):
    """Only for commands with replies of one line."""
    words = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


def key(prefix):
    return "%s:%d" % (prefix, random.randrange(10000))


def mixed():
    return random.choice([
        encode("SET", key("s"), "x" * 100), encode("EXISTS", key("s")), encode("INCR", key("n")),
        encode("MSET", key("s"), 1, key("s"), 2), encode("EVAL", LIMITER, 1, key("n"))])


def slow():
    return encode("EVAL", SLOW, 2, key("n"), key("n"))


class Client:
    def __init__(self, number):
        self.socket = socket.create_connection(("127.0.0.1", RESP + number % 3))
        self.socket.setblocking(False)
        self.unsent, self.unread, self.unanswered = bytearray(), b"", 0

    def add(self, commands):
        self.unsent += b"".join(commands)
        self.unanswered += len(commands)

    def send(self):
        try:
            del self.unsent[:self.socket.send(self.unsent)]
        except BlockingIOError:
            pass

    def replies(self):
        data = self.socket.recv(1 << 16)
        if not data:
            raise SystemExit("a node closed a connection")
        *lines, self.unread = (self.unread + data).split(b"\r\n")
        self.unanswered -= len(lines)
        return lines


def run(connections, seconds, feed):
    """feed(client, seconds since the start) adds commands. Returns the good replies of each step, and the errors."""
    clients, selector = [Client(number) for number in range(connections)], selectors.DefaultSelector()
    for client in clients:
        selector.register(client.socket, selectors.EVENT_READ, client)
    done, errors, start = collections.Counter(), collections.Counter(), time.monotonic()
    while (now := time.monotonic() - start) < seconds:
        for client in clients:
            feed(client, now)
            if client.unsent:
                client.send()
        if not any(client.unanswered for client in clients):
            break
        time.sleep(0.005 + connections / 50000)
        for ready, _ in selector.select(0.01):
            for line in ready.data.replies():
                if line.startswith(b"-"):
                    errors[re.sub(r"\d+", "N", line[1:80].decode())] += 1
                else:
                    done[int(now / STEP)] += 1
    for client in clients:
        client.socket.close()
    return [done[step] for step in range(int(min(now, seconds - 1) / STEP) + 1)], dict(errors)


def refill(commands, depth):
    return lambda client, _: client.unanswered or client.add(random.choices(commands, k=depth))


def at_rate(commands, per_second):
    added = collections.Counter()

    def feed(client, now):
        due = int(now * per_second) + 1 - added[client]
        added[client] += due
        client.add(random.choices(commands, k=due))
    return feed


def rate(seconds):
    commands = [mixed() for _ in range(20000)]
    capacity = max(run(60, seconds, refill(commands, 128))[0]) / STEP
    print("capacity: %d commands per second" % capacity)
    return run(60, seconds, at_rate(commands, 3 * capacity / 60))


def connections(seconds):
    return run(1500, seconds, refill([slow() for _ in range(5000)], 1))


def burst(_):
    return run(1, 600, lambda client, now: hasattr(client, "fed") or (
        setattr(client, "fed", True), client.add([slow() for _ in range(4000)])))


def values(seconds):
    return run(150, seconds, refill([encode("SET", "{one}%d" % n, os.urandom(1 << 20)) for n in range(20)], 1))


def elections(nodes):
    pages = "".join(get(node.http, "/metrics", timeout=60)[1].decode() for node in nodes)
    return sum(float(count) for count in re.findall(r"^memdi_raft_elections_total\S* (\S+)", pages, re.M))


def main():
    parts = {part.__name__: part for part in (rate, connections, burst, values)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--only", default=",".join(parts))
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--warm", type=int, default=60, help="seconds of load before the nodes are confined")
    parser.add_argument("--node-options", default="")
    parser.add_argument("--root", default=ROOT, help="a built checkout, for a comparison with another commit")
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * (resource.getrlimit(resource.RLIMIT_NOFILE)[1],))
    folder, nodes = tempfile.mkdtemp(prefix="memdi-overload-"), []
    try:
        for number in range(3):
            more = ["--resp", "127.0.0.1:%d" % (RESP + number), "--data", "%s/%d" % (folder, number)]
            nodes.append(Node(number, HTTP, CLUSTER, "%s/%d.log" % (folder, number),
                              EIGHT_SHARDS + more + options.node_options.split(), root=options.root))
        wait("the cluster", lambda: whole(nodes))
        commands = [mixed() for _ in range(20000)] + [slow() for _ in range(20)]
        run(60, options.warm, refill(commands, 32))  # or the compilers would take most of the core
        core = str(max(os.sched_getaffinity(0)))
        for node in nodes:
            subprocess.run(["taskset", "-a", "-c", "-p", core, str(node.process.pid)], stdout=subprocess.DEVNULL)
        for name in options.only.split(","):
            before = elections(nodes)
            done, errors = parts[name](options.seconds)
            print("%s: %s\n  errors: %s\n  elections: %d" % (name, done, errors or "none", elections(nodes) - before),
                  flush=True)
    finally:
        for node in nodes:
            node.kill()
        print("the logs are in", folder)


if __name__ == "__main__":
    main()
