#!/usr/bin/env python3
"""How many jobs Sidekiq loses or doubles while its own node is killed.

Starts three nodes on disk, and Sidekiq with ten threads, three queues and a Sentinel configuration.
Kills the primary while Sidekiq works off a backlog, starts it again, and repeats that.
Each job appends its number to a file, so the count does not depend on the cluster.

    bench/sidekiq.py [--kills 20] [--no-redeliver] [--logs FOLDER]

Needs Python 3 and Debian's ruby-sidekiq. Prints one line a kill and a summary as JSON.
Fails if a job is lost with redeliver.
"""
import argparse, collections, json, os, socket, subprocess, sys, tempfile, time

from cluster import EIGHT_SHARDS, ROOT, Node, wait, whole

QUEUES = ["critical", "default", "low"]
BACKLOG = 2000
LEASE_SECONDS = 6

WORKER = """
require "sidekiq"
Sidekiq.configure_server do |config|
  sentinels = ENV["PORTS"].split.map { |port| { host: "127.0.0.1", port: port.to_i } }
  config.redis = { url: "redis://mymaster", sentinels: sentinels, role: :master }
  config.logger.level = Logger::WARN
end
class Note
  include Sidekiq::Worker
  def perform(number)
    File.write(ENV["DONE"], "#{number}\\n", mode: "a")
  end
end
"""


def call(port, *words):
    def read(reply):
        line = reply.readline().decode()
        if line[:1] == "*":
            return [read(reply) for _ in range(int(line[1:]))]
        if line[:1] == "$":
            return reply.readline().decode().strip()
        if line[:1] == ":":
            return int(line[1:])
        raise OSError("%s: %s" % (words[0], line.strip()))

    with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
        connection.sendall(("*%d\r\n" % len(words) + "".join("$%d\r\n%s\r\n" % (len(w), w) for w in words)).encode())
        return read(connection.makefile("rb"))


def enqueue(port, numbers):
    for place, queue in enumerate(QUEUES):
        call(port, "LPUSH", "queue:" + queue, *(
            json.dumps({"class": "Note", "args": [n], "queue": queue, "jid": "%024x" % n})
            for n in numbers[place::len(QUEUES)]))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kills", type=int, default=20)
    parser.add_argument("--no-redeliver", action="store_true")
    parser.add_argument("--logs", help="keeps the logs of the nodes and of Sidekiq there")
    parser.add_argument("--root", default=ROOT, help="the folder of the memdi script")
    parser.add_argument("--base-http-port", type=int, default=3001)
    parser.add_argument("--base-resp-port", type=int, default=6381)
    parser.add_argument("--base-cluster-port", type=int, default=25521)
    args = parser.parse_args()
    data = tempfile.TemporaryDirectory(prefix="sidekiq-")
    logs = args.logs or data.name
    os.makedirs(logs, exist_ok=True)
    ports = [args.base_resp_port + i for i in range(3)]
    worker, done = data.name + "/worker.rb", data.name + "/done"
    with open(worker, "w") as file, open(done, "w"):
        file.write(WORKER)

    def performed():
        with open(done) as file:
            return file.read().split()

    def backlog():
        return sum(call(ports[0], "LLEN", "queue:" + queue) for queue in QUEUES)

    nodes = [Node(i, args.base_http_port, args.base_cluster_port, log="%s/n%d.log" % (logs, i), root=args.root,
                  more=["--data", "%s/%d" % (data.name, i), "--resp", "127.0.0.1:%d" % ports[i], *EIGHT_SHARDS]
                  + (["--no-redeliver"] if args.no_redeliver else [])) for i in range(3)]
    sidekiq, jobs = None, 0
    try:
        wait("the cluster to be whole", lambda: whole(nodes), 300)
        with open(logs + "/sidekiq.log", "w") as log:
            sidekiq = subprocess.Popen(
                ["sidekiq", "-c", "10", "-r", worker, *(word for queue in QUEUES for word in ("-q", queue))],
                env={**os.environ, "PORTS": " ".join(map(str, ports)), "DONE": done}, stdout=log, stderr=log)
        for kill in range(1, args.kills + 1):
            before = len(performed())
            enqueue(ports[0], range(jobs, jobs + BACKLOG))
            jobs += BACKLOG
            victim = nodes[ports.index(int(call(ports[0], "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")[1]))]
            wait("Sidekiq to work", lambda: len(performed()) > before + BACKLOG // 10)
            victim.kill()
            left = jobs - len(set(performed()))
            victim.start()
            wait("the cluster to be whole", lambda: whole(nodes), 300)
            wait("the backlog to be done", lambda: backlog() == 0, 300)
            print("kill %2d: %s, with %d jobs to do" % (kill, victim.name, left), flush=True)
        time.sleep(2 * LEASE_SECONDS)  # for late doubles
        wait("the backlog to be done", lambda: backlog() == 0)
    finally:
        for process in [node.process for node in nodes] + ([sidekiq] if sidekiq else []):
            process.kill()
            process.wait()
    runs = collections.Counter(performed())
    lost = jobs - len(runs)
    print(json.dumps({"kills": args.kills, "redeliver": not args.no_redeliver, "done": len(runs), "lost": lost,
                      "doubled": sum(runs.values()) - len(runs)}))
    sys.exit(1 if lost and not args.no_redeliver else 0)


if __name__ == "__main__":
    main()
