package labrpc

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"time"
)

// Snapshots would hide the repair of logs, so the end of each cycle of entries has none.
const (
	snapshotEvery = 10
	cycleLength   = 150
	snapshotsEnd  = 90
)

// The user's code may point os.Stdout elsewhere.
var output = os.Stdout

// A report tells the lab of one delivery. The lab's DeliveryRules judge it, and compare the nodes.
type report struct {
	Millis  int64  `json:"millis"`
	After   int    `json:"after"` // the last index that was applied before
	Index   int    `json:"index"`
	Command string `json:"command,omitempty"`
	Holds   *int   `json:"holds,omitempty"` // for a snapshot, the last index in its content
}

type snapshotter interface {
	Snapshot(index int, snapshot []byte)
}

// In the labs of 2021 and 2022, the service asks before it installs a snapshot.
type installer interface {
	CondInstallSnapshot(term int, index int, snapshot []byte) bool
}

// An applier reads applyCh. It reports each delivery, and applies the commands in their order, so that a wrong order causes no second
// finding.
type applier struct {
	peer             raft
	me               int
	asksForSnapshots bool
	installer        installer // nil unless the project's tests ask too
	state            *store
	clients          *server

	installed int            // the index of the last snapshot from the disk or from the peer
	early     map[int]string // commands that came before their turn
}

// A delivery is an ApplyMsg of any year.
type delivery struct{ reflect.Value }

func (one delivery) is(flag string) bool {
	return one.FieldByName(flag).IsValid() && one.FieldByName(flag).Bool()
}

func (one delivery) number(name string) int {
	if !one.FieldByName(name).IsValid() {
		return 0
	}
	return int(one.FieldByName(name).Convert(reflect.TypeOf(0)).Int())
}

func (own *applier) run(deliveries reflect.Value) {
	own.installed, own.early = own.state.Applied, map[int]string{}
	for {
		Yield()
		message, isOpen := deliveries.Recv()
		if !isOpen {
			return
		}
		one := delivery{reflect.Indirect(message)}
		switch {
		case one.is("SnapshotValid"):
			own.install(one.number("SnapshotTerm"), one.number("SnapshotIndex"), one.FieldByName("Snapshot").Bytes())
		case one.is("CommandValid"):
			own.apply(one.number("CommandIndex"), one.FieldByName("Command").Interface())
		case !one.FieldByName("CommandValid").IsValid():
			own.apply(one.number("Index"), one.FieldByName("Command").Interface())
		case one.number("CommandIndex") == own.state.Applied+1 && one.FieldByName("Command").IsNil():
			own.apply(own.state.Applied+1, nil) // This announces a no-op.
		}
	}
}

func (own *applier) install(term int, index int, snapshot []byte) {
	if own.installer != nil && !own.installer.CondInstallSnapshot(term, index, snapshot) {
		return
	}
	state := newStore(snapshot)
	own.report(report{Index: index, Holds: &state.Applied})
	if state.Applied == index && index > own.state.Applied {
		own.state, own.installed = state, index
		own.clients.advance(index, "", nil)
		own.catchUp()
	}
}

func (own *applier) apply(index int, value interface{}) {
	// With CondInstallSnapshot, the peer may still be delivering older commands.
	mayLag := own.installer != nil
	if (index == 0 && value == nil) || (mayLag && index <= own.installed) {
		return
	}
	command, _ := value.(string)
	own.report(report{Index: index, Command: command})
	if index > own.state.Applied {
		own.early[index] = command
		own.catchUp()
	}
}

func (own *applier) catchUp() {
	for command, came := own.early[own.state.Applied+1]; came; command, came = own.early[own.state.Applied+1] {
		own.execute(own.state.Applied+1, command)
	}
}

func (own *applier) execute(index int, command string) {
	delete(own.early, index)
	own.clients.advance(index, command, own.state.apply(command))
	// Each node has its snapshots at other indexes.
	isDue := (index+3*own.me+1)%snapshotEvery == 0 && index%cycleLength < snapshotsEnd
	if peer, can := own.peer.(snapshotter); can && own.asksForSnapshots && isDue {
		peer.Snapshot(index, own.state.snapshot())
	}
}

func (own *applier) report(one report) {
	one.Millis, one.After = time.Now().UnixNano()/int64(time.Millisecond), own.state.Applied
	line, err := json.Marshal(one)
	exitOn(err)
	fmt.Fprintf(output, "raftlab-delivery %s\n", line)
}
