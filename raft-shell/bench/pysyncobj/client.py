"""The lab's client for server.py."""
import raftlab


def ask(node: raftlab.Node, line: str) -> str:
    outcome, _, text = node.ask(line).partition(" ")
    if outcome != "ok":
        raise (raftlab.NotLeader if outcome == "refused" else raftlab.LeadershipLost)(text)
    return text


raftlab.serve(
    read=lambda node, key: ask(node, f"read {key}"),
    write=lambda node, key, value: ask(node, f"write {key} {value}"),
    cas=lambda node, key, old, new: ask(node, f"cas {key} {old} {new}") == "True")
