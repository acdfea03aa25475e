#!/usr/bin/env python3
"""The wall time and the CPU time until the three nodes of `memdi local` are ready, for two builds in turn.

The CPU time is that of all four processes. Each start has an empty data directory. Needs Linux.

    bench/start.py OLD NEW [--rounds 5] [--port 4301] [--out bench/results/start-DATE.json]

OLD and NEW are checkouts that are built, with their start caches.
"""
import argparse, json, os, re, statistics, subprocess, tempfile, time


def cpu_seconds(pid):
    """Of the process, its threads that have ended, and the children that it has waited for."""
    with open("/proc/%d/stat" % pid) as stat:
        fields = stat.read().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def one_start(checkout, port):
    command = [os.path.join(checkout, "memdi"), "local", "--base-http-port", str(port),
               "--base-resp-port", str(port + 10), "--base-cluster-port", str(port + 20)]
    with tempfile.TemporaryDirectory(prefix="memdi-start-") as folder:
        begun, said = time.monotonic(), ""
        with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as local:
            try:
                for line in local.stdout:
                    said += line
                    if line.startswith("ready in"):
                        pids = [local.pid, *map(int, re.findall(r" pid (\d+) ", said))]
                        return {"wall_s": round(time.monotonic() - begun, 2),
                                "cpu_s": round(sum(map(cpu_seconds, pids)), 2)}
                raise SystemExit("memdi did not become ready:\n" + said)
            finally:
                local.terminate()
                local.communicate()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=os.path.abspath)
    parser.add_argument("new", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--port", type=int, default=4301)
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    checkouts = {"old": args.old, "new": args.new}
    for name, checkout in checkouts.items():
        subprocess.run([os.path.join(checkout, "memdi"), "--version"], check=True, stdout=subprocess.DEVNULL)
        if not os.path.exists(os.path.join(checkout, "target", "memdi.aot")):
            print("%s has no start cache" % name)
    found = {name: [] for name in checkouts}
    for _ in range(args.rounds):
        for name, checkout in checkouts.items():
            found[name].append(one_start(checkout, args.port))
            print("%s: %s" % (name, found[name][-1]), flush=True)
    medians = {key: {name: statistics.median(start[key] for start in starts) for name, starts in found.items()}
               for key in ("wall_s", "cpu_s")}
    for key, median in medians.items():
        print("%-6s medians: old %.1f, new %.1f, ratio %.2f"
              % (key, median["old"], median["new"], median["new"] / median["old"]))
    if args.out:
        how = "%s; --rounds %d; %d cores" % (time.strftime("%Y-%m-%d"), args.rounds, os.cpu_count())
        with open(args.out, "w") as out:
            json.dump({"how": how, "medians": medians, "all": found}, out)
            out.write("\n")


if __name__ == "__main__":
    main()
