"""Runs the applications of the soak test, and compares what they were told with what has happened.

Each application appends lines to files in `history`: a time in seconds, and then what was acknowledged or done.
"""
import collections, hashlib, os, re, shutil, subprocess, time

from deployment import BALANCER, HOSTS, ROOT, Process

HERE = os.path.dirname(os.path.abspath(__file__))
PACKAGES = os.path.join(ROOT, "target", "node")
ACCOUNTS = 100
QUEUES = ("sidekiq", "bullmq")
TELLERS = ("script-sentinel", "multi-sentinel", "script-haproxy", "multi-haproxy")
STREAMS = [queue + step for queue in QUEUES for step in ("-added", "-done")] + list(TELLERS)


def install_packages():
    if not os.path.exists(os.path.join(PACKAGES, "node_modules", "bullmq")):
        shutil.copytree(os.path.join(ROOT, "src", "test", "node"), PACKAGES, dirs_exist_ok=True)
        subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=PACKAGES, check=True)


class Applications:
    def __init__(self, deployment, seed):
        self.deployment, self.history = deployment, deployment.path("history")
        os.mkdir(self.history)
        environment = {"HISTORY": self.history, "HOSTS": " ".join(HOSTS), "BALANCER": BALANCER, "CA": deployment.ca,
                       "SECRET": deployment.secrets["shop"], "ACCOUNTS": str(ACCOUNTS), "SEED": str(seed),
                       "PACKAGES": PACKAGES + "/"}
        jobs, shop = os.path.join(HERE, "jobs.rb"), os.path.join(HERE, "shop.mjs")
        self.producers = [Process(deployment, "sidekiq-client", ["ruby", jobs], environment),
                          Process(deployment, "shop", ["node", shop], environment)]
        self.workers = [Process(deployment, "sidekiq", ["sidekiq", "-c", "10", "-r", jobs], environment),
                        Process(deployment, "bullmq", ["node", shop, "worker"], environment)]

    def read(self, stream):
        """Returns each whole line as its time and its other words."""
        path = os.path.join(self.history, stream)
        if not os.path.exists(path):
            return []
        with open(path) as file:
            return [(float(line.split()[0]), line.split()[1:]) for line in file if line.endswith("\n")]

    def numbers(self, stream):
        return [int(words[0]) for _, words in self.read(stream)]

    def await_progress(self):
        since = time.time()
        for stream in STREAMS:
            self.deployment.wait(stream + " to go on",
                                 lambda: os.path.getmtime(os.path.join(self.history, stream)) > since)

    def longest_stall(self, since):
        """The stream with the longest time between two lines, and that time."""
        def stall(stream):
            with open(os.path.join(self.history, stream)) as file:
                times = [since] + [at for at in (float(line.split(" ", 1)[0]) for line in file) if at > since]
            return max((later - earlier for earlier, later in zip(times, times[1:])), default=0)
        return max(((stream, stall(stream)) for stream in STREAMS), key=lambda pair: pair[1])

    def undone(self, queue):
        return set(self.numbers(queue + "-added")) - set(self.numbers(queue + "-done"))

    def finish(self):
        """BullMQ takes up to a minute to notice a job whose worker never got it."""
        for producer in self.producers:
            producer.stop()
        until = time.monotonic() + 120
        while time.monotonic() < until and any(self.undone(queue) for queue in QUEUES):
            self.deployment.sleep(1)
        for worker in self.workers:
            worker.stop()

    def counts(self):
        counts = {"transfers": sum(len(self.read(teller)) for teller in TELLERS), "audits": len(self.read("audits"))}
        for queue in QUEUES:
            done = self.numbers(queue + "-done")
            counts[queue] = {"acknowledged": len(self.read(queue + "-added")), "lost": len(self.undone(queue)),
                             "doubled": len(done) - len(set(done))}
        errors = (re.sub(r"\d+", "N", " ".join(words))[:100] for _, words in self.read("errors"))
        return {**counts, "errors_of_clients": dict(collections.Counter(errors).most_common())}

    def losses(self):
        found = [" ".join(words) for _, words in self.read("violations")][:10]
        found += ["%s lost the jobs %s" % (queue, sorted(self.undone(queue))[:20])
                  for queue in QUEUES if self.undone(queue)]
        with self.deployment.connect() as redis:
            found += ["%s is not as it was written" % key for _, (key, digest) in self.read("pages")
                      if hashlib.sha256((redis.call("GET", key) or "").encode()).hexdigest() != digest][:10]
            return found + self.wrong_accounts(redis, time.time())

    def wrong_accounts(self, redis, acknowledged_by):
        """The server must have each teller's transfers up to some number, at least those acknowledged by that time."""
        found, expected = [], [0] * ACCOUNTS
        for teller in TELLERS:
            stored, transfers = int(redis.call("GET", "teller:" + teller) or 0), self.read(teller)
            acknowledged = sum(at <= acknowledged_by for at, _ in transfers)
            if not acknowledged <= stored <= len(transfers):
                found.append("%s has %d transfers stored, but %d acknowledged" % (teller, stored, acknowledged))
            for _, (_, source, target, amount) in transfers[:stored]:
                expected[int(source)] -= int(amount)
                expected[int(target)] += int(amount)
        balances = redis.call("MGET", *("account:%d" % account for account in range(ACCOUNTS)))
        return found + ["account %d has %s, not %d" % (account, balance, expected[account])
                        for account, balance in enumerate(balances) if int(balance or 0) != expected[account]][:10]
