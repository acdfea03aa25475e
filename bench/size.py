#!/usr/bin/env python3
"""Ten million keys on three default nodes, beside Valkey with the same durability: snapshots, pauses and a restart.

    bench/size.py [--only memdi,valkey] [--other FOLDER] [--keys 10000000] [--heap 7g] [--out FILE]

The load is the mix of application.py, with values of 200 bytes that compress to a half. memdi serves it at full speed
until a node begins a snapshot, and then at 3,000 requests a second until the old files are gone. Nodes take turns, at
times minutes apart, so this is repeated until all have saved, and the worst p99 counts. Full speed follows until all
have saved again, which is a little more than a cycle. Valkey serves that rate without a rewrite, and during
BGREWRITEAOF on its primary. At last all nodes are killed with some log to replay, and started again.

The systems run one after the other, since each needs up to 16 GB. --other measures a second build of memdi in the same
run. Each memdi takes ten to twenty minutes on two cores, and Valkey five. Needs gcc, valkey-server and Linux.
"""
import argparse, contextlib, datetime, glob, json, os, re, signal, socket, subprocess, tempfile, time

from application import FIXED_RATE, Client, await_idle, primary, primary_port, resident_mib, result_of
from cluster import ROOT, wait
from systems import Memdi, Valkey, end

PATIENCE = 1800
WARM_SECONDS = 30
DELETION_SECONDS = 10  # for the files that a snapshot has replaced
PAUSE = re.compile(r"\[(.+?)\].* Pause .* ([0-9.]+)ms$")


def has_connected(process):
    return any(os.readlink(fd).startswith("socket:") for fd in glob.glob("/proc/%d/fd/*" % process.pid)
               if int(os.path.basename(fd)) > 2)


def serve(client, system, work, rate, until, counts=True):
    """Runs the load until the function returns. If it does not count, the client ends at once, without a report."""
    load = client.start(work, rate, PATIENCE, [primary_port(system)], isinstance(system, Valkey), ["-r"])
    try:
        wait("the client", lambda: load.poll() is not None or has_connected(load))  # it first prepares its values
        until()
        if not counts:
            return None
        load.send_signal(signal.SIGINT if work != "fill" else 0)
        row = result_of(load)
    finally:
        load.kill()
        load.wait()
    if row["errors"]:
        raise SystemExit("%s answered %s with %s" % (system.name, work, row["first_error"]))
    return row


def seconds(count):
    return lambda: time.sleep(count)


class Snapshots:
    """Watches the data directories of the three nodes."""

    def __init__(self, folder):
        self.patterns = [os.path.join(folder, "memdi-%d" % i, "**", "snapshot-*") for i in range(3)]

    def files(self):
        """Those of each node, without the small ones of the catalog."""
        return [{name for name in glob.glob(pattern, recursive=True) if "%2f.system%2f" not in name}
                for pattern in self.patterns]

    def is_saving(self):
        return any(name.endswith(".new") for names in self.files() for name in names)

    def savers(self, before):
        """The nodes that have finished a snapshot since they had those files."""
        return [node for node, now in enumerate(self.files())
                if any(not name.endswith(".new") for name in now - before[node])]

    def await_begin(self):
        wait("a snapshot", self.is_saving, PATIENCE)

    def await_all(self):
        """Returns when each node has saved one more, and the last has deleted its old files."""
        before = self.files()
        wait("the snapshots of all nodes", lambda: len(self.savers(before)) == len(before), PATIENCE)
        time.sleep(DELETION_SECONDS)

    def await_none(self):
        """Returns when no node saves, and the old files are gone."""
        last = time.monotonic()
        while time.monotonic() - last < DELETION_SECONDS:
            time.sleep(0.1)
            last = time.monotonic() if self.is_saving() else last


def longest_pause_ms(log, since):
    with open(log) as lines:
        found = filter(None, map(PAUSE.search, lines))
        return round(max(float(it[2]) for it in found
                         if datetime.datetime.strptime(it[1], "%Y-%m-%dT%H:%M:%S.%f%z").timestamp() >= since))


def seconds_until_write(system, start):
    def writes():
        with socket.create_connection(("127.0.0.1", system.resp), 60) as connection:
            connection.sendall(b"SET first 1\r\n")
            return connection.recv(4096) == b"+OK\r\n"
    end(system)
    began = time.monotonic()
    start()
    wait("a write", writes, PATIENCE)
    return round(time.monotonic() - began, 1)


def measure_saves(client, memdi, snapshots):
    """Returns a row for each stretch of saves, until every node has saved."""
    rows, first = [], snapshots.files()
    while len(snapshots.savers(first)) < len(first):
        before = snapshots.files()
        serve(client, memdi, "mix", 0, snapshots.await_begin, counts=False)
        row = serve(client, memdi, "mix", FIXED_RATE, snapshots.await_none)
        rows.append(dict(row, savers=snapshots.savers(before), primary=primary(memdi)))
        if not rows[-1]["savers"]:
            raise SystemExit("a snapshot has failed")
    return rows


def measure_memdi(client, memdi, folder):
    snapshots = Snapshots(folder)
    serve(client, memdi, "fill", 0, seconds(0))
    since = time.time()
    serve(client, memdi, "mix", 0, seconds(WARM_SECONDS), counts=False)
    snapshots.await_none()
    saves = measure_saves(client, memdi, snapshots)
    yield "saves", saves
    yield "snapshot", max(saves, key=lambda row: row["p99_ms"])
    yield "steady", serve(client, memdi, "mix", FIXED_RATE, seconds(20))
    yield "mix", serve(client, memdi, "mix", 0, snapshots.await_all)
    serve(client, memdi, "mix", 0, seconds(40))
    yield "resident_mib", resident_mib(memdi)
    yield "longest_pause_ms", longest_pause_ms("%s/gc-%d.log" % (folder, memdi.processes()[primary(memdi)].pid), since)
    yield "first_write_s", seconds_until_write(memdi, lambda: [node.start() for node in memdi.nodes])


def measure_valkey(client, valkey, _):
    def is_rewritten():
        return not re.search(rb"aof_rewrite_(in_progress|scheduled):1", valkey.ask(b"INFO persistence\r\n"))

    def rewrite():
        valkey.ask(b"BGREWRITEAOF\r\n")
        wait("the rewrite", is_rewritten, PATIENCE)
        time.sleep(DELETION_SECONDS)

    serve(client, valkey, "fill", 0, seconds(0))
    wait("the rewrite", is_rewritten, PATIENCE)
    serve(client, valkey, "mix", 0, seconds(20))
    await_idle([valkey])
    yield "steady", serve(client, valkey, "mix", FIXED_RATE, seconds(20))
    yield "snapshot", serve(client, valkey, "mix", FIXED_RATE, rewrite)
    yield "mix", serve(client, valkey, "mix", 0, seconds(40))
    yield "resident_mib", resident_mib(valkey)
    yield "first_write_s", seconds_until_write(valkey, valkey.start)


def measure(name, root, args):
    """`root` is the folder of a build of memdi, or None for Valkey."""
    found, target = {}, os.path.join(ROOT, "target")
    with (contextlib.nullcontext(tempfile.mkdtemp(prefix="size-", dir=target)) if args.keep
          else tempfile.TemporaryDirectory(prefix="size-", dir=target)) as folder:
        client = Client(folder, args.keys)
        os.environ["MEMDI_JAVA_OPTS"] = "-Xmx%s -Xlog:gc:file=%s/gc-%%p.log:time %s" % (args.heap, folder, args.java)
        system = Memdi(folder, root=root) if root else Valkey(folder, replicas=2)
        try:
            system.await_ready()
            for what, figure in (measure_memdi if root else measure_valkey)(client, system, folder):
                found[what] = figure
                print(time.strftime("%T"), name, what, json.dumps(figure), flush=True)
        finally:
            end(system)
    return found


def ratios(ours, valkey):
    return {name: round(a / b, 2) for name, a, b in (
        ("p99 in a snapshot / without a rewrite", ours["snapshot"]["p99_ms"], valkey["steady"]["p99_ms"]),
        ("p99 in a snapshot / in a rewrite", ours["snapshot"]["p99_ms"], valkey["snapshot"]["p99_ms"]),
        ("mix", ours["mix"]["per_second"], valkey["mix"]["per_second"]),
        ("first write", ours["first_write_s"], valkey["first_write_s"]),
        ("resident memory", ours["resident_mib"], valkey["resident_mib"]))}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="memdi,valkey")
    parser.add_argument("--other", help="the folder of another build")
    parser.add_argument("--keys", type=int, default=10_000_000)
    parser.add_argument("--heap", default="7g")
    parser.add_argument("--java", default=os.environ.get("MEMDI_JAVA_OPTS", ""), help="further options of the JVMs")
    parser.add_argument("--keep", action="store_true", help="keep the data and logs, in target/size-*")
    parser.add_argument("--out", help="a file for the result")
    args = parser.parse_args()
    roots = {"memdi": ROOT, "valkey": None}
    if set(args.only.split(",")) - set(roots):
        parser.error("the systems are memdi and valkey")
    chosen = {name: roots[name] for name in args.only.split(",")} | ({"other": args.other} if args.other else {})
    for root in filter(None, chosen.values()):
        subprocess.run([os.path.join(root, "memdi"), "--version"], check=True)  # builds what is not built
    found = {name: measure(name, root, args) for name, root in chosen.items()}
    if "valkey" in found:
        found["ratios"] = {name: ratios(ours, found["valkey"]) for name, ours in found.items() if name != "valkey"}
        print(json.dumps(found["ratios"], indent=1))
    if args.out:
        with open(args.out, "w") as file:
            print(json.dumps(found, indent=1), file=file)


if __name__ == "__main__":
    main()
