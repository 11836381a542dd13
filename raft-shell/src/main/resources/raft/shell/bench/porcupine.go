// Checks histories with Porcupine and prints, for each one, the verdict and how many milliseconds the check took.
// PorcupineBench runs it as: go run . FOLDER TIMEOUT. Every .jsonl file in the folder is a history in JSON lines.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

type event struct {
	Model   string
	Process int64
	Type    string
	F       string
	Key     json.RawMessage
	Value   json.RawMessage
	Error   string
}

// A request. arg is its argument as text; parts has the elements if the argument is a list.
type call struct {
	f       string
	process int64
	key     string
	arg     string
	parts   []string
}

type answer struct {
	outcome string // ok, refused or unknown
	value   string
	parts   []string
}

type step = func(state interface{}, in call, out answer) (bool, interface{})

func text(raw json.RawMessage) string {
	if len(raw) == 0 {
		return "null"
	}
	return string(raw)
}

func elements(raw json.RawMessage) []string {
	var list []json.RawMessage
	if len(raw) == 0 || raw[0] != '[' || json.Unmarshal(raw, &list) != nil {
		return nil
	}
	texts := make([]string, len(list))
	for i, one := range list {
		texts[i] = strings.ReplaceAll(string(one), " ", "")
	}
	return texts
}

func unquoted(value string) string {
	if value == "null" {
		return ""
	}
	return strings.Trim(value, "\"")
}

func joined(elements []string) string {
	if len(elements) == 0 {
		return ""
	}
	return strings.Join(elements, ",") + ","
}

func number(value string) int64 {
	var n int64
	fmt.Sscan(value, &n)
	return n
}

// Adds an element to a sorted, comma-separated list, or removes the element.
func changed(state string, element string, adds bool) string {
	list := strings.Split(strings.TrimSuffix(state, ","), ",")
	if state == "" {
		list = nil
	}
	at := sort.SearchStrings(list, element)
	if adds {
		list = append(list, "")
		copy(list[at+1:], list[at:])
		list[at] = element
	} else {
		list = append(list[:at], list[at+1:]...)
	}
	return joined(list)
}

func holds(state string, element string) bool {
	return strings.HasPrefix(state, element+",") || strings.Contains(state, ","+element+",")
}

func compareAndSet(state string, expected string, written string, outcome string) (bool, interface{}) {
	if state == expected {
		return outcome != "refused", written
	}
	return outcome != "ok", state
}

func register(state interface{}, in call, out answer) (bool, interface{}) {
	switch in.f {
	case "read":
		return out.value == state.(string), state
	case "write":
		return true, in.arg
	}
	return compareAndSet(state.(string), in.parts[0], in.parts[1], out.outcome)
}

func keyValue(state interface{}, in call, out answer) (bool, interface{}) {
	switch in.f {
	case "get":
		return out.value == state.(string), state
	case "put":
		return true, in.arg
	}
	return true, state.(string) + in.arg
}

func listAppend(state interface{}, in call, out answer) (bool, interface{}) {
	if in.f == "read" {
		return out.value == state.(string), state
	}
	return true, state.(string) + in.arg + ","
}

func set(state interface{}, in call, out answer) (bool, interface{}) {
	if in.f == "read" {
		return out.value == state.(string), state
	}
	if holds(state.(string), in.arg) == (in.f == "add") {
		return true, state
	}
	return true, changed(state.(string), in.arg, in.f == "add")
}

func counter(state interface{}, in call, out answer) (bool, interface{}) {
	total := state.(int64)
	switch in.f {
	case "read":
		return number(out.value) == total, state
	case "add":
		return true, total + number(in.arg)
	}
	total += number(in.arg)
	return len(out.parts) < 2 || number(out.parts[1]) == total, total
}

func queue(state interface{}, in call, out answer) (bool, interface{}) {
	waiting := state.(string)
	if in.f == "enqueue" {
		return true, waiting + in.arg + ","
	}
	if waiting == "" {
		return out.value == "null", state
	}
	first := strings.Index(waiting, ",")
	return out.outcome == "unknown" || waiting[:first] == out.value, waiting[first+1:]
}

func unordered(state interface{}, input interface{}, output interface{}) []interface{} {
	waiting, in, out := state.(string), input.(call), output.(answer)
	if in.f == "enqueue" {
		return []interface{}{changed(waiting, in.arg, true)}
	}
	if waiting == "" {
		if out.value == "null" {
			return []interface{}{waiting}
		}
		return nil
	}
	if out.outcome == "ok" {
		if holds(waiting, out.value) {
			return []interface{}{changed(waiting, out.value, false)}
		}
		return nil
	}
	var after []interface{}
	for _, element := range strings.Split(strings.TrimSuffix(waiting, ","), ",") {
		after = append(after, changed(waiting, element, false))
	}
	return after
}

type lock struct{ holder, token int64 }

func locking(state interface{}, in call, out answer) (bool, interface{}) {
	now := state.(lock)
	fits := now.holder < 0
	if in.f == "release" {
		fits = now.holder == in.process
	}
	if !fits {
		return out.outcome == "unknown", state
	}
	if in.f == "release" {
		return true, lock{-1, now.token}
	}
	if out.outcome == "unknown" {
		return true, lock{in.process, now.token}
	}
	token := number(out.value)
	return token > now.token, lock{in.process, token}
}

type versioned struct {
	version int64
	value   string
}

func versionedRegister(state interface{}, in call, out answer) (bool, interface{}) {
	now := state.(versioned)
	switch in.f {
	case "read":
		return number(out.parts[0]) == now.version && out.parts[1] == now.value, state
	case "write":
		after := versioned{now.version + 1, in.parts[1]}
		return out.outcome == "unknown" || number(out.parts[0]) == after.version, after
	}
	pair := elements(json.RawMessage(in.parts[1]))
	if now.value == pair[0] && (in.parts[0] == "null" || number(in.parts[0]) == now.version) {
		return out.outcome != "refused", versioned{now.version + 1, pair[1]}
	}
	return out.outcome != "ok", state
}

func model(name string) porcupine.Model {
	byKey := func(history []porcupine.Operation) [][]porcupine.Operation {
		parts := map[string][]porcupine.Operation{}
		for _, one := range history {
			key := one.Input.(call).key
			parts[key] = append(parts[key], one)
		}
		var all [][]porcupine.Operation
		for _, part := range parts {
			all = append(all, part)
		}
		return all
	}
	of := func(first interface{}, next step) porcupine.Model {
		return porcupine.Model{
			Partition: byKey,
			Init:      func() interface{} { return first },
			Step: func(state, in, out interface{}) (bool, interface{}) {
				return next(state, in.(call), out.(answer))
			},
			Equal: func(a, b interface{}) bool { return a == b },
		}
	}
	switch name {
	case "register", "cas-register":
		return of("null", register)
	case "key-value":
		return of("", keyValue)
	case "list-append":
		return of("", listAppend)
	case "set":
		return of("", set)
	case "counter":
		return of(int64(0), counter)
	case "queue":
		return of("", queue)
	case "lock":
		return of(lock{-1, 0}, locking)
	case "versioned-register":
		return of(versioned{0, "null"}, versionedRegister)
	case "unordered-queue":
		several := porcupine.NondeterministicModel{
			Partition: byKey,
			Init:      func() []interface{} { return []interface{}{""} },
			Step:      unordered,
			Equal:     func(a, b interface{}) bool { return a == b },
		}
		return several.ToModel()
	}
	panic("no model " + name)
}

func read(path string) (string, []porcupine.Operation) {
	file, err := os.Open(path)
	if err != nil {
		panic(err)
	}
	defer file.Close()
	lines := bufio.NewReader(file)
	name := ""
	var history []porcupine.Operation
	open := map[int64]int{}
	for i := int64(0); ; i++ {
		line, err := lines.ReadBytes('\n')
		if len(line) == 0 && err != nil {
			break
		}
		var e event
		if err := json.Unmarshal(line, &e); err != nil {
			panic(err)
		}
		if e.Model != "" {
			name = e.Model
			continue
		}
		value, parts := text(e.Value), elements(e.Value)
		if parts != nil && name == "set" {
			sort.Strings(parts)
		}
		if parts != nil && name != "cas-register" && name != "counter" {
			value = joined(parts)
		}
		if name == "key-value" {
			value = unquoted(value)
		}
		if value == "null" && (name == "list-append" || name == "set") {
			value = ""
		}
		if e.Type == "invoke" {
			open[e.Process] = len(history)
			in := call{e.F, e.Process, string(e.Key), value, parts}
			history = append(history, porcupine.Operation{
				ClientId: int(e.Process), Input: in, Call: i,
				Output: answer{outcome: "unknown"}, Return: math.MaxInt64})
		} else if e.Type != "info" {
			one := &history[open[e.Process]]
			one.Output = answer{"ok", value, parts}
			one.Return = i
			if e.Type == "fail" {
				one.Output = answer{outcome: "refused"}
				if one.Input.(call).f != "cas" {
					one.Output = nil // it had no effect
				}
			}
		}
	}
	var kept []porcupine.Operation
	for _, one := range history {
		out, ok := one.Output.(answer)
		f := one.Input.(call).f
		if ok && (out.outcome != "unknown" || (f != "read" && f != "get")) {
			kept = append(kept, one)
		}
	}
	return name, kept
}

func main() {
	timeout, err := time.ParseDuration(os.Args[2])
	if err != nil {
		panic(err)
	}
	files, _ := filepath.Glob(filepath.Join(os.Args[1], "*.jsonl"))
	for _, file := range files {
		name, history := read(file)
		start := time.Now()
		verdict := porcupine.CheckOperationsTimeout(model(name), history, timeout)
		millis := float64(time.Since(start).Microseconds()) / 1000
		fmt.Printf("%s %s %.3f\n", filepath.Base(file), verdict, millis)
	}
}
