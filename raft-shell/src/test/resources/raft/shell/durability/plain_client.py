"""A client of store.py that speaks lines of JSON itself, and declares nothing."""
import json
import socket
import sys


def forward(request):
    try:
        connection = socket.create_connection(address, timeout=2)
    except OSError as problem:
        return {"type": "error", "code": 11, "text": str(problem)}
    try:
        with connection:
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    except (OSError, ValueError) as problem:
        return {"type": "error", "code": 13, "text": str(problem)}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        address = tuple(body["address"].split(":"))
    answer = {"type": "init_ok"} if body["type"] == "init" else forward(body)
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": {**answer, "in_reply_to": body["msg_id"]}}), flush=True)
