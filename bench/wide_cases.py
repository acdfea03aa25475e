"""The data, the scripts and the cases of wide.py."""
import hashlib, json, re, struct

MILLION = 1000000
PARTS = ("statuses", "errors", "integers", "zeros", "strings", "nulls", "arrays", "bytes")  # as wide.c counts them


def encode(words):
    words = [word if isinstance(word, bytes) else word.encode() for word in words]
    return b"*%d\r\n%b" % (len(words), b"".join([b"$%d\r\n%b\r\n" % (len(word), word) for word in words]))


def noise(length, seed=0):
    """Printable bytes that hardly compress."""
    letters = b"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_." * 4
    return hashlib.shake_128(b"%d" % seed).digest(length).translate(letters)


def pack(value):
    """The part of MessagePack that the scripts' arguments need."""
    if isinstance(value, dict):
        return bytes([0x80 + len(value)]) + b"".join(pack(k) + pack(v) for k, v in value.items())
    if isinstance(value, list):
        return b"\xdc" + struct.pack(">H", len(value)) + b"".join(map(pack, value))
    if isinstance(value, str):
        return b"\xd9" + bytes([len(value)]) + value.encode()
    return {True: b"\xc3", False: b"\xc2"}[value] if isinstance(value, bool) else b"\xcb" + struct.pack(">d", value)


# ---- The data. The part of a key's name before its first colon names its fixture.

def spread(n, size):
    return n * 611953 % size


def collections(command, keys, size, element, in_order=False):
    """Key number k has the elements from k * size / 100 on, so that neighbours overlap."""
    def commands(name):
        for key in range(keys):
            for first in range(0, size, 2000):
                numbers = (n if in_order else n * 7919 % size for n in range(first, min(first + 2000, size)))
                words = " ".join([element(n + key * (size // 100), size) for n in numbers])
                yield [command, "%s:%d" % (name, key), *words.encode().split()]
    return commands


def strings(keys, length):
    return lambda name: (["SET", "%s:%d" % (name, key), noise(length, key % 50)] for key in range(keys))


def field(n, _):
    return "field%d value-of-%d" % (n, n)


def member(n, _):
    return "member%d" % n


def scored(n, size):
    return "%d member%d" % (spread(n, size), n)


def place(n, _):
    return "%.5f %.5f place%d" % (5 + (n * 0.7548777 + 0.5) % 1 * 10, 45 + (n * 0.5698403 + 0.5) % 1 * 10, n)


FIXTURES = {
    "b10": strings(100000, 10), "b1k": strings(10000, 1000), "b100k": strings(50, 100000), "b1m": strings(8, MILLION),
    "bits": strings(4, 131072), "edited": strings(4, MILLION),
    "ttl": lambda name: (["SET", "%s:%d" % (name, n), noise(200, n % 50), "EX", "90000"] for n in range(50000)),
    "hll": collections("PFADD", 10, 20000, member),
    "geo": collections("GEOADD", 1, 100000, place),
    "num": collections("RPUSH", 20, 1000, lambda n, size: str(spread(n, size))),
    "h100k": collections("HSET", 1, 100000, field),
    "x": lambda name: (["XADD", name + ":0", "%d-1" % n, "event", "click", "user", "u%d" % n, "page", "/items/%d" % n]
                       for n in range(1, 100001)),
    "users": lambda name: [["SELECT", "1"], *(["MSET", *(word for n in range(first, first + 1000) for word in (
        "user:%d:%s" % (n // 4, ("name", "cart", "seen", "token")[n % 4]), "1"))] for first in range(0, 100000, 1000)),
        ["SELECT", "0"]],
}
for _letter, _command, _element in (("h", "HSET", field), ("s", "SADD", member), ("l", "RPUSH", member),
                                    ("z", "ZADD", scored)):
    for _name, _keys, _size in (("10", 10000, 10), ("1k", 100, 1000), ("1m", 1, MILLION)):
        FIXTURES[_letter + _name] = collections(_command, _keys, _size, _element, in_order=_letter == "l")
for _name in ("h1k", "s1k", "l1k", "z1k"):  # the cases that write have their own
    FIXTURES[_name + "w"] = FIXTURES[_name]

ORDER = {"id": 123456, "customer": {"name": "Ada Lovelace", "email": "ada@example.org", "premium": True},
         "items": [{"sku": "SKU-%d" % n, "title": "An item with a title", "count": n, "price": 9.95 * n}
                   for n in range(1, 11)], "note": "Leave it at the door."}

# A job queue in the shape of BullMQ's scripts: many keys, options in MessagePack, some 40 local functions of which few
# run, and 9 to 14 commands of all types for each step of a job.
QUEUE = """
local call = redis.call
local waiting, active, meta, events, counter, marker, delayed, urgent, stalled = unpack(KEYS)
local function emit(...)
  local most = call('HGET', meta, 'maxEvents') or 10000
  call('XADD', events, 'MAXLEN', '~', most, '*', 'event', ...)
end
local function isHeld()
  local state = call('HMGET', meta, 'paused', 'concurrency', 'max', 'duration')
  return state[1] or (state[2] and call('LLEN', active) >= tonumber(state[2]))
end
""" + "".join("""local function seldom%d(key, id, options)
  if options and options['rare%d'] then emit('rare', 'job', id) return call('ZADD', key, %d, id) end
end
""" % (n, n, n) for n in range(36))

SCRIPTS = {
    "trivial": "return 1",
    "unlock": "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0",
    "bucket": """
        local state = redis.call('HMGET', KEYS[1], 'tokens', 'at')
        local now, rate, most = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
        local tokens = math.min(most, (tonumber(state[1]) or most) + math.abs(now - (tonumber(state[2]) or now)) * rate)
        local allowed = tokens >= 1
        redis.call('HSET', KEYS[1], 'tokens', allowed and tokens - 1 or tokens, 'at', now)
        redis.call('PEXPIRE', KEYS[1], 90000000)
        return {allowed and 1 or 0, math.floor(tokens)}""",
    "reads": "local n = 0 for i = 0, 19 do n = n + #redis.call('HGET', KEYS[1], 'field' .. i % 10) end return n",
    "writes": "for i = 1, 20 do redis.call('HINCRBY', KEYS[1], 'count' .. i, 1) end return 1",
    "compute": """
        local t, sum = {}, 0
        for i = 1, 1000 do t[i] = (i * 7919) % 1009 end
        for _, v in ipairs(t) do if v % 2 == 0 then sum = sum + v * v else sum = sum + math.floor(v / 3) end end
        return sum""",
    "text": """
        local parts = {}
        for word in string.gmatch(ARGV[1], '[^,]+') do
          parts[#parts + 1] = string.format('%s:%d', string.upper(string.sub(word, 1, 4)), #word) .. '-' .. #parts
        end
        return (string.gsub(table.concat(parts, ' '), '%-', '_'))""",
    "cjson": "local order = cjson.decode(ARGV[1]) order.id = order.id + 1 return #cjson.encode(order)",
    "cmsgpack": "local order = cmsgpack.unpack(ARGV[1]) order.id = order.id + 1 return #cmsgpack.pack(order)",
    "add": QUEUE + """
        local job, options = cmsgpack.unpack(ARGV[1]), cmsgpack.unpack(ARGV[3])
        call('INCR', counter)
        local id = ARGV[4]
        if call('EXISTS', job[1] .. id) == 1 then return 0 end
        call('HMSET', job[1] .. id, 'name', job[2], 'data', ARGV[2], 'opts', cjson.encode(options), 'timestamp', job[3],
             'delay', options['delay'] or 0, 'priority', options['priority'] or 0)
        emit('added', 'job', id, 'name', job[2])
        call('LPUSH', waiting, id)
        if not isHeld() then call('ZADD', marker, 0, '0') end
        emit('waiting', 'job', id)
        return id .. ''""",
    "take": QUEUE + """
        local options, now = cmsgpack.unpack(ARGV[3]), tonumber(ARGV[2])
        if #call('ZRANGEBYSCORE', delayed, 0, (now + 1) * 4096 - 1, 'LIMIT', 0, 1000) > 0 or isHeld() then return 0 end
        local last = call('LINDEX', waiting, -1)
        if last and string.sub(last, 1, 2) == '0:' then return 0 end
        local id = call('RPOPLPUSH', waiting, active)
        local key = ARGV[1] .. id
        call('SET', key .. ':lock', options['token'], 'PX', options['lockDuration'])
        emit('active', 'job', id, 'prev', 'waiting')
        call('HMSET', key, 'processedOn', now, 'worker', options['name'])
        call('HINCRBY', key, 'attempts', 1)
        call('ZADD', marker, 0, '0')
        return {call('HGETALL', key), id, 0, 0}""",
    "finish": QUEUE + """
        local options, id = cmsgpack.unpack(ARGV[3]), ARGV[2]
        local key = ARGV[1] .. id
        if call('EXISTS', key) == 0 or call('SCARD', key .. ':dependencies') ~= 0 then return 0 end
        if call('GET', key .. ':lock') ~= options['token'] then return 0 end
        call('DEL', key .. ':lock')
        call('SREM', stalled, id)
        local parent = call('HMGET', key, 'parentKey', 'parent', 'group')
        if parent[1] then seldom0(cjson.decode(parent[2]), id, options) end
        if call('LREM', active, -1, id) < 1 then return 0 end
        call('HINCRBY', key, 'made', 1)
        call('DEL', key, key .. ':logs', key .. ':dependencies', key .. ':processed', key .. ':failed')
        emit('completed', 'job', id, 'result', 'null', 'prev', 'active')
        return call('LLEN', waiting) + call('ZCARD', urgent) + 1""",
}

# A word @name in a case stands for these bytes, or for the SHA-1 of that script.
WORDS = {
    "200b": noise(200), "1k": noise(1000), "100k": noise(100000), "1m": noise(MILLION),
    "csv": b",".join(noise(5 + n % 7, n) for n in range(30)), "json": json.dumps(ORDER).encode(), "packed": pack(ORDER),
    "job": pack(["q:job:", "mail", 1800000000000]), "options": pack({"removeOnComplete": True, "attempts": 3}),
    "worker": pack({"token": "8f0c2c1e-5a77-4f0b-9d2e-0b1c5d6e7f80:1", "lockDuration": 30000000, "name": "worker-1",
                    "keepJobs": {"count": 0}, "attempts": 3, "failParent": False}),
    "unlock-text": SCRIPTS["unlock"].encode(),
}
QUEUE_KEYS = "9 " + " ".join("q:" + name for name in "wait active meta events id marker delayed urgent stalled".split())


# ---- The cases

class Case:
    """Work that leaves the data as it was, or nearly so, and can be repeated without end.

    `text` has the commands of one operation, separated by ";". A "|" ends a pipeline: with a depth of 100, "A | B" is
    100 times A, and then 100 times B. The text is an f-string of i, which counts operations. r(n) is a number below n
    that depends on i. It repeats after half of the `distinct` operations, so that a write of i changes its value.
    A pipeline that begins with "once" is sent once instead of `depth` times. `before` is not timed. `drill` operations
    come before all warming, for code that runs only once in a round trip. Turns are `longer` times as long where the
    collector's rare cycles are a large part of the cost.
    """
    connections = 1

    def __init__(self, name, text, depth=100, distinct=None, before=None, loose=(), needs=(), drill=0, longer=1):
        self.name, self.text, self.depth, self.before, self.loose, self.drill = name, text, depth, before, loose, drill
        self.distinct, self.longer = distinct or 100 * depth, longer
        self.needs = [*needs, *re.findall(r"(?:^|[ `])(\w+):", text + " " + (before or ""))]
        self.cycle, self.position, self.repeats, self.rounds = [], 0, 1, []

    def pipeline(self, text, first):
        half, once = max(1, self.distinct // 2), text.startswith("once ")
        line = eval("lambda i, r, each: f'''%s'''" % text.removeprefix("once ").replace("`", '"'))
        commands = []
        for i in range(first, first + (1 if once else self.depth)):
            whole = line(i, lambda n, salt=0: ((i % half) * 2654435761 + salt * 40503) % 4294967291 % n,
                         lambda count, word: " ".join([word(j) for j in range(count)]))
            commands += [[WORDS[word[1:]] if word[0] == "@" else word for word in command.split()]
                         for command in whole.split(";")]
        return b"".join(map(encode, commands)), len(commands)

    def prepare(self, servers):
        self.cycle = [[self.pipeline(part.strip(), first) for part in self.text.split("|")]
                      for first in range(0, self.distinct, self.depth)]

    def run(self, server, links, number):
        """Does `depth` operations."""
        for request, replies in self.cycle[number % len(self.cycle)]:
            server.exchange(links[0], request, replies)

    def open(self, server):
        return [server.link] if self.connections == 1 else [server.connect() for _ in range(self.connections)]


class Scan(Case):
    """An operation is a whole iteration. Its pages differ between the servers, so only its results are compared."""

    def __init__(self, name, text, needs=(), database=0):
        super().__init__(name, text, depth=1, needs=needs)
        self.database = database

    def prepare(self, servers):
        pass

    def run(self, server, links, number):
        server.exchange(links[0], encode(["SELECT", str(self.database)]), 1)
        cursor = None
        while cursor != "0":
            server.exchange(links[0], encode(self.text.replace("CURSOR", cursor or "0").split()), 1)
            cursor = server.head.raw.split(b"\r\n")[2].decode()
            for part, count in (("arrays", 2), ("strings", 1), ("bytes", len(cursor))):
                server.counts[PARTS.index(part)] -= count
        server.exchange(links[0], encode(["SELECT", "0"]), 1)


class Restore(Case):
    """Each server restores its own dump of the key in `text`."""

    def prepare(self, servers):
        self.cycle = {server: b"".join(encode(["RESTORE", "restored:%d" % n, "0", dump, "REPLACE"])
                                       for n in range(self.depth))
                      for server in servers for dump in [server.fetch(["DUMP", self.text])]}

    def run(self, server, links, number):
        server.exchange(links[0], self.cycle[server], self.depth)


class Publish(Case):
    def __init__(self, name, text, subscribers, depth=100, subscribe="SUBSCRIBE news"):
        super().__init__(name, text, depth, distinct=depth)
        self.connections, self.subscribe = 1 + subscribers, subscribe

    def open(self, server):
        links = super().open(server)
        for link in links[1:]:
            server.exchange(link, encode(self.subscribe.split()), 1)
        return links

    def run(self, server, links, number):
        super().run(server, links, number)
        for link in links[1:]:
            server.exchange(link, b"", self.depth)


class Blocking(Case):
    """`depth` clients send the blocking command `wait`. Then one pipeline of `text` wakes them all."""

    def __init__(self, name, wait, text, depth=20):
        super().__init__(name, text, depth, distinct=depth, drill=15000)
        self.connections, self.wait = 1 + depth, encode(wait.split())

    def run(self, server, links, number):
        for link in links[1:]:
            server.exchange(link, self.wait, 0)
        for _ in range(2):  # the second answer comes after the server has read all of the above
            server.exchange(links[0], encode(["PING"]), 1)
        super().run(server, links, number)
        for link in links[1:]:
            server.exchange(link, b"", 1)


class Connect(Case):
    def run(self, server, links, number):
        with server.connect() as link:
            super().run(server, [link], number)


def large(name, text, depth=4, **options):
    return Case(name, text, depth, **{"distinct": 10 * depth, **options})


def alone(name, text):
    return Case(name, text, depth=1, distinct=4000, drill=15000)


# In key number k of 1,000 elements, these are the numbers from 10 k on.
IN_1K = "{r(100) * 10 + r(997, 1)}"
MANY = 60000  # distinct operations on a million elements, so that the processor's cache does not hold them all

FAMILIES = {
    "strings": [
        Case("get-10b", "GET b10:{r(100000)}", distinct=MANY),
        Case("get-1k", "GET b1k:{r(10000)}"),
        large("get-1m", "GET b1m:{r(8)}", 1),
        Case("set-10b", "SET b10:{r(100000)} {i:010}", distinct=MANY),
        Case("set-1k", "SET b1k:{r(10000)} @1k"),
        large("set-100k", "SET b100k:{r(50)} @100k", longer=5),
        large("set-1m", "SET b1m:{r(8)} @1m", 1, longer=5),
        Case("set-ex-200b", "SET ttl:{r(50000)} @200b EX {90000 + r(9000, 1)}"),
        Case("mget-100", "MGET {each(100, lambda j: `b10:%d` % r(100000, j))}", 10, 400),
        Case("mset-100", "MSET {each(100, lambda j: `b10:%d %010d` % (r(100000, j), i))}", 10, 400),
        Case("append-200b", "APPEND log:{i // 100} @200b | once DEL log:{(i // 100 + 50) % 100}"),
        Case("setrange-1m", "SETRANGE edited:{r(4)} {r(990000, 1)} {i:010}"),
        Case("incr", "INCR count:{r(5000)}"),
        Case("incrbyfloat", "INCRBYFLOAT sum:{r(5000)} 0.25", loose=["bytes"]),
    ],
    "bitmaps, HyperLogLog": [
        Case("setbit-1m", "SETBIT edited:{r(4)} {r(8000000, 1)} {i // 5000}"),
        Case("bitfield-1m", "BITFIELD edited:{r(4)} INCRBY u16 #{r(500000, 1)} 1 GET u8 #{r(500000, 2)}"),
        large("bitcount-128k", "BITCOUNT bits:{r(4)}", 10),
        large("bitop-128k", "BITOP AND anded:0 bits:{r(4)} bits:{(r(4) + 1) % 4}"),
        Case("pfadd-dense", "PFADD hll:{r(10)} visitor{i}"),
        Case("pfadd-sparse", "PFADD few:{i // 100} visitor{i} | once DEL few:{(i // 100 + 50) % 100}"),
        large("pfcount-dense", "PFCOUNT hll:{r(10)}", 20),
        large("pfmerge-3", "PFMERGE merged:0 hll:{r(10)} hll:{r(10, 1)} hll:{r(10, 2)}"),
    ],
    "hashes": [
        Case("hget-10", "HGET h10:{r(10000)} field{r(10, 1)}"),
        Case("hget-1m", "HGET h1m:0 field{r(1000000)}", distinct=MANY),
        Case("hmget-10-of-1k", "HMGET h1k:{r(100)} {each(10, lambda j: `field%d` % (r(100) * 10 + r(997, j)))}", 50),
        Case("hset-10", "HSET h10:{r(10000)} field{r(10, 1)} value-{i}"),
        Case("hset-1m", "HSET h1m:0 field{r(1000000)} value-{i}", distinct=MANY),
        Case("hincrby-1k", "HINCRBY h1kw:{r(100)} count{r(47, 1)} 1"),
        Case("hset-new-del-10", "HSET new:{i} {each(10, lambda j: `field%d value-%d` % (j, i))} | DEL new:{i}", 50),
        Case("hgetall-10", "HGETALL h10:{r(10000)}"),
        large("hgetall-1k", "HGETALL h1k:{r(100)}"),
        Scan("hscan-100k", "HSCAN h100k:0 CURSOR COUNT 500"),
    ],
    "sets": [
        Case("sismember-10", "SISMEMBER s10:{r(10000)} member{r(20, 1)}"),
        Case("sismember-1m", "SISMEMBER s1m:0 member{r(2000000)}", distinct=MANY),
        Case("sadd-srem-1m", "SADD s1m:0 member{r(1000000)}x | SREM s1m:0 member{r(1000000)}x", distinct=MANY),
        Case("smembers-10", "SMEMBERS s10:{r(10000)}"),
        large("smembers-1k", "SMEMBERS s1k:{r(100)}"),
        large("sinter-1k", "SINTER s1k:{r(50)} s1k:{r(50) + 50}"),
        large("sunionstore-1k", "SUNIONSTORE united:0 s1k:{r(50)} s1k:{r(50) + 50}"),
        Case("srandmember-1m", "SRANDMEMBER s1m:0"),
        Case("sadd-spop", "SADD pool:0 member{i} | SPOP pool:0"),
    ],
    "lists": [
        Case("lpush-rpop-10", "LPUSH l10:{r(10000)} member{i % 10} | RPOP l10:{r(10000)}"),
        Case("lpush-rpop-1m", "LPUSH l1m:0 member{i:06} | RPOP l1m:0"),
        Case("lpush-ltrim-1k", "LPUSH capped:{r(20)} member{i}; LTRIM capped:{r(20)} 0 999", 50),
        Case("lmove-1k", "LMOVE l1kw:{r(100)} l1kw:{r(100)} RIGHT LEFT"),
        Case("lrange-10", "LRANGE l10:{r(10000)} 0 -1"),
        large("lrange-1k", "LRANGE l1k:{r(100)} 0 -1"),
        Case("lindex-1k", "LINDEX l1k:{r(100)} {r(997, 1)}"),
        Case("lindex-1m", "LINDEX l1m:0 {r(1000000)}"),
        Case("lrem-rpush-1k", "LREM l1kw:{r(100)} 1 member%s; RPUSH l1kw:{r(100)} member%s" % (IN_1K, IN_1K), 10, 20000),
        large("sort-1k", "SORT num:{r(20)} LIMIT 0 100"),
    ],
    "sorted sets": [
        Case("zscore-1m", "ZSCORE z1m:0 member{r(1000000)}", distinct=MANY),
        Case("zadd-10", "ZADD z10:{r(10000)} {i} member{r(10, 1)}"),
        Case("zincrby-1k", "ZINCRBY z1kw:{r(100)} {1 + r(50, 2)} member" + IN_1K),
        Case("zadd-1m", "ZADD z1m:0 {i * 611953 % 1000000} member{r(1000000)}", distinct=MANY),
        Case("zrank-1m", "ZREVRANK z1m:0 member{r(1000000)}", distinct=MANY),
        Case("zrange-10", "ZRANGE z10:{r(10000)} 0 -1 WITHSCORES"),
        large("zrange-1k", "ZRANGE z1k:{r(100)} 0 -1 WITHSCORES"),
        Case("zrevrange-10-of-1k", "ZREVRANGE z1k:{r(100)} 0 9 WITHSCORES"),
        Case("zrangebyscore-20-of-1m", "ZRANGEBYSCORE z1m:0 {r(990000)} +inf LIMIT 0 20", 50, MANY),
        Case("zadd-zpopmin", "ZADD due:0 {r(100000)} job{i} | ZPOPMIN due:0"),
        Case("sliding-window", "ZREMRANGEBYSCORE window:{i % 50} 0 {i - 5000}; ZADD window:{i % 50} {i} call{i};"
             " ZREMRANGEBYSCORE window:{i % 50} {i + 1} {i + 5000}; ZCARD window:{i % 50}", 25, 10000),
        large("zunionstore-1k", "ZUNIONSTORE zunited:0 2 z1k:{r(50)} z1k:{r(50) + 50}"),
    ],
    "geo": [
        Case("geoadd-100k", "GEOADD geo:0 {5 + i * 0.7548777 % 10:.5f} {45 + i * 0.5698403 % 10:.5f} place{r(100000)}"),
        Case("geosearch-100k", "GEOSEARCH geo:0 FROMLONLAT {6 + r(800) / 100} {46 + r(797, 1) / 100} BYRADIUS 12 km ASC"
             " COUNT 10 WITHDIST", 20),
    ],
    "streams": [
        Case("xadd-maxlen", "XADD events:0 MAXLEN ~ 10000 * event click user u{i} page /items/{i}"),
        large("xrange-100", "XRANGE x:0 {1 + r(99000)} + COUNT 100", 10, distinct=1000),
        Case("xadd-xreadgroup-xack", "once DEL work:0; XGROUP CREATE work:0 g 0 MKSTREAM | XADD work:0 {i + 1}-1 job @200b"
             " | XREADGROUP GROUP g worker{i % 4} COUNT 1 STREAMS work:0 > | XACK work:0 g {i + 1}-1", distinct=1000),
    ],
    "keys": [
        Case("expire", "EXPIRE ttl:{r(50000)} {90000 + i}"),
        Case("ttl", "TTL ttl:{r(50000)}"),
        Scan("scan-100k", "SCAN CURSOR COUNT 100", ["users"], 1),
        Scan("scan-match-100k", "SCAN CURSOR MATCH *:cart COUNT 1000", ["users"], 1),
        large("keys-100k", "SELECT 1; KEYS *77:token; SELECT 0", 1, needs=["users"]),
        large("del-100k", "DEL doomed:0", 1, before="COPY h100k:0 doomed:0 REPLACE"),
        Case("rename-1m", "RENAME s1m:0 away:0; RENAME away:0 s1m:0", 50),
        large("copy-100k", "COPY h100k:0 copied:0 REPLACE", 1),
        large("dump-1k", "DUMP h1k:{r(100)}", loose=["bytes"]),
        Restore("restore-1k", "z1k:0", 4),
    ],
    "transactions": [
        Case("multi-session", "MULTI; HSET session:{r(5000)} seen {i} page /items/{i}; EXPIRE session:{r(5000)} 90000;"
             " ZADD online:0 {i} {r(5000)}; EXEC", 20, 10000, drill=15000),
        Case("watch-multi", "WATCH stock:{r(1000)}; GET stock:{r(1000)} | MULTI; SET stock:{r(1000)} {i}; EXEC", 1, 4000,
             drill=15000),
    ],
    "messages, connections": [
        Publish("publish-1", "PUBLISH news @200b", 1),
        Publish("publish-100", "PUBLISH news @200b", 100, 20),
        Blocking("blpop-wake", "BLPOP jobs:0 0", "RPUSH jobs:0 @200b"),
        Connect("connect", "CLIENT SETNAME shop; PING", 1, 1, drill=12000),
    ],
    "without a pipeline": [
        alone("alone-get", "GET b10:{r(100000)}"),
        alone("alone-hset", "HSET h10:{r(10000)} field{r(10, 1)} value-{i}"),
        alone("alone-script", "EVALSHA @bucket 1 bucket:{r(1000)} {1800000000000 + 7 * i} 0.5 100"),
    ],
    "scripts": [
        Case("lua-trivial", "EVALSHA @trivial 0"),
        Case("lua-eval-unlock", "SET lock:{i} token{i} NX PX 90000000 | EVAL @unlock-text 1 lock:{i} token{i}"),
        Case("lua-token-bucket", "EVALSHA @bucket 1 bucket:{r(1000)} {1800000000000 + 7 * i} 0.5 100", 50),
        Case("lua-20-reads", "EVALSHA @reads 1 h10:{r(10000)}", 20),
        Case("lua-20-writes", "EVALSHA @writes 1 counts:{r(1000)}", 20),
        large("lua-compute", "EVALSHA @compute 0", 10),
        large("lua-strings", "EVALSHA @text 0 @csv", 20),
        large("lua-cjson", "EVALSHA @cjson 0 @json", 20),
        large("lua-cmsgpack", "EVALSHA @cmsgpack 0 @packed", 20),
        Case("lua-job-queue", "EVALSHA @add %s @job @200b @options {i} | EVALSHA @take %s q:job: 1800000000000 @worker"
             " | EVALSHA @finish %s q:job: {i} @worker" % (3 * (QUEUE_KEYS,)), 20, 1000, drill=15000),
    ],
}
