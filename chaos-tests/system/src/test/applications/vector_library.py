"""RedisVL, unchanged, with each of its kinds of queries. The argument is host:port."""
import sys

import numpy
from redisvl.index import SearchIndex
from redisvl.query import CountQuery, HybridQuery, TextQuery, VectorQuery, VectorRangeQuery
from redisvl.query.filter import Num, Tag

MENU = [
    ("green tea", "drink", 3, [1, 0, 0]),
    ("black coffee", "drink", 4, [0, 1, 0]),
    ("tea cake with lemon and green icing", "food", 5, [0.6, 0, 0.8]),
    ("lemon pie", "food", 6, [0, 0, 1]),
]
FIELDS = [
    {"name": "name", "type": "text"},
    {"name": "kind", "type": "tag"},
    {"name": "price", "type": "numeric"},
    {"name": "embedding", "type": "vector", "attrs": {"dims": 3, "algorithm": "hnsw", "distance_metric": "cosine"}},
]


def check(storage):
    schema = {"index": {"name": storage, "prefix": storage, "storage_type": storage}, "fields": FIELDS}
    index = SearchIndex.from_dict(schema, redis_url=f"redis://{sys.argv[1]}")
    index.create()
    index.load([{"name": name, "kind": kind, "price": price,
                 "embedding": vector if storage == "json" else numpy.array(vector, numpy.float32).tobytes()}
                for name, kind, price, vector in MENU])

    def expect(query, *numbers):
        names = [row["name"] for row in index.query(query)]
        assert names == [MENU[number][0] for number in numbers], (storage, type(query).__name__, names)

    expect(VectorQuery([1, 0, 0], "embedding", ["name"], Num("price") > 3, num_results=1), 2)
    expect(VectorRangeQuery([0, 0, 1], "embedding", ["name"], distance_threshold=0.3), 3, 2)
    expect(TextQuery("green tea", "name", text_scorer="BM25STD.NORM", return_fields=["name"], stopwords=None), 0, 2)
    for method in "RRF", "LINEAR":
        # The cake is not the best match of both queries, but the only good one.
        expect(HybridQuery("tea icing", "name", [0, 0, 1], "embedding", combination_method=method, num_results=1,
                           return_fields=["name"], stopwords=None), 2)
    expect(HybridQuery("coffee", "name", [0, 0.1, 1], "embedding", filter_expression=Tag("kind") == "drink",
                       return_fields=["name"], stopwords=None), 1, 0)
    assert index.query(CountQuery(Tag("kind") == "food")) == 2
    index.delete()


check("hash")
check("json")
