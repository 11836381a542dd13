#!/usr/bin/env python3
"""The smallest program for ./raft test --bin: a store on a single node, without Raft."""
import json, sys

values = {}

for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    key = json.dumps(request.get("key"))
    answer = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "read":
        answer["value"] = values.get(key)
    elif request["type"] == "write":
        values[key] = request["value"]
    elif request["type"] == "cas" and values.get(key) == request["from"]:
        values[key] = request["to"]
    elif request["type"] == "cas":
        answer.update(type="error", code=22, text="the register does not hold the expected value")
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
