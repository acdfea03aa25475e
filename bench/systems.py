"""memdi and its peers, three nodes of each on this machine, as processes that can be stopped and stand still."""
import http.client, json, os, signal, socket, subprocess, time

from cluster import ROOT, Node, get, stored, wait, whole

VALUE = "v" * 100


def post(port, path, body, method="POST"):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request(method, path, body=body)
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


class Memdi:
    """Three nodes; on disk if `durable`. Ports: HTTP from 4101, the Redis protocol from 4201, gRPC from 4251."""
    name = "memdi"

    def __init__(self, folder, more=(), durable=True, number=0, root=ROOT):
        """`number` gives a second cluster other ports. `root` is the folder of the build; another one may lack gRPC."""
        self.durable, first = durable, 3 * number
        self.port, self.resp, self.grpc = 4101 + first, 4201 + first, 4251 + first
        self.nodes = [Node(i, self.port, 26621 + first, os.path.join(folder, "memdi-%d.log" % (first + i)),
                           (["--data", os.path.join(folder, "memdi-%d" % (first + i))] if durable else [])
                           + (["--grpc", "127.0.0.1:%d" % (self.grpc + i)] if root == ROOT else [])
                           + ["--resp", "127.0.0.1:%d" % (self.resp + i), *more], root=root)
                      for i in range(3)]

    def await_ready(self):
        wait("memdi", lambda: whole(self.nodes), 600)

    def processes(self):
        return [n.process for n in self.nodes]

    def led_tag(self, by_first=True):
        """A hash tag whose keys lie in a shard that the first node leads, or another one."""
        for number in range(1000):
            key = "{t%d}" % number
            before = self.commits()
            post(self.port, "/kv/%7Bt" + "%d%%7D" % number, "x", "PUT")
            moved = [s for s, (at, _) in self.commits().items() if at > before[s][0]]
            leader = len(moved) == 1 and self.commits()[moved[0]][1]  # none during a transfer
            if leader and (leader == self.nodes[0].name) == by_first:
                return key
            if leader and number == 100:  # the leaders have gathered on one node
                wanted = self.nodes[0 if by_first else 1].name
                post(self.port, "/cluster/shards/%d/leader?node=%s" % (moved[0], wanted), "", "POST")
        raise SystemExit("the first node leads no shard, or all of them")

    def commits(self):
        cluster = json.loads(get(self.port, "/cluster")[1])
        return {s["shard"]: (s["commitIndex"], s["leader"] and s["leader"]["node"]) for s in cluster["shards"]}


class OneMemdi:
    """A cluster of one node, in memory unless `more` has a --data."""
    name = "memdi"

    def __init__(self, folder, more=(), number=0, root=ROOT, heap=None, joins=None):
        """`number` gives further ones other ports. `heap` is in MiB. With `joins`, it is a node of that one's cluster."""
        self.port, self.resp, self.address = 4131 + number, 4231 + number, "127.0.0.1:%d" % (26631 + number)
        self.node, self.log = "two" if joins else "one", os.path.join(folder, "memdi-one-%d.log" % number)
        self.command = [
            os.path.join(root, "memdi"), "node", "--name", self.node, "--http", "127.0.0.1:%d" % self.port,
            "--resp", "127.0.0.1:%d" % self.resp, "--cluster", self.address, "--seeds", (joins or self).address,
            "--set", "memdi.cluster.expect=1", "--set", "memdi.cluster.replicas=1", *stored(more)]
        self.environment = dict(os.environ)
        if heap:
            self.environment["MEMDI_JAVA_OPTS"] = os.environ.get("MEMDI_JAVA_OPTS", "") + " -Xmx%dm" % heap
        self.start()

    def start(self):
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.command, stdout=subprocess.DEVNULL, stderr=log, env=self.environment)

    def stop(self, kill=False):
        self.process.send_signal(signal.SIGKILL if kill else signal.SIGTERM)
        self.process.wait()

    def await_ready(self):
        wait("memdi", lambda: get(self.port, "/health/ready")[0] == 200, 600)

    def processes(self):
        return [self.process]


class Etcd:
    name = "etcd"

    def __init__(self, folder):
        self.folder, self.running = folder, []
        self.start()

    def start(self):
        cluster = ",".join("e%d=http://127.0.0.1:%d" % (i, 24801 + i) for i in range(3))
        self.running = []
        for i in range(3):
            client, peer = "http://127.0.0.1:%d" % (24701 + i), "http://127.0.0.1:%d" % (24801 + i)
            log = open(os.path.join(self.folder, "etcd-%d.log" % i), "a")
            self.running.append(subprocess.Popen(
                ["etcd", "--name", "e%d" % i, "--data-dir", os.path.join(self.folder, "etcd-%d" % i),
                 "--listen-client-urls", client, "--advertise-client-urls", client,
                 "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                 "--initial-cluster", cluster, "--quota-backend-bytes", str(8 << 30)],
                stdout=log, stderr=log))

    def await_ready(self):
        wait("etcd", lambda: self.leader() is not None, 600)
        self.port = self.grpc = 24701 + self.leader()

    def leader(self):
        for i in range(3):
            status = json.loads(post(24701 + i, "/v3/maintenance/status", "{}")[1])
            if status.get("leader") and status["leader"] == status["header"]["member_id"]:
                return i
        return None

    def processes(self):
        return self.running


class Redis:
    """One primary, with as many replicas as asked for; an append-only file that is forced for each write, or nothing on disk."""
    name, resp, options = "redis", 24901, []

    def __init__(self, folder, replicas=0, append_only=True):
        self.folder = folder
        self.keep = ["--appendonly", "yes", "--appendfsync", "always"] if append_only else []
        self.ports = [self.resp + i for i in range(1 + replicas)]
        for port in self.ports:
            os.makedirs(os.path.join(folder, "redis-%d" % port))
        self.start()

    def start(self):
        self.running = [subprocess.Popen(
            [self.name + "-server", "--bind", "127.0.0.1", "--port", str(port), *self.options,
             "--dir", os.path.join(self.folder, "redis-%d" % port), *self.keep, "--save", "",
             "--logfile", os.path.join(self.folder, "redis-%d.log" % port),
             *(["--replicaof", "127.0.0.1 %d" % self.resp] if port != self.resp else [])])
            for port in self.ports]

    def processes(self):
        return self.running

    def ask(self, request):
        with socket.create_connection(("127.0.0.1", self.resp), 60) as s:
            s.sendall(request)
            return s.recv(4096)

    def await_ready(self):
        replicas = b"connected_slaves:%d\r\n" % (len(self.ports) - 1)
        wait("redis", lambda: self.ask(b"PING\r\n") == b"+PONG\r\n"
             and replicas in self.ask(b"INFO replication\r\n"), 600)


class Valkey(Redis):
    name, resp, options = "valkey", 24921, ["--repl-diskless-sync-delay", "0"]


class Kvrocks(Redis):
    """One Kvrocks with a thread for each core. Its write-ahead log is fsynced for each write, or never."""
    name, resp = "kvrocks", 24911

    def __init__(self, folder, cache_mib, sync):
        self.folder, self.ports = folder, [self.resp]
        self.options = ["--workers", str(os.cpu_count()), "--rocksdb.block_cache_size", str(cache_mib),
                        "--rocksdb.write_options.sync", "yes" if sync else "no"]
        self.start()

    def start(self):
        with open(os.path.join(self.folder, "kvrocks.log"), "a") as log:
            self.running = [subprocess.Popen(
                ["kvrocks", "--bind", "127.0.0.1", "--port", str(self.resp),
                 "--dir", os.path.join(self.folder, "kvrocks"), *self.options], stdout=log, stderr=log)]


class BareReplication:
    """bench/peers/BareReplication.java: a leader and two followers that do nothing but copy."""
    name, resp = "bare replication", 24951

    def __init__(self, folder, java):
        self.java, self.log = java, open(os.path.join(folder, "bare-replication.log"), "a")
        followers = [self.resp + 1, self.resp + 2]
        self.running = [self.node(port) for port in followers]
        for port in followers:
            wait("a bare follower", lambda: reached(port), 60)
        self.running.append(self.node(self.resp, *followers))

    def node(self, *ports):
        return subprocess.Popen(
            [self.java, "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED",
             "-cp", os.path.join(ROOT, "target", "lib", "*"),
             os.path.join(ROOT, "bench", "peers", "BareReplication.java"), *map(str, ports)],
            stdout=subprocess.DEVNULL, stderr=self.log)

    def processes(self):
        return self.running

    def await_ready(self):
        wait("the bare replication", lambda: reached(self.resp), 60)


def reached(port):
    try:
        socket.create_connection(("127.0.0.1", port), 1).close()
        return True
    except OSError:
        return False


def await_ports(system, ports, seconds=120):
    """Ends the whole system if one of its processes ended, or the time is over."""
    def ended():
        return any(process.poll() is not None for process in system.processes())
    try:
        wait(system.name, lambda: ended() or all(map(reached, ports)), seconds)
        if ended():
            raise SystemExit(system.name + " ended")
    except BaseException:
        end(system)
        raise


def signal_all(system, what):
    for process in system.processes():
        process.send_signal(what)


def end(system):
    for process in system.processes():
        process.kill()
    for process in system.processes():
        process.wait()


def alone(systems, system):
    """Lets one system run and the others stand still; returns when it is at ease."""
    for other in systems:
        signal_all(other, signal.SIGSTOP if other is not system else signal.SIGCONT)
    time.sleep(1 if isinstance(system, (Redis, OneMemdi)) else 4)  # leaders that were suspected meanwhile settle
    system.await_ready()
