"""Restores the archive of the soak test into a new cluster, and checks what it has."""
import datetime, re

from deployment import MEMDI, PATIENCE_SECONDS, Process, Redis

HTTP, RESP = 4001, 7379
# The archiver takes a point every ten seconds, and has stored it five seconds later.
LOSS_SECONDS = 15
# The time of a point is read after the point, within the timeout of a request.
POINT_SECONDS = 5
READS = {"string": ["GET"], "list": ["LRANGE", 0, -1], "set": ["SMEMBERS"], "hash": ["HGETALL"],
         "zset": ["ZRANGE", 0, -1, "WITHSCORES"], "stream": ["XRANGE", "-", "+"]}


def lasting_keys(redis):
    """The type and content of each key without a TTL."""
    content = {}
    for key in redis.call("KEYS", "*"):
        if redis.call("TTL", key) == -1:
            kind = redis.call("TYPE", key)
            value = redis.call(READS[kind][0], key, *READS[kind][1:])
            content[key] = kind, (set(value) if kind == "set" else
                                  dict(zip(value[::2], value[1::2])) if kind == "hash" else value)
    return content


def restored(deployment, when):
    """Returns a new node that has the archive's point of that time, and the point's own time."""
    node = Process(deployment, "restored", [MEMDI, "node", "--http", "127.0.0.1:%d" % HTTP,
                                            "--resp", "127.0.0.1:%d" % RESP, "--set=memdi.cluster.expect=1",
                                            "--set=memdi.cluster.replicas=1", "--durability=memory"])
    deployment.wait("a new node", lambda: Redis("127.0.0.1", RESP).call("DBSIZE") == 0)
    restore = Process(deployment, "restore-" + when,
                      [MEMDI, "restore", deployment.archive, "--time", when, "--at", "http://127.0.0.1:%d" % HTTP],
                      {"TZ": "UTC"})
    restore.await_end(0)
    with open(restore.log) as log:
        output = log.read()
    print(output.splitlines()[-1])
    point = re.search(r"the point of (.*) UTC", output).group(1)
    return node, datetime.datetime.fromisoformat(point + "+00:00").timestamp()


def check(deployment, applications, earlier):
    """Returns what is wrong. The applications must have stopped."""
    print("the archive is verified and restored")
    deployment.sleep(LOSS_SECONDS)
    deployment.archiver.kill()
    with deployment.connect() as redis:
        expected = lasting_keys(redis)
    for node in deployment.nodes:
        node.kill()
    print(deployment.memdi("archive", "--verify", deployment.archive), end="")

    node, _ = restored(deployment, "latest")
    with Redis("127.0.0.1", RESP) as redis:
        actual = lasting_keys(redis)
    node.kill()
    found = ["the last point differs in the key " + key
             for key in sorted(expected.keys() | actual.keys()) if expected.get(key) != actual.get(key)][:10]

    node, point = restored(deployment, "%d" % earlier)
    if not 0 <= earlier - point <= PATIENCE_SECONDS:
        found.append("the last point before a time is %d s older" % (earlier - point))
    with Redis("127.0.0.1", RESP) as redis:
        found += ["in an earlier point, " + wrong
                  for wrong in applications.wrong_accounts(redis, point - POINT_SECONDS)]
    node.kill()
    return found
