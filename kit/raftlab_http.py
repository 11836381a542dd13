"""Sends one HTTP request, and notices an answer that is cut off. Part of the module raftlab.

Python's own HTTP client would double the cost of a client's start, and treats the end of the connection as the end of an answer's head.
"""
from __future__ import annotations

import os
import re
import socket

TYPE_CHECKING = False  # Importing 'typing' would slow down the start of every client.
if TYPE_CHECKING:
    from typing import BinaryIO

# The lab has checked that each line is a header.
_SECRET_HEADERS = {name.strip(): value.strip() for line in os.environ.get("RAFT_HTTP_HEADERS", "").splitlines()
                   for name, colon, value in [line.partition(":")] if colon}
_LINE_BYTES_MAX = 65536
_CUT_OFF = "the node closed the connection before its answer was complete"
_CONTINUE, _NO_CONTENT, _NOT_MODIFIED = 100, 204, 304


class Answer:
    def __init__(self, status: int, text: str, headers: dict[str, str], has_length: bool) -> None:
        self.status = status
        self.text = text
        self.headers = headers
        self.has_length = has_length  # Without a length, nothing shows that the answer is complete.


def _encoded(host: str, port: int, method: str, path: str, body: str | None, headers: dict[str, str]) -> bytes:
    data = b"" if body is None else body.encode()
    given = {**_SECRET_HEADERS, **headers}
    named = {name.lower() for name in given}
    address = f"[{host}]" if ":" in host else host
    usual = {"Host": address if port == 80 else f"{address}:{port}", "Accept-Encoding": "identity"}
    if (body is not None or method.upper() in ("PATCH", "POST", "PUT")) and "transfer-encoding" not in named:
        usual["Content-Length"] = str(len(data))
    if body is not None:
        usual["Content-Type"] = "application/json" if body[:1] in ("{", "[") else "application/x-www-form-urlencoded"
    fields: dict[str, str | bytes] = {**{name: value for name, value in usual.items() if name.lower() not in named}, **given}
    if re.search("[^!-~]", method + path):
        raise ValueError(f"the request {method} {path!r} has a space or a character that needs %-encoding")
    lines = [f"{method} {path or '/'} HTTP/1.1"]
    for name, value in fields.items():
        lines.append(f"{name}: {value.decode('latin-1') if isinstance(value, bytes) else value}")
        if "\r" in lines[-1] or "\n" in lines[-1]:
            raise ValueError(f"the header {name!r} has a line break")
    return "\r\n".join([*lines, "", ""]).encode("latin-1") + data


def _line(source: BinaryIO) -> str:
    line = source.readline(_LINE_BYTES_MAX)
    if len(line) == _LINE_BYTES_MAX:
        raise OSError("a line of the node's answer is too long")
    if not line.endswith(b"\n"):
        raise ConnectionResetError(_CUT_OFF)
    return line.decode("latin-1").rstrip("\r\n")


def _exactly(source: BinaryIO, count: int) -> bytes:
    data = source.read(count)
    if len(data) != count:
        raise ConnectionResetError(_CUT_OFF)
    return data


def _status(source: BinaryIO) -> int:
    line = _line(source)
    match = re.match(r"\s*HTTP/\S+\s+([1-9][0-9][0-9])(\s|$)", line)
    if not match:
        raise OSError(f"the answer is not HTTP; it begins with {line[:100]!r}")
    return int(match[1])


def _headers(source: BinaryIO) -> dict[str, str]:
    fields = (line.partition(":") for line in iter(lambda: _line(source), ""))
    return {name.lower(): value.strip() for name, colon, value in fields if colon}


def _chunks(source: BinaryIO) -> bytes:
    parts: list[bytes] = []
    while True:
        size = int(_line(source).partition(";")[0], 16)
        if size == 0:
            _headers(source)  # The trailer.
            return b"".join(parts)
        parts.append(_exactly(source, size))
        _line(source)


def _answer(source: BinaryIO, method: str) -> Answer:
    status, headers = _status(source), _headers(source)
    while status == _CONTINUE:
        status, headers = _status(source), _headers(source)
    length = headers.get("content-length", "")
    data: bytes | None = None
    if method == "HEAD" or status < 200 or status in (_NO_CONTENT, _NOT_MODIFIED):
        data = b""
    elif headers.get("transfer-encoding", "").lower() == "chunked":
        data = _chunks(source)
    elif length.isdecimal():
        data = _exactly(source, int(length))
    text = (source.read() if data is None else data).decode(errors="replace")
    return Answer(status, text, headers, has_length=data is not None)


def request(host: str, port: int, method: str, path: str, body: str | None, headers: dict[str, str]) -> Answer:
    data = _encoded(host, port, method, path, body, headers)
    # The lab names each node by its IP address.
    with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET) as link:
        link.connect((host, port))
        link.sendall(data)
        with link.makefile("rb") as source:
            return _answer(source, method)
