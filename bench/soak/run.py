#!/usr/bin/env python3
"""An hour of production: applications run while nodes fail, and nobody helps.

    bench/soak/run.py [--seed N] [--minutes 60] [--folder FOLDER]

Three nodes on disk have TLS and users, and otherwise their default settings. The archiver runs beside
them. Sidekiq finds the nodes by Sentinel, and BullMQ through conf/haproxy.cfg. Transfers and a cache take both ways.
The seed chooses the order of the faults and their lengths. Victims also depend on which node is the primary.
Before a fault, the keyspace begins to go to 8, 3 or 1 shards in turn, if its last old shards are dropped.

The run passes if
  - every acknowledged job has run, and the accounts have exactly the acknowledged transfers;
  - no application stands still for 30 s, unless all nodes are killed, and no process ends by itself;
  - the cluster is well within 30 s after a pause or a cut, and within 180 s after a start;
  - each resharding ends within 180 s after that;
  - the archive verifies, its last point has the cluster's keys, and an earlier one has what was acknowledged by then;
  - heap, disk, threads and descriptors are level (see levels.py). That is judged only from 45 minutes on.

It prints a line for each fault and a summary as JSON, and exits with 1 if a check fails. The folder keeps all logs, and
takes 5 GB. All runs in namespaces of its own, so it uses no port of this machine, and leaves no process behind.
Needs what ./memdi needs, user namespaces or root, npm, and Debian's iproute2, nftables, haproxy and ruby-sidekiq.
"""
import argparse, json, os, random, shutil, signal, subprocess, sys, tempfile, time

import faults, restores
from applications import Applications, install_packages
from deployment import ROOT, Deployment, Failure
from levels import Levels
from reshardings import Reshardings

PROGRAMS = ("unshare", "nsenter", "ip", "nft", "haproxy", "sidekiq", "node", "npm")
JUDGED_MINUTES = 45
RECOVERY_SECONDS = 30


def enter_namespaces(args):
    """Builds what needs the network, and runs this script again without it."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    missing = [program for program in PROGRAMS if not shutil.which(program)]
    if missing:
        sys.exit("install these programs first: " + ", ".join(missing))
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)
    install_packages()
    folder = args.folder or tempfile.mkdtemp(prefix="soak-", dir=os.path.join(ROOT, "target"))
    os.makedirs(folder, exist_ok=True)
    if os.listdir(folder):
        sys.exit("%s is not empty: name another --folder" % folder)
    as_root = ["--map-root-user"] if os.geteuid() else []
    os.execvp("unshare", ["unshare", *as_root, "--net", "--pid", "--kill-child", "--mount-proc", sys.executable, "-u",
                          __file__, "--inside", "--seed", str(args.seed), "--minutes", str(args.minutes),
                          "--folder", os.path.abspath(folder)])


def inject_faults(deployment, applications, levels, args, summary):
    seconds, begun = 60 * args.minutes, time.time()
    schedule = faults.Schedule(deployment, random.Random(args.seed))
    reshardings = Reshardings(deployment, random.Random(args.seed))
    summary["reshardings"] = reshardings.counts
    while time.time() < begun + seconds:
        start = time.time()
        third = int(3 * (start - begun) / seconds)
        resharding = reshardings.begin()
        fault = schedule.next(may_end_witness=start < begun + seconds / 4)
        print("%5.1f min  %s" % ((start - begun) / 60, resharding + fault.description), end="")
        fault.inject()
        over = time.time()
        deployment.await_well()
        well = time.time() - over
        reshardings.await_switch()
        applications.await_progress()
        name, stall = applications.longest_stall(start)
        print("; well %.0f s later; %s stood still for %.1f s" % (well, name, stall))
        if ((stall > RECOVERY_SECONDS and fault.kind != "kill_all")
                or (well > RECOVERY_SECONDS and fault.kind in ("pause", "cut_off"))):
            summary["failures"].append("the recovery was too slow: " + fault.description)
        row = summary["faults"].setdefault(fault.kind, {"count": 0, "longest_stall_s": 0})
        row.update(count=row["count"] + 1, longest_stall_s=max(row["longest_stall_s"], round(stall, 1)))
        deployment.sleep(schedule.rest())
        levels.sample(third)
    if args.minutes >= JUDGED_MINUTES:
        summary["failures"] += reshardings.lacks()
    return begun


def soak(args, summary):
    deployment = Deployment(args.folder)
    applications = Applications(deployment, args.seed)
    levels = Levels(deployment)
    applications.await_progress()
    begun = inject_faults(deployment, applications, levels, args, summary)
    summary["levels"] = levels.ranges()
    if args.minutes >= JUDGED_MINUTES:
        summary["failures"] += levels.growth()
    print("the applications finish their work")
    applications.finish()
    summary.update(applications.counts())
    summary["failures"] += applications.losses()
    summary["failures"] += restores.check(deployment, applications, earlier=begun + 30 * args.minutes)
    summary["logged_errors"] = deployment.logged_errors()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--folder", help="an empty folder for data and logs; by default a new one in target")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if not args.inside:
        enter_namespaces(args)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # the first process of a namespace would ignore it
    print("seed %d; data and logs are in %s" % (args.seed, args.folder))
    summary = {"seed": args.seed, "minutes": args.minutes, "faults": {}, "failures": []}
    try:
        soak(args, summary)
    except (Failure, OSError, subprocess.CalledProcessError) as failure:
        summary["failures"].append("the run has stopped: %s" % failure)
    print("\n" + json.dumps(summary, indent=1))
    sys.exit(1 if summary["failures"] else 0)


if __name__ == "__main__":
    main()
