// Package labrpc takes the place of the package with that name in MIT's labs, and turns one Raft peer into a process (docs/mit.md).
package labrpc

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// As in the course, some lost calls fail soon, and other calls return very late.
var shortTimeout, longTimeout = 200 * time.Millisecond, 4 * time.Second

const (
	shortCallShare = 0.25

	replySuffix = ".reply"

	// A node recognises a duplicate among at least this many calls.
	rememberedCalls = 1 << 15
)

// A message is a header and a value in gob. The headers are those of net/rpc, so the lab reads them without help.
type requestHeader struct {
	ServiceMethod string
	Seq           uint64
}

type replyHeader struct {
	ServiceMethod string
	Seq           uint64
	Error         string
}

// ClientEnd calls one peer.
type ClientEnd struct {
	host     string
	endpoint *endpoint
}

// Call returns whether a reply came. The peer runs a call at most once. As with any gob value, a zero field of the reply leaves the
// caller's field as it is.
func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	own := end.endpoint
	seq := atomic.AddUint64(&own.lastSeq, 1)
	request := encode(requestHeader{method, seq}, args)
	replies := make(chan *gob.Decoder, 1)
	own.waiting.Store(seq, replies)
	defer own.waiting.Delete(seq)
	timeout := time.NewTimer(nextTimeout())
	defer timeout.Stop()
	own.network.send(end.host, request)
	select {
	case value := <-replies:
		err := value.Decode(reply)
		if err != nil && !isCutOff(err) {
			panic(fmt.Sprintf("the reply of %s does not fit into a %T: %v", method, reply, err))
		}
		return err == nil
	case <-timeout.C:
		return false
	}
}

// A kill can end a large message early.
func isCutOff(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

func nextTimeout() time.Duration {
	if rand.Float64() < shortCallShare {
		return shortTimeout
	}
	return longTimeout
}

func encode(header interface{}, value interface{}) []byte {
	var message bytes.Buffer
	encoder := gob.NewEncoder(&message)
	for _, part := range []interface{}{header, value} {
		if err := encoder.Encode(part); err != nil {
			panic(fmt.Sprintf("a %T cannot be sent: %v", part, err))
		}
	}
	return message.Bytes()
}

// An endpoint is this node's side of all calls.
type endpoint struct {
	lastSeq uint64 // It begins at random, so that no two processes use the same numbers.
	network *network
	waiting sync.Map // from the number of a call to the channel for its reply

	ready    chan struct{} // closed when the receiver is set
	receiver reflect.Value

	lock             sync.Mutex
	seen, seenBefore map[uint64]bool
}

func newEndpoint(host string) *endpoint {
	own := &endpoint{lastSeq: uint64(randomNumber() / 2), network: listen(host), ready: make(chan struct{}), seen: map[uint64]bool{}}
	own.network.deliverTo(own.receive)
	return own
}

// serve lets peers call the methods of the receiver.
func (own *endpoint) serve(receiver reflect.Value) {
	own.receiver = receiver
	close(own.ready)
}

func (own *endpoint) receive(message []byte, answer func([]byte)) {
	value := gob.NewDecoder(bytes.NewReader(message))
	var header replyHeader
	if value.Decode(&header) != nil {
		return
	}
	if strings.HasSuffix(header.ServiceMethod, replySuffix) {
		if replies, waits := own.waiting.LoadAndDelete(header.Seq); waits {
			replies.(chan *gob.Decoder) <- value
		}
	} else if own.isNew(header.Seq) {
		if reply := own.handle(header.ServiceMethod, value); reply != nil {
			answer(encode(replyHeader{header.ServiceMethod + replySuffix, header.Seq, ""}, reply))
		}
	}
}

// The lab's network repeats datagrams, but that of the course does not.
func (own *endpoint) isNew(seq uint64) bool {
	own.lock.Lock()
	defer own.lock.Unlock()
	if own.seen[seq] || own.seenBefore[seq] {
		return false
	}
	if len(own.seen) == rememberedCalls {
		own.seenBefore, own.seen = own.seen, map[uint64]bool{}
	}
	own.seen[seq] = true
	return true
}

// handle returns the reply, or nil if the request is not whole.
func (own *endpoint) handle(name string, value *gob.Decoder) interface{} {
	<-own.ready
	method := own.receiver.MethodByName(name[strings.LastIndex(name, ".")+1:])
	if !method.IsValid() || method.Type().NumIn() != 2 || method.Type().In(1).Kind() != reflect.Ptr {
		panic(fmt.Sprintf("a peer called %s, but there is no such method with arguments and a pointer to a reply", name))
	}
	args := reflect.New(method.Type().In(0))
	if err := value.DecodeValue(args); isCutOff(err) {
		return nil
	} else if err != nil {
		panic(fmt.Sprintf("the arguments of %s do not fit into a %v: %v", name, method.Type().In(0), err))
	}
	reply := reflect.New(method.Type().In(1).Elem())
	method.Call([]reflect.Value{args.Elem(), reply})
	return reply.Interface()
}
