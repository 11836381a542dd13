import sys
from typing import Any

import pymongo  # type: ignore
import raftlab


def run(node: raftlab.Node, database: str = "admin", **command: Any) -> Any:
    answer = node.keep(lambda: pymongo.MongoClient(node.host, node.port, directConnection=True))[database].command(command, check=False)
    if not answer["ok"] or "writeErrors" in answer or "writeConcernError" in answer:
        raise (raftlab.NotLeader if answer.get("code") in (10107, 13435, 13436) else OSError)(answer.get("errmsg", answer))
    return answer


def read(node: raftlab.Node, key: str) -> Any:
    found = run(node, "lab", find="kv", filter={"_id": key}, readConcern={"level": "linearizable"}, maxTimeMS=2000)["cursor"]["firstBatch"]
    return found[0]["v"] if found else None


def swap(node: raftlab.Node, key: str, value: Any) -> Any:
    update = [{"$set": {"v": value, "nonce": {"$rand": {}}}}]  # An update that changes nothing would not ask the majority.
    concern = {"w": 1 if "--one-copy" in sys.argv else "majority"}
    return run(node, "lab", findAndModify="kv", query={"_id": key}, update=update, upsert=True, writeConcern=concern)["value"] or {}


def initiate(node: raftlab.Node) -> None:
    members = [{"_id": other.index, "host": f"127.0.0.1:{other.port}"} for other in node.all]
    run(node, replSetInitiate=dict(_id="lab", members=members, settings=dict(electionTimeoutMillis=1000, heartbeatIntervalMillis=200)))


raftlab.serve(read=read, write=swap, after_first_start=initiate,
              cas=lambda node, key, old, new: swap(node, key, {"$cond": [{"$eq": ["$v", old]}, new, "$v"]}).get("v") == old,
              status=lambda node: {"role": "leader" if run(node, hello=1)["isWritablePrimary"] else "follower"})
