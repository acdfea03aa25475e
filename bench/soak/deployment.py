"""The machines of the soak test, each a network namespace, and the nodes, HAProxy and archiver that run on them."""
import base64, collections, glob, http.client, json, os, re, shutil, signal, socket, ssl, subprocess, time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
MEMDI = os.path.join(ROOT, "memdi")
BALANCER = "10.0.0.100"
HOSTS = ["10.0.0.%d" % number for number in (1, 2, 3, 4)]  # one is spare
HTTP, RESP, SENTINEL, CLUSTER = 3001, 6379, 26379, 25521
PATIENCE_SECONDS = 180
# the rights that docs/access.md gives an application
APPLICATION = ["--role=writer"] + ["--rule=" + rule for rule in (
    "-@dangerous", "+config|get", "+client|list", "+info", "+keys", "+role")]


class Failure(Exception):
    """The run can't go on without an operator."""


def shell(script):
    subprocess.run(["sh", "-ec", script], check=True)


class Redis:
    """A connection. `call` raises OSError for an error reply."""

    def __init__(self, host, port, tls=None):
        self.socket = socket.create_connection((host, port), 30)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname=host)
        self.input = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def call(self, *words):
        words = [str(word).encode("latin-1") for word in words]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        return self.reply()

    def reply(self):
        line = self.input.readline().decode("latin-1").rstrip()
        kind, rest = line[:1], line[1:]
        if kind in ("$", "*") and rest == "-1":
            return None
        if kind == "$":
            return self.input.read(int(rest) + 2)[:-2].decode("latin-1")
        if kind == "*":
            return [self.reply() for _ in range(int(rest))]
        if kind in ("+", ":"):
            return int(rest) if kind == ":" else rest
        raise OSError(line or "the connection has ended")


class Process:
    """A process with a log. It must run until the test ends it."""

    def __init__(self, deployment, name, command, environment=()):
        self.deployment, self.name, self.command = deployment, name, command
        self.environment = {**os.environ, **dict(environment)}
        self.log = deployment.path(name + ".log")
        self.start()

    def start(self):
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.command, env=self.environment, stdout=log, stderr=log)
        self.deployment.running.add(self)

    def signal(self, number):
        self.process.send_signal(number)

    def kill(self):
        self.signal(signal.SIGKILL)
        self.await_end(-signal.SIGKILL)

    def stop(self):
        self.signal(signal.SIGTERM)
        self.await_end(0, -signal.SIGTERM, 128 + signal.SIGTERM)

    def await_end(self, *expected_codes):
        self.deployment.running.discard(self)
        self.deployment.wait("the end of " + self.name, lambda: self.process.poll() is not None)
        if self.process.returncode not in expected_codes:
            raise Failure("%s ended with code %d: see %s" % (self.name, self.process.returncode, self.log))


class Machine:
    """A network namespace on the bridge. A sleeping process keeps it."""

    def __init__(self, host):
        self.host = host
        keeper = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
        keeper.stdout.readline()
        self.enter = ["nsenter", "--target", str(keeper.pid), "--net"]
        shell("ip link add name v%d master lan up type veth peer name eth0 netns %d" % (keeper.pid, keeper.pid))
        self.run("ip link set lo up; ip link set eth0 up; ip address add %s/24 dev eth0" % host)

    def run(self, script):
        subprocess.run([*self.enter, "sh", "-ec", script], check=True)

    def cut_off(self, hosts):
        """Drops all packets from and to these hosts where they arrive, so that the sender gets no error."""
        names = {"own": self.host, "hosts": ", ".join(host for host in hosts if host != self.host)}
        self.run("nft 'table ip cut { chain in { type filter hook input priority 0; "
                 "ip saddr { %(hosts)s } drop; }; }'" % names)
        shell("nft 'table bridge cut { chain out { type filter hook prerouting priority 0; "
              "ip saddr %(own)s ip daddr { %(hosts)s } drop; }; }'" % names)

    def reconnect(self):
        self.run("nft delete table ip cut")
        shell("nft delete table bridge cut")


class Node(Process):
    def __init__(self, deployment, name, machine):
        self.machine, self.host, self.data = machine, machine.host, deployment.path(name)
        certificate = deployment.path("certs", "host-%d" % HOSTS.index(self.host))
        super().__init__(deployment, name, [
            *machine.enter, MEMDI, "node", "--name", name, "--data", self.data,
            "--http", "%s:%d" % (self.host, HTTP), "--resp", "%s:%d" % (self.host, RESP),
            "--sentinel", "%s:%d" % (self.host, SENTINEL), "--cluster", "%s:%d" % (self.host, CLUSTER),
            "--seeds", ",".join("%s:%d" % (host, CLUSTER) for host in HOSTS[:3]),
            "--set=memdi.tls.cert-file=%s.crt" % certificate, "--set=memdi.tls.key-file=%s.key" % certificate,
            "--set=memdi.tls.ca-file=" + deployment.ca, "--set=memdi.access.anonymous=admin"])

    def get(self, path):
        connection = http.client.HTTPSConnection(self.host, HTTP, timeout=10, context=self.deployment.tls)
        secret = self.deployment.secrets.get("admin")
        headers = {"Authorization": "Basic " + base64.b64encode(b"admin:" + secret.encode()).decode()} if secret else {}
        try:
            connection.request("GET", path, headers=headers)
            return json.loads(connection.getresponse().read())
        finally:
            connection.close()

    def is_ready(self):
        return self.get("/health/ready").get("status") == "ready"


class Deployment:
    def __init__(self, folder):
        self.folder, self.running, self.secrets, self.nodes, self.named = folder, set(), {}, [], 0
        self.ca, self.archive = self.path("certs", "ca.crt"), self.path("archive")
        shell("ip link set lo up; ip link add name lan up type bridge; ip address add %s/24 dev lan" % BALANCER)
        self.machines = [Machine(host) for host in HOSTS]
        self.memdi("certs", "--out", self.path("certs"),
                   *("--node=host-%d=%s,%s" % (number, host, BALANCER) for number, host in enumerate(HOSTS)))
        self.tls = ssl.create_default_context(cafile=self.ca)
        for _ in range(3):
            self.add_node()
        self.witness = self.nodes[0]
        self.await_well()
        self.add_users()
        self.start_balancer()
        self.archiver = Process(self, "archiver", [MEMDI, "archive", self.archive], self.environment("archiver"))
        self.wait("the first point of the archive", lambda: glob.glob(self.archive + "/default/log/" + "[0-9]" * 12))

    def path(self, *names):
        return os.path.join(self.folder, *names)

    def add_node(self):
        machine = next(m for m in self.machines if all(node.machine is not m for node in self.nodes))
        self.named += 1
        self.nodes.append(Node(self, "node-%d" % self.named, machine))

    def forget(self, node):
        self.nodes.remove(node)
        shutil.rmtree(node.data)

    def add_users(self):
        for user, rights in ("admin", ["--role=admin"]), ("archiver", ["--role=operator"]), ("shop", APPLICATION):
            self.secrets[user] = re.search(r"mdi_[\w-]+", self.memdi("user", "add", user, *rights)).group()
        self.memdi("user", "set", "default", "off")

    def start_balancer(self):
        """The shipped configuration, with the changes that its comments name."""
        with open(os.path.join(ROOT, "conf", "haproxy.cfg")) as shipped, open(self.path("haproxy.cfg"), "w") as own:
            own.write(shipped.read().replace("default-server ", "default-server check-ssl ca-file %s " % self.ca))
            own.write("    server d %s:%d\n" % (HOSTS[3], RESP))
        Process(self, "haproxy", ["haproxy", "-db", "-f", self.path("haproxy.cfg")])

    def environment(self, user):
        urls = {"MEMDI_URL": ",".join("https://%s:%d" % (host, HTTP) for host in HOSTS), "MEMDI_CA_FILE": self.ca}
        return {**urls, "MEMDI_USER": user, "MEMDI_SECRET": self.secrets[user]} if user in self.secrets else urls

    def memdi(self, *words):
        """Runs an operator's command, and returns its output."""
        try:
            done = subprocess.run([MEMDI, *words], env={**os.environ, **self.environment("admin")}, cwd=self.folder,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900)
        except subprocess.TimeoutExpired as timeout:
            raise Failure("memdi %s did not end: %s" % (" ".join(words), timeout.output))
        if done.returncode:
            raise Failure("memdi %s has failed: %s" % (" ".join(words), done.stdout))
        return done.stdout

    def connect(self):
        redis = Redis(self.witness.host, RESP, self.tls)
        redis.call("AUTH", "admin", self.secrets["admin"])
        return redis

    def primary(self):
        def named():
            with Redis(self.witness.host, SENTINEL, self.tls) as sentinel:
                address = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
            return next((node for node in self.nodes if address and node.host == address[0]), None)
        return self.wait("a primary", named)

    def await_well(self):
        def well():
            for node in self.nodes:
                health = node.get("/cluster/health")
                if not (health.get("well") and node.is_ready()):
                    raise OSError("%s says %s" % (node.name, health))
            return True
        self.wait("all nodes to be well", well)

    def wait(self, what, condition):
        until, last = time.monotonic() + PATIENCE_SECONDS, ""
        while time.monotonic() < until:
            try:
                result = condition()
                if result:
                    return result
            except (OSError, ValueError, http.client.HTTPException) as error:
                last = ": %s" % error
            self.sleep(0.5)
        raise Failure("waited %d s for %s%s" % (PATIENCE_SECONDS, what, last))

    def sleep(self, seconds):
        time.sleep(seconds)
        for ended in self.running:
            if ended.process.poll() is not None:
                raise Failure("%s ended by itself with code %d: see %s" % (
                    ended.name, ended.process.returncode, ended.log))

    def logged_errors(self):
        """How often the nodes logged each kind of error."""
        errors = collections.Counter()
        for name in glob.glob(self.path("node-*.log")):
            with open(name, errors="replace") as log:
                errors.update(re.sub(r"\d+", "N", line.partition(" ERROR ")[2].strip())[:200]
                              for line in log if " ERROR " in line)
        return dict(errors)
