"""Turns a few functions into a client of the Raft lab. See docs/clients.md.

    import raftlab

    def read(node, key): ...             # returns the value, or None if the key has none
    def write(node, key, value): ...
    def cas(node, key, old, new): ...    # optional; returns whether the key had the value `old`
    def delete(node, key): ...           # optional
    def read_local(node, key): ...       # optional; returns the value in this node's own copy, however old it is
    def txn(node, steps): ...            # optional; steps are ("r", key, None) or ("append", key, element); returns one list per read
    def status(node): ...                # optional; returns {"role": "leader", ...}
    def members(node): ...               # optional, with add_member(node, other) and remove_member(node, other)
    def transfer_leader(node, other): ...  # optional
    def maintain(node): ...              # optional; asks for a compaction or a snapshot
    def after_first_start(node): ...     # optional; sets the cluster up, once; what it returns becomes node.secret
    def after_each_start(node): ...      # optional
    def is_ready_to_serve(node): ...     # optional
    def decode(data): ...                # optional; returns the first message between nodes and its length, or None for "more, please"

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

from raftlab_traffic import Traffic, is_refused

TYPE_CHECKING = False  # Importing 'typing' would slow down the start of every client.
if TYPE_CHECKING:
    from typing import Any, Callable

# The answers for the lab get a channel of their own, so that print() cannot disturb them.
_answers = os.fdopen(os.dup(1), "w")
os.dup2(2, 1)

_NOT_SUPPORTED, _DID_NOT_HAPPEN, _MAY_HAVE_HAPPENED, _OTHER_VALUE, _ABORTED = 10, 11, 13, 22, 30
_TIMEOUT_SECONDS = 2.0
_CLOSE_SECONDS = 0.2
_RAW_BYTES_MAX = 300
_UNUSED_KEY = "1999999999"  # No workload writes this key.
_OPERATIONS = ("read", "write", "cas", "delete", "read_local", "txn", "status")
_ADMIN = ("members", "add_member", "remove_member", "transfer_leader", "maintain")
_STEPS = ("after_first_start", "after_each_start", "is_ready_to_serve")

# What the lab has told about the whole cluster: "addresses", "secret" and "idioms".
_cluster: dict[str, Any] = {}


class NotLeader(Exception):
    """The node has refused the request, and will never carry it out."""


class LeadershipLost(Exception):
    """The node is not the leader, but the request may have reached its log. The next write goes to another node."""


class Aborted(Exception):
    """The store has rolled the transaction back, for example after a conflict."""


class NotSupported(Exception):
    """The store has no such operation."""


class _Unsent(Exception):
    """The request has failed before the user's function got it."""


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
        self.answer_headers: dict[str, str] = {}  # Of the last HTTP answer, with the names in lower case.
        self._socket: socket.socket | None = None
        self._unread = b""
        self._raw = b""  # The end of what the node has answered to the current request.
        self._answer_may_be_cut = False  # Whether the last HTTP answer was a success with neither a text nor a length.
        self._tells_missing_keys_clearly = False
        self._idioms: list[str] = []  # What the HTTP client has learned. The lab hands it to all clients.
        self._kept: Any = None
        self._factory: Callable[[], Any] | None = None

    @property
    def all(self) -> list[Node]:
        """All nodes, including those that are not members at the moment."""
        return [Node({"node_id": name, "node_ids": self.names, "address": _cluster["addresses"][name]}) for name in self.names]

    @property
    def secret(self) -> str | None:
        """What after_first_start has returned."""
        return _cluster.get("secret")

    def keep(self, factory: Callable[[], Any]) -> Any:
        """Returns an object that lives from request to request. After an error with an unknown outcome, the factory makes a new one."""
        self._factory = factory
        if self._kept is None:
            self._kept = factory()
        return self._kept

    def _keep_again(self) -> None:
        """Comes before the user's function, so a failure proves that the request was not sent."""
        try:
            if self._factory:
                self.keep(self._factory)
        except Exception as error:
            raise _Unsent(f"{type(error).__name__}: {error}") from error

    def _close_kept(self) -> None:
        kept, self._kept = self._kept, None
        try:
            try:
                # A library may say goodbye to a node that does not answer.
                signal.setitimer(signal.ITIMER_REAL, _CLOSE_SECONDS)
                kept.close()
            finally:
                signal.setitimer(signal.ITIMER_REAL, 0)
        except (Exception, _TimeIsUp):
            pass  # It has no such method, or is of no use any more.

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

    def http(self, method: str, path: str, body: str | None = None, headers: dict[str, str] | None = None) -> tuple[int, str]:
        """Sends one request, and returns the status and the text of the answer. Follows no redirect."""
        import raftlab_http
        answer = raftlab_http.request(self.host, self.port, method, path, body, headers or {})
        self.answer_headers = answer.headers
        self._raw = f"{answer.status} {answer.text}".encode()[:_RAW_BYTES_MAX]
        self._answer_may_be_cut = answer.status // 100 == 2 and not answer.text and not answer.has_length
        return answer.status, answer.text

    def _read_more(self) -> None:
        data = self.connect().recv(65536)
        if not data:
            raise ConnectionResetError("the node closed the connection")
        self._unread += data
        self._raw = (self._raw + data)[-_RAW_BYTES_MAX:]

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


def _read(function: Callable[..., Any], node: Node, key: str) -> Any:
    """Returns a key's value.

    An empty HTTP answer without a length looks like that of a node that died after the head. It means "no value" only if the node
    answers the same for a key that was never written, and then again for this key.
    """
    for asked in (key, _UNUSED_KEY, key):
        node._answer_may_be_cut = False
        value = _value(function(node, asked))
        if asked == key and (value is not None or not node._answer_may_be_cut):
            node._tells_missing_keys_clearly |= value is None
            break
        node._tells_missing_keys_clearly |= not node._answer_may_be_cut
        if node._tells_missing_keys_clearly:
            raise ConnectionResetError("the node closed the connection before the text of its answer")
    return value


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
    node._keep_again()
    if kind == "txn":
        return _transact(function, node, request["txn"])
    if kind in _ADMIN and "node" in request:
        function(node, Node({"node_id": request["node"], "node_ids": node.names, "address": request["address"]}))
        return {"type": kind + "_ok"}
    if kind in ("read", "read_local"):
        return {"type": kind + "_ok", "value": _read(function, node, _text(request["key"]))}
    result = function(node, *(_text(request[field]) for field in ("key", "value", "from", "to") if field in request))
    if kind == "after_first_start":
        return {"type": kind + "_ok", "secret": result if isinstance(result, str) else None}
    if kind in _STEPS:
        return {"type": kind + "_ok", "ready": bool(result)}
    if kind == "members":
        return {"type": "members_ok", "members": list(result)}
    if kind == "status":
        return {**result, "type": "status_ok"}
    if kind == "cas" and not isinstance(result, bool):
        sys.exit(f"cas returned {result!r}; it must return True or False")
    if kind in ("write", "delete", "maintain") and result is False:
        return _error(_MAY_HAVE_HAPPENED, kind + " returned False")
    return _error(_OTHER_VALUE, "the key has another value") if result is False else {"type": kind + "_ok"}


def _time_is_up(number: int, frame: FrameType | None) -> None:
    raise _TimeIsUp()


def _answer(function: Callable[..., Any], node: Node, request: dict[str, Any], traffic: Traffic) -> dict[str, Any]:
    node._forget_closed_connection()
    node._raw = b""
    traffic.begin_request(is_connected=node._socket is not None)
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
        if isinstance(error, _Unsent):
            return _error(_DID_NOT_HAPPEN, str(error))
        if not isinstance(error, (NotSupported, Aborted, NotLeader)):
            node._close_kept()
        if isinstance(error, (NotSupported, Aborted)):
            return _error(_ABORTED if isinstance(error, Aborted) else _NOT_SUPPORTED, words)
        if isinstance(error, NotLeader) or traffic.proves_unsent(error):
            return _error(_DID_NOT_HAPPEN, words)
        return {**_error(_MAY_HAVE_HAPPENED, words), "try_another": isinstance(error, LeadershipLost) or is_refused(error)}


def _decoded(decode: Callable[[bytes], Any], text: str) -> dict[str, Any]:
    import binascii
    data = binascii.a2b_base64(text)
    try:
        first = decode(data)
        message, length = (None, 0) if first is None else first if isinstance(first, tuple) else (first, len(data))
    except Exception as error:
        return _error(_NOT_SUPPORTED, f"{type(error).__name__}: {error}")
    return {"type": "decode_ok", "message": message, "length": length}


def serve(**functions: Any) -> None:
    """Answers the lab's requests with these functions, or else with those of the main program."""
    known = functions or vars(sys.modules["__main__"])
    for name in ("read", "write"):
        if not callable(known.get(name)) and not callable(known.get("txn")):
            sys.exit(f"the client has no function '{name}'; define it before the call of serve()")
    signal.signal(signal.SIGALRM, _time_is_up)
    traffic = Traffic(_answers.fileno())
    for line in sys.stdin:
        message = json.loads(line)
        request = message["body"]
        _cluster.update((field, request[field]) for field in ("addresses", "secret", "idioms") if field in request)
        if request["type"] == "init":
            node = Node(request)
            answer: dict[str, Any] = {"type": "init_ok", "kit": True, "rejoins_empty": known.get("REJOINS_EMPTY") is True,
                                      "rejoins_running": known.get("REJOINS_RUNNING") is True,
                                      "operations": [name for name in _OPERATIONS if callable(known.get(name))],
                                      "decodes": callable(known.get("decode")),
                                      "steps": [name for name in _STEPS if callable(known.get(name))],
                                      "admin": [name for name in _ADMIN if callable(known.get(name))]}
        elif request["type"] == "decode" and callable(known.get("decode")):
            answer = _decoded(known["decode"], request["bytes"])
        elif callable(known.get(request["type"])):
            answer = _answer(known[request["type"]], node, request, traffic)
            if node._idioms:
                answer["idioms"], node._idioms = node._idioms, []
            if node._raw:
                answer["raw"] = node._raw.decode(errors="backslashreplace")
        else:
            answer = _error(_NOT_SUPPORTED, f"the client has no function '{request['type']}'")
        body = {**answer, "in_reply_to": request["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}, default=str), file=_answers, flush=True)
