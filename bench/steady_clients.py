"""Clients that note their longest waits: transfers at each node, reads of their sum, a scan and BullMQ.

No client retries or connects again, so any error ends the measurement.
"""
import concurrent.futures, os, random, shutil, socket, subprocess, time

from cluster import ROOT

ACCOUNTS = ["account:%d" % number for number in range(64)]
BETWEEN_REQUESTS = 0.01
PACKAGES = os.path.join(ROOT, "target", "node")


def read_reply(stream):
    line = stream.readline()
    kind, text = line[:1], line[1:-2]
    if kind == b"*":
        return [read_reply(stream) for _ in range(int(text))]
    if kind == b"$":
        return None if text == b"-1" else stream.read(int(text) + 2)[:-2]
    if kind not in (b"+", b":"):
        raise SystemExit("a client has got %r" % (line or "no reply"))
    return text


def transfer(_):
    payer, payee = random.sample(ACCOUNTS, 2)
    return ["MULTI", "DECRBY %s 7" % payer, "INCRBY %s 7" % payee, "EXEC"]


def read_all(_):
    return ["MGET " + " ".join(ACCOUNTS)]


def scan(page):
    return ["SCAN %s COUNT 1000" % (page[0].decode() if page else "0")]


def start_bullmq(producer_port, worker_port):
    shutil.copytree(os.path.join(ROOT, "src", "test", "node"), PACKAGES, dirs_exist_ok=True)
    if not os.path.exists(os.path.join(PACKAGES, "node_modules", "bullmq")):
        subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=PACKAGES, check=True)
    process = subprocess.Popen(["node", "steady-jobs.mjs", str(producer_port), str(worker_port)], cwd=PACKAGES,
                               stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
    if process.stdout.readline() != "running\n":
        raise SystemExit("BullMQ has not started")
    return process


class SteadyClients:
    def __init__(self, memdi):
        self.bullmq = start_bullmq(memdi.resp, memdi.resp + 2)
        self.running = True
        self.longest = {"transfer": 0, "read": 0, "scan": 0}
        self.threads = concurrent.futures.ThreadPoolExecutor(5)
        work = [("transfer", node, transfer) for node in range(3)] + [("read", 1, read_all), ("scan", 2, scan)]
        self.clients = [self.threads.submit(self.repeat, name, memdi.resp + node, commands) for name, node, commands in work]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.running = False
        self.bullmq.kill()
        self.bullmq.wait()
        self.threads.shutdown()

    def repeat(self, name, port, commands_after):
        with socket.create_connection(("127.0.0.1", port), 60) as connection:
            stream, reply = connection.makefile("rb"), None
            while self.running:
                commands = commands_after(reply)
                begun = time.monotonic()
                connection.sendall("".join(command + "\r\n" for command in commands).encode())
                reply = [read_reply(stream) for _ in commands][-1]
                self.longest[name] = max(self.longest[name], 1000 * (time.monotonic() - begun))
                time.sleep(BETWEEN_REQUESTS)

    def take_longest_waits(self):
        """The longest wait of each kind since the last call, in ms. A job's time runs from adding it to its end."""
        for client in self.clients:
            if client.done():
                client.result()  # only an error ends it this early
        if self.bullmq.poll() is not None:
            raise SystemExit("BullMQ has failed")
        waits, self.longest = self.longest, dict.fromkeys(self.longest, 0)
        print(file=self.bullmq.stdin)
        return {**waits, "job": int(self.bullmq.stdout.readline())}
