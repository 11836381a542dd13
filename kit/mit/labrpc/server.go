package labrpc

import (
	"encoding/json"
	"fmt"
	"net"
	"sync"
)

// A server puts each request of a client into the log, also a read, and answers it when its command is applied.
type server struct {
	peer raft

	lock    sync.Mutex
	waiting map[string]*waiter // by command
	applied int
}

type waiter struct {
	client net.Conn
	index  int // 0 until Start has returned
}

func newServer(peer raft) *server {
	return &server{peer: peer, waiting: map[string]*waiter{}}
}

func (own *server) listen(port int) {
	listener, err := net.Listen("tcp4", fmt.Sprint(":", port))
	exitOn(err)
	for {
		if client, err := listener.Accept(); err == nil {
			go own.serve(client)
		}
	}
}

// A client sends one request at a time, and hangs up if it loses patience.
func (own *server) serve(client net.Conn) {
	defer client.Close()
	command := ""
	for requests := json.NewDecoder(client); ; {
		var asked request
		if requests.Decode(&asked) != nil {
			break
		}
		command = asked.command()
		own.propose(command, &waiter{client: client})
	}
	own.lock.Lock()
	defer own.lock.Unlock()
	delete(own.waiting, command)
}

func (own *server) propose(command string, one *waiter) {
	own.lock.Lock()
	own.waiting[command] = one
	own.lock.Unlock()
	index, _, isLeader := own.peer.Start(command)
	own.lock.Lock()
	defer own.lock.Unlock()
	switch {
	case !isLeader:
		own.answer(command, failure(codeUnavailable, "not the leader"))
	case index < 0:
		own.answer(command, failure(codeUnknown, fmt.Sprintf("Start() returns the index %d, so there is no log yet", index)))
	default:
		one.index = index
		own.dismissReplaced()
	}
}

// advance takes the result of a command. After a snapshot or a no-op, there is none.
func (own *server) advance(applied int, command string, result answer) {
	own.lock.Lock()
	defer own.lock.Unlock()
	own.applied = applied
	own.answer(command, result)
	own.dismissReplaced()
}

// A snapshot may hold the command, so its outcome is unknown.
func (own *server) dismissReplaced() {
	for command, one := range own.waiting {
		if one.index > 0 && one.index <= own.applied {
			result := failure(codeUnknown, "its index was applied without it")
			result["try_another"] = true
			own.answer(command, result)
		}
	}
}

func (own *server) answer(command string, result answer) {
	if one := own.waiting[command]; one != nil {
		delete(own.waiting, command)
		_ = json.NewEncoder(one.client).Encode(result)
	}
}
