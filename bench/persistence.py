#!/usr/bin/env python3
"""Compares memdi-cluster-journal with pekko-persistence-jdbc on PostgreSQL with a synchronous standby.

Both have their default settings, and confirm a write when two disks have it. The application is a JVM of its own for
each, and the systems take turns. It needs a built memdi, Maven, and PostgreSQL's server programs.

  bench/persistence.py [--rounds 5] [--warm-up 10] [--seconds 6] [--only plain tagged delay write-only projection]

"write-only" and "projection" need no PostgreSQL: they compare one exactly-once projection, with a write-only handler or
with any, with the journal whose events it reads. "projection" leaves a backlog, so measure it last.

The rounds go to stderr, and the one with the median ratio to stdout. Use enough warm-up that the rates have stopped rising.
"""
import argparse, contextlib, glob, os, select, shutil, signal, subprocess, sys, tempfile, time, zipfile

from cluster import ROOT, Node, wait
from loads import median_round
from systems import Memdi, end

PORT = 5491
BEGUN = time.monotonic()
UNITS = {"plain": "events/s", "tagged": "events/s", "delay": "ms", "write-only": "events/s", "projection": "events/s"}
PROJECTIONS = {"write-only", "projection"}
LIBRARIES = ("pekko-persistence-jdbc_2.13,slick_2.13,slick-hikaricp_2.13,HikariCP,postgresql,scala-reflect,"
             "pekko-projection-core_2.13,pekko-projection-eventsourced_2.13")
MEMDI = """
pekko.persistence.journal.plugin = memdi-cluster-journal
memdi-adapters.url = "memdi://127.0.0.1:%d"
query = memdi-cluster-query
"""
JDBC = """
pekko.persistence.journal.plugin = jdbc-journal
pekko-persistence-jdbc.shared-databases.slick {
  profile = "slick.jdbc.PostgresProfile$"
  db { driver = org.postgresql.Driver, url = "jdbc:postgresql://127.0.0.1:%d/postgres", user = bench }
}
jdbc-journal.use-shared-db = slick
jdbc-read-journal.use-shared-db = slick
query = jdbc-read-journal
""" % PORT


def progress(text):
    print("%4.0f s, load %4.1f: %s" % (time.monotonic() - BEGUN, os.getloadavg()[0], text), file=sys.stderr, flush=True)


class Postgres:
    def __init__(self, folder, schema, cleanup):
        self.cleanup = cleanup
        self.folder = os.path.join(folder, "postgres")
        initdb = shutil.which("initdb") or max(glob.glob("/usr/lib/postgresql/*/bin/initdb"))
        self.programs = os.path.dirname(os.path.realpath(initdb))
        self.user = "postgres" if os.getuid() == 0 else None  # it refuses to run as root
        os.mkdir(self.folder)
        if self.user:
            os.chmod(folder, 0o755)
            shutil.chown(self.folder, self.user)
        self.run("initdb", "-D", "primary", "-U", "bench", "-A", "trust")
        self.start("primary", PORT, "-c synchronous_standby_names=*")
        self.run("pg_basebackup", "-D", "standby", "-R", "-c", "fast", "-h", "127.0.0.1", "-p", str(PORT), "-U", "bench")
        self.start("standby", PORT + 1, "")
        wait("the standby", lambda: "sync" in self.sql("select sync_state from pg_stat_replication").split())
        self.sql(schema)

    def run(self, program, *arguments, **more):
        return subprocess.run([os.path.join(self.programs, program), *arguments], cwd=self.folder, user=self.user,
                              check=True, text=True, stdout=subprocess.PIPE, **more).stdout

    def start(self, name, port, options):
        self.cleanup.callback(self.stop, name)
        self.run("pg_ctl", "-D", name, "-l", name + ".log", "-w", "start", "-o",
                 "-p %d -c listen_addresses=127.0.0.1 -c unix_socket_directories= %s" % (port, options))

    def sql(self, text):
        return self.run("psql", "-qAt", "-h", "127.0.0.1", "-p", str(PORT), "-U", "bench", "postgres", input=text)

    def stop(self, name):
        if os.path.exists(os.path.join(self.folder, name, "postmaster.pid")):
            self.run("pg_ctl", "-D", name, "-m", "immediate", "stop")


class Application:
    """Runs one measurement of bench/Persist.java for each line of its input."""

    def __init__(self, folder, name, config, libraries):
        self.name = name
        path = os.path.join(folder, name + ".conf")
        with open(path, "w") as file:
            file.write(config + "pekko.persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store\n")
        home = subprocess.check_output([os.path.join(ROOT, ".mvn", "find-jdk"), "25"], text=True).strip()
        self.process = subprocess.Popen(
            [os.path.join(home, "bin", "java"), "--sun-misc-unsafe-memory-access=allow", "-Dconfig.file=" + path,
             "-Dlogback.configurationFile=dev/memdi/logback.xml", "-Dmemdi.log.level=ERROR",
             "-cp", "%s/target/memdi.jar:%s/*" % (ROOT, libraries), os.path.join(ROOT, "bench", "Persist.java")],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)

    def processes(self):
        return [self.process]

    def measure(self, what, seconds):
        print(what, seconds, file=self.process.stdin, flush=True)
        line = select.select([self.process.stdout], [], [], seconds + 120)[0] and self.process.stdout.readline()
        if not line:
            sys.exit("the application on %s gave no figure for %s" % (self.name, what))
        return [float(figure) for figure in line.split()]


def compare(applications, arguments):
    for what in arguments.only or UNITS:
        unit, rounds = UNITS[what], []
        pair = "projection %.1f, journal %.1f" if what in PROJECTIONS else "memdi %.1f, PostgreSQL %.1f"
        measured = applications[:1] if what in PROJECTIONS else applications
        for number in range(-arguments.warm_up if what != "delay" else -1, arguments.rounds):
            figures = tuple(figure for one in measured for figure in one.measure(what, arguments.seconds))
            progress("%s, %s: %s %s" % (
                what, "round %d" % (number + 1) if number >= 0 else "warm-up", pair % figures, unit))
            rounds += [figures] if number >= 0 else []
        ratios = sorted(ours / theirs for ours, theirs in rounds)
        ours, theirs = median_round(rounds)
        print("%-10s %s %s; ratio %.3f (%.3f to %.3f)" % (
            what, pair % (ours, theirs), unit, ours / theirs, ratios[0], ratios[-1]), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=10, help="rounds that do not count")
    parser.add_argument("--seconds", type=int, default=6)
    parser.add_argument("--shards", type=int, help="in place of memdi's default")
    parser.add_argument("--only", nargs="+", choices=UNITS)
    arguments = parser.parse_args()
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, lambda *_: sys.exit("terminated"))  # so that it cleans up
    libraries = os.path.join(ROOT, "target", "jdbc")
    if not all(glob.glob("%s/%s-[0-9]*.jar" % (libraries, name)) for name in LIBRARIES.split(",")):
        subprocess.run(["mvn", "-q", "dependency:copy-dependencies", "-DincludeScope=test",
                        "-DoutputDirectory=" + libraries, "-DincludeArtifactIds=" + LIBRARIES], cwd=ROOT, check=True)
    plugin = zipfile.ZipFile(glob.glob(libraries + "/pekko-persistence-jdbc*.jar")[0])
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as cleanup:
        needs_postgres = not PROJECTIONS.issuperset(arguments.only or UNITS)
        if needs_postgres:
            progress("starting PostgreSQL")
            Postgres(folder, plugin.read("schema/postgres/postgres-create-schema.sql").decode(), cleanup)
        progress("starting memdi")
        Node.own_session = True  # as PostgreSQL's processes have: a busy Linux shares the CPU among sessions
        memdi = Memdi(folder, ["--set", "memdi.cluster.shards=%d" % arguments.shards] if arguments.shards else [])
        cleanup.callback(end, memdi)
        memdi.await_ready()
        progress("starting the applications")
        applications = []
        for name, config in [("memdi", MEMDI % memdi.resp)] + ([("jdbc", JDBC)] if needs_postgres else []):
            applications.append(Application(folder, name, config, libraries))
            cleanup.callback(end, applications[-1])
        compare(applications, arguments)


if __name__ == "__main__":
    main()
