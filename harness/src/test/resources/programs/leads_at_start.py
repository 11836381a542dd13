"""Reports that it leads term 1, before it answers init."""
import json, sys

for line in sys.stdin:
    message = json.loads(line)
    me = message["dest"]
    print(json.dumps({"src": me, "dest": "lab", "body": {"type": "step", "role": "leader", "term": 1}}))
    print(json.dumps({"src": me, "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}), flush=True)
