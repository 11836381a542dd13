"""A key-value store around an unchanged PySyncObj. Reads go through the log. Usage: server.py INDEX COUNT"""
import queue
import socketserver
import sys

from pysyncobj import SyncObj, SyncObjConf, replicated  # type: ignore

INDEX, COUNT = int(sys.argv[1]), int(sys.argv[2])
ADDRESSES = [f"127.0.0.1:{9000 + index}" for index in range(COUNT)]


class Store(SyncObj):  # type: ignore
    def __init__(self) -> None:
        settings = SyncObjConf(bindAddress=ADDRESSES[INDEX], commandsWaitLeader=False, connectionRetryTime=0.2,
                               logCompactionMinEntries=20)
        super().__init__(ADDRESSES[INDEX], ADDRESSES[:INDEX] + ADDRESSES[INDEX + 1:], settings)
        self.values: dict[str, str] = {}

    @replicated  # type: ignore
    def do(self, verb: str, key: str, *rest: str) -> object:
        if verb == "read":
            return self.values.get(key, "")
        if verb == "cas" and self.values.get(key) != rest[0]:
            return False
        self.values[key] = rest[-1]
        return True


def answer(words: list[str]) -> str:
    if not store._isLeader():
        return "refused not the leader"
    outcomes: queue.Queue[tuple[object, ...]] = queue.Queue()
    store.do(*words, callback=lambda *outcome: outcomes.put(outcome))
    try:
        result, error = outcomes.get(timeout=10)
    except queue.Empty:
        return "unknown timeout"
    return f"unknown {error}" if error else f"ok {result}"


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        try:
            for line in self.rfile:
                self.wfile.write(answer(line.decode().split()).encode() + b"\n")
        except OSError:
            pass


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 100


store = Store()
Server(("127.0.0.1", 8000 + INDEX), Handler).serve_forever()
