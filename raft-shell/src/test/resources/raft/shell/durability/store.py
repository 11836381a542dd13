#!/usr/bin/env python3
"""store.py PROTOCOL keeps|forgets: one node with registers and lists. It keeps them in a journal, or only in memory."""
import http.server
import json
import os
import socketserver
import sys
import threading
import time

protocol, keeps = sys.argv[1], sys.argv[2] == "keeps"
data, lock, journal = {}, threading.Lock(), None


def load(folder):
    global journal
    journal = open(os.path.join(folder, "journal"), "a+", buffering=1)
    journal.seek(0)
    for line in journal if keeps else []:
        data.update(json.loads(line))


def save(changes):
    journal.write(json.dumps(changes) + "\n")
    data.update(changes)


def transaction(steps):
    changes, answered = {}, []
    for kind, key, element in steps:
        elements = changes.get(str(key), data.get(str(key), []))
        if kind == "append":
            changes[str(key)] = elements + [element]
        answered.append([kind, key, element if kind == "append" else elements])
    save(changes)
    return answered


def execute(request):
    """Answers a request of Maelstrom's protocol."""
    kind, key = request["type"], str(request.get("key"))
    if protocol not in ("steps", "real-time"):
        time.sleep(0.005)  # Otherwise too few operations of a short test overlap.
    with lock:
        if kind == "txn":
            return {"type": "txn_ok", "txn": transaction(request["txn"])}
        if kind == "read":
            return {"type": "read_ok", "value": data.get(key)}
        if kind == "cas" and data.get(key) != request["from"]:
            return {"type": "error", "code": 22}
        if kind not in ("write", "cas"):
            return {"type": "error", "code": 10}
        save({key: request["value" if kind == "write" else "to"]})
        return {"type": kind + "_ok"}


def serve_the_lab():
    for line in sys.stdin:
        message = json.loads(line)
        request = message["body"]
        if request["type"] == "init":
            load(request["lab"]["disk"])
            answer = {"type": "init_ok", "lab": {"steps": protocol == "steps", "disk": True}}
        else:
            answer = execute(request)
        if "msg_id" in request:
            print(json.dumps({"src": message["dest"], "dest": message["src"], "body": {**answer, "in_reply_to": request["msg_id"]}}))
        if protocol == "steps":
            print(json.dumps({"src": message["dest"], "dest": "lab", "body": {"type": "step"}}))
        sys.stdout.flush()


class Lines(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(json.dumps(execute(json.loads(line))).encode() + b"\n")


class Http(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        value = execute({"type": "read", "key": self.path})["value"]
        self.answer(404 if value is None else 200, value or "")

    def do_PUT(self):
        *old, new = self.rfile.read(int(self.headers["Content-Length"])).decode().split(",")
        request = {"type": "cas", "from": old[0], "to": new} if old else {"type": "write", "value": new}
        self.answer(409 if execute({**request, "key": self.path})["type"] == "error" else 204)


class Redis(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            words = [self.rfile.read(int(self.rfile.readline()[1:]) + 2)[:-2].decode() for _ in range(int(line[1:]))]
            self.wfile.write(self.answer(*words).encode() + b"\r\n")

    def answer(self, name, *words):
        if name == "GET":
            value = execute({"type": "read", "key": words[0]})["value"]
            return "$-1" if value is None else f"${len(value)}\r\n{value}"
        if name == "SET":
            execute({"type": "write", "key": words[0], "value": words[1]})
            return "+OK"
        key, old, new = words[2:]
        return ":1" if execute({"type": "cas", "key": key, "from": old, "to": new})["type"] == "cas_ok" else ":0"


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 64


if protocol in ("steps", "real-time"):
    serve_the_lab()
else:
    load(".")
    Server(("localhost", 80), {"lines": Lines, "http": Http, "redis": Redis}[protocol]).serve_forever()
