"""Sends one HTTP request, and notices an answer that is cut off. Part of the module raftlab."""
from __future__ import annotations

import http.client
import io
import os
import socket
from typing import NamedTuple

# The lab has checked that each line is a header.
_SECRET_HEADERS = {name.strip(): value.strip() for line in os.environ.get("RAFT_HTTP_HEADERS", "").splitlines()
                   for name, colon, value in [line.partition(":")] if colon}


class _WholeLines(io.BufferedReader):
    """Python's HTTP client would treat the end of the connection as the end of an answer's head."""

    def readline(self, size: int | None = -1) -> bytes:
        line = super().readline(size)
        if not line.endswith(b"\n") and len(line) != size:
            raise ConnectionResetError("the node closed the connection before its answer was complete")
        return line


class _Answer(http.client.HTTPResponse):
    def __init__(self, link: socket.socket, method: str | None = None) -> None:
        super().__init__(link, method=method)
        self.fp = _WholeLines(self.fp.detach())


class Answer(NamedTuple):
    status: int
    text: str
    headers: dict[str, str]
    has_length: bool  # Without a length, nothing shows that the answer is complete.


def request(host: str, port: int, method: str, path: str, body: str | None, headers: dict[str, str]) -> Answer:
    kind = "application/json" if body and body[0] in "{[" else "application/x-www-form-urlencoded"
    given = {**_SECRET_HEADERS, **headers}
    needs_kind = body is not None and "content-type" not in map(str.lower, given)
    connection = http.client.HTTPConnection(host, port)
    connection.response_class = _Answer
    try:
        connection.request(method, path, None if body is None else body.encode(), {"Content-Type": kind, **given} if needs_kind else given)
        answer = connection.getresponse()
        has_length = answer.length is not None or bool(answer.chunked)
        text = answer.read().decode(errors="replace")
        return Answer(answer.status, text, {name.lower(): value for name, value in answer.getheaders()}, has_length)
    finally:
        connection.close()
