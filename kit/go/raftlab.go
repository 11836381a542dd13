// Package raftlab turns a few functions into a client of the Raft lab. See docs/clients.md.
//
//	func read(node *raftlab.Node, key string) (string, error) { return node.Ask("get " + key) }
//
//	func main() { raftlab.Serve(raftlab.Client{Read: read, Write: write}) }
//
// One process serves all clients, so the functions run in many goroutines, each with a Node of its own.
// The package is one file without dependencies, so that a project can also keep a copy.
package raftlab

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// A function may return these errors, or wrap them. After any other error, a write may have happened.
var (
	// ErrNotLeader says that the node has refused the request, and will never carry it out.
	ErrNotLeader = errors.New("not the leader")
	// ErrLeadershipLost says that the request may have reached the log. The next write goes to another node.
	ErrLeadershipLost = errors.New("no longer the leader")
	// ErrAborted says that the store has rolled the transaction back.
	ErrAborted = errors.New("aborted")
)

// A Client needs Read and Write, or Txn. The other fields are optional.
type Client struct {
	// Read returns the value, or "" if the key has none.
	Read func(node *Node, key string) (string, error)
	// Write returns nil when the store has confirmed the write.
	Write func(node *Node, key, value string) error
	// Cas writes the value if the key has the old one, and returns whether it had.
	Cas func(node *Node, key, old, value string) (bool, error)
	// Delete returns nil when the store has confirmed that the key has no value.
	Delete func(node *Node, key string) error
	// ReadLocal returns the value in this node's own copy, however old it is.
	ReadLocal func(node *Node, key string) (string, error)
	// Maintain asks for the store's own maintenance, such as a compaction or a snapshot.
	Maintain func(node *Node) error
	// Txn runs a transaction, and returns one list for each of its reads.
	Txn func(node *Node, steps []Step) ([][]string, error)
	// Status returns "role", and perhaps "term" and more.
	Status func(node *Node) (map[string]interface{}, error)
	// Decode returns the first message between nodes in some bytes. The length 0 asks for more bytes.
	Decode func(data []byte) (message interface{}, length int, err error)

	// Members returns the names that the lab has for the members.
	Members                                 func(node *Node) ([]string, error)
	AddMember, RemoveMember, TransferLeader func(node, other *Node) error
	RejoinsEmpty, RejoinsRunning            bool

	// AfterFirstStart sets the cluster up, once. It returns "", or the Secret of all nodes.
	AfterFirstStart func(node *Node) (string, error)
	AfterEachStart  func(node *Node) error
	IsReadyToServe  func(node *Node) (bool, error)
}

// A Step of a transaction appends its element to the key's list. If the element is "", it reads that list.
type Step struct{ Key, Element string }

// ---- Connections ----

// A Node is the node that a client talks to.
type Node struct {
	Name, Host, Address string
	Port, Index         int
	Secret              string
	// Context ends when the request's time is up.
	Context context.Context

	cluster            cluster
	stream, rpcs, kept link
	wasRefused         bool
	raw                string // the node's last answer to the current request
	answerMayBeCut     bool   // whether that answer was a success of HTTP with neither a text nor a length
}

type cluster struct {
	names     []string
	addresses map[string]string
	secret    string
}

func (all cluster) node(ctx context.Context, name, address string) *Node {
	node := &Node{Name: name, Address: address, Secret: all.secret, Context: ctx, cluster: all}
	host, port, _ := net.SplitHostPort(address)
	node.Host = host
	node.Port, _ = strconv.Atoi(port)
	for index, other := range all.names {
		if other == name {
			node.Index = index
		}
	}
	return node
}

// A link is a connection that is opened again after an error. Another goroutine closes it when a request's time is up.
type link struct {
	open  func() (io.Closer, error)
	lock  sync.Mutex
	value io.Closer
}

func (own *link) get(open func() (io.Closer, error)) (io.Closer, error) {
	own.open = open
	own.lock.Lock()
	defer own.lock.Unlock()
	if own.value == nil {
		value, err := open()
		if err != nil {
			return nil, err
		}
		own.value = value
	}
	return own.value, nil
}

func (own *link) close() {
	own.lock.Lock()
	defer own.lock.Unlock()
	if own.value != nil {
		own.value.Close()
		own.value = nil
	}
}

type bufferedConn struct {
	net.Conn
	reader *bufio.Reader
}

func (own bufferedConn) Read(into []byte) (int, error) { return own.reader.Read(into) }

// All returns all nodes, including those that are not members at the moment.
func (node *Node) All() []*Node {
	var all []*Node
	for _, name := range node.cluster.names {
		all = append(all, node.other(name, node.cluster.addresses[name]))
	}
	return all
}

// other returns a node whose connections end with the current request.
func (node *Node) other(name, address string) *Node {
	other := node.cluster.node(node.Context, name, address)
	go func() {
		<-other.Context.Done()
		other.closeAll()
	}()
	return other
}

// Keep returns an object that lives from request to request, such as a library's connection.
// After an error with an unknown outcome, the kit closes it, and opens a new one.
func (node *Node) Keep(open func() (io.Closer, error)) (io.Closer, error) { return node.kept.get(open) }

// Connect returns the connection to the node. After an error, the next request gets a new one.
func (node *Node) Connect() (net.Conn, error) { return node.buffered() }

// Close closes the connection of Connect, for a store that answers only one request on each.
func (node *Node) Close() { node.stream.close() }

func (node *Node) dial() (net.Conn, error) {
	return new(net.Dialer).DialContext(node.Context, "tcp", node.Address)
}

func (node *Node) buffered() (bufferedConn, error) {
	value, err := node.stream.get(func() (io.Closer, error) {
		connection, err := node.dial()
		return bufferedConn{connection, bufio.NewReader(connection)}, err
	})
	stream, _ := value.(bufferedConn)
	return stream, err
}

// Ask sends a line, and returns the line that answers it.
func (node *Node) Ask(line string) (string, error) {
	stream, err := node.buffered()
	if err != nil {
		return "", err
	}
	if _, err = io.WriteString(stream, line+"\n"); err != nil {
		return "", err
	}
	if node.raw, err = stream.reader.ReadString('\n'); err != nil {
		return "", err
	}
	return strings.TrimRight(node.raw, "\r\n"), nil
}

// Call calls a method of a net/rpc server.
func (node *Node) Call(method string, args, reply interface{}) error {
	return node.CallWith(rpc.Dial, method, args, reply)
}

// CallWith is Call for a server that needs rpc.DialHTTP or jsonrpc.Dial.
func (node *Node) CallWith(dial func(network, address string) (*rpc.Client, error), method string, args, reply interface{}) error {
	server, err := node.rpcs.get(func() (io.Closer, error) { return dial("tcp", node.Address) })
	if err != nil {
		return err
	}
	if err = server.(*rpc.Client).Call(method, args, reply); err == nil {
		raw, _ := json.Marshal(reply)
		node.raw = string(raw)
	}
	return err
}

// HTTP sends one request. Unlike http.Client, it neither follows a redirect nor repeats the request.
func (node *Node) HTTP(method, path, body string) (status int, text string, err error) {
	asked, err := http.NewRequest(method, "http://"+node.Address+path, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	asked.Close, asked.Header = true, headers(body)
	stream, err := node.buffered()
	if err != nil {
		return 0, "", err
	}
	defer node.Close()
	if err = asked.Write(stream); err != nil {
		return 0, "", err
	}
	got, err := http.ReadResponse(stream.reader, asked)
	if err != nil {
		return 0, "", err
	}
	content, err := io.ReadAll(got.Body)
	if err != nil {
		return 0, "", err
	}
	node.raw = fmt.Sprintf("%d %s", got.StatusCode, content)
	node.answerMayBeCut = got.StatusCode == http.StatusOK && len(content) == 0 && got.ContentLength < 0 && got.TransferEncoding == nil
	return got.StatusCode, string(content), nil
}

func headers(body string) http.Header {
	all := http.Header{}
	if strings.IndexAny(body, "{[") == 0 {
		all.Set("Content-Type", "application/json")
	} else if body != "" {
		all.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for _, line := range strings.Split(os.Getenv("RAFT_HTTP_HEADERS"), "\n") {
		if parts := strings.SplitN(line, ":", 2); len(parts) == 2 {
			all.Set(strings.TrimSpace(parts[0]), strings.TrimSpace(parts[1]))
		}
	}
	return all
}

func (node *Node) links() []*link { return []*link{&node.stream, &node.rpcs, &node.kept} }

// reopen comes before the user's function, so a failure proves that the request was not sent.
func (node *Node) reopen() error {
	needsProbe := node.wasRefused
	for _, one := range node.links() {
		if one.open != nil {
			needsProbe = false
			if _, err := one.get(one.open); err != nil {
				if !errors.Is(err, syscall.ECONNREFUSED) {
					one.open = nil // It may depend on an earlier request, such as on its context.
				}
				return err
			}
		}
	}
	if !needsProbe {
		return nil
	}
	probe, err := node.dial()
	if err != nil {
		return err
	}
	return probe.Close()
}

func (node *Node) closeAll() {
	for _, one := range node.links() {
		one.close()
	}
}

// ---- Requests and their outcomes ----

// The error codes of docs/programs.md.
const (
	codeNotSupported    = 10
	codeDidNotHappen    = 11
	codeMayHaveHappened = 13
	codeOtherValue      = 22
	codeAborted         = 30
)

const (
	usualTimeoutMillis = 2000
	rawLengthMax       = 300
)

type request struct {
	Type                 string
	ID                   int64 `json:"msg_id"`
	Client               int64
	Timeout              int64    // in milliseconds
	Name                 string   `json:"node_id"`
	Names                []string `json:"node_ids"`
	Other                string   `json:"node"`
	Address, Secret      string
	Addresses            map[string]string
	Key, Value, From, To interface{}
	Txn                  [][3]interface{}
	Bytes                []byte
}

type answer map[string]interface{}

func failure(code int, text string) answer {
	return answer{"type": "error", "code": code, "text": text}
}

// value returns a number if it can, because the lab writes numbers, and most stores return text.
func value(found string) interface{} {
	if number, err := strconv.ParseInt(strings.TrimRight(found, " \t\r\n"), 10, 64); err == nil {
		return number
	}
	if found == "" {
		return nil
	}
	return found
}

// functions says which requests the client serves.
func (client Client) functions() map[string]bool {
	return map[string]bool{
		"read":              client.Read != nil,
		"write":             client.Write != nil,
		"cas":               client.Cas != nil,
		"delete":            client.Delete != nil,
		"read_local":        client.ReadLocal != nil,
		"maintain":          client.Maintain != nil,
		"txn":               client.Txn != nil,
		"status":            client.Status != nil,
		"decode":            client.Decode != nil,
		"members":           client.Members != nil,
		"add_member":        client.AddMember != nil,
		"remove_member":     client.RemoveMember != nil,
		"transfer_leader":   client.TransferLeader != nil,
		"after_first_start": client.AfterFirstStart != nil,
		"after_each_start":  client.AfterEachStart != nil,
		"is_ready_to_serve": client.IsReadyToServe != nil,
	}
}

func (client Client) offer() answer {
	served := func(names ...string) []string {
		found := []string{}
		for _, name := range names {
			if client.functions()[name] {
				found = append(found, name)
			}
		}
		return found
	}
	return answer{
		"type":            "init_ok",
		"kit":             true, // A timeout never counts as a failure.
		"shared":          true,
		"operations":      served("read", "write", "cas", "delete", "read_local", "txn", "status"),
		"admin":           served("members", "add_member", "remove_member", "transfer_leader", "maintain"),
		"steps":           served("after_first_start", "after_each_start", "is_ready_to_serve"),
		"decodes":         client.Decode != nil,
		"rejoins_empty":   client.RejoinsEmpty,
		"rejoins_running": client.RejoinsRunning,
	}
}

// call runs the user's function, and returns the fields of the answer.
func (client Client) call(node *Node, asked request) (answer, error) {
	change := func(function func(node, other *Node) error) (answer, error) {
		return nil, function(node, node.other(asked.Other, asked.Address))
	}
	read := func(function func(node *Node, key string) (string, error)) (answer, error) {
		found, err := function(node, fmt.Sprint(asked.Key))
		if err == nil && found == "" && node.answerMayBeCut {
			err = errors.New("the answer has neither a text nor a Content-Length, so it may be cut off")
		}
		return answer{"value": value(found)}, err
	}
	switch key := fmt.Sprint(asked.Key); asked.Type {
	case "read":
		return read(client.Read)
	case "read_local":
		return read(client.ReadLocal)
	case "delete":
		return nil, client.Delete(node, key)
	case "maintain":
		return nil, client.Maintain(node)
	case "write":
		return nil, client.Write(node, key, fmt.Sprint(asked.Value))
	case "cas":
		swapped, err := client.Cas(node, key, fmt.Sprint(asked.From), fmt.Sprint(asked.To))
		if !swapped {
			return failure(codeOtherValue, "the key has another value"), err
		}
		return nil, err
	case "txn":
		return client.transact(node, asked.Txn)
	case "status":
		state, err := client.Status(node)
		fields := answer{}
		for name, field := range state {
			fields[name] = field
		}
		delete(fields, "type")
		return fields, err
	case "members":
		members, err := client.Members(node)
		return answer{"members": members}, err
	case "add_member":
		return change(client.AddMember)
	case "remove_member":
		return change(client.RemoveMember)
	case "transfer_leader":
		return change(client.TransferLeader)
	case "after_first_start":
		secret, err := client.AfterFirstStart(node)
		if secret == "" {
			return nil, err
		}
		return answer{"secret": secret}, err
	case "after_each_start":
		return nil, client.AfterEachStart(node)
	default:
		ready, err := client.IsReadyToServe(node)
		return answer{"ready": ready}, err
	}
}

func (client Client) transact(node *Node, txn [][3]interface{}) (answer, error) {
	steps := make([]Step, len(txn))
	var reads []int
	for i, step := range txn {
		steps[i].Key = fmt.Sprint(step[1])
		if step[0] == "r" {
			reads = append(reads, i)
		} else {
			steps[i].Element = fmt.Sprint(step[2])
		}
	}
	lists, err := client.Txn(node, steps)
	if err != nil {
		return nil, err
	}
	if len(lists) != len(reads) {
		panic(fmt.Sprintf("Txn returned %v for %d reads; it must return one list for each read, in their order", lists, len(reads)))
	}
	for i, list := range lists {
		elements := []interface{}{}
		for _, element := range list {
			elements = append(elements, value(element))
		}
		txn[reads[i]][2] = elements
	}
	return answer{"txn": txn}, nil
}

func (client Client) decode(data []byte) (result answer) {
	defer func() {
		// The lab also offers bytes that are not a message.
		if cause := recover(); cause != nil {
			result = failure(codeNotSupported, fmt.Sprint(cause))
		}
	}()
	message, length, err := client.Decode(data)
	if err != nil {
		return failure(codeNotSupported, err.Error())
	}
	return answer{"type": "decode_ok", "message": message, "length": length}
}

// carryOut decides what an error means.
func (client Client) carryOut(node *Node, asked request) answer {
	if err := node.reopen(); err != nil {
		return failure(codeDidNotHappen, err.Error())
	}
	fields, err := client.call(node, asked)
	node.wasRefused = errors.Is(err, syscall.ECONNREFUSED)
	result := answer{"type": asked.Type + "_ok"}
	switch {
	case err == nil:
		for name, field := range fields {
			result[name] = field
		}
	case errors.Is(err, ErrNotLeader):
		node.Close() // The rest of an answer must not be mistaken for the next one.
		result = failure(codeDidNotHappen, err.Error())
	case errors.Is(err, ErrAborted):
		node.Close()
		result = failure(codeAborted, err.Error())
	default:
		node.closeAll()
		result = failure(codeMayHaveHappened, err.Error())
		result["try_another"] = node.wasRefused || errors.Is(err, ErrLeadershipLost)
	}
	if node.raw != "" {
		result["raw"] = fmt.Sprintf("%.*s", rawLengthMax, node.raw)
	}
	return result
}

// A session is one client of the lab. It has one request at a time.
type session struct {
	lock sync.Mutex
	node *Node
}

// answer returns at the latest when the request's time is up.
func (own *session) answer(client Client, asked request) answer {
	own.lock.Lock()
	defer own.lock.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(asked.Timeout)*time.Millisecond)
	defer cancel()
	node := own.node
	node.begin(ctx, asked)
	done := make(chan answer, 1)
	go func() { done <- client.carryOut(node, asked) }()
	select {
	case result := <-done:
		return result
	case <-ctx.Done():
		// The function may go on, so it keeps its node, and never meets the next request.
		own.node = node.cluster.node(ctx, node.Name, node.Address)
		go func() {
			node.closeAll()
			<-done
			node.closeAll()
		}()
		return failure(codeMayHaveHappened, "no answer in time")
	}
}

func (node *Node) begin(ctx context.Context, asked request) {
	if asked.Addresses != nil {
		node.cluster.addresses = asked.Addresses
	}
	if asked.Secret != "" {
		node.cluster.secret = asked.Secret
	}
	node.Context, node.Secret = ctx, node.cluster.secret
	node.raw, node.answerMayBeCut = "", false
}

func (own *session) close() {
	own.lock.Lock()
	defer own.lock.Unlock()
	own.node.closeAll()
}

// ---- The lab's lines ----

type message struct {
	Src, Dest string
	Body      request
}

var (
	answers = *os.Stdout
	writing sync.Mutex
)

// What the client prints goes to its log, even through a logger that has os.Stdout already.
func init() { *os.Stdout = *os.Stderr }

func (line message) reply(result answer) {
	result["in_reply_to"], result["client"] = line.Body.ID, line.Body.Client
	text, err := json.Marshal(map[string]interface{}{"src": line.Dest, "dest": line.Src, "body": result})
	if err != nil {
		panic(fmt.Sprintf("the function for '%s' must return what JSON can hold: %v", line.Body.Type, err))
	}
	writing.Lock()
	defer writing.Unlock()
	_, _ = answers.Write(append(text, '\n'))
}

// Serve answers the lab's requests until the lab ends.
func Serve(client Client) {
	serves := client.functions()
	if !serves["txn"] && !(serves["read"] && serves["write"]) {
		panic("the client needs Read and Write, or Txn; name them in the call of Serve")
	}
	sessions := map[int64]*session{}
	input := json.NewDecoder(os.Stdin)
	input.UseNumber()
	for {
		line := message{Body: request{Timeout: usualTimeoutMillis}}
		if input.Decode(&line) != nil {
			return
		}
		asked := line.Body
		switch one := sessions[asked.Client]; {
		case asked.Type == "init":
			all := cluster{asked.Names, asked.Addresses, asked.Secret}
			sessions[asked.Client] = &session{node: all.node(context.Background(), asked.Name, asked.Address)}
			line.reply(client.offer())
		case asked.Type == "close" && one != nil:
			delete(sessions, asked.Client)
			go one.close()
		case !serves[asked.Type] || one == nil:
			line.reply(failure(codeNotSupported, "the client has no function for '"+asked.Type+"'"))
		case asked.Type == "decode":
			line.reply(client.decode(asked.Bytes))
		default:
			go func() { line.reply(one.answer(client, asked)) }()
		}
	}
}
