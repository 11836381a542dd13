"""Gives the kit each answer in grpc_answers.txt, and prints those with an unexpected outcome."""
from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from google.protobuf import text_format

import raftlab
import raftlab_grpc
from raftlab_grpc_answers import Answers

HEAD = 'syntax = "proto3"; package p%d; service S { rpc C(R) returns (R); }'
WRAPPERS = 'import "google/protobuf/wrappers.proto";'
PROBE_KEY = "1000000000"


class Store:
    """Has one answer for all requests. If that has the value 1, it looks like a store that works."""

    def __init__(self, number: int, fields: str) -> None:
        file = Path(f"{number}.proto").absolute()
        file.write_text(HEAD % number + (WRAPPERS if "google" in fields else "") + f"message R {{ {fields} }}")
        self.type = raftlab_grpc.Service(str(file), f"p{number}.S")._types[f"p{number}.R"]
        self.node = raftlab.Node({"node_id": "a", "node_ids": ["a"], "address": "127.0.0.1:1"})
        self.meanings: dict[str, str] = {}
        raftlab._cluster.clear()

    def outcome(self, operation: str, text: str) -> str:
        answer: Any = self.type.FromString(bytes.fromhex(text[2:])) if text.startswith("0x") else text_format.Parse(text, self.type())
        answers = Answers(lambda *_: answer, lambda *_: answer, self.meanings)
        try:
            if operation == "read":
                return str(answers.read(self.node, "1"))
            if operation == "cas":
                return str(answers.swapped(answer))
            answers.write(self.node, PROBE_KEY if operation == "probe" else "1", "1")
            return "ok"
        except raftlab.LeadershipLost as error:
            return "ask" if "MEANINGS" in str(error) else "refused"
        except raftlab.NotLeader:
            return "failed"
        except SystemExit:
            return "exit"


def main() -> None:
    wrong = []
    for number, line in enumerate(Path(__file__).with_suffix(".txt").read_text().splitlines(), 1):
        if not line or line.lstrip().startswith("#"):
            continue
        if not line.startswith(" "):
            store = Store(number, line)
            continue
        operation, _, rest = line.strip().partition(" ")
        if operation == "meanings":
            store.meanings = json.loads(rest)
            continue
        text, _, expected = map(str.strip, rest.partition("->"))
        outcome = store.outcome(operation, text)
        if outcome != expected:
            wrong.append(f"line {number}: {line.strip()}, but got {outcome}")
    print("\n".join(wrong) or "all as expected")


main()
