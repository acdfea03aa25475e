"""Uses JSON documents and Bloom filters through redis-py: documents.py PORT PROTOCOL"""
import sys

import redis

port, protocol = map(int, sys.argv[1:])
client = redis.Redis("127.0.0.1", port, protocol=protocol, decode_responses=True)
json, bf = client.json(), client.bf()


def equal(actual, resp2, resp3=None):
    expected = resp3 if protocol == 3 and resp3 is not None else resp2
    assert actual == expected, "%r is not %r" % (actual, expected)


order = {"customer": "Zoë 😀", "paid": False, "total": 20, "items": ["tea"], "address": {"city": "Oslo"}}
equal(json.set("order", "$", order, nx=True), True)
equal(json.set("order", "note", "", xx=True), None)
equal(json.get("order"), order)
equal(json.get("order", "$..city", no_escape=True), ["Oslo"])
equal(json.get("order", ".paid", "total"), {".paid": False, "total": 20})
equal(json.type("order"), "object", ["object"])
equal(json.type("order", "$.total"), ["integer"], [["integer"]])
equal(json.numincrby("order", ".total", 1), 21, [21])
equal(json.numincrby("order", "$.*", 0.5), [None, None, 21.5, None, None])
equal(json.toggle("order", ".paid"), True)
equal(json.strappend("order", " S", ".address.city"), 6)
equal(json.strlen("order", "$..city"), [6])
equal(json.arrappend("order", ".items", "rye", {"gift": True}), 3)
equal(json.arrinsert("order", "$.items", 0, "jam"), [4])
equal(json.arrindex("order", ".items", "rye"), 2)
equal(json.arrpop("order", ".items"), {"gift": True})
equal(json.arrtrim("order", ".items", 1, 1), 1)
equal(json.arrlen("none"), None)
equal(json.merge("order", "$.address", {"city": None, "zip": "0150"}), True)
equal(json.objkeys("order", ".address"), ["zip"])
equal(json.objlen("order"), 5)
equal(json.clear("order"), 1)
equal(json.mset([("a", "$", 1), ("b", "$", 2)]), True)
equal(json.mget(["a", "none", "b"], "."), [1, None, 2])
equal(json.pipeline().set("a", "$", [3]).get("a").delete("b").execute(), [True, [3], 1])

equal(bf.create("seen", 0.001, 50, expansion=4), True)
equal(bf.add("seen", "x"), 1)
equal(bf.madd("seen", "x", "y"), [0, 1])
equal(bf.insert("seen", ["z"], noCreate=True), [1])
equal(bf.exists("seen", "w"), 0)
equal(bf.mexists("seen", "w", "z"), [0, 1])
equal(bf.card("seen"), 3)
equal(bf.info("seen")["insertedNum" if protocol == 2 else "Number of items inserted"], 3)
print("DONE")
