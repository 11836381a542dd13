package labrpc

import (
	"net"
	"os"
	"reflect"
	"strings"
	"testing"
)

type Args struct {
	Value  interface{}
	hidden int
}

type Reply struct {
	Value  interface{}
	Hidden int
	Yes    bool
}

type echo struct{}

func (own *echo) Echo(args *Args, reply *Reply) {
	reply.Value, reply.Hidden = args.Value, args.hidden
}

var peer = &echo{}
var end *ClientEnd

func TestMain(tests *testing.M) {
	free, err := net.Listen("tcp4", "127.0.0.1:0")
	exitOn(err)
	peerPort = free.Addr().(*net.TCPAddr).Port
	free.Close()
	end = &ClientEnd{"127.0.0.1", newEndpoint("127.0.0.1")}
	end.endpoint.serve(reflect.ValueOf(peer))
	os.Exit(tests.Run())
}

// A busy machine may miss a short timeout.
func call(args *Args, reply *Reply) {
	for !end.Call("Raft.Echo", args, reply) {
	}
}

func TestValuesBehaveAsWithGob(t *testing.T) {
	reply := Reply{Yes: true}
	call(&Args{Value: 7, hidden: 1}, &reply)
	// An int stays an int, a lower-case field is lost, and a false does not overwrite an old true.
	if reply != (Reply{Value: 7, Hidden: 0, Yes: true}) {
		t.Errorf("the reply is %#v", reply)
	}
}

func TestAMessageMayBeLargerThanADatagram(t *testing.T) {
	var reply Reply
	large := strings.Repeat("x", 10*datagramBytesMax)
	call(&Args{Value: large}, &reply)
	if reply.Value != large {
		t.Error("the value has changed")
	}
}

func TestADuplicateOrACutOffMessageIsNotRun(t *testing.T) {
	answerCount := 0
	whole := encode(requestHeader{"Raft.Echo", 1}, &Args{Value: 1})
	cutOff := encode(requestHeader{"Raft.Echo", 2}, &Args{Value: 1})
	for _, message := range [][]byte{whole, whole, cutOff[:len(cutOff)-2]} {
		end.endpoint.receive(message, func([]byte) { answerCount++ })
	}
	if answerCount != 1 {
		t.Errorf("there were %d answers", answerCount)
	}
}

func TestALostCallReturns(t *testing.T) {
	longTimeout = shortTimeout
	if (&ClientEnd{"127.0.0.2", end.endpoint}).Call("Raft.Echo", &Args{}, &Reply{}) {
		t.Error("a node that does not exist has answered")
	}
}
