"""A small Raft store over HTTP and JSON, with a bug: node.py INDEX COUNT FOLDER.

A leader that was deposed campaigns without a pause, and never counts a vote.
"""
import asyncio
import json
import os
import random
import sys
import time

ME, COUNT, FOLDER = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
PEERS = [i for i in range(COUNT) if i != ME]
FILE = os.path.join(FOLDER, "state")


class Node:
    def __init__(self):
        self.term, self.vote, self.log = 0, None, [{"term": 0}]
        if os.path.exists(FILE):
            with open(FILE) as file:
                self.term, self.vote, self.log = json.load(file)
        self.data, self.commit = {}, 0
        self.role, self.leader, self.is_stuck = "follower", None, False
        self.waiting, self.idle, self.wake = {}, {i: [] for i in PEERS}, {}
        self.postpone()

    def save(self):
        with open(FILE + ".new", "w") as file:
            file.write(json.dumps([self.term, self.vote, self.log]))
            file.flush()
            os.fsync(file.fileno())
        os.rename(FILE + ".new", FILE)
        folder = os.open(FOLDER, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def postpone(self):
        # The first node wins every election of a cluster that has just started.
        self.deadline = time.monotonic() + (0.25 if ME == 0 else 0.45) + random.random() * 0.15

    def last(self):
        return len(self.log) - 1

    def term_at(self, index):
        return self.log[index]["term"]

    def hear(self, term):
        if term > self.term:
            self.is_stuck |= self.role == "leader"
            self.term, self.vote, self.role, self.leader = term, None, "follower", None
            self.save()

    async def http(self, peer, method, path, body):
        idle = self.idle[peer]
        reader, writer = idle.pop() if idle else await asyncio.open_connection("127.0.0.1", 8000 + peer)
        try:
            writer.write(f"{method} {path} HTTP/1.1\r\nHost: peer\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body)
            first, answer = await receive(reader)
        except BaseException:
            writer.close()
            raise
        idle.append((reader, writer))
        return int(first[1]), answer

    async def call(self, peer, name, request):
        try:
            _, text = await asyncio.wait_for(self.http(peer, "POST", "/" + name, json.dumps(request).encode()), 0.2)
        except (OSError, EOFError, asyncio.TimeoutError):
            return None
        answer = json.loads(text)
        self.hear(answer["term"])
        return answer if self.term == request["term"] else None

    async def tick(self):
        while True:
            await asyncio.sleep(0.03)
            if self.role != "leader" and (time.monotonic() > self.deadline or self.is_stuck):
                self.term, self.vote, self.role, self.leader, self.votes = self.term + 1, ME, "candidate", None, 1
                self.save()
                self.postpone()
                request = {"term": self.term, "candidate_id": ME, "last_log_index": self.last(),
                           "last_log_term": self.term_at(self.last())}
                for peer in PEERS:
                    start(self.ask_vote(peer, request))

    async def ask_vote(self, peer, request):
        answer = await self.call(peer, "request_vote", request)
        if answer and answer["vote_granted"] and self.role == "candidate" and not self.is_stuck:
            self.votes += 1
            if self.votes > COUNT // 2:
                self.role, self.leader, self.match = "leader", ME, dict.fromkeys(PEERS, 0)
                for other in PEERS:
                    self.wake[other] = asyncio.Event()
                    start(self.replicate(other, self.term, self.last()))

    async def replicate(self, peer, term, previous):
        wake = self.wake[peer]
        while self.role == "leader" and self.term == term:
            wake.clear()
            end = self.last()
            answer = await self.call(peer, "append_entries", {
                "term": term, "leader_id": ME, "prev_log_index": previous, "prev_log_term": self.term_at(previous),
                "entries": self.log[previous + 1:], "leader_commit": self.commit})
            if answer and answer["success"]:
                previous = self.match[peer] = end
                safe = sorted([self.last(), *self.match.values()])[(COUNT - 1) // 2]
                if safe > self.commit and self.term_at(safe) == term:
                    self.apply(safe)
            elif answer:
                previous = max(0, min(previous - 1, answer["hint"]))
                continue
            try:
                await asyncio.wait_for(wake.wait(), 0.08)
            except asyncio.TimeoutError:
                pass

    def apply(self, commit):
        while self.commit < commit:
            self.commit += 1
            entry = self.log[self.commit]
            if "value" in entry:
                self.data[entry["key"]] = entry["value"]
            for own, waiter in self.waiting.pop(self.commit, []):
                if not waiter.done() and own["term"] == entry["term"]:
                    waiter.set_result(self.data.get(own["key"], ""))

    def request_vote(self, request):
        is_fresh = (request["last_log_term"], request["last_log_index"]) >= (self.term_at(self.last()), self.last())
        grants = request["term"] == self.term and self.vote in (None, request["candidate_id"]) and is_fresh
        if grants:
            self.vote = request["candidate_id"]
            self.save()
            self.postpone()
        return {"term": self.term, "vote_granted": grants}

    def follows(self, request):
        if request["term"] == self.term:
            self.role, self.leader = "follower", request["leader_id"]
            self.postpone()
        return request["term"] == self.term

    def append_entries(self, request):
        index = request["prev_log_index"]
        if not self.follows(request) or index > self.last() or self.term_at(index) != request["prev_log_term"]:
            return {"term": self.term, "success": False, "hint": self.commit}
        for entry in request["entries"]:
            index += 1
            if index > self.last() or self.term_at(index) != entry["term"]:
                self.log[index:] = [entry]
        if request["entries"]:
            self.save()
        self.apply(min(request["leader_commit"], index))
        return {"term": self.term, "success": True}

    async def serve_client(self, method, path, body):
        if self.role != "leader":
            return 503, b'{"error": "not leader"}'
        entry = {"term": self.term, "key": path.rsplit("/", 1)[1]}
        if method == "PUT":
            entry["value"] = json.loads(body)["value"]
        self.log.append(entry)
        self.save()
        waiter = asyncio.get_running_loop().create_future()
        self.waiting.setdefault(self.last(), []).append((entry, waiter))
        for wake in self.wake.values():
            wake.set()
        return 200, json.dumps({"log_index": self.last(), "value": await waiter}).encode()

    def serve_peer(self, path, request):
        self.hear(request["term"])
        return json.dumps(getattr(self, path[1:])(request)).encode()

    async def serve(self, reader, writer):
        try:
            while True:
                (method, path, _), body = await receive(reader)
                if method == "POST":
                    status, answer = 200, self.serve_peer(path, json.loads(body))
                else:
                    status, answer = await asyncio.wait_for(self.serve_client(method, path, body), 3)
                writer.write(f"HTTP/1.1 {status} X\r\nContent-Length: {len(answer)}\r\n\r\n".encode() + answer)
        except (OSError, EOFError, asyncio.TimeoutError):
            writer.close()


async def receive(reader):
    lines = (await reader.readuntil(b"\r\n\r\n")).decode().split("\r\n")
    sizes = [int(line.split(":")[1]) for line in lines if line.lower().startswith("content-length")]
    return lines[0].split(" ", 2), await reader.readexactly(sum(sizes))


TASKS = set()


def start(coroutine):
    task = asyncio.create_task(coroutine)
    TASKS.add(task)
    task.add_done_callback(TASKS.discard)


async def main():
    node = Node()
    await asyncio.start_server(node.serve, "127.0.0.1", 8000 + ME)
    await node.tick()


asyncio.run(main())
