"""A cluster of three nodes on this machine, for the scripts beside this file."""
import http.client, json, os, signal, subprocess, sys, time

from login import OPEN

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))


def get(port, path, timeout=3, login=OPEN):
    connection = login.connect(port, timeout)
    try:
        connection.request("GET", path, headers=login.headers)
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


def wait(what, condition, seconds=120):
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        try:
            if condition():
                return
        except (OSError, http.client.HTTPException, ValueError):
            pass
        time.sleep(0.1)
    sys.exit("gave up waiting for " + what)


EIGHT_SHARDS = ["--set", "memdi.cluster.shards=8"]  # for work that needs keys in different shards


def stored(options):
    """These options of a node, which is in memory unless they have a --data."""
    on_disk = any(option.split("=")[0] == "--data" for option in options)
    return list(options) if on_disk else ["--durability", "memory", *options]


class Node:
    """A process of ./memdi node, in memory unless `more` has a --data. Its output goes to the file log."""
    own_session = False

    def __init__(self, number, base_http_port, base_cluster_port, log=os.devnull, more=(), login=OPEN, root=ROOT):
        self.name, self.http, self.log, self.login = "n%d" % number, base_http_port + number, log, login
        seeds = ",".join("127.0.0.1:%d" % (base_cluster_port + i) for i in range(3))
        self.command = [os.path.join(root, "memdi"), "node", "--name", self.name,
                        "--http", "127.0.0.1:%d" % self.http,
                        "--cluster", "127.0.0.1:%d" % (base_cluster_port + number),
                        "--seeds", seeds, *login.options, *stored(more)]
        self.start()

    def start(self):
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.command, stdout=subprocess.DEVNULL, stderr=log,
                                            start_new_session=self.own_session)

    def kill(self):
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()


def ready(nodes):
    return all(get(n.http, "/health/ready", login=n.login)[0] == 200 for n in nodes)


def whole(nodes):
    cluster = json.loads(get(nodes[0].http, "/cluster", login=nodes[0].login)[1])
    return ready(nodes) and len(cluster["nodes"]) == 3 and all(
        s.get("leader") and len(s["replicas"]) == 3 and all(r["voter"] for r in s["replicas"])
        for s in cluster["shards"])
