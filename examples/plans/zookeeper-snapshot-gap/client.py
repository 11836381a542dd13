"""The lab's client for ZooKeeper. It speaks ZooKeeper's binary protocol, so it needs no library."""
import socket
import struct

import raftlab

CREATE, GET, SET = 1, 4, 5
NO_NODE, EXISTS = -101, -110
ANY_VERSION = struct.pack(">i", -1)
SESSION_MILLIS = 600_000


def sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


class Session:
    def __init__(self, node: raftlab.Node) -> None:
        self._socket = socket.create_connection((node.host, node.port))
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._count = 0
        self._exchange(struct.pack(">iqiq", 0, 0, SESSION_MILLIS, 0) + sized(bytes(16)) + b"\0")

    def close(self) -> None:
        self._socket.close()

    def _receive(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            more = self._socket.recv(count - len(data))
            if not more:
                raise ConnectionResetError
            data += more
        return data

    def _exchange(self, request: bytes) -> bytes:
        self._socket.sendall(sized(request))
        return self._receive(int.from_bytes(self._receive(4), "big"))

    def _call(self, kind: int, key: str, fields: bytes, expected_error: int) -> bytes | None:
        """Returns the body of the answer, or None for the expected error."""
        self._count += 1
        answer = self._exchange(struct.pack(">ii", self._count, kind) + sized(f"/{key}".encode()) + fields)
        count, _, error = struct.unpack_from(">iqi", answer)
        if count != self._count or error not in (0, expected_error):
            raise OSError(f"answer {count} to request {self._count} has error {error}")
        return None if error else answer[16:]

    def write(self, key: str, value: str) -> None:
        open_to_all = struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone")
        while self._call(SET, key, sized(value.encode()) + ANY_VERSION, NO_NODE) is None:
            if self._call(CREATE, key, sized(value.encode()) + open_to_all + bytes(4), EXISTS) is not None:
                return

    def read(self, key: str) -> str | None:
        # ZooKeeper's plain reads may be stale. It orders a session's requests, so a read that follows a write is fresh.
        self.write("barrier", "")
        body = self._call(GET, key, b"\0", NO_NODE)
        return None if body is None else body[4:4 + int.from_bytes(body[:4], "big")].decode()


def session(node: raftlab.Node) -> Session:
    kept: Session = node.keep(lambda: Session(node))
    return kept


def status(node: raftlab.Node) -> dict[str, str]:
    with socket.create_connection((node.host, node.port)) as link, link.makefile() as answer:
        link.sendall(b"srvr")
        text = answer.read()
    return {"role": next((role for role in ("leader", "follower") if f"Mode: {role}" in text), "candidate")}


raftlab.serve(read=lambda node, key: session(node).read(key), write=lambda node, key, value: session(node).write(key, value), status=status)
