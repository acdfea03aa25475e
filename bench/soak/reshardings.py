"""Reshards the default keyspace of the soak test in both directions, while faults strike.

The operator gives one command just before a fault. The cluster must then finish by itself.
"""
import itertools

SHARDS = (8, 3, 1)


class Reshardings:
    def __init__(self, deployment, random):
        self.deployment, self.random = deployment, random
        self.targets = itertools.cycle(SHARDS)
        self.counts = {"splits": 0, "merges": 0}
        self.running = None

    def status(self):
        return self.deployment.witness.get("/cluster/reshardings")["keyspaces"][0]

    def begin(self):
        """Starts one unless old shards are left, and lets it get some way. Returns its description."""
        status = self.deployment.wait("the number of shards", self.status)
        if status["phase"] != "idle" or status["retiredShards"]:
            return ""
        target = next(shards for shards in self.targets if shards != status["shards"])
        self.deployment.memdi("keyspace", "reshard", "default", "--shards", str(target))
        self.running = status["shards"], target
        self.deployment.sleep(self.random.uniform(0, 5))
        return "reshard from %d to %d, and " % self.running

    def await_switch(self):
        if self.running:
            before, target = self.running
            self.deployment.wait("%d shards" % target, lambda: self.status()["shards"] == target)
            self.counts["splits" if target > before else "merges"] += 1
            self.running = None

    def lacks(self):
        return ["the run had no " + kind for kind, count in self.counts.items() if not count]
