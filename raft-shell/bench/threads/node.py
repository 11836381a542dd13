#!/usr/bin/env python3
"""A Raft key-value store with threads and TCP, after Figure 2 of the Raft paper.

Usage: node.py INDEX COUNT [SLOW]

Node i listens on 127.0.0.1: at port 9000+i for peers, and at port 8000+i for clients. SLOW multiplies all timers.
The variable HOSTS may name a host for each node instead, with commas between them.
The node keeps its state in the file raft-i.wal in the current folder.

Peers exchange one JSON object per line. A connection carries one RPC at a time, and is reused afterwards.

A client sends the lines "get KEY", "set KEY VALUE" and "cas KEY OLD NEW". The answer "not leader" means that the request has
no effect. If the node cannot learn the outcome in time, it closes the connection without an answer.

One lock guards all Raft state. A thread holds that lock while it writes to disk, but never while it uses the network.
"""
from __future__ import annotations

import json
import os
import random
import socket
import sys
import threading
import time
import zlib
from collections.abc import Callable
from typing import Any

HOSTS = [socket.gethostbyname(name) for name in os.environ.get("HOSTS", "").split(",") if name] or ["127.0.0.1"] * 9
PEER_PORT, CLIENT_PORT = 9000, 8000

# Timers in seconds, before SLOW is applied.
ELECTION_MIN, ELECTION_MAX = 0.3, 0.6
HEARTBEAT = 0.05
RPC_TIMEOUT = 1.0
CLIENT_TIMEOUT = 3.0

MAX_ENTRIES = 64  # per AppendEntries
MAX_IN_FLIGHT = 4  # AppendEntries per follower; with more than one, a stalled connection does not block the heartbeats

FOLLOWER, CANDIDATE, LEADER = "follower", "candidate", "leader"
NOT_LEADER = "not leader"

Message = dict[str, Any]
Entry = dict[str, Any]  # "term" and "command"; the empty command is a no-op


def spawn(target: Callable[..., None], *args: Any) -> None:
    threading.Thread(target=target, args=args, daemon=True).start()


class Storage:
    """Write-ahead log of the term, the vote and the entries.

    Each line is one record with a checksum. A record is synced before the next is written, so a crash can damage only the last line.
    """

    def __init__(self, path: str) -> None:
        self.file = open(path, "a+b")

    def load(self) -> tuple[int, int | None, list[Entry]]:
        """Returns the term, the vote and the log, which has a placeholder at index 0."""
        term, voted_for, size = 0, None, 0
        log: list[Entry] = [{"term": 0, "command": ""}]
        self.file.seek(0)
        lines = self.file.readlines()
        for number, line in enumerate(lines, 1):
            if line != self.frame(line[9:-1]):
                if number < len(lines):
                    sys.exit(f"line {number} of {self.file.name} is damaged; restore the file")
                break
            size += len(line)
            record = json.loads(line[9:])
            if "entries" in record:
                del log[record["index"]:]
                log.extend(record["entries"])
            else:
                term, voted_for = record["currentTerm"], record["votedFor"]
        self.file.truncate(size)
        self.file.seek(size)
        # The previous process may have died before its last fsync, and this process is about to rely on that record.
        os.fsync(self.file.fileno())
        folder = os.open(".", os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)
        return term, voted_for, log

    def save_state(self, term: int, voted_for: int | None) -> None:
        self.write({"currentTerm": term, "votedFor": voted_for})

    def save_entries(self, index: int, entries: list[Entry]) -> None:
        """Replaces the stored log from this index on."""
        self.write({"index": index, "entries": entries})

    def write(self, record: dict[str, Any]) -> None:
        try:
            self.file.write(self.frame(json.dumps(record).encode()))
            self.file.flush()
            os.fsync(self.file.fileno())
        except OSError as error:
            # An exception would release the lock, and other threads would act on state that is not on disk.
            try:
                print(f"cannot write {self.file.name}: {error}", file=sys.stderr, flush=True)
            finally:
                os._exit(1)

    @staticmethod
    def frame(data: bytes) -> bytes:
        return b"%08x %s\n" % (zlib.crc32(data), data)


class Connection:
    """A TCP connection that carries lines."""

    def __init__(self, sock: socket.socket) -> None:
        self.sock = sock
        self.buffer = b""

    def send(self, line: str) -> None:
        self.sock.sendall(line.encode() + b"\n")

    def receive(self) -> str:
        while b"\n" not in self.buffer:
            data = self.sock.recv(65536)
            if not data:
                raise ConnectionError("the other side closed the connection")
            self.buffer += data
        line, self.buffer = self.buffer.split(b"\n", 1)
        return line.decode()

    def close(self) -> None:
        self.sock.close()


class RpcClient:
    """Calls one peer over a pool of persistent connections. Several threads may call at once."""

    def __init__(self, port: int, timeout: float) -> None:
        self.port = port
        self.timeout = timeout
        self.lock = threading.Lock()
        self.idle: list[Connection] = []

    def call(self, request: Message) -> Message | None:
        """Returns the reply, or None if none came. In that case the peer may still receive the request."""
        with self.lock:
            connection = self.idle.pop() if self.idle else None
        try:
            if connection is None:
                connection = Connection(socket.create_connection((HOSTS[self.port - PEER_PORT], self.port), self.timeout))
            connection.send(json.dumps(request))
            reply: Message = json.loads(connection.receive())
        except (OSError, ValueError):
            # A late reply must not reach the next caller. The idle connections are probably broken too.
            if connection is not None:
                connection.close()
            with self.lock:
                while self.idle:
                    self.idle.pop().close()
            return None
        with self.lock:
            self.idle.append(connection)
        return reply


class Peer:
    """Another node, and its replication state while this node leads.

    AppendEntries requests are numbered per peer. The numbers grow across terms and are not sent.
    """

    def __init__(self, index: int, rpc: RpcClient, lock: threading.Lock) -> None:
        self.index = index
        self.rpc = rpc
        self.wake = threading.Condition(lock)  # wakes the replicator of this peer
        self.next_index = 1
        self.match_index = 0
        self.heartbeat_at = 0.0
        self.in_flight = 0
        self.sent = 0  # number of the latest request
        self.answered = 0  # highest number that the peer has answered
        self.awaited = 0  # the next entries wait for an answer to this request or a later one
        self.wanted = 0  # a read waits for an answer to this request or a later one


class Raft:
    """One node. Methods without "with self.lock" expect that the caller holds the lock."""

    def __init__(self, me: int, count: int, slow: float) -> None:
        self.me = me
        self.majority = count // 2 + 1
        self.slow = slow
        self.lock = threading.Lock()
        self.progress = threading.Condition(self.lock)  # wakes the threads that serve clients
        self.peers = [Peer(i, RpcClient(PEER_PORT + i, RPC_TIMEOUT * slow), self.lock) for i in range(count) if i != me]

        self.storage = Storage(f"raft-{me}.wal")
        self.current_term, self.voted_for, self.log = self.storage.load()

        self.role = FOLLOWER
        self.votes: set[int] = set()
        self.election_at = 0.0
        self.commit_index = 0
        self.last_applied = 0
        self.noop_index = 0  # first entry of this leader's term
        self.data: dict[str, str] = {}
        self.results: dict[tuple[int, int], str | None] = {}  # by index and term, while a client waits

    def start(self) -> None:
        with self.lock:
            self.reset_election_timer()
        spawn(self.run_election_timer)
        for peer in self.peers:
            spawn(self.run_replicator, peer)

    def last_index(self) -> int:
        return len(self.log) - 1

    def leads(self, term: int) -> bool:
        return self.role == LEADER and self.current_term == term

    def observe_term(self, term: int) -> None:
        """Becomes a follower if a request or a reply has a newer term."""
        if term > self.current_term:
            self.current_term, self.voted_for = term, None
            self.storage.save_state(self.current_term, self.voted_for)
            self.become_follower()

    def become_follower(self) -> None:
        if self.role == LEADER:
            self.reset_election_timer()
            self.progress.notify_all()
        self.role = FOLLOWER

    # Elections

    def reset_election_timer(self) -> None:
        self.election_at = time.monotonic() + random.uniform(ELECTION_MIN, ELECTION_MAX) * self.slow

    def run_election_timer(self) -> None:
        while True:
            with self.lock:
                if self.role == LEADER:
                    self.reset_election_timer()
                elif time.monotonic() >= self.election_at:
                    self.start_election()
                remaining = self.election_at - time.monotonic()
            # A reset may make the deadline earlier, but leaves at least ELECTION_MIN.
            time.sleep(max(0.0, min(remaining, ELECTION_MIN * self.slow)))

    def start_election(self) -> None:
        self.role = CANDIDATE
        self.current_term, self.voted_for = self.current_term + 1, self.me
        self.storage.save_state(self.current_term, self.voted_for)
        self.reset_election_timer()
        self.votes = set()
        request = {"type": "RequestVote", "term": self.current_term, "candidateId": self.me,
                   "lastLogIndex": self.last_index(), "lastLogTerm": self.log[-1]["term"]}
        for peer in self.peers:
            spawn(self.request_vote, peer, request)
        self.count_vote(self.me)

    def request_vote(self, peer: Peer, request: Message) -> None:
        while (reply := peer.rpc.call(request)) is None:
            time.sleep(HEARTBEAT * self.slow)
            with self.lock:
                if self.role != CANDIDATE or self.current_term != request["term"]:
                    return
        with self.lock:
            self.observe_term(reply["term"])
            if self.role == CANDIDATE and self.current_term == request["term"] and reply["voteGranted"]:
                self.count_vote(peer.index)

    def count_vote(self, voter: int) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.become_leader()

    def become_leader(self) -> None:
        self.role = LEADER
        for peer in self.peers:
            peer.next_index = self.last_index() + 1
            peer.match_index = 0
            peer.awaited = 0
        self.noop_index = self.last_index() + 1
        self.append("")

    def on_request_vote(self, request: Message) -> Message:
        with self.lock:
            self.observe_term(request["term"])
            last_term = self.log[-1]["term"]
            up_to_date = (request["lastLogTerm"], request["lastLogIndex"]) >= (last_term, self.last_index())
            granted = request["term"] == self.current_term and self.voted_for in (None, request["candidateId"]) and up_to_date
            if granted:
                self.voted_for = request["candidateId"]
                self.storage.save_state(self.current_term, self.voted_for)
                self.reset_election_timer()
            return {"type": "RequestVoteReply", "term": self.current_term, "voteGranted": granted}

    # Replication: the leader

    def append(self, command: str) -> None:
        self.log.append({"term": self.current_term, "command": command})
        self.storage.save_entries(self.last_index(), self.log[-1:])
        for peer in self.peers:
            peer.wake.notify()
        self.advance_commit_index()

    def run_replicator(self, peer: Peer) -> None:
        """Sends one batch of entries at a time. While a batch is unanswered, the heartbeats carry no entries."""
        with self.lock:
            while True:
                if self.role != LEADER or peer.in_flight >= MAX_IN_FLIGHT:
                    peer.wake.wait()
                    continue
                ready = peer.answered >= peer.awaited
                news = peer.next_index <= self.last_index() or peer.wanted > peer.sent
                remaining = peer.heartbeat_at - time.monotonic()
                if remaining > 0 and not (ready and news):
                    peer.wake.wait(remaining)
                    continue
                prev = peer.next_index - 1
                request = {"type": "AppendEntries", "term": self.current_term, "leaderId": self.me,
                           "prevLogIndex": prev, "prevLogTerm": self.log[prev]["term"],
                           "entries": self.log[prev + 1:prev + 1 + MAX_ENTRIES] if ready else [], "leaderCommit": self.commit_index}
                peer.sent += 1
                peer.in_flight += 1
                peer.heartbeat_at = time.monotonic() + HEARTBEAT * self.slow
                if ready:
                    peer.awaited = peer.sent
                spawn(self.append_entries, peer, request, peer.sent)

    def append_entries(self, peer: Peer, request: Message, number: int) -> None:
        reply = peer.rpc.call(request)
        with self.lock:
            peer.in_flight -= 1
            peer.wake.notify()
            if reply is None:
                return
            self.observe_term(reply["term"])
            if not self.leads(request["term"]):
                return
            # Replies on different connections can overtake each other.
            peer.answered = max(peer.answered, number)
            if reply["success"]:
                matched = request["prevLogIndex"] + len(request["entries"])
                peer.next_index = max(peer.next_index, matched + 1)
                peer.match_index = max(peer.match_index, matched)
                self.advance_commit_index()
            elif request["prevLogIndex"] == peer.next_index - 1:
                peer.next_index = reply["conflictIndex"]
            self.progress.notify_all()

    def advance_commit_index(self) -> None:
        stored = sorted([self.last_index()] + [peer.match_index for peer in self.peers], reverse=True)
        index = stored[self.majority - 1]
        if index > self.commit_index and self.log[index]["term"] == self.current_term:
            self.commit(index)

    # Replication: the follower

    def on_append_entries(self, request: Message) -> Message:
        with self.lock:
            self.observe_term(request["term"])
            reply = {"type": "AppendEntriesReply", "term": self.current_term, "success": False}
            if request["term"] < self.current_term:
                return reply
            self.become_follower()
            self.reset_election_timer()

            prev, entries = request["prevLogIndex"], request["entries"]
            if prev > self.last_index() or self.log[prev]["term"] != request["prevLogTerm"]:
                return {**reply, "conflictIndex": self.conflict_index(prev)}

            known = 0
            while known < len(entries) and prev + known < self.last_index():
                if self.log[prev + 1 + known]["term"] != entries[known]["term"]:
                    break
                known += 1
            if known < len(entries):
                self.log[prev + 1 + known:] = entries[known:]
                self.storage.save_entries(prev + 1 + known, entries[known:])
                self.reset_election_timer()  # A slow disk is not the leader's fault.

            index = min(request["leaderCommit"], prev + len(entries))
            if index > self.commit_index:
                self.commit(index)
            return {**reply, "success": True}

    def conflict_index(self, prev: int) -> int:
        """Returns the next index that the leader should try, so that it skips a whole term at once."""
        if prev > self.last_index():
            return self.last_index() + 1
        index = prev
        while index > self.commit_index + 1 and self.log[index - 1]["term"] == self.log[prev]["term"]:
            index -= 1
        return index

    # The state machine

    def commit(self, index: int) -> None:
        self.commit_index = index
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            entry = self.log[self.last_applied]
            result = self.execute(entry["command"])
            slot = (self.last_applied, entry["term"])
            if slot in self.results:
                self.results[slot] = result
        self.progress.notify_all()

    def execute(self, command: str) -> str:
        if command:
            verb, key, *values = command.split()
            if verb == "cas" and self.data.get(key) != values[0]:
                return "no"
            self.data[key] = values[-1]
        return "ok"

    # Clients

    def write(self, command: str) -> str | None:
        """Returns the answer for the client, or None if the outcome is unknown."""
        with self.lock:
            if self.role != LEADER:
                return NOT_LEADER
            index, term = self.last_index() + 1, self.current_term
            slot = (index, term)
            self.results[slot] = None
            self.append(command)
            decided = self.progress.wait_for(lambda: self.last_applied >= index, CLIENT_TIMEOUT * self.slow)
            result = self.results.pop(slot)
            if not decided:
                return None
            # Without a result, another leader's entry was committed at this index.
            return NOT_LEADER if result is None else result

    def read(self, key: str) -> str | None:
        """Reads without a log entry (section 8 of the paper). Returns None after a timeout."""
        with self.lock:
            if self.role != LEADER:
                return NOT_LEADER
            term = self.current_term
            read_index = max(self.commit_index, self.noop_index)
            for peer in self.peers:
                peer.wanted = peer.sent + 1
                peer.wake.notify()
            needed = [(peer, peer.wanted) for peer in self.peers]

            def readable() -> bool:
                confirmed = 1 + sum(peer.answered >= number for peer, number in needed)
                return confirmed >= self.majority and self.last_applied >= read_index

            if not self.progress.wait_for(lambda: not self.leads(term) or readable(), CLIENT_TIMEOUT * self.slow):
                return None
            return self.data.get(key, "") if self.leads(term) else NOT_LEADER


def answer_peer(raft: Raft, line: str) -> str | None:
    try:
        request = json.loads(line)
        handler = {"RequestVote": raft.on_request_vote, "AppendEntries": raft.on_append_entries}[request["type"]]
    except (ValueError, KeyError, TypeError):
        return None
    return json.dumps(handler(request))


def answer_client(raft: Raft, line: str) -> str | None:
    words = line.split()
    if len(words) == 2 and words[0] == "get":
        return raft.read(words[1])
    if (len(words) == 3 and words[0] == "set") or (len(words) == 4 and words[0] == "cas"):
        return raft.write(" ".join(words))
    return "error: unknown request; send get KEY, set KEY VALUE or cas KEY OLD NEW"


def serve(connection: Connection, answer: Callable[[str], str | None]) -> None:
    """Answers each line, and closes the connection if a line has no answer."""
    try:
        while (reply := answer(connection.receive())) is not None:
            connection.send(reply)
    except (OSError, UnicodeDecodeError):
        pass  # The caller has given up, or does not speak this protocol.
    finally:
        connection.close()


def accept(listener: socket.socket, answer: Callable[[str], str | None]) -> None:
    while True:
        try:
            sock, _ = listener.accept()
        except ConnectionError:
            continue
        spawn(serve, Connection(sock), answer)


def crash(failure: threading.ExceptHookArgs) -> None:
    """Ends the process after an exception in any thread, because the node cannot work without that thread."""
    try:
        sys.excepthook(failure.exc_type, failure.exc_value or failure.exc_type(), failure.exc_traceback)
    finally:
        os._exit(1)


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit("usage: node.py INDEX COUNT [SLOW]")
    me, count = int(sys.argv[1]), int(sys.argv[2])
    slow = float(sys.argv[3]) if len(sys.argv) == 4 else 1.0
    threading.excepthook = crash
    raft = Raft(me, count, slow)
    peers = socket.create_server((HOSTS[me], PEER_PORT + me))
    clients = socket.create_server((HOSTS[me], CLIENT_PORT + me))
    raft.start()
    spawn(accept, peers, lambda line: answer_peer(raft, line))
    accept(clients, lambda line: answer_client(raft, line))


if __name__ == "__main__":
    main()
