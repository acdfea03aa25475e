#!/usr/bin/env python3
"""How far a standby lags, and how long its promotion takes. Two clusters of three nodes, default settings.

    bench/standby.py [--keys N[,N...]] [--one-node]

The source gets the mix of bench/application.py at a fixed rate, and its archiver takes a point each second. A probe
writes the time to the source, and reads it at the standby. Then the source and its archiver are killed, and the time
runs from the start of memdi standby --promote until the standby has acknowledged a write.

Exits with 1 if the standby lacks keys. It takes about 12 minutes on two cores. Needs gcc and Linux.
"""
import argparse, os, statistics, subprocess, time

from application import FIXED_RATE, Client, cpu_seconds, primary_port, result_of
from cluster import wait
from recovery import MEMDI, Archiver, ask, at, prepare, run, running, scratch
from systems import Memdi, OneMemdi, end


class Follower:
    def __init__(self, memdi, folder, archive):
        with open(os.path.join(folder, "standby.log"), "w") as log:
            self.process = subprocess.Popen([MEMDI, "standby", *at(memdi), archive], stdout=log, stderr=log)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        end(self)

    def processes(self):
        return [self.process]


def lag(source, standby):
    """The age of the last probe that the standby has; a minute if it has none."""
    ask(source, b"SET probe %d" % time.monotonic_ns())
    reply = ask(standby, b'EVAL_RO "return tonumber(redis.call(\'GET\', KEYS[1])) or 0" 1 probe')
    return min(60, (time.monotonic_ns() - int(reply[1:])) / 1e9) if reply[:1] == b":" else 60


def lags_under(mix, source, standby):
    lags = []
    while mix.poll() is None:
        lags.append(lag(source, standby))
        time.sleep(0.1)
    row = result_of(mix)
    if row["errors"]:
        raise SystemExit("memdi answered the mix with " + row["first_error"])
    return sorted(lags), row["per_second"]


def measure(folder, keys, args):
    def site(number):
        data = ["--data", os.path.join(folder, "data-%d" % number)]
        return running(OneMemdi(folder, data, number) if args.one_node else Memdi(folder, number=number))

    client = Client(folder, keys)
    with site(args.number) as source, site(args.number + 1) as standby:
        def mix(seconds):
            return lags_under(client.start("mix", args.rate, seconds, [primary_port(source)]), source, standby)

        client.run(source, "fill", 0)
        with Archiver(source, folder, "--every", "1s") as archiver, Follower(standby, folder, archiver.target) as follower:
            for _ in range(2):  # the first copy, and then the writes that warm all processes
                wait("the standby catches up", lambda: lag(source, standby) < 3, 900)
                mix(args.warm // 2)
            wait("the standby catches up", lambda: lag(source, standby) < 3, 900)
            before = [cpu_seconds(it) for it in (source, follower, standby)]
            lags, rate = mix(args.seconds)
            cores = [(cpu_seconds(it) - was) / args.seconds for it, was in zip((source, follower, standby), before)]
            print("%d keys, %d requests/s: the lag is %.1f s in the median, and at most %.1f s (aim: 3); "
                  "cores of the source %.2f, the command %.2f, the standby %.2f"
                  % (keys, rate, statistics.median(lags), lags[-1], *cores), flush=True)
            end(source)
            archiver.process.kill()
            begun = time.monotonic()
            run(standby, "standby", archiver.target, "--promote", "--accept-loss")
            wait("a write", lambda: ask(standby, b"SET promoted yes") == b"+OK")
            print("%d keys: it serves after %.1f s (aim: 10)" % (keys, time.monotonic() - begun), flush=True)
            if int(ask(standby, b"DBSIZE")[1:]) < keys:
                raise SystemExit("the standby lacks keys")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", default="100000,2000000")
    parser.add_argument("--one-node", action="store_true", help="at each site, for a machine with few cores")
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--warm", type=int, default=90, help="the seconds of the mix before it is measured")
    parser.add_argument("--rate", type=int, default=FIXED_RATE)
    args, _ = prepare(parser, ["standby"])
    for keys in args.keys.split(","):
        with scratch() as folder:
            measure(folder, int(keys), args)


if __name__ == "__main__":
    main()
