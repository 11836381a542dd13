"""A key-value server that embeds libdqlite. Usage: server.py INDEX COUNT FOLDER.

It answers lines of text on the port 8000 + INDEX, and passes each request to its own dqlite node on the port 9000 + INDEX.
Only requests about the members go to the leader.
"""
import contextlib
import ctypes
import os
import socket
import socketserver
import struct
import sys
import threading
import time

INDEX, COUNT, FOLDER = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
IS_FOUNDER = INDEX == 0 and not os.path.exists(FOLDER + "/.joins")
LOCAL_READS = os.environ.get("READS") == "local"

# Numbers of dqlite's wire protocol.
LEADER, OPEN, EXEC, QUERY, ADD, ASSIGN, REMOVE, CLUSTER, TRANSFER = 0, 3, 8, 9, 12, 13, 14, 16, 17
FAILURE, VOTER, WITH_ROLES, SQLITE_BUSY = 0, 0, 1, 5
FOUNDER_ID, FIRST_JOINER_ID = 1, 100

# dqlite refuses a write while another one is under way, so writes wait here for their turn.
WRITE_LOCK = threading.Lock()


class Refused(Exception):
    """dqlite has answered with an error."""


def address(index: int) -> str:
    return f"127.0.0.1:{9000 + index}"


def index_of(where: str) -> int:
    return int(where.partition(":")[2]) - 9000


def encode(field: int | str) -> bytes:
    """Returns a number or a text as words of 8 bytes."""
    return struct.pack("<Q", field) if isinstance(field, int) else field.encode() + bytes(8 - len(field) % 8)


def decode_text(words: bytes) -> str:
    return words.partition(b"\0")[0].decode()


class Connection:
    """A connection to a dqlite node. The public methods are the requests of the clients."""

    def __init__(self, index: int) -> None:
        self._index = index
        self._socket = socket.create_connection(("127.0.0.1", 9000 + index))
        self._input = self._socket.makefile("rb")
        self._socket.sendall(encode(1))  # The protocol's version.

    def close(self) -> None:
        self._input.close()
        self._socket.close()

    def _call(self, kind: int, *fields: int | str) -> bytes:
        body = b"".join(map(encode, fields))
        self._socket.sendall(struct.pack("<II", len(body) // 8, kind) + body)
        words, kind = struct.unpack("<IB3x", self._input.read(8))
        answer = self._input.read(8 * words)
        if len(answer) < 8 * words:
            raise ConnectionResetError
        if kind == FAILURE:
            raise Refused("aborted" if answer[0] == SQLITE_BUSY else "unknown", decode_text(answer[8:]))
        return answer

    def _execute(self, statement: str) -> bytes:
        if not WRITE_LOCK.acquire(timeout=0.3):
            raise Refused("aborted", "too many writes are waiting")
        try:
            return self._call(EXEC, 0, statement)
        finally:
            WRITE_LOCK.release()

    def _barrier(self) -> None:
        """Commits a write. dqlite answers queries without asking a majority, so a replaced leader would return old values."""
        self.write("barrier", "")

    def _servers(self) -> dict[int, tuple[int, int]]:
        """Returns the ID and the role of each server, by its index."""
        servers = struct.iter_unpack("<Q16sQ", self._call(CLUSTER, WITH_ROLES)[8:])
        return {index_of(decode_text(where)): (server_id, role) for server_id, where, role in servers}

    def leader(self) -> int | None:
        where = decode_text(self._call(LEADER, 0)[8:])
        return index_of(where) if where else None

    def role(self) -> str:
        return "leader" if self.leader() == self._index else "follower"

    def open(self) -> None:
        if self.leader() != self._index:
            raise Refused("not-leader")
        self._call(OPEN, "lab", 0, "")

    def found(self) -> None:
        for index in range(1, COUNT):
            self.add(str(index))
        self._execute("CREATE TABLE IF NOT EXISTS data (key TEXT UNIQUE, value TEXT)")

    def read(self, key: str) -> str:
        if not LOCAL_READS:
            self._barrier()
        # The answer has the number of columns, the column's name, a row's types and value, and an end mark.
        return decode_text(self._call(QUERY, 0, f"SELECT value FROM data WHERE key = '{key}'")[24:-8])

    def write(self, key: str, value: str) -> None:
        self._execute(f"REPLACE INTO data VALUES ('{key}', '{value}')")

    def cas(self, key: str, old: str, new: str) -> bool:
        self._barrier()  # An update that changes no row is only a query.
        return self._execute(f"UPDATE data SET value = '{new}' WHERE key = '{key}' AND value = '{old}'")[8:] == encode(1)

    def members(self) -> str:
        voters = [str(index) for index, (_, role) in self._servers().items() if role == VOTER]
        # This write commits the configuration that was just read. It takes no lock, because the leader may be far away.
        self._call(EXEC, 0, "REPLACE INTO data VALUES ('barrier', '')")
        return " ".join(voters)

    def add(self, index: str) -> None:
        if int(index) not in self._servers():
            self._call(ADD, FIRST_JOINER_ID + int(index), address(int(index)))
        server_id, role = self._servers()[int(index)]
        if role != VOTER:
            self._call(ASSIGN, server_id, VOTER)

    def remove(self, index: str) -> None:
        self._call(REMOVE, self._servers()[int(index)][0])

    def transfer(self, index: str) -> None:
        self._call(TRANSFER, self._servers()[int(index)][0])


def carry_out(index: int, request: str, *arguments: str) -> object:
    with contextlib.closing(Connection(index)) as connection:
        if request in ("found", "members", "add", "remove") and index == INDEX:
            leader = connection.leader()
            if leader is not None and leader != INDEX:
                return carry_out(leader, request, *arguments)
        if request != "role":
            connection.open()
        return getattr(connection, request)(*arguments)


def answer(request: str, *arguments: str) -> str:
    try:
        return f"ok {carry_out(INDEX, request, *arguments)}"
    except Refused as error:
        return " ".join(error.args)
    except (OSError, KeyError, struct.error) as error:
        return f"unknown {error!r}"


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            for line in self.rfile:
                self.wfile.write(answer(*line.decode().split()).encode() + b"\n")


def start_node() -> None:
    library, node = ctypes.CDLL("libdqlite.so.0"), ctypes.c_void_p()

    def call(function: str, *arguments: object) -> None:
        if getattr(library, "dqlite_node_" + function)(*arguments) != 0:
            library.dqlite_node_errmsg.restype = ctypes.c_char_p
            sys.exit(f"dqlite_node_{function} failed: {library.dqlite_node_errmsg(node).decode()}")

    node_id = ctypes.c_uint64(FOUNDER_ID if IS_FOUNDER else FIRST_JOINER_ID + INDEX)
    call("create", node_id, address(INDEX).encode(), FOLDER.encode(), ctypes.byref(node))
    call("set_bind_address", node, address(INDEX).encode())
    call("set_network_latency_ms", node, 40)  # The election timeout is 15 times as long.
    call("set_snapshot_params", node, 64, 128)  # Entries between two snapshots, and entries that stay in the log.
    call("start", node)


def found_cluster() -> None:
    while not answer("found").startswith("ok"):
        time.sleep(0.1)


is_first_start = not os.path.exists(FOLDER + "/metadata1")
start_node()
if IS_FOUNDER and is_first_start:
    threading.Thread(target=found_cluster).start()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 128
socketserver.ThreadingTCPServer(("127.0.0.1", 8000 + INDEX), Handler).serve_forever()
