"""The lab's client for server.py."""
import raftlab
from messages import decode

ERRORS = {"not-leader": raftlab.NotLeader, "aborted": raftlab.Aborted, "unknown": raftlab.LeadershipLost}


def ask(node: raftlab.Node, line: str) -> str:
    outcome, _, text = node.ask(line).partition(" ")
    if outcome != "ok":
        raise ERRORS[outcome](text)
    return text


FUNCTIONS = dict(
    read=lambda node, key: ask(node, f"read {key}"),
    write=lambda node, key, value: ask(node, f"write {key} {value}"),
    cas=lambda node, key, old, new: ask(node, f"cas {key} {old} {new}") == "True",
    status=lambda node: {"role": ask(node, "role")},
    members=lambda node: [node.names[int(index)] for index in ask(node, "members").split()],
    add_member=lambda node, other: ask(node, f"add {other.index}"),
    remove_member=lambda node, other: ask(node, f"remove {other.index}"),
    transfer_leader=lambda node, other: ask(node, f"transfer {other.index}"),
    decode=decode, REJOINS_EMPTY=True, REJOINS_RUNNING=True)

if __name__ == "__main__":
    raftlab.serve(**FUNCTIONS)
