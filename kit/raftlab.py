"""Turns a few functions into a client of the Raft lab. See docs/clients.md.

    import raftlab

    def read(node, key): ...             # returns the value, or None if the key has none
    def write(node, key, value): ...
    def cas(node, key, old, new): ...    # optional; returns whether the key had the value `old`
    def txn(node, steps): ...            # optional; steps are ("r", key, None) or ("append", key, element); returns one list per read
    def status(node): ...                # optional; returns {"role": "leader", ...}
    def members(node): ...               # optional, with add_member(node, other) and remove_member(node, other)
    def transfer_leader(node, other): ...  # optional

    raftlab.serve()

Keys and values are strings. Raise NotLeader or Aborted only if the node has said that it did nothing.
"""
from __future__ import annotations

import json
import os
import re
import signal
import socket
import sys
from types import FrameType

TYPE_CHECKING = False  # Importing 'typing' would slow down the start of every client.
if TYPE_CHECKING:
    from typing import Any, Callable

# The answers for the lab get a channel of their own, so that print() cannot disturb them.
_answers = os.fdopen(os.dup(1), "w")
os.dup2(2, 1)

_NOT_SUPPORTED, _DID_NOT_HAPPEN, _MAY_HAVE_HAPPENED, _OTHER_VALUE, _ABORTED = 10, 11, 13, 22, 30
_TIMEOUT_SECONDS = 2.0
_ADMIN = ("members", "add_member", "remove_member", "transfer_leader")


class NotLeader(Exception):
    """The node has refused the request, and will never carry it out."""


class Aborted(Exception):
    """The store has rolled the transaction back, for example after a conflict."""


class NotSupported(Exception):
    """The store has no such operation."""


class _TimeIsUp(BaseException):
    """Not an Exception, so that the retry loop of a client library does not catch it."""


class Node:
    """The node that this client talks to."""

    def __init__(self, init: dict[str, Any]) -> None:
        self.names: list[str] = init["node_ids"]
        self.name: str = init["node_id"]
        self.index: int = init["node_ids"].index(self.name)
        host, _, port = init["address"].rpartition(":")
        self.host: str = host
        self.port = int(port)
        self.address = (self.host, self.port)
        self._socket: socket.socket | None = None
        self._unread = b""

    def connect(self) -> socket.socket:
        """Returns the connection to the node. After an error, the next request gets a new one."""
        if self._socket is None:
            self._socket = socket.create_connection(self.address)
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self._socket

    def close(self) -> None:
        if self._socket is not None:
            self._socket.close()
        self._socket, self._unread = None, b""

    def send(self, data: bytes) -> None:
        self.connect().sendall(data)

    def receive(self, count: int) -> bytes:
        """Returns exactly this many bytes."""
        while len(self._unread) < count:
            self._read_more()
        data, self._unread = self._unread[:count], self._unread[count:]
        return data

    def receive_line(self) -> str:
        """Returns the next line, without its end."""
        while b"\n" not in self._unread:
            self._read_more()
        return self.receive(self._unread.index(b"\n") + 1).decode().rstrip("\r\n")

    def ask(self, line: str) -> str:
        """Sends a line, and returns the line that answers it."""
        self.send(line.encode() + b"\n")
        return self.receive_line()

    def http(self, method: str, path: str, body: str | None = None) -> tuple[int, str]:
        """Sends one request, and returns the status and the text of the answer. Follows no redirect."""
        import http.client
        kind = "application/json" if body and body[0] in "{[" else "application/x-www-form-urlencoded"
        connection = http.client.HTTPConnection(self.host, self.port)
        try:
            connection.request(method, path, None if body is None else body.encode(), {} if body is None else {"Content-Type": kind})
            answer = connection.getresponse()
            return answer.status, answer.read().decode(errors="replace")
        finally:
            connection.close()

    def _read_more(self) -> None:
        data = self.connect().recv(65536)
        if not data:
            raise ConnectionResetError("the node closed the connection")
        self._unread += data

    def _forget_closed_connection(self) -> None:
        """A request to a node that has hung up would end with an unknown outcome, although it cannot arrive."""
        if self._socket is None:
            return
        try:
            self._socket.setblocking(False)
            if not self._socket.recv(1, socket.MSG_PEEK):
                self.close()
        except BlockingIOError:
            pass
        except OSError:
            self.close()
        if self._socket is not None:
            self._socket.setblocking(True)


class _Traffic:
    """Notices whether a request may have left this process. A refused connection is harmless only before that."""

    def __init__(self) -> None:
        self.may_have_sent = False
        for name in ("send", "sendall", "sendto", "sendmsg", "connect"):
            setattr(socket.socket, name, self._watching(getattr(socket.socket, name), name == "connect"))

    def _watching(self, method: Callable[..., Any], may_be_refused: bool) -> Callable[..., Any]:
        def watched(*arguments: Any) -> Any:
            self.may_have_sent |= not may_be_refused
            result = method(*arguments)
            self.may_have_sent = True
            return result
        return watched

    def proves_unsent(self, error: BaseException | None) -> bool:
        while error is not None and not isinstance(error, ConnectionRefusedError):
            error = error.__cause__ or error.__context__
        return error is not None and not self.may_have_sent


def _text(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def _value(found: Any) -> Any:
    """The lab writes numbers, and most stores return text."""
    text = found.decode() if isinstance(found, bytes) else found
    if isinstance(text, str):
        return int(text) if re.fullmatch(r"-?[0-9]+\s*", text) else text or None
    return text


def _error(code: int, text: str) -> dict[str, Any]:
    return {"type": "error", "code": code, "text": text}


def _transact(function: Callable[..., Any], node: Node, steps: list[list[Any]]) -> dict[str, Any]:
    lists = list(function(node, [(kind, _text(key), None if kind == "r" else _text(value)) for kind, key, value in steps]) or ())
    reads = [step for step in steps if step[0] == "r"]
    if len(lists) != len(reads) or not all(found is None or isinstance(found, (list, tuple)) for found in lists):
        sys.exit(f"txn returned {lists!r} for {len(reads)} reads; it must return one list for each read, in their order")
    for step, found in zip(reads, lists):
        step[2] = [_value(element) for element in found or ()]
    return {"type": "txn_ok", "txn": steps}


def _carry_out(function: Callable[..., Any], node: Node, request: dict[str, Any]) -> dict[str, Any]:
    kind = request["type"]
    if kind == "txn":
        return _transact(function, node, request["txn"])
    if kind in _ADMIN and "node" in request:
        function(node, Node({"node_id": request["node"], "node_ids": node.names, "address": request["address"]}))
        return {"type": kind + "_ok"}
    result = function(node, *(_text(request[field]) for field in ("key", "value", "from", "to") if field in request))
    if kind == "read":
        return {"type": "read_ok", "value": _value(result)}
    if kind == "members":
        return {"type": "members_ok", "members": list(result)}
    if kind == "status":
        return {**result, "type": "status_ok"}
    if kind == "cas" and not isinstance(result, bool):
        sys.exit(f"cas returned {result!r}; it must return True or False")
    if kind == "write" and result is False:
        return _error(_MAY_HAVE_HAPPENED, "write returned False")
    return _error(_OTHER_VALUE, "the key has another value") if result is False else {"type": kind + "_ok"}


def _time_is_up(number: int, frame: FrameType | None) -> None:
    raise _TimeIsUp()


def _answer(function: Callable[..., Any], node: Node, request: dict[str, Any], traffic: _Traffic) -> dict[str, Any]:
    node._forget_closed_connection()
    traffic.may_have_sent = False
    try:
        try:
            signal.setitimer(signal.ITIMER_REAL, request.get("timeout", 1000 * _TIMEOUT_SECONDS) / 1000)
            return _carry_out(function, node, request)
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)
    except (NameError, ImportError, NotImplementedError):
        raise  # A mistake in the client, which no retry can mend.
    except (Exception, _TimeIsUp) as error:
        node.close()  # A late answer must not be taken for that of the next request.
        words = "no answer in time" if isinstance(error, _TimeIsUp) else f"{type(error).__name__}: {error}".rstrip(": ")
        if isinstance(error, (NotSupported, Aborted)):
            return _error(_ABORTED if isinstance(error, Aborted) else _NOT_SUPPORTED, words)
        return _error(_DID_NOT_HAPPEN if isinstance(error, NotLeader) or traffic.proves_unsent(error) else _MAY_HAVE_HAPPENED, words)


def serve(**functions: Any) -> None:
    """Answers the lab's requests with these functions, or else with those of the main program."""
    known = functions or vars(sys.modules["__main__"])
    for name in ("read", "write"):
        if not callable(known.get(name)) and not callable(known.get("txn")):
            sys.exit(f"the client has no function '{name}'; define it before the call of serve()")
    signal.signal(signal.SIGALRM, _time_is_up)
    traffic = _Traffic()
    for line in sys.stdin:
        message = json.loads(line)
        request = message["body"]
        if request["type"] == "init":
            node = Node(request)
            answer: dict[str, Any] = {"type": "init_ok", "kit": True, "admin": [name for name in _ADMIN if callable(known.get(name))],
                                      "rejoins_empty": known.get("REJOINS_EMPTY") is True}
        elif callable(known.get(request["type"])):
            answer = _answer(known[request["type"]], node, request, traffic)
        else:
            answer = _error(_NOT_SUPPORTED, f"the client has no function '{request['type']}'")
        body = {**answer, "in_reply_to": request["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}, default=str), file=_answers, flush=True)
