"""A store on one node, for the client of examples/sockets. It appends each write to a file, and reads that file at its start."""
import os
import socket
import threading

values = {}
if os.path.exists("log"):
    with open("log") as saved:
        values = dict(line.split() for line in saved)
log = open("log", "a", buffering=1)
lock = threading.Lock()


def answer(kind, key="", *more):
    if kind == "status":
        return '{"role": "leader", "term": 1}'
    if kind == "get":
        return values.get(key, "")
    if kind == "cas" and values.get(key) != more[0]:
        return "no"
    values[key] = more[-1]
    print(key, more[-1], file=log)
    os.fsync(log)
    return "ok"


def serve(connection):
    try:
        for line in connection.makefile():
            with lock:
                reply = answer(*line.split())
            connection.sendall(reply.encode() + b"\n")
    except ConnectionError:
        pass  # The client has given up.


server = socket.create_server(("", 8000))
while True:
    threading.Thread(target=serve, args=[server.accept()[0]]).start()
