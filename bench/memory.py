#!/usr/bin/env python3
"""Resident bytes for each key: one node of memdi beside one Redis, 2 million keys of 16 bytes with 100-byte values.

    bench/memory.py [--keys 2000000] [--idle 90] [--java-opts "-XX:MaxGCPauseMillis=20"] [--out bench/results/memory.json]

What a process holds before the keys is taken off. memdi in memory, memdi with its log on disk, and Redis. A JVM holds what
is live and what it has not collected yet, so both are shown: what is resident when the last key was set and after
--idle seconds without a request, and then what is live, with the classes that it consists of. Needs redis-server.

    bench/memory.py --collections [--small 20000] [--large 200000] [--random]

Bytes for each key with 10 and 100 elements, and for each element of one large key, by type: the live heap of memdi and
its MEMORY USAGE, beside used_memory of Redis. memdi keeps no history and almost no log here: neither grows with the data.
Names such as field7 share prefixes, which memdi stores once. With --random, they are random letters of the same length.
"""
import argparse, json, os, random, re, socket, string, subprocess, tempfile, time

from cluster import ROOT
from systems import OneMemdi, Redis, end

VALUE = "v" * 100


def resident(process):
    with open("/proc/%d/status" % process.pid) as status:
        return int(re.search(r"VmRSS:\s+(\d+) kB", status.read()).group(1)) * 1024


def load(port, keys):
    """Ascending keys would be kind to a tree: these are in no order."""
    with socket.create_connection(("127.0.0.1", port), 60) as s:
        for first in range(0, keys, 500):
            count = min(500, keys - first)
            request = "".join("*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$100\r\n%s\r\n" % (
                n * 7919 % keys, VALUE) for n in range(first, first + count)).encode()
            s.sendall(request)
            answer = b""
            while len(answer) < 5 * count:
                answer += s.recv(1 << 16)
            if answer != b"+OK\r\n" * count:
                raise SystemExit("port %d said %r" % (port, answer[:200]))


def histogram(process, java_home):
    """Live bytes by class, and of all; collects first."""
    out = subprocess.run([os.path.join(java_home, "bin", "jcmd"), str(process.pid), "GC.class_histogram"],
                         stdout=subprocess.PIPE, text=True, check=True).stdout
    classes = {m.group(2): int(m.group(1)) for m in re.finditer(r"^ *\d+: +\d+ +(\d+) +(\S+)", out, re.M)}
    return classes, int(re.search(r"^Total\s+\d+\s+(\d+)", out, re.M).group(1))


def measure(system, args, java_home):
    system.await_ready()
    process = system.processes()[0]
    first = resident(process)
    classes_before, before = histogram(process, java_home) if java_home else ({}, 0)

    def for_each(count):
        return round(count / args.keys, 1)

    load(system.resp, args.keys)
    found = {"resident_bytes": resident(process), "resident_bytes_per_key": for_each(resident(process) - first)}
    time.sleep(args.idle)
    found["resident_bytes_per_key_after_idling"] = for_each(resident(process) - first)
    if java_home:
        classes, total = histogram(process, java_home)
        found["live_bytes_per_key"] = for_each(total - before)
        found["of_these"] = {name: for_each(count - classes_before.get(name, 0)) for name, count in classes.items()
                             if count - classes_before.get(name, 0) > args.keys}
    return found


# The command that adds elements to a key, and the words of the element with a number.
TYPES = {
    "hash": ("HSET", lambda n: ["field%d" % n, "value%d" % n]),
    "set": ("SADD", lambda n: ["member%d" % n]),
    "list": ("RPUSH", lambda n: ["element%d" % n]),
    "zset": ("ZADD", lambda n: [str(n * 7 % 1000003), "member%d" % n]),
    "stream": ("XADD", lambda n: ["*", "sensor", "s%d" % (n % 100), "reading", "r%d" % n]),
}


def run(port, commands):
    """Sends commands in pipelines, and returns the last answer: an integer or a string."""
    commands, answer = list(commands), None
    with socket.create_connection(("127.0.0.1", port), 60) as s, s.makefile("rb") as answers:
        for first in range(0, len(commands), 200):
            batch = commands[first:first + 200]
            s.sendall("".join("*%d\r\n" % len(words) + "".join("$%d\r\n%s\r\n" % (len(w), w) for w in words)
                              for words in batch).encode())
            for words in batch:
                line = answers.readline()
                if line[:1] not in (b":", b"$"):
                    raise SystemExit("port %d answered %s with %r" % (port, words[0], line))
                answer = int(line[1:]) if line[:1] == b":" else answers.read(int(line[1:]) + 2).decode()
    return answer


def fill(port, kind, keys, size, at_random=False):
    """Only a list gets its elements in order."""
    command, element = TYPES[kind]
    numbers = [n if kind == "list" else n * 7919 % size for n in range(size)]
    step = 1 if kind == "stream" else 10
    letters = random.Random(1)

    def text(word):
        is_name = word.startswith(("field", "member"))
        return "".join(letters.choices(string.ascii_lowercase, k=len(word))) if at_random and is_name else word

    words = [[text(word) for n in numbers[at:at + step] for word in element(n)] for at in range(0, size, step)]
    run(port, ([command, key, *some] for key in keys for some in words))


def measure_collections(system, args, java_home):
    def used():
        if java_home:
            return histogram(system.processes()[0], java_home)[1]
        return int(re.search(r"used_memory:(\d+)", run(system.resp, [["INFO", "memory"]])).group(1))

    system.await_ready()
    for kind in TYPES:  # what is allocated at the first use must not count
        fill(system.resp, kind, ["warm:%s:%d" % (kind, n) for n in range(500)], 10)
    found, before = {}, used()
    for kind in TYPES:
        for name, count, size in (("small", args.small, 10), ("medium", args.small // 10, 100), ("large", 1, args.large)):
            keys = ["%s:%s:%d" % (kind[:2], name[0], n) for n in range(count)]
            fill(system.resp, kind, keys, size, args.random)
            usage = run(system.resp, [["MEMORY", "USAGE", keys[-1], "SAMPLES", "0"]])
            after, each = used(), size if name == "large" else 1
            found["%s %s" % (name, kind)] = {"bytes": round((after - before) / count / each, 1),
                                             "memory_usage": round(usage / each, 1)}
            before = after
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=2000000)
    parser.add_argument("--idle", type=int, default=90)
    parser.add_argument("--heap", default="", help="-Xmx of memdi; the launcher's default unless given")
    parser.add_argument("--java-opts", default="")
    parser.add_argument("--collections", action="store_true")
    parser.add_argument("--random", action="store_true")
    parser.add_argument("--small", type=int, default=20000, help="the number of small keys of each type")
    parser.add_argument("--large", type=int, default=200000, help="the number of elements of a large key")
    parser.add_argument("--out")
    args = parser.parse_args()
    java_home = subprocess.run([os.path.join(ROOT, ".mvn", "find-jdk"), "25"], check=True, stdout=subprocess.PIPE,
                               text=True).stdout.strip()
    options = " ".join(filter(None, [os.environ.get("MEMDI_JAVA_OPTS", ""), args.java_opts,
                                     args.heap and "-Xmx" + args.heap]))
    os.environ["MEMDI_JAVA_OPTS"] = options
    result = {"date": time.strftime("%Y-%m-%d"), "memdi_java_opts": options}
    result.update({"small": args.small, "large": args.large, "random": args.random} if args.collections
                  else {"keys": args.keys, "idle_seconds": args.idle})
    only_data = ["--set", "memdi.store.history-bytes=0", "--set", "memdi.raft.snapshot.log-entries=10"]
    with tempfile.TemporaryDirectory(prefix="memory-") as folder:
        for name, start, home in (
                ("memdi", lambda: OneMemdi(folder, only_data if args.collections else ()), java_home),
                ("memdi_on_disk", lambda: OneMemdi(folder, ["--data", os.path.join(folder, "data")]), java_home),
                ("redis", lambda: Redis(folder, append_only=False), None)):
            if args.collections and name == "memdi_on_disk":
                continue
            system = start()
            try:
                result[name] = (measure_collections if args.collections else measure)(system, args, home)
                print(name, result[name], flush=True)
            finally:
                end(system)
    if args.out:
        with open(args.out, "w") as out:
            json.dump(result, out, indent=1)
            out.write("\n")


if __name__ == "__main__":
    main()
