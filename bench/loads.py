"""The clients that the scripts beside this file measure with; each answers {per_second, p50_ms, p99_ms}."""
import json, os, re, subprocess

from cluster import ROOT
from login import OPEN

HERE = os.path.dirname(os.path.abspath(__file__))
VALUE = "v" * 100
UNITS = {"us": 0.001, "ms": 1.0, "s": 1000.0, "m": 60000.0}


def median_round(rounds):
    """Of pairs of figures, the one with the median ratio. Unlike two medians, its figures divide to that ratio."""
    ordered = sorted(rounds, key=lambda pair: pair[0] / pair[1])
    return ordered[(len(ordered) - 1) // 2]


def wrk(port, script, connections, seconds, environment=None, login=OPEN):
    """HTTP, by a script of bench/*.lua."""
    out = subprocess.run(
        ["wrk", "-t1", "-c%d" % connections, "-d%ds" % seconds, "--latency", "--timeout", "10s",
         "-s", os.path.join(HERE, script), *["-H%s: %s" % header for header in login.headers.items()],
         "%s://127.0.0.1:%d" % (login.scheme, port)],
        stdout=subprocess.PIPE, text=True, check=True, env=dict(os.environ, **(environment or {}))).stdout

    def milliseconds(percent):
        number, unit = re.search(r"%s%%\s+([0-9.]+)(\w+)" % percent, out).groups()
        return round(float(number) * UNITS[unit], 2)

    bad = re.search(r"Non-2xx.*: (\d+)", out)
    return {"per_second": float(re.search(r"Requests/sec:\s+([0-9.]+)", out).group(1)),
            "p50_ms": milliseconds(50), "p99_ms": milliseconds(99),
            "requests": int(re.search(r"(\d+) requests in", out).group(1)),
            "errors": int(bad.group(1)) if bad else 0}


def redis_benchmark(port, command, connections, pipeline, seconds, guess=50000, login=OPEN, requests=None):
    """The Redis protocol: `command` is a list of words, in which __rand_int__ is one of 10,000 keys.

    redis-benchmark takes a number of requests, not a time: a short run tells how many to ask for. `requests` counts
    those too. With `requests`, there is just one run of that many.
    """
    def run(requests):
        out = subprocess.run(
            ["redis-benchmark", "-p", str(port), "--csv", "-n", str(requests), "-c", str(connections),
             "-P", str(pipeline), "-r", "10000",
             *login.redis, *command],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True).stdout
        lines = (line.strip('"').rsplit('","', 7) for line in out.splitlines())  # quotes in the command are not escaped
        rows = [row for row in lines if len(row) == 8 and row[0] != "test"]
        if len(rows) != 1:
            raise SystemExit("redis-benchmark said: " + out[:500])
        rate, _, _, p50, _, p99, _ = map(float, rows[0][1:])
        return {"per_second": rate, "p50_ms": p50, "p99_ms": p99, "requests": requests}

    if requests:
        return run(requests)
    row = run(max(connections * pipeline * 4, guess // 25))
    asked = row["requests"]
    while login.ca and row["requests"] < row["per_second"] * seconds / 4:  # it was hardly more than handshakes
        row = run(row["requests"] * 8)
        asked += row["requests"]
    row = run(max(row["requests"], int(row["per_second"] * seconds)))
    return dict(row, requests=asked + row["requests"])


def java():
    home = subprocess.run([os.path.join(ROOT, ".mvn", "find-jdk"), "25"], check=True, stdout=subprocess.PIPE,
                          text=True).stdout.strip()
    return os.path.join(home, "bin", "java")


class GrpcLoad:
    """bench/peers/GrpcLoad.java, which stays up: the same puts and linearizable gets of 10,000 keys for memdi and etcd."""
    PATHS = {"memdi": {"put": "/memdi.v1.KeyValue/Set", "get": "/memdi.v1.KeyValue/Get"},
             "etcd": {"put": "/etcdserverpb.KV/Put", "get": "/etcdserverpb.KV/Range"}}

    def __init__(self):
        self.process = subprocess.Popen([java(), "-XX:+UseSerialGC", os.path.join(HERE, "peers", "GrpcLoad.java")],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)

    def run(self, system, work, connections, seconds):
        """With 0 seconds, each key once. A call that fails, or a get without a value, fails the run."""
        self.process.stdin.write("%d %s %s %d %d\n" % (
            system.grpc, self.PATHS[system.name][work], work, connections, seconds))
        result = json.loads(self.process.stdout.readline() or '{"error": "it has ended"}')
        if "error" in result:
            raise SystemExit("bench/peers/GrpcLoad.java: " + result["error"])
        return result


class RandomValues:
    """bench/peers/RandomValues.java, which stays up: SET and verified GET of values that don't compress."""

    def __init__(self, keys, value_bytes):
        self.process = subprocess.Popen(
            [java(), "-XX:+UseSerialGC", os.path.join(HERE, "peers", "RandomValues.java"), str(keys), str(value_bytes)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)

    def run(self, system, work, connections, pipeline, seconds):
        """A `fill` ends when each key is written, and fails after `seconds`."""
        self.process.stdin.write("%d %s %d %d %d\n" % (system.resp, work, connections, pipeline, seconds))
        result = json.loads(self.process.stdout.readline() or '{"error": "it has ended"}')
        if "error" in result:
            raise SystemExit("bench/peers/RandomValues.java: " + result["error"])
        return result


class Loader:
    """bench/peers/Loader.java, which stays up: for what the clients in C cannot ask."""

    def __init__(self, port, keys=10000):
        self.process = subprocess.Popen(
            [java(), os.path.join(HERE, "peers", "Loader.java"), "127.0.0.1:%d" % port, str(keys)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, bufsize=1)
        self.answer()

    def answer(self):
        line = self.process.stdout.readline()
        if not line:
            raise SystemExit("bench/peers/Loader.java ended; start it by hand to see why")
        return line

    def run(self, work, connections, pipeline, seconds, prefix="key:"):
        self.process.stdin.write("%s %d %d %d %s\n" % (work, connections, pipeline, seconds, prefix))
        return json.loads(self.answer())

    def close(self):
        self.process.stdin.close()
        self.process.wait()
