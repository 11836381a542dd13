#!/usr/bin/env python3
"""Forwards operations of the lab to the HTTP server in docker-compose.yml."""
import http.client, json, sys


def request(method, key, value=None, headers={}):
    connection = http.client.HTTPConnection(address, timeout=2)
    try:
        connection.connect()
    except OSError:
        return None, None  # Nothing was sent.
    connection.request(method, f"/{key}", json.dumps(value), headers)
    answer = connection.getresponse()
    return answer.status, answer.read()


def run(body):
    kind = body["type"]
    if kind == "read":
        status, text = request("GET", body["key"])
        answer = {"value": json.loads(text) if status == 200 else None}
    elif kind == "write":
        status, _ = request("PUT", body["key"], body["value"])
        answer = {}
    elif kind == "cas":
        status, _ = request("PUT", body["key"], body["to"], {"If-Match": json.dumps(body["from"])})
        answer = {}
    if status is None:
        return {"type": "error", "code": 11}  # The operation certainly did not happen.
    if status == 412:
        return {"type": "error", "code": 22}  # The register has another value.
    return {"type": kind + "_ok", **answer}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        address = body["address"]
        answer = {"type": "init_ok"}
    else:
        try:
            answer = run(body)
        except (OSError, http.client.HTTPException) as e:
            answer = {"type": "error", "code": 13, "text": repr(e)}  # The operation may have happened.
    answer["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
