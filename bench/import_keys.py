#!/usr/bin/env python3
"""Times memdi import of an RDB file beside redis-cli --pipe with the same keys, on three nodes.

Needs redis-server and redis-cli. Each way gets a new cluster, so both meet a JVM that has not run
yet. The import's time includes the start of its JVM and its check of the file. Exits with 1 if the
import takes longer.
"""
import argparse, os, subprocess, sys, tempfile, time

from cluster import ROOT, Node, wait, whole

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--keys", type=int, default=1_000_000)
parser.add_argument("--port", type=int, default=27100, help="the first of 40 free ports")
parser.add_argument("--build", default=ROOT, help="the directory with the memdi script")
args = parser.parse_args()
HTTP, CLUSTER, RESP, REDIS = (args.port + 10 * i for i in range(4))


def cli(port, *words, **more):
    return subprocess.run(["redis-cli", "-p", str(port), *words], check=True, capture_output=True, **more).stdout


def pipe(port, commands):
    with open(commands, "rb") as file:
        cli(port, "--pipe", stdin=file)


def timed(write):
    nodes = [Node(i, HTTP, CLUSTER, more=["--resp", "127.0.0.1:%d" % (RESP + i)], root=args.build) for i in range(3)]
    try:
        wait("the cluster", lambda: whole(nodes), 180)
        begun = time.monotonic()
        write()
        seconds = time.monotonic() - begun
        if int(cli(RESP, "dbsize")) != args.keys:
            sys.exit("memdi lacks keys")
        return seconds
    finally:
        for node in nodes:
            node.kill()


with tempfile.TemporaryDirectory() as directory:
    commands, rdb = os.path.join(directory, "commands"), os.path.join(directory, "dump.rdb")
    with open(commands, "wb") as file:
        for i in range(args.keys):
            file.write(b"*3\r\n$3\r\nSET\r\n$14\r\nkey:%010d\r\n$32\r\n%s\r\n" % (i * 7919 % 10**10, os.urandom(16).hex().encode()))
    redis = subprocess.Popen(["redis-server", "--bind", "127.0.0.1", "--port", str(REDIS), "--save", ""],
                             cwd=directory, stdout=subprocess.DEVNULL)
    try:
        wait("Redis", lambda: subprocess.run(["redis-cli", "-p", str(REDIS), "ping"], capture_output=True).returncode == 0, 30)
        pipe(REDIS, commands)
        cli(REDIS, "save")
    finally:
        redis.kill()
        redis.wait()
    piped = timed(lambda: pipe(RESP, commands))
    imported = timed(lambda: subprocess.run(
        [os.path.join(args.build, "memdi"), "import", "--at", "http://127.0.0.1:%d" % HTTP, rdb], check=True))
print("%d keys: redis-cli --pipe %.1f s, memdi import %.1f s" % (args.keys, piped, imported))
sys.exit(imported > piped)
