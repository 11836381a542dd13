// Command etcd-raft is one node of a key-value store. It uses etcd's Raft library unmodified.
// It speaks Maelstrom's protocol (JSON lines) and serves the workload lin-kv; reads go through the log.
// If the lab offers its protocol extension (docs/programs.md), the node gets its clock, a random seed and a disk
// folder from the lab, and reports its state after each input line. Otherwise it runs in real time and in memory only.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"math/rand"
	"os"
	"path/filepath"
	"sync"
	"time"
	_ "unsafe" // for go:linkname

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// tick is the unit of Raft's timers in milliseconds: one heartbeat per tick, elections after 10 to 19 ticks.
const tick = 30

// globalRand is the library's private source of random election timeouts. The library seeds it from the
// clock and has no option for another seed, so the directive below gives this program access to the variable.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *struct {
	sync.Mutex
	rand *rand.Rand
}

// _keep stores globalRand in an interface. Otherwise Go's linker drops the type of globalRand and then fails.
var _keep any = globalRand

// message is one line that a node receives.
type message struct {
	Src  string
	Time int64 // virtual time in milliseconds; only the lab sends it
	Body request
}

// request is the body of a message. Raft's log holds the requests of clients in the same form.
type request struct {
	Client string          `json:"client,omitempty"` // added by the node that received the request
	Type   string          `json:"type"`
	MsgID  int             `json:"msg_id"`
	Key    json.RawMessage `json:"key,omitempty"`
	Value  json.RawMessage `json:"value,omitempty"`
	From   json.RawMessage `json:"from,omitempty"`
	To     json.RawMessage `json:"to,omitempty"`

	Raft    []byte   `json:"raft,omitempty"`    // a message of the library; only if Type is "raft"
	NodeID  string   `json:"node_id,omitempty"` // this field and those below: only if Type is "init"
	NodeIDs []string `json:"node_ids,omitempty"`
	Lab     *struct {
		Time, Seed int64
		Disk       string
	} `json:"lab,omitempty"`
}

// id names a client's request: clients never use a msg_id twice.
func (r request) id() string { return fmt.Sprint(r.Client, "/", r.MsgID) }

// fields is a JSON object that this node sends.
type fields map[string]any

// record is one write to the disk file.
type record struct {
	State   raftpb.HardState
	Entries []raftpb.Entry
}

// storage is the library's log in memory, with a fixed list of voters.
type storage struct {
	*raft.MemoryStorage
	voters []uint64
}

func (s storage) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	state, _, err := s.MemoryStorage.InitialState()
	return state, raftpb.ConfState{Voters: s.voters}, err
}

type node struct {
	name     string
	peers    []string // the node with Raft id i is peers[i-1]
	raft     *raft.RawNode
	storage  storage
	disk     *os.File // nil if the lab did not offer its extension
	nextTick int64
	values   map[string]string // the store: JSON text of keys and values
	applied  map[string]bool   // requests that took effect; the network may deliver a request twice
	waiting  map[string]bool   // requests that this node must answer
	changed  uint64            // first log index that changed since the last report to the lab; 0 if none did
}

func main() {
	lines := make(chan message)
	go func() {
		for in := json.NewDecoder(os.Stdin); ; {
			var m message
			if in.Decode(&m) != nil {
				os.Exit(0) // stdin is closed: the run is over
			}
			lines <- m
		}
	}()
	start, n := time.Now(), newNode(<-lines)
	for {
		var timer <-chan time.Time // stays nil and never fires if the lab gives the time
		if n.disk == nil {
			timer = time.After(tick * time.Millisecond)
		}
		var m message
		select {
		case m = <-lines:
			if m.Body.Type == "init" { // the lab saves the start of a process
				n.disk.Close()
				n = newNode(m)
				continue
			}
			n.receive(m)
		case <-timer:
		}
		if n.disk == nil {
			m.Time = time.Since(start).Milliseconds()
		}
		n.work(m.Time)
	}
}

func newNode(init message) *node {
	n := &node{name: init.Body.NodeID, peers: init.Body.NodeIDs, changed: 1,
		values: map[string]string{}, applied: map[string]bool{}, waiting: map[string]bool{}}
	n.storage.MemoryStorage = raft.NewMemoryStorage()
	config := &raft.Config{ElectionTick: 10, HeartbeatTick: 1, PreVote: true, CheckQuorum: true,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256}
	for i, peer := range n.peers {
		n.storage.voters = append(n.storage.voters, uint64(i+1))
		if peer == n.name {
			config.ID = uint64(i + 1)
		}
	}
	ok := fields{"type": "init_ok", "in_reply_to": init.Body.MsgID}
	if lab := init.Body.Lab; lab != nil {
		ok["lab"] = fields{"steps": true, "disk": true, "reuse": true}
		n.nextTick = lab.Time + tick
		globalRand.rand.Seed(lab.Seed + int64(config.ID))
		n.recover(filepath.Join(lab.Disk, "raft.json"))
	}
	config.Storage = n.storage
	library, err := raft.NewRawNode(config)
	check(err)
	n.raft = library
	n.send(init.Src, ok)
	n.work(n.nextTick - tick)
	return n
}

// recover reads what the node saved before it was killed. It drops a last record that is incomplete.
func (n *node) recover(path string) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	end := int64(0)
	for in := json.NewDecoder(file); ; end = in.InputOffset() {
		var r record
		if in.Decode(&r) != nil {
			break
		}
		n.save(r)
	}
	check(file.Truncate(end))
	n.disk = file
}

func (n *node) save(r record) {
	if !raft.IsEmptyHardState(r.State) {
		check(n.storage.SetHardState(r.State))
	}
	check(n.storage.Append(r.Entries))
	if n.disk != nil {
		check(json.NewEncoder(n.disk).Encode(r))
		check(n.disk.Sync())
	}
}

func (n *node) receive(m message) {
	switch r := m.Body; r.Type {
	case "read", "write", "cas":
		r.Client = m.Src
		command, err := json.Marshal(r)
		check(err)
		n.waiting[r.id()] = true
		if n.raft.Propose(command) != nil {
			n.answer(r, fields{"type": "error", "code": 11, "text": "there is no leader"})
		}
	case "raft":
		var inner raftpb.Message
		check(inner.Unmarshal(r.Raft))
		_ = n.raft.Step(inner) // an error means that Raft ignores the message
	}
}

// work calls Tick if a tick is due, then does what the library asks for, in this order: save, send, apply.
func (n *node) work(now int64) {
	if now >= n.nextTick {
		n.raft.Tick()
		n.nextTick = now + tick
	}
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		if len(ready.Entries) > 0 && (n.changed == 0 || ready.Entries[0].Index < n.changed) {
			n.changed = ready.Entries[0].Index
		}
		if ready.MustSync {
			n.save(record{ready.HardState, ready.Entries})
		}
		for _, m := range ready.Messages {
			data, err := m.Marshal()
			check(err)
			n.send(n.peers[m.To-1], fields{"type": "raft", "about": raft.DescribeMessage(m, nil), "raft": data})
		}
		for _, entry := range ready.CommittedEntries {
			n.apply(entry.Data)
		}
		n.raft.Advance(ready)
	}
	if n.disk != nil {
		n.report()
	}
}

func (n *node) apply(command []byte) {
	var r request
	if json.Unmarshal(command, &r) != nil || n.applied[r.id()] { // a new leader's empty entry is no request
		return
	}
	n.applied[r.id()] = true
	value, exists := n.values[string(r.Key)]
	answer := fields{"type": r.Type + "_ok"}
	switch {
	case r.Type == "write":
		n.values[string(r.Key)] = string(r.Value)
	case !exists:
		answer = fields{"type": "error", "code": 20, "text": "the key does not exist"}
	case r.Type == "read":
		answer["value"] = json.RawMessage(value)
	case value != string(r.From):
		answer = fields{"type": "error", "code": 22, "text": "the value is " + value}
	default:
		n.values[string(r.Key)] = string(r.To)
	}
	n.answer(r, answer)
}

// report tells the lab this node's state and the time of its next tick. It is the last output for each input line.
func (n *node) report() {
	status := n.raft.BasicStatus()
	step := fields{"type": "step", "wake": n.nextTick, "role": roles[status.RaftState], "term": status.Term,
		"vote": nil, "commit": status.Commit}
	if status.Vote != raft.None {
		step["vote"] = n.peers[status.Vote-1]
	}
	if n.changed != 0 {
		last, _ := n.storage.LastIndex()
		found, _ := n.storage.Entries(n.changed, last+1, math.MaxUint64) // fails only if the log is empty
		entries := []fields{}
		for _, entry := range found {
			entries = append(entries, fields{"term": entry.Term, "op": json.RawMessage(entry.Data)})
		}
		step["log"] = fields{"from": n.changed, "entries": entries}
		n.changed = 0
	}
	n.send("lab", step)
}

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader",
	raft.StateCandidate: "candidate", raft.StatePreCandidate: "candidate"}

// answer replies to a client if this node received the request and has not answered it yet.
func (n *node) answer(r request, answer fields) {
	if n.waiting[r.id()] {
		delete(n.waiting, r.id())
		answer["in_reply_to"] = r.MsgID
		n.send(r.Client, answer)
	}
}

func (n *node) send(dest string, body fields) {
	check(json.NewEncoder(os.Stdout).Encode(fields{"src": n.name, "dest": dest, "body": body}))
}

func check(err error) {
	if err != nil {
		log.Fatal("etcd-raft: ", err)
	}
}
