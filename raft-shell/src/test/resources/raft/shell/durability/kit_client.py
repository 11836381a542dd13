"""A client of store.py that uses the kit."""
import json

import raftlab


def ask(node, **request):
    return json.loads(node.ask(json.dumps(request)))


def read(node, key):
    return ask(node, type="read", key=key)["value"]


def write(node, key, value):
    ask(node, type="write", key=key, value=value)


def cas(node, key, old, new):
    return ask(node, type="cas", key=key, **{"from": old, "to": new})["type"] == "cas_ok"


def txn(node, steps):
    return [elements for kind, _, elements in ask(node, type="txn", txn=steps)["txn"] if kind == "r"]


raftlab.serve()
