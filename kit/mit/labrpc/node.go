package labrpc

import (
	secure "crypto/rand"
	"encoding/binary"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"strings"
)

// The types of the user's package differ between the years of the course, so this package knows only their methods.
type raft interface {
	Start(command interface{}) (index int, term int, isLeader bool)
}

type persister interface {
	RaftlabOpen(folder string) error // The lab adds this method, which opens the DiskLock.
	ReadSnapshot() []byte
}

// Serve runs one node for ever. It takes the function Make of the user's package.
func Serve(makeRaft interface{}) {
	// The user's package may have flags of its own.
	flags := flag.NewFlagSet("node", flag.ExitOnError)
	me := flags.Int("index", 0, "the index of this node among the hosts")
	hosts := flags.String("hosts", "127.0.0.1", "the names or addresses of all nodes, with commas")
	port := flags.Int("port", 8000, "the port for clients")
	folder := flags.String("data", ".", "the folder for the persistent state")
	snapshots := flags.Bool("snapshots", true, "whether to ask for snapshots")
	asksToInstall := flags.Bool("ask-to-install", false, "whether to call CondInstallSnapshot")
	_ = flags.Parse(os.Args[1:])

	// Before Go 1.20, all nodes would draw the same election timeouts.
	rand.Seed(randomNumber())

	// Many nodes share the machine, and idle threads would spin. Yield brings the races back.
	runtime.GOMAXPROCS(1)

	maker := reflect.ValueOf(makeRaft)
	if maker.Type().NumIn() != 4 {
		exitOn(fmt.Errorf("Make has %d parameters; give it the four of the course", maker.Type().NumIn()))
	}
	disk := reflect.New(maker.Type().In(2).Elem())
	exitOn(disk.Interface().(persister).RaftlabOpen(*folder))
	// Make may already save something else.
	state := newStore(disk.Interface().(persister).ReadSnapshot())

	addresses := resolve(strings.Split(*hosts, ","))
	own := newEndpoint(addresses[*me])
	var peers []*ClientEnd
	for _, host := range addresses {
		peers = append(peers, &ClientEnd{host, own})
	}
	deliveries := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, maker.Type().In(3).Elem()), 0)
	peer := maker.Call([]reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(*me), disk, deliveries})[0].Interface().(raft)
	own.serve(reflect.ValueOf(peer))

	clients := newServer(peer)
	service := &applier{peer: peer, me: *me, asksForSnapshots: *snapshots, state: state, clients: clients}
	if *asksToInstall {
		service.installer, _ = peer.(installer)
	}
	go service.run(deliveries)
	clients.listen(*port)
}

// randomNumber does not depend on a seed that the user's code has set.
func randomNumber() int64 {
	var number uint64
	exitOn(binary.Read(secure.Reader, binary.BigEndian, &number))
	return int64(number / 2)
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
