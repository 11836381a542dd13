#!/usr/bin/env python3
"""A small Raft that stores registers: ./raft test --bin examples/raft.py

It speaks Maelstrom's protocol: one JSON message per line on stdin and stdout.
In the lab, the node runs in virtual time and keeps its state on disk. Under
Maelstrom, it uses the real clock and forgets everything when it ends.
docs/programs.md explains the protocol and the lab's extension of it.
"""
import json, os, random, select, sys, time

HEARTBEAT, ELECTION = 50, 300  # milliseconds


class Raft:
    """Makes all decisions. The caller passes in the time and the messages, and sends the messages in self.out."""

    def __init__(self, me, nodes, seed, disk):
        self.me, self.others = me, [node for node in nodes if node != me]
        self.majority = len(nodes) // 2 + 1
        self.random = random.Random(seed)
        self.term, self.vote, self.log = 0, None, []  # entry 1 is log[0]
        self.role, self.commit, self.applied, self.values = "follower", 0, 0, {}
        self.leader, self.votes, self.next, self.match = None, set(), {}, {}
        self.deadline, self.out, self.disk = 0, [], None
        if disk:
            self.recover(os.path.join(disk, "raft.jsonl"))
        self.changed = 1  # the first log index that changed since the last report to the lab, or None

    # ---- What must survive: the term, the vote and the log ----

    def recover(self, path):
        if os.path.exists(path):
            for line in open(path):
                record = json.loads(line)
                self.term, self.vote = record["term"], record["vote"]
                self.log[record["from"] - 1 :] = record["entries"]
        self.disk = open(path, "a")

    def save(self, start=None, entries=()):
        start = start or len(self.log) + 1
        if entries or start <= len(self.log):
            self.changed = min(self.changed or start, start)
        self.log[start - 1 :] = entries
        if self.disk:
            record = {"term": self.term, "vote": self.vote, "from": start, "entries": list(entries)}
            self.disk.write(json.dumps(record) + "\n")
            self.disk.flush()

    # ---- Events ----

    def send(self, to, **body):
        self.out.append({"src": self.me, "dest": to, "body": body})

    def reset_timer(self, now):
        self.deadline = now + ELECTION + self.random.randrange(ELECTION)

    def wake(self, now):
        if now < self.deadline:
            return
        if self.role == "leader":
            self.replicate(now)
            return
        self.role, self.leader, self.votes = "candidate", None, {self.me}
        self.term, self.vote = self.term + 1, self.me
        self.save()
        self.reset_timer(now)
        for node in self.others:
            self.send(node, type="request_vote", term=self.term, last_log_index=len(self.log),
                      last_log_term=self.term_at(len(self.log)))
        self.count_votes(now)

    def receive(self, now, source, body):
        kind = body["type"]
        if kind in ("read", "write", "cas"):
            if self.role != "leader":
                self.send(source, type="error", code=11, text="not the leader", in_reply_to=body["msg_id"])
                return
            self.save(len(self.log) + 1, [{"term": self.term, "op": {**body, "client": source}}])
            self.replicate(now)
            return
        if "term" not in body:
            self.send(source, type="error", code=10, text="not supported", in_reply_to=body["msg_id"])
            return
        if body["term"] > self.term:
            self.role, self.leader, self.term, self.vote = "follower", None, body["term"], None
            self.save()
            self.reset_timer(now)
        getattr(self, kind)(now, source, body)

    # ---- Elections ----

    def term_at(self, index):
        return self.log[index - 1]["term"] if index else 0

    def request_vote(self, now, source, body):
        last = len(self.log)
        fresh = (body["last_log_term"], body["last_log_index"]) >= (self.term_at(last), last)
        granted = body["term"] == self.term and self.vote in (None, source) and fresh
        if granted:
            self.vote = source
            self.save()
            self.reset_timer(now)
        self.send(source, type="request_vote_res", term=self.term, vote_granted=granted)

    def request_vote_res(self, now, source, body):
        if self.role == "candidate" and body["term"] == self.term and body["vote_granted"]:
            self.votes.add(source)
            self.count_votes(now)

    def count_votes(self, now):
        if len(self.votes) >= self.majority:
            self.role, self.leader = "leader", self.me
            self.next = {node: len(self.log) + 1 for node in self.others}
            self.match = {node: 0 for node in self.others}
            # A leader can commit older entries only through an entry of its own term (section 5.4.2).
            self.save(len(self.log) + 1, [{"term": self.term, "op": None}])
            self.replicate(now)

    # ---- Replication ----

    def replicate(self, now):
        self.deadline = now + HEARTBEAT
        for node in self.others:
            before = self.next[node] - 1
            self.send(node, type="append_entries", term=self.term, prev_log_index=before,
                      prev_log_term=self.term_at(before), entries=self.log[before : before + 50],
                      leader_commit=self.commit)
        self.advance()

    def append_entries(self, now, source, body):
        before, entries = body["prev_log_index"], body["entries"]
        success = body["term"] == self.term and before <= len(self.log) \
            and self.term_at(before) == body["prev_log_term"]
        if body["term"] == self.term:
            self.role, self.leader = "follower", source
            self.reset_timer(now)
        if success:
            # Truncate only on a conflict: an old message must not remove newer entries.
            for i, entry in enumerate(entries):
                if before + i >= len(self.log) or self.term_at(before + i + 1) != entry["term"]:
                    self.save(before + i + 1, entries[i:])
                    break
            self.commit = max(self.commit, min(body["leader_commit"], before + len(entries)))
            self.apply()
        self.send(source, type="append_entries_res", term=self.term, success=success,
                  match=before + len(entries) if success else min(before - 1, len(self.log)))

    def append_entries_res(self, now, source, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        if body["success"]:
            self.match[source] = max(self.match[source], body["match"])
            self.next[source] = max(self.next[source], body["match"] + 1)
            self.advance()
        else:
            self.next[source] = max(self.match[source], body["match"]) + 1

    def advance(self):
        stored = sorted([len(self.log), *self.match.values()], reverse=True)[self.majority - 1]
        if stored > self.commit and self.term_at(stored) == self.term:
            self.commit = stored
            self.apply()

    # ---- The registers ----

    def apply(self):
        while self.applied < self.commit:
            entry = self.log[self.applied]
            self.applied += 1
            if entry["op"]:
                answer = self.execute(entry["op"])
                if self.role == "leader" and entry["term"] == self.term:
                    self.send(entry["op"]["client"], in_reply_to=entry["op"]["msg_id"], **answer)

    def execute(self, op):
        key = json.dumps(op["key"])
        if op["type"] == "write":
            self.values[key] = op["value"]
        elif key not in self.values:
            return {"type": "error", "code": 20, "text": "no such key"}
        elif op["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        elif self.values[key] != op["from"]:
            return {"type": "error", "code": 22, "text": f"found {self.values[key]}"}
        else:
            self.values[key] = op["to"]
        return {"type": op["type"] + "_ok"}

    def step(self):
        """Ends the answer to one input line: tells the lab this node's state and when to wake the node."""
        report = {"type": "step", "wake": self.deadline, "role": self.role, "term": self.term,
                  "vote": self.vote, "leader": self.leader, "commit": self.commit}
        if self.changed:
            report["log"] = {"from": self.changed, "entries": self.log[self.changed - 1 :]}
            self.changed = None
        self.send("lab", **report)


buffer = b""


def read_message(seconds=None):
    """Returns the next message, or None if the time is up first."""
    global buffer
    while b"\n" not in buffer:
        if seconds is not None and not select.select([0], [], [], max(0, seconds))[0]:
            return None
        more = os.read(0, 65536)
        if not more:
            sys.exit()
        buffer += more
    line, buffer = buffer.split(b"\n", 1)
    return json.loads(line)


def main():
    init = read_message()
    body = init["body"]
    lab = body.get("lab")  # Maelstrom does not send this
    clock = lambda: int(time.monotonic() * 1000)
    now = lab["time"] if lab else clock()
    raft = Raft(body["node_id"], body["node_ids"], lab and lab["seed"], lab and lab["disk"])
    raft.reset_timer(now)
    raft.send(init["src"], type="init_ok", in_reply_to=body["msg_id"],
              **({"lab": {"steps": True, "disk": True}} if lab else {}))
    while True:
        if lab:
            raft.step()
        sys.stdout.write("".join(json.dumps(message) + "\n" for message in raft.out))
        sys.stdout.flush()
        raft.out.clear()
        message = read_message(None if lab else (raft.deadline - clock()) / 1000)
        now = message["time"] if lab else clock()
        if message and message["body"]["type"] != "wake":
            raft.receive(now, message["src"], message["body"])
        raft.wake(now)


main()
