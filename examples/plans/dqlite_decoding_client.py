"""Starts the client of examples/stores/dqlite from that folder, for commands that name this file."""
import runpy
import sys

sys.path.insert(0, ".")
runpy.run_path("client.py", run_name="__main__")
