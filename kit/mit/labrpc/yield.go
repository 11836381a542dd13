package labrpc

import (
	"math/rand"
	"runtime"
	"time"
)

const (
	yieldShare = 0.2
	sleepShare = 0.02
	sleepMax   = 30 * time.Millisecond
)

// Yield sometimes lets other goroutines go first, as a busy scheduler would. The lab calls it before each Lock of the user's code,
// because most races of a Raft lie between an Unlock and the next Lock.
func Yield() {
	if draw := rand.Float64(); draw < sleepShare {
		time.Sleep(time.Duration(rand.Int63n(int64(sleepMax))))
	} else if draw < yieldShare {
		runtime.Gosched()
	}
}
