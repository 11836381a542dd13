"""Decodes the messages between the nodes, so that the lab can aim faults at them and check Raft's rules."""
import struct
from typing import Any

APPEND, APPEND_RESULT, VOTE, VOTE_RESULT, SNAPSHOT, TIMEOUT_NOW = range(1, 7)
CONNECT = 11


def decode(data: bytes) -> tuple[dict[str, Any] | None, int] | None:
    if len(data) < 16:
        return None
    kind, size = struct.unpack_from("<QQ", data)
    if not APPEND <= kind <= TIMEOUT_NOW:
        raise ValueError("not a message of Raft")
    is_handshake = size >> 32 == CONNECT
    length = 16 + (8 * (size & 0xFFFFFFFF) if is_handshake else size)
    if len(data) < length:
        return None
    if is_handshake:
        return None, length
    term, *words = struct.unpack_from(f"<{size // 8}Q", data, 16)
    message: dict[str, Any] = {"type": "timeoutNow"}
    if kind == APPEND:
        entries = list(struct.iter_unpack("<Q4xI", data[56:56 + 16 * words[3]]))
        length += sum(entry_size for _, entry_size in entries)
        message = {"type": "appendEntries", "prevLogIndex": words[0], "prevLogTerm": words[1], "leaderCommit": words[2],
                   "entries": [{"term": entry_term} for entry_term, _ in entries]}
    elif kind == APPEND_RESULT:
        message = {"type": "appendEntriesResult", "success": words[0] == 0, "matchIndex": words[1]}
    elif kind == VOTE:
        message = {"type": "preVote" if words[3] & 2 else "requestVote", "lastLogIndex": words[1], "lastLogTerm": words[2]}
    elif kind == VOTE_RESULT:
        message = {"type": "preVoteResult" if words[1] & 1 else "requestVoteResult", "voteGranted": words[0] == 1}
    elif kind == SNAPSHOT:
        length += words[4 + words[3] // 8]
        message = {"type": "installSnapshot", "lastIncludedIndex": words[0], "lastIncludedTerm": words[1]}
    return ({**message, "term": term}, length) if len(data) >= length else None
