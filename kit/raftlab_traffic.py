"""Decides whether a refused connection proves that a request was never sent. Part of the module raftlab."""
from __future__ import annotations

import os
import socket
import stat
import sys

TYPE_CHECKING = False  # Importing 'typing' would slow down the start of every client.
if TYPE_CHECKING:
    from typing import Any, Callable

_STARTS_OF_PROGRAMS = {"subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.posix_spawn", "os.spawn"}


class Traffic:
    """Notices whether a request may have left this process.

    Not every write is visible: TLS, native code and other programs all bypass Python's sockets. So this class looks for any
    way out of the process. A request counts as unsent only if there was none.
    """

    def __init__(self, channel_to_lab: int) -> None:
        self._channel_to_lab = channel_to_lab
        self._had_way_out = False
        self._has_started_program = not hasattr(sys, "addaudithook")  # Before Python 3.8, a start cannot be noticed.
        for name in ("sendto", "sendmsg", "connect", "connect_ex"):
            setattr(socket.socket, name, self._watching(getattr(socket.socket, name)))
        if not self._has_started_program:
            sys.addaudithook(self._audit)

    def _watching(self, method: Callable[..., Any]) -> Callable[..., Any]:
        def watched(*arguments: Any) -> Any:
            before, self._had_way_out = self._had_way_out, True
            try:
                return method(*arguments)
            except ConnectionRefusedError:
                self._had_way_out = before
                raise
        return watched

    def _audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event in _STARTS_OF_PROGRAMS:
            self._has_started_program = True

    def begin_request(self, is_connected: bool = False) -> None:
        self._had_way_out = is_connected
        if is_connected:
            return
        try:
            descriptors = set(map(int, os.listdir("/dev/fd"))) - {0, 1, 2, self._channel_to_lab}
            self._had_way_out = _has_threads() or any(map(_leads_out, descriptors))
        except OSError:
            self._had_way_out = True

    def proves_unsent(self, error: BaseException) -> bool:
        return is_refused(error) and not (self._had_way_out or self._has_started_program or _has_threads() or _has_native_code())


def is_refused(error: BaseException | None) -> bool:
    """Returns whether a refused connection caused the error."""
    while error is not None and not isinstance(error, ConnectionRefusedError):
        error = error.__cause__ or error.__context__
    return error is not None


def _leads_out(descriptor: int) -> bool:
    """Returns whether an open file is a pipe or a connected socket."""
    try:
        mode = os.fstat(descriptor).st_mode
        if not stat.S_ISSOCK(mode):
            return stat.S_ISFIFO(mode)
        is_blocking = os.get_blocking(descriptor)
        link = socket.socket(fileno=descriptor)
        try:
            link.getpeername()
            return True
        finally:
            link.detach()
            os.set_blocking(descriptor, is_blocking)  # A new socket object applies Python's default timeout.
    except OSError:
        return False


def _has_threads() -> bool:
    return len(sys._current_frames()) > 1


def _has_native_code() -> bool:
    """Native code can open a connection, use it and close it unnoticed. That of the standard library does not."""
    files = (str(getattr(module, "__file__", "")) for module in list(sys.modules.values()))
    return "_ctypes" in sys.modules or any(file.endswith(".so") and "lib-dynload" not in file for file in files)
