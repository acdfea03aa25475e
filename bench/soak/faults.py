"""The faults of the soak test, and their order.

A leak shows only in a process that lives long. So one node, the witness, and the archiver are ended only in the first
quarter of the run, and are warm before their levels count. Later the witness is still paused and cut off.
"""
import collections, signal

from deployment import BALANCER, HOSTS

Fault = collections.namedtuple("Fault", "kind description inject")

# Each round has these faults, in a random order. The first round also ends the long-lived processes.
ROUND = ["kill", "power_off", "pause", "pause", "cut_off", "cut_off", "restart_in_turn", "replace"]
FIRST_ROUND = ROUND + ["kill_all", "kill_archiver"]
# A short fault is over before anybody reacts. A long one outlasts the timeouts and the log that leaders keep.
SECONDS = (1, 3, 8, 20, 60)


class Schedule:
    def __init__(self, deployment, random):
        self.deployment, self.random = deployment, random
        self.left = random.sample(FIRST_ROUND, len(FIRST_ROUND))

    def next(self, may_end_witness):
        self.may_end_witness = may_end_witness
        self.left = [kind for kind in self.left if may_end_witness or kind in ROUND]
        self.left = self.left or self.random.sample(ROUND, len(ROUND))
        kind = self.left.pop()
        return Fault(kind, *getattr(self, kind)())

    def rest(self):
        return self.random.uniform(2, 20)

    def mortal(self):
        return [node for node in self.deployment.nodes if self.may_end_witness or node is not self.deployment.witness]

    def victim(self, nodes):
        """Mostly the primary, since the clients of Sentinel are there. Returns it with its description."""
        primary, aim, place = self.deployment.primary(), self.random.random(), self.random.random()
        node = primary if aim < 0.5 and primary in nodes else nodes[int(place * len(nodes))]
        return node, node.name + (", the primary," if node is primary else "")

    def outage(self, what, begin, end):
        seconds = self.random.choice(SECONDS)

        def inject():
            begin()
            self.deployment.sleep(seconds)
            end()
        return "%s for %d s" % (what, seconds), inject

    def kill(self):
        node, name = self.victim(self.mortal())
        return self.outage("kill " + name, node.kill, node.start)

    def power_off(self):
        """Nobody sees the connections close."""
        node, name = self.victim(self.mortal())

        def off():
            node.machine.cut_off(HOSTS + [BALANCER])
            node.kill()

        def on():
            node.machine.reconnect()
            node.start()
        return self.outage("power off " + name, off, on)

    def kill_all(self):
        def inject():
            for node in self.deployment.nodes:
                node.signal(signal.SIGSTOP)
            for node in self.deployment.nodes:
                node.kill()
            for node in self.deployment.nodes:
                node.start()
        return "kill all nodes at once", inject

    def kill_archiver(self):
        return self.outage("kill the archiver", self.deployment.archiver.kill, self.deployment.archiver.start)

    def pause(self):
        node, name = self.victim(self.deployment.nodes)
        return self.outage("pause " + name, lambda: node.signal(signal.SIGSTOP), lambda: node.signal(signal.SIGCONT))

    def cut_off(self):
        node, name = self.victim(self.deployment.nodes)
        other = self.random.choice([other for other in self.deployment.nodes if other is not node])
        whom, hosts = self.random.choice(
            [("all", HOSTS + [BALANCER]), ("the other nodes", HOSTS), (other.name, [other.host])])
        return self.outage("cut %s off from %s" % (name, whom), lambda: node.machine.cut_off(hosts),
                           node.machine.reconnect)

    def restart_in_turn(self):
        """As docs/upgrades.md says."""
        nodes = sorted(self.deployment.nodes, key=lambda _: self.random.random())
        nodes = [node for node in nodes if node in self.mortal()]

        def inject():
            for node in nodes:
                node.stop()
                node.start()
                self.deployment.wait(node.name + " to be ready", node.is_ready)
        return "restart in turn " + ", ".join(node.name for node in nodes), inject

    def replace(self):
        """As docs/nodes.md says."""
        deployment = self.deployment
        node, name = self.victim([node for node in deployment.nodes if node is not deployment.witness])

        def inject():
            deployment.add_node()
            deployment.await_well()
            deployment.memdi("drain", node.name, "--wait")
            deployment.running.discard(node)
            deployment.memdi("remove", node.name)
            node.await_end(0)
            deployment.forget(node)
        return "add a node, drain %s and remove it" % name, inject
