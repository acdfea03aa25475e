"""Uses RedisVL's indexes, semantic cache, message history and router.

It writes through one node and reads through another: vectors.py PORT OTHER_PORT
Each call names its vectorizer or stop words, since RedisVL downloads the default ones.
"""

import re
import sys

from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import SemanticMessageHistory
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query import (AggregateHybridQuery, CountQuery, FilterQuery, TextQuery, VectorQuery,
                           VectorRangeQuery)
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.redis.utils import array_to_buffer
from redisvl.utils.vectorize import CustomVectorizer

URLS = [f"redis://127.0.0.1:{port}" for port in sys.argv[1:]]
DIMENSIONS = 768
PEOPLE = [
    {"name": "ada", "job": "train engineer", "age": 36, "home": "-0.13,51.51", "team": "rail-1"},
    {"name": "bo", "job": "senior sound engineer", "age": 52, "home": "8.68,50.11", "team": "fm"},
    {"name": "cy", "job": "baker", "age": 19, "home": "8.27,50"},
]
dimension_of = {}


def embed(text, **_):
    """Each distinct word gets a dimension, which counts its occurrences."""
    vector = [0.0] * DIMENSIONS
    for word in re.findall(r"\w+", text.lower()):
        vector[dimension_of.setdefault(word, len(dimension_of))] += 1
    return vector


def equal(actual, expected, what=""):
    assert actual == expected, f"{what}: expected {expected!r}, but got {actual!r}"


def on_both_nodes(extension, **options):
    """The second instance fails unless FT.INFO returns exactly the schema of the first."""
    return [extension(vectorizer=CustomVectorizer(embed), redis_url=url, **options) for url in URLS]


def query_index(storage, algorithm, datatype):
    vector = {"algorithm": algorithm, "datatype": datatype, "dims": DIMENSIONS}
    index = SearchIndex.from_dict({
        "index": {"name": "people", "prefix": "person", "storage_type": storage},
        "fields": [
            {"name": "name", "type": "tag"},
            {"name": "team", "type": "tag", "attrs": {"index_missing": True}},
            # Sortable text in JSON is never normalized, and FT.INFO says so.
            {"name": "job", "type": "text", "attrs": {"sortable": True, "unf": storage == "json"}},
            {"name": "age", "type": "numeric", "attrs": {"sortable": True}},
            {"name": "home", "type": "geo"},
            {"name": "vector", "type": "vector", "attrs": vector},
        ],
    }, redis_url=URLS[0])
    index.create(overwrite=True, drop=True)
    encode = list if storage == "json" else lambda numbers: array_to_buffer(numbers, datatype)
    index.load([{**one, "vector": encode(embed(one["job"]))} for one in PEOPLE], id_field="name")
    other = SearchIndex.from_existing("people", redis_url=URLS[1])
    equal(other.schema.to_dict(), index.schema.to_dict())

    def finds(query, names):
        equal([row["name"] for row in other.query(query)], names.split(), query)

    near = {"vector": embed("train engineer"), "vector_field_name": "vector", "dtype": datatype,
            "return_fields": ["name"]}
    older = Num("age") > 36
    finds(VectorQuery(**near, num_results=2), "ada bo")
    finds(VectorQuery(**near, filter_expression=older & (Tag("team") != "rail-1")), "bo")
    finds(VectorRangeQuery(**near, distance_threshold=0.6), "ada bo")
    finds(VectorRangeQuery(**near, distance_threshold=0.6, filter_expression=older), "bo")
    finds(AggregateHybridQuery("baker", "job", **near, alpha=0.01, stopwords=None), "cy ada bo")
    words = {"return_fields": ["name"], "stopwords": None}
    finds(TextQuery("sound engineers", "job", **words), "bo ada")
    finds(TextQuery("engineer", "job", filter_expression=older, **words), "bo")
    for condition, names in [
        (Text("job") == "sound engineer", "bo"),
        (Text("job") % "engine*", "ada bo"),
        (Geo("home") == GeoRadius(8.5, 50, 50, "km"), "cy bo"),
        (Tag("team").is_missing() | older, "cy bo"),
    ]:
        finds(FilterQuery(condition, ["name"], sort_by="age"), names)
        equal(other.query(CountQuery(condition)), len(names.split()), condition)
    equal(other.clear(), len(PEOPLE))
    equal(index.info()["num_docs"], 0)


def cache_answers():
    cache, other = on_both_nodes(SemanticCache, name="answers", ttl=3600, distance_threshold=0.1,
                                 filterable_fields=[{"name": "user", "type": "tag"}])

    def answers(prompt, **options):
        return [hit["response"] for hit in other.check(prompt, **options)]

    question = "How long is the river Rhine?"
    key = cache.store(question, "1,200 km", filters={"user": "ada"})
    equal(answers("How long is the Rhine?"), ["1,200 km"])
    equal(answers("How deep is the sea?"), [])
    equal(answers(question, filter_expression=Tag("user") == "bo"), [])
    cache.update(key, response="1,233 km")
    equal(answers(question, filter_expression=Tag("user") == "ada"), ["1,233 km"])
    cache.index.client.pexpire(key, 20)
    while cache.index.client.exists(key):
        pass
    equal(answers(question), [])
    cache.delete()
    equal(other.index.exists(), False)


def recall_messages():
    history, other = on_both_nodes(SemanticMessageHistory, name="chat", session_tag="session-1")
    question = {"role": "user", "content": "any rain today?"}
    answer = {"role": "llm", "content": "take an umbrella"}
    history.add_message(question)
    history.add_message(answer)
    equal(other.get_recent(top_k=1), [answer])
    equal(other.get_recent(role="user"), [question])
    equal(other.get_relevant("rain today"), [question])


def route_questions():
    _, router = on_both_nodes(SemanticRouter, name="topics", routes=[
        Route(name="billing", references=["wrong invoice", "refund"], distance_threshold=0.6),
        Route(name="delivery", references=["late parcel", "lost parcel"], distance_threshold=0.4),
    ])
    equal(router("my invoice").name, "billing")
    equal(router("late or lost parcel").name, "delivery")
    equal(router("my parcel").name, None)


query_index("json", "flat", "float32")
query_index("hash", "hnsw", "float64")
cache_answers()
recall_messages()
route_questions()
print("DONE")
