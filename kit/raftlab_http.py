"""Sends one HTTP request, and notices an answer that is cut off. Part of the module raftlab."""
from __future__ import annotations

import http.client
import io
import socket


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


def request(host: str, port: int, method: str, path: str, body: str | None) -> tuple[int, str, bool]:
    """Returns the status, the text, and whether the answer has told its length. Without a length, nothing shows that it is complete."""
    kind = "application/json" if body and body[0] in "{[" else "application/x-www-form-urlencoded"
    connection = http.client.HTTPConnection(host, port)
    connection.response_class = _Answer
    try:
        connection.request(method, path, None if body is None else body.encode(), {} if body is None else {"Content-Type": kind})
        answer = connection.getresponse()
        has_length = answer.length is not None or bool(answer.chunked)
        return answer.status, answer.read().decode(errors="replace"), has_length
    finally:
        connection.close()
