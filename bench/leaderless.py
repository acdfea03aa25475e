#!/usr/bin/env python3
"""Leaderless keyspaces beside keyspaces with leaders and other systems: three nodes of each, in turn, in one run.

Writes and reads of 100 bytes, increments, and new members of sets, at one node, which one client asks over 1, 16 and 64
connections. All keep the data in memory when they answer: memdi has no disk, and Cassandra forces its log to the disk
every ten seconds. `one` and `quorum` say how many replicas have a write, or are asked for a read. Also the CPU time of
all three nodes for each request, with that of the JIT compilers.

    bench/leaderless.py [--rounds 3] [--seconds 4] [--warm 90] [--keys 100000] [--only set,get,incr,sadd]
                        [--peers cassandra,hazelcast,ignite,infinispan,pekko,redis]
                        [--out bench/results/leaderless-DATE.json]

cassandra   three replicas
hazelcast   one backup, for which a write waits or not; increments of a PNCounter
ignite      an atomic cache with one or two backups, for which no write waits
infinispan  a cache on all members, for which no write waits; increments of 500 weak counters, which take long to create
pekko       Distributed Data: an LWWRegister or PNCounter for each key. Each round of gossip brings the others 500 keys
            at most, so with local writes they fall behind such a load.
redis       two replicas, for which a write waits only with WAIT

Ignite, Infinispan and Pekko are libraries. bench/peers/RespServer.java makes members of them that speak the Redis
protocol, and their CPU time includes it. A peer that does not start is left out. Needs redis-server, Hazelcast's jar
(mvn -Ppeers validate), the jars of the others, but for Pekko (mvn -f bench/peers/cassandra
dependency:copy-dependencies, and so for ignite and infinispan), and for Cassandra a JDK 17 (--java17 PATH).
"""
import argparse, json, os, signal, subprocess, tempfile, time

from cluster import ROOT
from loads import Loader
from peers import Contender, Run, java
from systems import Hazelcast, Members, Memdi, Redis, await_ports, end, signal_all

JARS = "bench/peers/%s/target/dependency"
KEYSPACES = """memdi.keyspaces = [
  { name = default }
  { name = one, mode = leaderless, ack = one, read = one }
  { name = quorum, mode = leaderless, ack = quorum, read = quorum }
]
"""
CONNECTIONS = [(1, 1), (16, 1), (64, 1)]

# What the start scripts of Cassandra and Ignite let them reach in the JDK.
EXPORTS = ["java.base/" + p for p in ("jdk.internal.misc", "jdk.internal.ref", "jdk.internal.util", "sun.nio.ch")] + [
    "java.management.rmi/com.sun.jmx.remote.internal.rmi", "java.rmi/sun.rmi.registry", "java.rmi/sun.rmi.server"]
OPENS = ["java.base/" + p for p in (
    "java.io", "java.lang", "java.lang.invoke", "java.lang.module", "java.lang.reflect", "java.math", "java.nio",
    "java.util", "java.util.concurrent", "java.util.concurrent.atomic", "jdk.internal.access", "jdk.internal.loader",
    "jdk.internal.math", "jdk.internal.misc", "jdk.internal.module", "jdk.internal.ref", "jdk.internal.reflect",
    "jdk.internal.util.jar", "sun.nio.ch")] + ["jdk.management/com.sun.management.internal"]


class Cassandra:
    name, port = "cassandra", 24611

    def __init__(self, folder, java):
        self.running = []
        for i in range(3):
            home = os.path.join(folder, "cassandra-%d" % i)
            os.makedirs(home)
            config = {"cluster_name": "bench", "num_tokens": 16, "endpoint_snitch": "SimpleSnitch",
                      "partitioner": "org.apache.cassandra.dht.Murmur3Partitioner",
                      "seed_provider": [{"class_name": "org.apache.cassandra.locator.SimpleSeedProvider",
                                         "parameters": [{"seeds": "127.0.0.1:24601"}]}],
                      "listen_address": "127.0.0.1", "rpc_address": "127.0.0.1",
                      "storage_port": 24601 + i, "native_transport_port": self.port + i,
                      "start_native_transport": True, "commitlog_sync": "periodic",
                      "commitlog_sync_period": "10000ms", "data_file_directories": [home + "/data"],
                      **{key + "_directory": "%s/%s" % (home, key)
                         for key in ("commitlog", "saved_caches", "hints", "cdc_raw")}}
            with open(home + "/cassandra.yaml", "w") as file:
                json.dump(config, file)  # which is YAML too
            self.running.append(subprocess.Popen(
                [java, "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-Djdk.attach.allowAttachSelf=true",
                 *["--add-exports=%s=ALL-UNNAMED" % name for name in EXPORTS],
                 *opens(),
                 "-Dcassandra.config=file://%s/cassandra.yaml" % home, "-Dcassandra.storagedir=" + home,
                 "-Dcassandra-foreground=yes", "-cp", os.path.join(ROOT, JARS % self.name, "*"),
                 "org.apache.cassandra.service.CassandraDaemon"],
                stdout=open(home + "/log", "w"), stderr=subprocess.STDOUT))
            await_ports(self, [self.port + i], 300)  # one joins after the other

    def processes(self):
        return self.running

    def await_ready(self):
        await_ports(self, range(self.port, self.port + 3), 300)


def opens():
    return ["--add-opens=%s=ALL-UNNAMED" % name for name in OPENS]


def cpu_seconds(system):
    total = 0
    for process in system.processes():
        with open("/proc/%d/stat" % process.pid) as file:
            fields = file.read().rsplit(")", 1)[1].split()
        total += (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    return total


def asks(system, loader, work):
    """Each kind of value has keys of its own, which are all there before they are read or counted."""
    prefix = {"incr": "count:", "sadd": "set:"}.get(work.split("@")[0], "key:")
    missing = loader.keys if work.startswith(("get", "incr")) else 0
    fill = work.replace("get", "set").replace("majority", "local")  # Pekko's are the same keys

    def ask(connections, pipeline, seconds):
        nonlocal missing
        while missing > 0:
            missing -= loader.run(fill, 64, 1, 2, prefix)["requests"]
        before = cpu_seconds(system)
        result = loader.run(work, connections, pipeline, seconds, prefix)
        return dict(result, cpu_us=round((cpu_seconds(system) - before) * 1e6 / result["requests"], 1))
    return ask


# What a peer is asked for each work, by the names of the contenders.
ASKED = {
    "cassandra": ("cql", {"set": {"one": "set@one", "quorum": "set@quorum"},
                          "get": {"one": "get@one", "quorum": "get@quorum"}}),
    "hazelcast": ("hazelcast", {"set": {"one backup": "set", "async backup": "set@async"}, "get": {"owner": "get"},
                                "incr": {"async": "incr"}}),
    "ignite": ("resp", {verb: {"one backup": verb + "@one-backup", "two backups": verb + "@two-backups"}
                        for verb in ("set", "get", "incr")}),
    "infinispan": ("resp", {verb: {"async": verb + "@async"} for verb in ("set", "get", "incr")}),
    "pekko": ("resp", {verb: {"local": verb + "@local", "majority": verb + "@majority"}
                       for verb in ("set", "get", "incr")}),
    "redis": ("resp", {"set": {"alone": "set", "WAIT 1": "set-wait"}, "get": {"primary": "get"},
                       "incr": {"alone": "incr"}, "sadd": {"alone": "sadd"}}),
}


def contenders(memdi, ours, peers, verb):
    yield Contender("memdi, leaders", memdi, asks(memdi, ours, verb))
    for mode in ("quorum", "one"):
        yield Contender("memdi, leaderless, " + mode, memdi, asks(memdi, ours, verb + "@" + mode))
    for peer, loader in peers:
        if (peer.name, verb) == ("infinispan", "incr"):
            loader = Loader("resp", peer.port, 500)
        for name, work in ASKED[peer.name][1].get(verb, {}).items():
            yield Contender("%s, %s" % (peer.name, name), peer, asks(peer, loader, work))


def start_peers(names, folder, java17, keys):
    """One after the other; each stands still until it is its turn."""
    start = {"cassandra": lambda: Cassandra(folder, java17), "hazelcast": lambda: Hazelcast(folder, java()),
             "ignite": lambda: Members("Ignite", 25901, JARS % "ignite", folder, java(), opens()),
             "infinispan": lambda: Members("Infinispan", 25801, JARS % "infinispan", folder, java()),
             "pekko": lambda: Members("Pekko", 26001, "target/lib", folder, java()),
             "redis": lambda: Redis(folder, replicas=2, append_only=False)}
    for name in names:
        try:
            peer = start[name]()
            peer.await_ready()
        except (OSError, SystemExit) as reason:
            print("without %s: %s" % (name, reason), flush=True)
            continue
        yield peer, Loader(ASKED[name][0], getattr(peer, "port", None) or peer.resp, keys)
        signal_all(peer, signal.SIGSTOP)


def save(args, load, result):
    how = "%s; --rounds %d --seconds %d --warm %d --keys %d; %d cores, load average %.1f before" % (
        time.strftime("%Y-%m-%d"), args.rounds, args.seconds, args.warm, args.keys, os.cpu_count(), load)
    if args.out:
        with open(args.out, "w") as file:
            json.dump({"how": how, **result}, file, indent=1)
            file.write("\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=4)
    parser.add_argument("--warm", type=int, default=90)
    parser.add_argument("--keys", type=int, default=100000)
    parser.add_argument("--only", default="set,get,incr,sadd")
    parser.add_argument("--peers", default=",".join(ASKED), help="none: --peers ''")
    parser.add_argument("--java17", default="/usr/lib/jvm/java-17-openjdk-amd64/bin/java")
    parser.add_argument("--out")
    args = parser.parse_args()
    peers_asked = [name for name in args.peers.split(",") if name]
    if not set(peers_asked) <= set(ASKED):
        parser.error("the peers are " + ", ".join(ASKED))
    subprocess.run([os.path.join(ROOT, "memdi"), "--version"], check=True)  # builds what is not built
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # leaves no process behind
    run, load = Run(args.rounds, args.seconds, args.warm), os.getloadavg()[0]
    with tempfile.TemporaryDirectory(prefix="leaderless-", dir=os.path.join(ROOT, "target")) as folder:
        config = os.path.join(folder, "keyspaces.conf")
        with open(config, "w") as file:
            file.write(KEYSPACES)
        peers, systems = [], []
        try:
            for peer in start_peers(peers_asked, folder, args.java17, args.keys):
                peers.append(peer)
                systems.append(peer[0])
            memdi = Memdi(folder, ["--config", config], durable=False)
            systems.append(memdi)
            memdi.await_ready()
            ours = Loader("resp", memdi.resp, args.keys)
            for verb in args.only.split(","):  # the writes leave all keys there for the reads
                run.work(verb, list(contenders(memdi, ours, peers, verb)), CONNECTIONS)
                save(args, load, run.result)  # a long run may be ended
        finally:
            for system in systems:
                signal_all(system, signal.SIGCONT)
                end(system)
    for verb in args.only.split(","):
        for name, levels in run.result[verb]["all"].items():
            print("%-4s  %-28s %s" % (verb, name, "  ".join("%s: %6.0f/s %5.1f us" % (
                level, sorted(r["per_second"] for r in found)[len(found) // 2],
                sorted(r["cpu_us"] for r in found)[len(found) // 2]) for level, found in levels.items())))


if __name__ == "__main__":
    main()
