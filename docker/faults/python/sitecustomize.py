"""Makes a Python node print the stacks of its threads at SIGQUIT, as Java and Go do.

Python's faulthandler prints only the newest 100 threads, and the oldest often holds the lock.
"""
import os
import signal
import sys


def print_stacks(_number: int, interrupted: object) -> None:
    for thread, top in sys._current_frames().items():
        lines = []
        frame = top.f_back if top.f_back is interrupted else top
        while frame is not None:
            lines.append('  File "%s", line %s, in %s\n' % (frame.f_code.co_filename, frame.f_lineno, frame.f_code.co_name))
            frame = frame.f_back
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
