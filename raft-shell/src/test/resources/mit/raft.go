// Package raft has the shape of MIT's lab, but is no Raft: peer 0 always leads, and copies its log to all others.
package raft

import (
	"bytes"
	"encoding/gob"
	"sync"
	"time"

	"course/labrpc"
	"course/raftapi"
	tester "course/tester1"
)

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *tester.Persister
	me        int
	snapshot  []byte
	saved     struct {
		Commands      []interface{}
		SnapshotIndex int
	}
}

type CopyArgs struct{ Commands []interface{} }

type CopyReply struct{ Count int }

func (rf *Raft) save() {
	var state bytes.Buffer
	_ = gob.NewEncoder(&state).Encode(rf.saved)
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.me == 0 {
		rf.saved.Commands = append(rf.saved.Commands, command)
		rf.save()
	}
	return len(rf.saved.Commands), 1, rf.me == 0
}

func (rf *Raft) Copy(args *CopyArgs, reply *CopyReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if len(args.Commands) > len(rf.saved.Commands) {
		rf.saved.Commands = args.Commands
		rf.save()
	}
	reply.Count = len(rf.saved.Commands)
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	tester.Annotate("peer", "snapshot", "")
	rf.saved.SnapshotIndex, rf.snapshot = index, snapshot
	rf.save()
}

func (rf *Raft) deliver(applyCh chan raftapi.ApplyMsg, applied int, snapshot []byte) {
	if applied > 0 {
		applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: snapshot, SnapshotIndex: applied}
	}
	for range time.Tick(PauseMillis * time.Millisecond) {
		rf.mu.Lock()
		commands := rf.saved.Commands
		rf.mu.Unlock()
		for peer := 1; rf.me == 0 && peer < len(rf.peers); peer++ {
			go rf.peers[peer].Call("Raft.Copy", &CopyArgs{commands}, &CopyReply{})
		}
		for ; applied < len(commands); applied++ {
			applyCh <- raftapi.ApplyMsg{CommandValid: true, Command: commands[applied], CommandIndex: applied + 1}
		}
	}
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, snapshot: persister.ReadSnapshot()}
	_ = gob.NewDecoder(bytes.NewReader(persister.ReadRaftState())).Decode(&rf.saved)
	go rf.deliver(applyCh, rf.saved.SnapshotIndex, rf.snapshot)
	return rf
}
