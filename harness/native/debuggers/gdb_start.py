"""Runs a stopped node in gdb up to the next line of the user's own code.

The lab sets RAFT_PROCESS, RAFT_THREAD for the thread at the breakpoint, and RAFT_FOLDERS, the project's folders in the form of PATH.
Without folders, all source outside /usr counts as the user's.
"""
from __future__ import annotations

import os
import re
from typing import Any

# Only gdb itself has this module.
gdb: Any = __import__("gdb")

# NativeDebuggers.java has the same number.
STATUS_WITHOUT_SYMBOLS = 3
FOLDERS = tuple(folder + "/" for folder in os.environ["RAFT_FOLDERS"].split(os.pathsep) if folder)


def own_sources() -> list[str]:
    """Headers are left out, because their inline functions are many, and rarely handle a message."""
    named = set(re.split(r",\s+|\n", gdb.execute("info sources", to_string=True)))
    present = [os.path.normpath(path) for path in named if re.search(r"\.(c|cc|cpp|cxx|rs|zig)$", path) and os.path.isfile(path)]
    return [path for path in present if path.startswith(FOLDERS)] or [path for path in present if not path.startswith("/usr/")]


def innermost_frame(sources: list[str]) -> Any:
    frame = gdb.newest_frame()
    while frame and not (frame.find_sal().symtab and os.path.normpath(frame.find_sal().symtab.fullname()) in sources):
        frame = frame.older()
    return frame


def attach() -> None:
    """gdb warns of the node's namespace, which matters only to a library that is not used here."""
    errors = os.dup(2)
    os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
    try:
        gdb.execute(f"attach {os.environ['RAFT_PROCESS']}", to_string=True)
    finally:
        gdb.flush(gdb.STDERR)
        os.dup2(errors, 2)


def run_to_own_code() -> None:
    sources = own_sources()
    if not sources:
        gdb.execute(f"quit {STATUS_WITHOUT_SYMBOLS}")
    users = set(gdb.breakpoints())
    returns = {}
    for thread in gdb.selected_inferior().threads():
        thread.switch()
        frame = innermost_frame(sources)
        if frame:
            returns[thread.ptid[1]] = frame.pc()
    # A library may pass the message to a thread that waits for it.
    first = returns.get(int(os.environ["RAFT_THREAD"]))
    for address in [first] if first else set(returns.values()):
        gdb.execute(f"break *{address}", to_string=True)
    for path in sources:
        gdb.execute(f"rbreak {path}:.", to_string=True)
    own = set(gdb.breakpoints()) - users
    for one in own:
        one.silent = True
    try:
        gdb.execute("continue", to_string=True)
    finally:
        for one in own:
            one.delete()
    gdb.execute("frame")


attach()
run_to_own_code()
