#!/usr/bin/env python3
"""Each command on keys with large data: one node of memdi with default settings, beside one Redis.

    bench/commands.py [--size 1000000] [--engine rocksdb] [--only 'ZUNION.*|LREM'] [--cpu] [--out FILE]

Each case runs on --size elements, and on a tenth of that. A string has ten bytes for each element. A case with several
keys runs within one shard, and across shards. A command on single elements is a pipeline of 1,000 calls,
unless it blocks. The table has
memdi's time, its ratio to Redis' time, and its growth for ten times the data. A time is the best of up to three runs.
Replies are only received while the clock runs, and are compared afterwards.

The exit code is 1 if a command on keys has neither a case nor a reason, if a command is refused, if a reply or a stored
result differs from Redis', or if a growth is above 15. Needs redis-server; Redis 7 skips the commands of Redis 8.
--cpu counts the CPU time of the servers, for a machine that has other work.
"""
import argparse, io, json, math, os, re, socket, string, sys, tempfile, time, zlib
from concurrent.futures import ThreadPoolExecutor

from cluster import EIGHT_SHARDS
from systems import OneMemdi, Redis, end

MAX_GROWTH, AIM, CALLS = 15, 3, 1000
NOISE = 0.005  # seconds; the growth of a shorter time counts from this one

# {list} is a key of FIXTURES. {list_copy} is a new copy for this case, and {list_work} a copy that cases share.
# {out} and {other…} are in the same shard first, and then in another one. {i} counts the calls of a pipeline;
# #{i} makes a pipeline of equal calls.
CASES = """
LRANGE {list} 0 -1; LPOS {list} none; LINDEX {list} {i}; LLEN {list}
LREM {list_copy} 0 e{half}; LREM {queue_copy} 0 job; LINSERT {list_copy} BEFORE e{last} new; LTRIM {list_copy} {half} -1
LPOP {list_copy} {half}; RPOP {list_copy} {half}; LMPOP 1 {list_copy} LEFT COUNT {half}
BLMPOP 1 1 {list_copy} RIGHT COUNT {half}; RPUSH {list_copy} {members}
LPUSH {list_work} a{i}; LPUSHX {list_work} b{i}; RPUSHX {list_work} c{i}; LSET {list_work} {i} d
BLPOP {list_work} 1; BRPOP {list_work} 1; RPOPLPUSH {list_work} {out} #{i}; BRPOPLPUSH {list_work} {out} 1
LMOVE {list_work} {out} LEFT RIGHT #{i}; BLMOVE {list_work} {out} LEFT RIGHT 1
SORT {numbers}; SORT_RO {set} ALPHA DESC; SORT {numbers} STORE {out}; SORT {numbers} BY w:* GET # LIMIT 0 10

HGETALL {hash}; HKEYS {hash}; HVALS {hash}; HMGET {hash} {members}; HRANDFIELD {hash} {half} WITHVALUES
HSCAN {hash} 0 COUNT 1000; HSET {hash_copy} {pairs}; HDEL {hash_copy} {members}
HEXPIRE {hash_copy} 9000 FIELDS {tenth} {members}; HGET {hash} m{i}; HEXISTS {hash} m{i}; HSTRLEN {hash} m{i}
HLEN {hash}; HMSET {hash_work} m{i} 1; HSETNX {hash_work} n{i} 1; HINCRBY {hash_work} m{i} 2
HINCRBYFLOAT {hash_work} m{i} 0.5; HPEXPIRE {hash_work} 9000000 FIELDS 1 m{i}; HEXPIREAT {hash_work} 4000000000 FIELDS 1 m{i}
HPEXPIREAT {hash_work} 4000000000000 FIELDS 1 m{i}; HPERSIST {hash_work} FIELDS 1 m{i}; HTTL {hash} FIELDS 1 m{i}
HPTTL {hash} FIELDS 1 m{i}; HEXPIRETIME {hash} FIELDS 1 m{i}; HPEXPIRETIME {hash} FIELDS 1 m{i}
HSETEX {hash_work} EX 9000 FIELDS 1 o{i} 1; HGETEX {hash_work} PERSIST FIELDS 1 o{i}; HGETDEL {hash_work} FIELDS 1 o{i}

SMEMBERS {set}; SMISMEMBER {set} {members}; SRANDMEMBER {set} {half}; SRANDMEMBER {set} #{i}; SPOP {set_copy} {half}
SSCAN {set} 0 COUNT 1000; SADD {out} {members}; SREM {set_copy} {members}; SISMEMBER {set} m{i}; SCARD {set}
SUNION {set} {other_set}; SINTER {set} {other_set}; SDIFF {set} {other_set}; SINTERCARD 2 {set} {other_set}
SUNIONSTORE {out} {set} {other_set}; SINTERSTORE {out} {set} {other_set}; SDIFFSTORE {out} {set} {other_set}
SMOVE {set_work} {out} m{i}

ZRANGE {zset} 0 -1 WITHSCORES; ZREVRANGE {zset} 0 -1; ZRANGEBYSCORE {zset} 0 {half}; ZREVRANGEBYSCORE {zset} {half} 0
ZRANGEBYLEX {names} [m1 [m6; ZREVRANGEBYLEX {names} [m6 [m1; ZRANGESTORE {out} {zset} 0 -1; ZMSCORE {zset} {members}
ZRANDMEMBER {zset} {half} WITHSCORES; ZSCAN {zset} 0 COUNT 1000; ZADD {out} {scored}; ZREM {zset_copy} {members}
ZREMRANGEBYSCORE {zset_copy} 0 {half}; ZREMRANGEBYRANK {zset_copy} 1 {half}; ZREMRANGEBYLEX {names_copy} [m1 [m6
ZPOPMIN {zset_copy} {half}; ZPOPMAX {zset_copy} {tenth}; ZMPOP 1 {zset_copy} MIN COUNT {tenth}
BZMPOP 1 1 {zset_copy} MAX COUNT {tenth}; BZPOPMIN {zset_work} 1; BZPOPMAX {zset_work} 1; ZINCRBY {zset_work} 1.5 m{i}
ZCARD {zset}; ZSCORE {zset} m{i}; ZRANK {zset} m{i}; ZREVRANK {zset} m{i}; ZCOUNT {zset} {i} {half}
ZLEXCOUNT {names} [m{i} +; ZUNION 2 {zset} {other_zset}; ZINTER 2 {zset} {other_zset}; ZDIFF 2 {zset} {other_zset}
ZINTERCARD 2 {zset} {other_zset}; ZUNIONSTORE {out} 2 {zset} {other_zset}; ZINTERSTORE {out} 2 {zset} {other_zset}
ZDIFFSTORE {out} 2 {zset} {other_zset}

GEOSEARCH {geo} FROMLONLAT 10 50 BYRADIUS 300 km; GEOSEARCHSTORE {out} {geo} FROMLONLAT 10 50 BYBOX 500 500 km
GEORADIUS {geo} 10 50 200 km STORE {out}; GEORADIUS_RO {geo} 10 50 200 km; GEORADIUSBYMEMBER {geo} m0 200 km
GEORADIUSBYMEMBER_RO {geo} m0 200 km; GEOHASH {geo} {members}; GEOPOS {geo} m{i}; GEODIST {geo} m0 m{i}
GEOADD {geo_work} 10 50 n{i}

XRANGE {stream} - +; XREVRANGE {stream} + -; XREAD STREAMS {stream} 0; XLEN {stream}; XINFO STREAM {stream} FULL COUNT 0
XINFO GROUPS {stream}; XINFO CONSUMERS {stream} g; XPENDING {stream} g - + {half}; XTRIM {stream_copy} MAXLEN {half}
XDEL {stream_copy} {ids}; XACK {stream_copy} g {ids}; XCLAIM {stream_copy} g new 0 {ids}
XAUTOCLAIM {stream_copy} g new 0 0 COUNT {half}; XREADGROUP GROUP g new STREAMS {stream_copy} >
XREADGROUP GROUP g busy STREAMS {stream_copy} 0; XGROUP DELCONSUMER {stream_copy} g busy; XGROUP DESTROY {stream_copy} g
XADD {stream_work} 9000000{i}-1 f v; XSETID {stream_work} 9900000000{i}-1; XGROUP CREATE {stream_work} g{i} 0
XGROUP SETID {stream_work} g{i} 5; XGROUP CREATECONSUMER {stream_work} g{i} c
XDELEX {stream_work} IDS 1 {i}-1; XACKDEL {stream_work} g IDS 1 2{i}-1

COPY {list} {out}; COPY {hash} {out}; COPY {set} {out}; COPY {zset} {out}; COPY {stream} {out}; COPY {text} {out}
RENAME {zset_copy} {out}; RENAMENX {list_copy} {out}; MOVE {set_copy} 1; DEL {zset_copy}; UNLINK {hash_copy}
DUMP {list}; DUMP {hash}; DUMP {set}; DUMP {zset}; DUMP {stream}; RESTORE {out} 0 {list_dump}; RESTORE {out} 0 {hash_dump}
RESTORE {out} 0 {set_dump}; RESTORE {out} 0 {zset_dump}; RESTORE {out} 0 {stream_dump}
TYPE {zset}; EXPIRE {zset_work} 9000; PEXPIRE {zset_work} 9000000; EXPIREAT {zset_work} 4000000000
PEXPIREAT {zset_work} 4000000000000; PERSIST {zset_work}; TTL {zset}; PTTL {zset}; EXPIRETIME {zset}; PEXPIRETIME {zset}
MEMORY USAGE {zset}; OBJECT ENCODING {zset}; OBJECT REFCOUNT {zset}
MSET {pairs}; MGET {members}; EXISTS {members}; TOUCH {members}; WATCH {watched}; DEL {members}; MSETNX {pairs}
MSETEX {tenth} {pairs} EX 9000; UNLINK {members}

GET {text}; SET {out} {value}; SETNX {out} {value}; SETEX {out} 9000 {value}; PSETEX {out} 9000000 {value}
GETSET {text_copy} x; GETDEL {text_copy}; GETEX {text_copy} EX 9000; DELEX {text_copy} IFNE x; STRLEN {text} #{i}
GETRANGE {text} {i} 1{i}; SUBSTR {text} {i} 1{i}; SETRANGE {text_work} {i} x; APPEND {text_work} {i}; GETBIT {text} {i}
SETBIT {text_work} {i} 1; BITFIELD {text_work} INCRBY u8 {i} 1; BITFIELD_RO {text} GET u8 {i}; BITCOUNT {text}
BITPOS {text} 1 {half}; BITOP XOR {out} {text} {other_text}; LCS {short} {other_short}
PFADD {out} {members}; PFCOUNT {visitors} {other_visitors}; PFMERGE {out} {visitors} {other_visitors}
EVAL {script} 1 {hash} {last}
"""

REASONS = {
    "its key holds one number": "INCR INCRBY INCRBYFLOAT DECR DECRBY",
    "Redis lacks it": "CAS DELIFEQ LCAS LDELIFEQ VGET VSET VDEL XRESTORE",
    "it runs scripts as EVAL does": "EVALSHA EVAL_RO EVALSHA_RO FCALL FCALL_RO",
    "it reads nothing of the value": "OBJECT|FREQ OBJECT|IDLETIME",
    "it names a channel": "SPUBLISH SSUBSCRIBE SUNSUBSCRIBE",
}
SCRIPT = b"local n = 0 for i = 0, ARGV[1] do n = n + #redis.call('hget', KEYS[1], 'm' .. i) end return n"


def lines(reply):
    return reply.split(b"\r\n")


def unordered(reply):
    return sum(map(hash, lines(reply)))


def unordered_pairs(reply):
    parts = lines(reply)
    return sum(map(hash, zip(parts[2::4], parts[4::4])))


def without_numbers(reply):
    return zlib.crc32(re.sub(rb":\d+", b":", reply))


# What is compared of a reply if Redis leaves the rest open: an order, a random choice, a time or an encoding.
DIGESTS = {name: digest for digest, names in (
    (unordered, "SMEMBERS SUNION SINTER SDIFF HKEYS HVALS GEOSEARCH GEORADIUS_RO GEORADIUSBYMEMBER GEORADIUSBYMEMBER_RO"),
    (unordered_pairs, "HGETALL"),
    (lambda reply: reply.count(b"\r\n"), "SRANDMEMBER SPOP HRANDFIELD ZRANDMEMBER GEOPOS MEMORY|USAGE"),
    (lambda reply: zlib.crc32(reply.partition(b"\r\nentries\r\n")[2].partition(b"\r\ngroups\r\n")[0]), "XINFO|STREAM"),
    (without_numbers, "XPENDING XINFO|CONSUMERS"),
    (lambda reply: reply[:1], "HSCAN SSCAN ZSCAN DUMP"),
) for name in names.split()}

CONTENTS = {b"+list": ["LRANGE %s 0 -1"], b"+hash": ["HGETALL %s"], b"+set": ["SMEMBERS %s"], b"+string": ["GET %s"],
            b"+zset": ["ZRANGE %s 0 -1 WITHSCORES"], b"+stream": ["XRANGE %s - +", "XINFO GROUPS %s"], b"+none": []}


def encode(words):
    words = [word if isinstance(word, bytes) else word.encode() for word in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in words)


def parse(stream):
    line = stream.readline()
    if line[:1] == b"*":
        return [parse(stream) for _ in range(int(line[1:]))]
    return stream.read(int(line[1:]) + 2)[:-2] if line[:1] == b"$" and line[1:2] != b"-" else line[1:-2]


def name_of(line):
    words = line.split()
    return "|".join(words[:2]) if words[0] in ("XGROUP", "XINFO", "OBJECT", "MEMORY") else words[0]


class Server:
    """A connection that finds the end of its replies by an ECHO behind them, so it parses nothing."""
    END = b"the end of the replies"

    def __init__(self, system, cpu):
        self.name, self.buffer = system.name, bytearray(1 << 20)
        self.socket = socket.create_connection(("127.0.0.1", system.resp), 600)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.clock = ~system.processes()[0].pid << 3 | 2 if cpu else time.CLOCK_MONOTONIC  # as clock_getcpuclockid

    def timed(self, request):
        request, tail, size = request + encode(["ECHO", self.END]), b"$%d\r\n%b\r\n" % (len(self.END), self.END), 0
        start = time.clock_gettime(self.clock)
        self.socket.sendall(request)
        while not self.buffer.endswith(tail, 0, size):
            if size == len(self.buffer):
                self.buffer.extend(bytes(size))
            with memoryview(self.buffer) as view:
                received = self.socket.recv_into(view[size:])
            if not received:
                sys.exit("%s has closed the connection after %r" % (self.name, request[:80]))
            size += received
        return time.clock_gettime(self.clock) - start, bytes(memoryview(self.buffer)[:size - len(tail)])

    def ask(self, line):
        return self.timed(encode(line.split()))[1]

    def digest(self, line):
        return DIGESTS.get(name_of(line), zlib.crc32)(self.ask(line))

    def contents(self, key):
        kind = self.ask("TYPE " + key).strip()
        return kind, [self.digest(line % key) for line in CONTENTS[kind]]

    def commands_on_keys(self):
        rows = parse(io.BytesIO(self.ask("COMMAND")))
        rows += [sub for row in rows for sub in row[9]]
        return {row[0].decode().upper() for row in rows if row[3] != b"0" or b"movablekeys" in row[2]}


def refusal(reply):
    found = re.search(rb"(?:^|\r\n)(-[A-Z]{3,} [^\r]*)", reply[:1 << 20])
    return found and found.group(1).decode(errors="replace")


def adding(command, element, in_order=False):
    def requests(key, size, shift):
        for first in range(0, size, 5000):
            numbers = (shift + (n if in_order else n * 7919 % size) for n in range(first, min(first + 5000, size)))
            yield encode([command, key, *" ".join(element(n, size) for n in numbers).split()])
    return requests


def stream(key, size, _):
    """Half of the entries are pending for one consumer, and one for another."""
    start = encode(["XADD", key, "", "", ""])[:-18]
    for first in range(1, size + 1, 5000):
        ids = (b"%d-1" % n for n in range(first, min(first + 5000, size + 1)))
        yield b"".join(b"%b$%d\r\n%b\r\n$5\r\nfield\r\n$%d\r\nv%b\r\n" % (start, len(i), i, len(i) + 1, i) for i in ids)
    yield encode(["XGROUP", "CREATE", key, "g", "0"])
    for consumer, count in [("busy", min(5000, size // 2 - n)) for n in range(0, size // 2, 5000)] + [("idle", 1)]:
        yield encode(["XREADGROUP", "GROUP", "g", consumer, "COUNT", str(count), "STREAMS", key, ">"])


def text(length, shift=0):
    return (b"".join(b"%d," % (n * n * 7919 % 100003 + shift) for n in range(20000)) * (length // 100000 + 1))[:length]


# The requests that fill a key. An {other…} key shares half of its elements with the first one.
FIXTURES = {
    "list": adding("RPUSH", lambda n, _: "e%d" % n, in_order=True),
    "queue": adding("RPUSH", lambda n, _: "job" if n % 2 else "e%d" % n, in_order=True),
    "numbers": adding("RPUSH", lambda n, _: str(n)),
    "hash": adding("HSET", lambda n, _: "m%d v%d" % (n, n)),
    "set": adding("SADD", lambda n, _: "m%d" % n),
    "zset": adding("ZADD", lambda n, size: "%d m%d" % (n * 611953 % size, n)),
    "names": adding("ZADD", lambda n, _: "0 m%d" % n),
    "geo": adding("GEOADD", lambda n, _: "%.5f %.5f m%d" % (5 + (n * 0.7548777 + 0.5) % 1 * 10,
                                                           45 + (n * 0.5698403 + 0.5) % 1 * 10, n)),
    "visitors": adding("PFADD", lambda n, _: "m%d" % n),
    "stream": stream,
    "text": lambda key, size, shift: [encode(["SET", key, text(10 * size, shift)])],
    "short": lambda key, size, shift: [encode(["SET", key, text(math.isqrt(20 * size), shift)])],
}


class Data:
    """The keys of one size in both servers. Each is filled when a case first needs it."""

    def __init__(self, servers, size):
        self.servers, self.size, self.filled, self.threads = servers, size, set(), ThreadPoolExecutor(2)
        self.both(lambda server: server.ask("FLUSHALL"))
        some = range(size // 10)
        self.words = {"half": size // 2, "tenth": size // 10, "last": size - 1,
                      "members": " ".join("m%d" % (n * 7919 % size) for n in some),
                      "pairs": " ".join("m%d w%d" % (n * 7919 % size, n) for n in some),
                      "scored": " ".join("%d m%d" % (n, n * 7919 % size) for n in some),
                      "watched": " ".join("m%d" % n for n in range(size // 100)),  # Redis takes quadratic time
                      "ids": " ".join("%d-1" % (1 + 3 * n) for n in some)}

    def both(self, action):
        return list(self.threads.map(action, self.servers))

    def prepare(self, request):
        for reply in self.both(lambda server: server.timed(request)[1]):
            if refusal(reply):
                raise Refused("while its keys were prepared: " + refusal(reply))

    def key(self, name, tag):
        """The slots of {a} and {b} are in different shards."""
        kind, _, use = name.removeprefix("other_").partition("_")
        key = "{%s}%s" % (tag if name == "out" or name.startswith("other_") else "a", name)
        if name == "out":
            self.prepare(encode(["UNLINK", key]))
        elif use == "copy" or (use == "work" and key not in self.filled):
            self.prepare(encode(["COPY", self.key(kind, "a"), key, "REPLACE"]))
        elif key not in self.filled:
            for request in FIXTURES[kind](key, self.size, self.size // 2 if name.startswith("other_") else 0):
                self.prepare(request)
        self.filled.add(key)
        return key

    def request(self, line, tag):
        """The request of a case, and the keys that only it writes."""
        values, binary = dict(self.words), {}
        for name in {field for _, field, _, _ in string.Formatter().parse(line)} - {None, "i", *values}:
            if name.endswith("_dump"):  # memdi's, since a later Redis may write a format that memdi does not read
                binary[name] = parse(io.BytesIO(self.servers[0].ask("DUMP " + self.key(name[:-5], "a"))))
            elif name in ("value", "script"):
                binary[name] = SCRIPT if name == "script" else text(10 * self.size)
            values[name] = name if name in binary else self.key(name, tag)
        calls = range(1, CALLS + 1) if "{i}" in line else [0]
        request = b"".join(encode([binary.get(word, word) for word in line.split(" #{i}")[0].format(i=i, **values).split()])
                           for i in calls)
        return request, [key for name, key in values.items() if name == "out" or name.endswith("_copy")]

    def differing(self, keys):
        return [key for key in keys if len(set(map(repr, self.both(lambda server: server.contents(key))))) > 1]


class Refused(Exception):
    pass


def measure(data, line, tag, enough):
    """The best times of memdi and Redis, and the faults. It stops early once memdi takes no more than `enough`."""
    name, best, faults = name_of(line), [math.inf, math.inf], []
    repeats = "_work}" not in line and line not in ("DEL {members}", "UNLINK {members}", "MSETNX {pairs}")
    for run in range(3 if repeats else 1):
        request, written = data.request(line, tag)
        times, replies = zip(*(server.timed(request) for server in data.servers))
        best = list(map(min, best, times))
        if name in ("WATCH", "MOVE"):
            data.prepare(b"UNWATCH\r\nSELECT 1\r\nFLUSHDB\r\nSELECT 0\r\n")
        for server, reply in zip(data.servers, replies):
            if name != "DUMP" and refusal(reply) or reply[:1] == b"-":
                raise Refused("by %s: %s" % (server.name, refusal(reply)))
        if run == 0:
            if len(set(map(DIGESTS.get(name, zlib.crc32), replies))) > 1:
                faults.append("the replies differ: %r and %r" % (replies[0][:60], replies[1][:60]))
            faults += ["%s differs" % key for key in data.differing([] if name == "SPOP" else written)]
        if written:
            data.prepare(encode(["UNLINK", *written]))
        if best[0] <= enough:
            break
    return best, faults


def run(servers, cases, size):
    rows, faults = {}, []
    print("%-73s %10s %10s %6s %7s" % ("", "memdi, ms", "Redis, ms", "ratio", "growth"))
    for count in (size // 10, size):
        data = Data(servers, count)
        for line, tag in cases:
            title = re.sub(r"[{}]", "", line.replace(" #{i}", "")) + (", across shards" if tag == "b" else "")
            row = rows.setdefault(title, {})
            before = max(row.get(size // 10, {}).get("memdi", math.inf), NOISE)
            try:
                (ours, theirs), found = measure(data, line, tag, MAX_GROWTH * before if count == size else NOISE)
            except Refused as refused:
                found = ["refused %s" % refused]
            else:
                row[count] = {"memdi": round(ours, 5), "redis": round(theirs, 5)}
                if count == size:
                    row.update(ratio=round(ours / theirs, 1), growth=round(ours / before, 1))
                    print("%-73s %10.1f %10.1f %6.1f %7.1f"
                          % (title, 1000 * ours, 1000 * theirs, row["ratio"], row["growth"]), flush=True)
                    found += ["it grows by %s" % row["growth"]] if row["growth"] > MAX_GROWTH else []
            faults += ["%s, with %d elements: %s" % (title, count, fault) for fault in found]
        shared = sorted(key for key in data.filled if key.endswith("_work"))
        faults += ["%s differs, with %d elements" % (key, count) for key in data.differing(shared)]
    return rows, faults


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--size", type=int, default=1000000, help="at least 100000")
    parser.add_argument("--engine", choices=["memory", "rocksdb"], default="memory")
    parser.add_argument("--only", default=".*", help="a regular expression for the names of commands")
    parser.add_argument("--cpu", action="store_true")
    parser.add_argument("--out")
    args = parser.parse_args()
    every = [line.strip() for line in re.split(r"[;\n]", CASES) if line.strip()]
    with tempfile.TemporaryDirectory(prefix="commands-") as folder:
        engine = [] if args.engine == "memory" else ["--data", os.path.join(folder, "data"), "--engine", args.engine]
        systems = [OneMemdi(folder, [*EIGHT_SHARDS, *engine])]
        try:
            systems.append(Redis(folder, append_only=False))
            for system in systems:
                system.await_ready()
            servers = [Server(system, args.cpu) for system in systems]
            ours, theirs = (server.commands_on_keys() for server in servers)
            names = set(map(name_of, every))
            ours = {name for name in ours if not name.startswith(("JSON.", "BF."))}  # see documents.py
            missing = ours - names - set(" ".join(REASONS.values()).split())
            if missing:
                sys.exit("these commands have neither a case nor a reason: " + " ".join(sorted(missing)))
            if names - theirs:
                print("skipped, since this Redis lacks them:", *sorted(names - theirs))
            chosen = [line for line in every if name_of(line) in theirs and re.fullmatch(args.only, name_of(line))]
            cases = [(line, tag) for line in chosen for tag in ("ab" if is_on_several_keys(line) else "a")]
            rows, faults = run(servers, cases, args.size)
        finally:
            for system in systems:
                end(system)
    slow = [title for title, row in rows.items() if row.get("ratio", 0) > AIM and row[args.size]["memdi"] > NOISE]
    print("\n%d of %d cases take over %d times Redis' time, and over %d ms" % (len(slow), len(rows), AIM, 1000 * NOISE))
    if args.out:
        with open(args.out, "w") as out:
            json.dump({"date": time.strftime("%Y-%m-%d"), "engine": args.engine, "cpu": args.cpu, "seconds": rows,
                       "above_the_aim": slow, "faults": faults}, out, indent=1)
            out.write("\n")
    sys.exit("\n".join(faults) or None)


def is_on_several_keys(line):
    return "{other_" in line or ("{out}" in line and re.search(r"{(%s)(_copy|_work)?}" % "|".join(FIXTURES), line))


if __name__ == "__main__":
    main()
