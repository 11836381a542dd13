"""Makes a Python node print the stacks of its threads at SIGQUIT, as Java and Go do.

Python's faulthandler prints only the newest 100 threads, and the oldest often holds the lock.
"""
import os
import signal
import sys


def print_stacks(_number: int, _frame: object) -> None:
    for thread, top in sys._current_frames().items():
        frames = [top]
        while frames[-1].f_back is not None:
            frames.append(frames[-1].f_back)
        lines = ['  File "%s", line %s, in %s\n' % (one.f_code.co_filename, one.f_lineno, one.f_code.co_name)
                 for one in frames if one.f_code is not print_stacks.__code__]
        text = "\nThread %d (most recent call last):\n%s\n" % (thread, "".join(reversed(lines)))
        os.write(2, text.encode(errors="replace"))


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
load_hidden_module()
