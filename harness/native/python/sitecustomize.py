"""Makes a Python node print the stacks of its threads at SIGQUIT, as Java and Go do. It also lets 'raft replay --debug' start pdb.

Python's faulthandler prints only the newest 100 threads, and the oldest often holds the lock.
"""
import os
import signal
import sys

# raftlab_debugger.py has the same descriptor, and DebugSession.java the same signal.
TERMINAL = 0x7fffff00
DEBUG_SIGNAL = 63


def print_stacks(_number: int, _frame: object) -> None:
    for thread, top in sys._current_frames().items():
        frames = [top]
        while frames[-1].f_back is not None:
            frames.append(frames[-1].f_back)
        lines = ['  File "%s", line %s, in %s\n' % (one.f_code.co_filename, one.f_lineno, one.f_code.co_name)
                 for one in frames if one.f_code is not print_stacks.__code__]
        text = "\nThread %d (most recent call last):\n%s\n" % (thread, "".join(reversed(lines)))
        os.write(2, text.encode(errors="replace"))


def start_debugger(*arguments: object, **_: object) -> None:
    """Handles breakpoint(), and the lab's signal."""
    try:
        os.read(TERMINAL, 0)
    except OSError:
        os.write(2, b"breakpoint() stops only in 'raft replay --debug'\n")
        return
    folder = os.path.dirname(__file__)
    sys.path.insert(0, folder)
    try:
        debugger = __import__("raftlab_debugger")
    finally:
        sys.path.remove(folder)
    debugger.start(sys._getframe(1), is_signal=arguments[:1] == (DEBUG_SIGNAL,))


def load_hidden_module() -> None:
    """Runs the sitecustomize that Python would have run without this one."""
    sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
    own = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError as error:
        if error.name != __name__:
            raise
    finally:
        sys.modules.setdefault(__name__, own)


signal.signal(signal.SIGQUIT, print_stacks)
signal.signal(DEBUG_SIGNAL, start_debugger)
if "PYTHONBREAKPOINT" not in os.environ:
    sys.breakpointhook = start_debugger
load_hidden_module()
