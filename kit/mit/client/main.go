// The lab's client for the nodes of docs/mit.md.
//
// It runs outside the nodes' sandbox, so it must not import the user's package, whose init functions may write files.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"strconv"

	"raftlab"
)

// The error codes of docs/programs.md.
const (
	codeUnavailable = 11
	codeUnknown     = 13
	codeUnequal     = 22
)

type request struct {
	Type                 string
	Key, Value, From, To json.RawMessage `json:",omitempty"`
}

type answer struct {
	Value      json.RawMessage
	Code       int
	Text       string
	TryAnother bool `json:"try_another"`
}

// encode leaves a number as it is, so that the log shows it without quotes.
func encode(text string) json.RawMessage {
	if _, err := strconv.ParseInt(text, 10, 64); err == nil && json.Valid([]byte(text)) {
		return json.RawMessage(text)
	}
	quoted, _ := json.Marshal(text)
	return quoted
}

func ask(node *raftlab.Node, asked request) (got answer, err error) {
	// A kept connection outlives a refusal, and most requests go to followers.
	kept, err := node.Keep(func() (io.Closer, error) { return new(net.Dialer).DialContext(node.Context, "tcp4", node.Address) })
	if err != nil {
		return got, fmt.Errorf("%w: no connection", raftlab.ErrNotLeader)
	}
	connection := kept.(net.Conn)
	switch {
	case json.NewEncoder(connection).Encode(asked) != nil || json.NewDecoder(connection).Decode(&got) != nil:
		err = fmt.Errorf("%w, or the connection was lost", raftlab.ErrLeadershipLost)
	case got.Code == codeUnavailable:
		err = raftlab.ErrNotLeader
	case got.TryAnother:
		err = fmt.Errorf("%w: %s", raftlab.ErrLeadershipLost, got.Text)
	case got.Code == codeUnknown:
		err = errors.New(got.Text)
	}
	return got, err
}

func read(node *raftlab.Node, key string) (string, error) {
	got, err := ask(node, request{Type: "read", Key: encode(key)})
	var text string
	if json.Unmarshal(got.Value, &text) != nil {
		text = string(got.Value)
	}
	return text, err
}

func write(node *raftlab.Node, key, value string) error {
	_, err := ask(node, request{Type: "write", Key: encode(key), Value: encode(value)})
	return err
}

func cas(node *raftlab.Node, key, old, value string) (bool, error) {
	got, err := ask(node, request{Type: "cas", Key: encode(key), From: encode(old), To: encode(value)})
	return got.Code != codeUnequal, err
}

func main() {
	// Idle threads would take the processor from the nodes.
	runtime.GOMAXPROCS(1)
	raftlab.Serve(raftlab.Client{Read: read, Write: write, Cas: cas})
}
