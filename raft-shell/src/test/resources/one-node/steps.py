"""A store on one node for --bin, in virtual time. With its bug, it acknowledges writes that it drops.

A file outside the project says which seeds show the bug, so a test can change runs without changing the program.
"""
import json
import pathlib
import sys

HAS_BUG = True

failing_seeds = pathlib.Path("FILE OF THE TEST")
saved_seed = failing_seeds.with_name("saved-seed")
values = {}
drops = False


def start(seed):
    global drops
    values.clear()
    if not saved_seed.exists() or failing_seeds.read_text() == "ALL":
        saved_seed.write_text(str(seed))
    drops = HAS_BUG and {"ALL": True, "NEW": saved_seed.read_text() != str(seed), "NONE": False}[failing_seeds.read_text()]
    return {"type": "init_ok", "lab": {"steps": True, "reuse": True}}


def answer(body):
    kind, key = body["type"], json.dumps(body.get("key"))
    if kind == "init":
        return start(body["lab"]["seed"])
    if kind == "read":
        return {"type": "read_ok", "value": values.get(key)}
    if kind == "cas" and values.get(key) != body["from"]:
        return {"type": "error", "code": 22}
    if not (drops and key in values):
        values[key] = body["to" if kind == "cas" else "value"]
    return {"type": kind + "_ok"}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if "msg_id" in request:
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": {**answer(request), "in_reply_to": request["msg_id"]}}))
    print(json.dumps({"src": message["dest"], "dest": "lab", "body": {"type": "step"}}), flush=True)
