package labrpc

import (
	"encoding/json"
	"fmt"
	"strings"
)

// The error codes of docs/programs.md.
const (
	codeUnavailable = 11
	codeUnknown     = 13
	codeUnequal     = 22
)

// A request is the body of a client's message. Keys and values stay JSON.
type request struct {
	Type                 string
	Key, Value, From, To json.RawMessage
}

// An answer is the body of the message to a client.
type answer map[string]interface{}

func failure(code int, text string) answer {
	return answer{"type": "error", "code": code, "text": text}
}

// command returns a text such as "write 2 81 #kqzdhwpsajtu", which no other request has.
func (asked request) command() string {
	words := []string{asked.Type}
	for _, part := range []json.RawMessage{asked.Key, asked.Value, asked.From, asked.To} {
		if part != nil {
			words = append(words, string(part))
		}
	}
	// The lab finds a write in the log by its numbers, so the rest has only letters.
	tag := make([]byte, 12)
	for i, number := 0, randomNumber(); i < len(tag); i, number = i+1, number/26 {
		tag[i] = byte('a' + number%26)
	}
	return fmt.Sprintf("%s #%s", strings.Join(words, " "), tag)
}

// A store is the state machine. Its JSON is the snapshot.
type store struct {
	Applied int
	Values  map[string]string
}

// newStore returns the state in a snapshot; the empty state if it is none of this store.
func newStore(snapshot []byte) *store {
	state := &store{}
	if json.Unmarshal(snapshot, state) != nil || state.Values == nil {
		return &store{Values: map[string]string{}}
	}
	return state
}

func (state *store) snapshot() []byte {
	snapshot, err := json.Marshal(state)
	exitOn(err)
	return snapshot
}

// apply executes the next command. It returns nil for one that no client sent, such as the no-op of a new leader.
func (state *store) apply(command string) answer {
	state.Applied++
	switch words := strings.Fields(command); {
	case len(words) == 3 && words[0] == "read":
		if value, exists := state.Values[words[1]]; exists {
			return answer{"type": "read_ok", "value": json.RawMessage(value)}
		}
		return answer{"type": "read_ok", "value": nil}
	case len(words) == 4 && words[0] == "write":
		state.Values[words[1]] = words[2]
		return answer{"type": "write_ok"}
	case len(words) == 5 && words[0] == "cas":
		if state.Values[words[1]] != words[2] {
			return failure(codeUnequal, "")
		}
		state.Values[words[1]] = words[3]
		return answer{"type": "cas_ok"}
	}
	return nil
}
