// The lab's client for the nodes of docs/mit.md. One process serves all clients (docs/clients.md).
//
// It runs outside the nodes' sandbox, so it must not import the user's package, whose init functions may write files.
package main

import (
	"encoding/json"
	"net"
	"os"
	"runtime"
	"sync"
	"time"
)

// The error codes of docs/programs.md.
const (
	codeUnavailable = 11
	codeUnknown     = 13
)

type message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type request struct {
	Type    string
	ID      int64 `json:"msg_id"`
	Client  int64
	Address string
	Timeout int64 // in milliseconds
}

type answer map[string]interface{}

// A client talks to one node, and has one request at a time.
type client struct {
	address    string
	lock       sync.Mutex
	connection net.Conn
	answers    *json.Decoder
}

var writing sync.Mutex

func main() {
	// Idle threads would take the processor from the nodes.
	runtime.GOMAXPROCS(1)
	clients := map[int64]*client{}
	for input := json.NewDecoder(os.Stdin); ; {
		var line message
		var asked request
		if input.Decode(&line) != nil || json.Unmarshal(line.Body, &asked) != nil {
			return
		}
		switch one := clients[asked.Client]; asked.Type {
		case "init":
			clients[asked.Client] = &client{address: asked.Address}
			// "kit" says that a timeout never counts as a failure.
			reply(line, asked, answer{"type": "init_ok", "operations": []string{"read", "write", "cas"}, "shared": true, "kit": true})
		case "close":
			delete(clients, asked.Client)
			go one.close()
		default:
			go func() { reply(line, asked, one.ask(line.Body, time.Duration(asked.Timeout)*time.Millisecond)) }()
		}
	}
}

func reply(line message, asked request, result answer) {
	result["in_reply_to"], result["client"] = asked.ID, asked.Client
	writing.Lock()
	defer writing.Unlock()
	_ = json.NewEncoder(os.Stdout).Encode(map[string]interface{}{"src": line.Dest, "dest": line.Src, "body": result})
}

func (own *client) ask(body []byte, timeout time.Duration) answer {
	own.lock.Lock()
	defer own.lock.Unlock()
	deadline := time.Now().Add(timeout)
	if own.connection == nil {
		connection, err := net.DialTimeout("tcp4", own.address, timeout)
		if err != nil {
			return answer{"type": "error", "code": codeUnavailable, "text": "no connection"}
		}
		own.connection, own.answers = connection, json.NewDecoder(connection)
		own.answers.UseNumber()
	}
	_ = own.connection.SetDeadline(deadline)
	var result answer
	_, err := own.connection.Write(body)
	if err == nil {
		err = own.answers.Decode(&result)
	}
	if err == nil {
		return result
	}
	own.connection.Close()
	own.connection = nil
	if os.IsTimeout(err) {
		return answer{"type": "error", "code": codeUnknown, "text": "no answer in time"}
	}
	return answer{"type": "error", "code": codeUnknown, "text": "the connection was lost", "try_another": true}
}

func (own *client) close() {
	own.lock.Lock()
	defer own.lock.Unlock()
	if own.connection != nil {
		own.connection.Close()
	}
}
