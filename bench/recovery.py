#!/usr/bin/env python3
"""What the continuous backup costs an application, and how long a restore takes. Three nodes, default settings.

    bench/recovery.py [--only PART[,PART...]]

parts: archiver  the mix of bench/application.py with the archiver off and on: its rate, and its p99.9 at a fixed rate
       restore   memdi restore of a million keys beside memdi import of the same keys
       large     a restore of ten million keys beside that of one million; it needs 12 GB
       archive   memdi restore --time latest of the million, from a base, beside the restore of a file
       load      the bytes that one node restores in a second of its CPU time, beside Valkey's load of the same keys

The archiver writes to a directory. In the turns without it, it stands still, so that its start and its base are not
measured. The next three parts share a second cluster, which is flushed before each turn. Their values have 32 bytes, and
their times include the start of the command's JVM. "load" has values of 200 bytes, and a new node in memory for each round.
A ratio is the median of those within a round.

Exits with 1 if a restore lacks keys. It takes about 13 minutes on two cores. Needs gcc, valkey-server and Linux.
"""
import argparse, contextlib, glob, os, signal, socket, statistics, subprocess, tempfile, time

from application import FIXED_RATE, Client, await_idle, cpu_seconds, primary_port, result_of
from cluster import ROOT, wait
from systems import Memdi, OneMemdi, Valkey, await_ports, end, reached

PARTS = ("archiver", "restore", "large", "archive", "load")
MEMDI = os.path.join(ROOT, "memdi")
CATCH_UP_SECONDS = 2


@contextlib.contextmanager
def running(system):
    try:
        await_ports(system, [system.resp])
        system.await_ready()
        yield system
    finally:
        end(system)


def scratch():
    return tempfile.TemporaryDirectory(prefix="recovery-", dir=os.path.join(ROOT, "target"))


@contextlib.contextmanager
def cluster(args):
    with scratch() as folder, running(Memdi(folder, number=args.number)) as memdi:
        yield memdi, folder


def at(memdi):
    return ["--at", "http://127.0.0.1:%d" % memdi.port]


class Archiver:
    """memdi archive, from the moment that it has a base."""

    def __init__(self, memdi, folder, *options):
        self.target, self.log = os.path.join(folder, "archive"), os.path.join(folder, "archiver.log")
        with open(self.log, "w") as log:
            self.process = subprocess.Popen([MEMDI, "archive", *at(memdi), self.target, *options], stdout=log, stderr=log)

    def __enter__(self):
        try:
            wait("the first base", lambda: self.count("stored a base") and self.segments(), 300)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def count(self, words):
        with open(self.log) as log:
            text = log.read()
        if self.process.poll() is not None:
            raise SystemExit("the archiver has ended:\n" + text)
        return text.count(words)

    def segments(self):
        return len(glob.glob(os.path.join(self.target, "default", "log", "[0-9]" * 12)))


def report(name, pairs, unit, aim):
    """Each pair has what is measured, and what it is compared with."""
    print("%s: %.2f (%s); rounds in %s: %s" % (
        name, statistics.median(a / b for a, b in pairs), aim, unit,
        ", ".join("%g / %g" % (round(a, 1), round(b, 1)) for a, b in pairs)), flush=True)


def cost_of_archiver(memdi, folder, args):
    client = Client(folder, args.keys)

    def mix(seconds, rate):
        row = result_of(client.start("mix", rate, seconds, [primary_port(memdi)]))
        if row["errors"]:
            raise SystemExit("memdi answered the mix with " + row["first_error"])
        return row

    def turns(archiver, figure, rate, seconds_off):
        archiver.process.send_signal(signal.SIGSTOP)
        off = mix(seconds_off, rate)[figure]
        archiver.process.send_signal(signal.SIGCONT)
        mix(CATCH_UP_SECONDS, rate)
        wait("a base after a gap", lambda: archiver.count("stored a base") > archiver.count("after a new base"), 300)
        bases, segments = archiver.count("stored a base"), archiver.segments()
        on = mix(args.seconds, rate)[figure]
        print("  %s: %g on, %g off; %d new segments, %d new bases" % (
            figure, on, off, archiver.segments() - segments, archiver.count("stored a base") - bases), flush=True)
        return on, off

    print("filling and warming memdi", flush=True)
    client.run(memdi, "fill", 0)
    with Archiver(memdi, folder) as archiver:
        mix(args.warm, 0)
        # A rate needs less time than a tail. So the leaders keep the log of a turn without the archiver.
        rounds = [(turns(archiver, "per_second", 0, max(1, args.seconds // 2)),
                   turns(archiver, "p999_ms", args.rate, args.seconds)) for _ in range(args.rounds)]
    rates, tails = zip(*rounds)
    report("rate, archiver on / off", rates, "requests/s", "aim: at least 0.9")
    report("p99.9 at %d/s, archiver on / off" % args.rate, tails, "ms", "aim: at most 2")


def write_rdb(path, keys, size=32):
    """Strings in no order. A checksum of zero means that there is none."""
    length = bytes([size]) if size < 64 else (0x4000 + size).to_bytes(2, "big")
    with open(path, "wb") as file:
        file.write(b"REDIS0009\xfe\x00")
        file.writelines(b"\x00\x0ekey:%010d%s%s" % (i * 7919 % 10**10, length, os.urandom(size // 2).hex().encode())
                        for i in range(keys))
        file.write(b"\xff" + bytes(8))


def ask(memdi, command):
    with socket.create_connection(("127.0.0.1", memdi.resp), 300) as connection:
        connection.sendall(command + b"\r\n")
        return connection.makefile("rb").readline().strip()


def run(memdi, command, *words):
    done = subprocess.run([MEMDI, command, *at(memdi), *words], capture_output=True, text=True)
    if done.returncode:
        raise SystemExit("memdi %s has failed:\n%s%s" % (command, done.stdout, done.stderr))


def timed(memdi, keys, *words):
    """The seconds that a command takes to fill the empty cluster."""
    wait("an empty cluster", lambda: ask(memdi, b"FLUSHALL") == b"+OK" and ask(memdi, b"DBSIZE") == b":0", 300)
    begun = time.monotonic()
    run(memdi, *words)
    seconds, size = time.monotonic() - begun, ask(memdi, b"DBSIZE")
    if size != b":%d" % keys:
        raise SystemExit("after memdi %s of %d keys, DBSIZE answers %s" % (words[0], keys, size.decode()))
    print("  %s %s: %.1f s" % (words[0], os.path.basename(words[1]), seconds), flush=True)
    return seconds


def files(memdi, folder, keys, size=32):
    """Returns an RDB file and a backup of the same keys, which the cluster then has."""
    rdb, backup = (os.path.join(folder, "%d.%s" % (keys, kind)) for kind in ("rdb", "backup"))
    write_rdb(rdb, keys, size)
    timed(memdi, keys, "import", rdb)
    run(memdi, "backup", backup)
    return rdb, backup


def restores(memdi, folder, parts, args):
    print("making the files and warming memdi", flush=True)
    rdb, backup = files(memdi, folder, args.keys)

    def restore():
        return timed(memdi, args.keys, "restore", backup)

    restore()  # like the first import, it meets new code in the nodes
    if "restore" in parts:
        pairs = [(restore(), timed(memdi, args.keys, "import", rdb)) for _ in range(args.rounds)]
        report("restore / import of %d keys" % args.keys, pairs, "s", "aim: at most 1")
    if "archive" in parts:
        with Archiver(memdi, folder) as archiver:
            pass
        pair = timed(memdi, args.keys, "restore", archiver.target, "--time", "latest"), restore()
        report("restore from the archive / from a file", [pair], "s", "no aim")
    if "large" in parts:
        small, many = restore(), 10 * args.keys
        large = timed(memdi, many, "restore", files(memdi, folder, many)[1])
        report("restore of %d / of %d keys" % (many, args.keys), [(large, small)], "s", "aim: at most 12")


def load(folder, args):
    with running(OneMemdi(folder)) as memdi:
        rdb, backup = files(memdi, folder, args.keys, 200)

    def rate(system, fill):
        await_idle([system])
        before = cpu_seconds(system)
        fill()
        await_idle([system])
        return args.keys * 214 / 1e6 / (cpu_seconds(system) - before)

    def turns():
        with running(OneMemdi(folder)) as memdi:
            cold, warm = (rate(memdi, lambda: timed(memdi, args.keys, "restore", backup)) for _ in range(2))
        with scratch() as home:
            valkey = Valkey(home, append_only=False)
            end(valkey)
            os.link(rdb, os.path.join(home, "redis-%d" % valkey.resp, "dump.rdb"))
            valkey.start()
            with running(valkey):
                if ask(valkey, b"DBSIZE") != b":%d" % args.keys:
                    raise SystemExit("Valkey has not loaded the keys")
                return cold, warm, args.keys * 214 / 1e6 / cpu_seconds(valkey)

    cold, warm, valkey = zip(*(turns() for _ in range(args.rounds)))
    report("load, a new node / Valkey", list(zip(cold, valkey)), "MB per CPU second", "aim: at least 0.6")
    report("load, after a FLUSHALL / Valkey", list(zip(warm, valkey)), "MB per CPU second", "no aim")


def prepare(parser, known):
    """Reads the options, checks the ports, and builds memdi. Returns the options and the chosen parts."""
    parser.add_argument("--only", default=",".join(known))
    parser.add_argument("--number", type=int, default=0, help="each higher one moves all ports by 3")
    parser.add_argument("--no-start-cache", action="store_true", help="don't create it first; for a trial")
    args = parser.parse_args()
    parts = set(args.only.split(","))
    if parts - set(known):
        parser.error("the parts are " + ", ".join(known))
    # The script flushes its cluster, so it must never meet another one.
    if any(reached(first + 3 * args.number + node) for first in (4101, 4201) for node in range(3)):
        parser.error("its ports are in use: choose another --number")
    subprocess.run([MEMDI, "--version"], check=True)  # builds what is not built
    if not args.no_start_cache:
        subprocess.run([os.path.join(ROOT, "src", "packaging", "start-cache"), os.path.join(ROOT, "target")], check=True)
    return args, parts


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=20, help="of a turn with the archiver: a point takes 10")
    parser.add_argument("--warm", type=int, default=30, help="the seconds of the mix before the first round")
    parser.add_argument("--rate", type=int, default=FIXED_RATE, help="the requests per second for the p99.9")
    args, parts = prepare(parser, PARTS)
    if "archiver" in parts:
        with cluster(args) as (memdi, folder):
            cost_of_archiver(memdi, folder, args)
    if parts - {"archiver", "load"}:
        with cluster(args) as (memdi, folder):
            restores(memdi, folder, parts, args)
    if "load" in parts:
        with scratch() as folder:
            load(folder, args)


if __name__ == "__main__":
    main()
