"""Runs pdb in a node during 'raft replay --debug'. sitecustomize.py loads this file only then.

The scheduler serves the terminal (scheduler/lab/terminal.c). While pdb waits for a line, the whole cluster stands still.
"""
from __future__ import annotations

import ctypes
import io
import json
import os
import pdb
import sys
import threading
from types import FrameType
from typing import Any

TERMINAL = 0x7fffff00
LINE_SIZE_MAX = 4096
STANDARD_LIBRARY = os.path.dirname(os.__file__)
HOOKS = os.path.dirname(__file__)
EVENTS = {0: "call", 2: "line"}
TraceFunction = ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_void_p, ctypes.py_object, ctypes.c_int, ctypes.c_void_p)


class Terminal(io.TextIOBase):
    def write(self, text: str) -> int:
        rest = text.encode(errors="replace")
        while rest:
            rest = rest[os.write(TERMINAL, rest):]
        return len(text)

    def readline(self, size: int = -1) -> str:  # type: ignore[override]
        return os.read(TERMINAL, LINE_SIZE_MAX).decode(errors="replace")


class Debugger(pdb.Pdb):
    """One pdb for all threads, so that a breakpoint works in the thread that handles a message."""

    def __init__(self) -> None:
        terminal: Any = Terminal()
        super().__init__(stdin=terminal, stdout=terminal, nosigint=True)
        self.use_rawinput = False
        self.folders: list[str] = []
        self.is_seeking = False
        self.awaited_thread: int | None = None
        self.has_prompt = False
        self.reset()

    def seek(self, thread: int, folders: list[str]) -> None:
        """Stops at the next line of the user's own code, once this thread has gone on."""
        self.folders, self.awaited_thread, self.is_seeking = folders, thread, True
        self.trace_all_threads()

    def stop_in(self, frame: FrameType) -> None:
        """Stops at once, as breakpoint() does."""
        self.is_seeking = False
        self.trace_all_threads()
        self.interaction(frame, None)

    def is_own(self, frame: FrameType) -> bool:
        path = frame.f_code.co_filename
        if path.startswith(("<", HOOKS)):
            return False
        is_installed = "site-packages" in path or "dist-packages" in path
        if not self.folders:
            return is_installed or not path.startswith(STANDARD_LIBRARY)
        return not is_installed and os.path.abspath(path).startswith(tuple(folder + "/" for folder in self.folders))

    def trace(self, frame: FrameType, event: str, argument: Any) -> Any:
        if self.has_prompt or frame.f_code.co_filename.startswith(HOOKS):
            return None
        if not self.is_seeking:
            follower: Any = self.trace_dispatch(frame, event, argument)
            return None if follower is None else self.trace
        if threading.get_native_id() == self.awaited_thread:
            self.awaited_thread = None
        if event == "line" and self.awaited_thread is None and self.is_own(frame):
            self.is_seeking = False
            self.interaction(frame, None)
        return self.trace

    def trace_all_threads(self) -> None:
        for top in sys._current_frames().values():
            frame: FrameType | None = top
            while frame:
                frame.f_trace = self.trace
                frame = frame.f_back
        threading.settrace(self.trace)
        if hasattr(threading, "settrace_all_threads"):
            threading.settrace_all_threads(self.trace)
            return
        self.trace_older_threads()
        sys.settrace(self.trace)

    def trace_older_threads(self) -> None:
        """Before Python 3.12, only a function in C can enter a running thread. It then hands the thread to self.trace."""
        api = ctypes.pythonapi
        if not hasattr(api, "_PyEval_SetTrace"):
            return

        def enter(_: int, frame: FrameType, event: int, __: int) -> int:
            sys.settrace(self.trace)
            if event in EVENTS and not frame.f_code.co_filename.startswith(HOOKS):
                frame.f_trace = self.trace(frame, EVENTS[event], None)
            return 0

        self.entrance = TraceFunction(enter)
        for function in (api.PyInterpreterState_Main, api.PyInterpreterState_ThreadHead, api.PyThreadState_Next, api.PyThreadState_Get):
            function.restype = ctypes.c_void_p
        state = api.PyInterpreterState_ThreadHead(ctypes.c_void_p(api.PyInterpreterState_Main()))
        while state:
            if state != api.PyThreadState_Get():
                api._PyEval_SetTrace(ctypes.c_void_p(state), self.entrance, None)
            state = api.PyThreadState_Next(ctypes.c_void_p(state))

    def interaction(self, frame: FrameType | None, traceback: Any) -> None:
        self.botframe = frame
        while self.botframe and self.botframe.f_back:
            self.botframe = self.botframe.f_back
        self.has_prompt = True
        try:
            super().interaction(frame, traceback)
        finally:
            self.has_prompt = False

    def do_quit(self, arg: str) -> bool:
        """q(uit) | exit: Ends the replay, with all its nodes."""
        os.write(TERMINAL, b"")
        return True

    do_q = do_exit = do_EOF = do_quit


DEBUGGER = Debugger()


def start(caller: FrameType, is_signal: bool) -> None:
    """After the signal, the lab's first line says where to stop."""
    if is_signal:
        DEBUGGER.seek(**json.loads(Terminal().readline()))
    else:
        DEBUGGER.stop_in(caller)
