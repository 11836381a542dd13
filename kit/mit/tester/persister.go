package tester

// In older labs, this file joins the user's package. So it declares no name but Persister, which has the methods of all years.

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"
)

// Persister keeps the state and the snapshot in one file: a checksum, the length of the state, the state, and the snapshot.
// Each save is atomic, and durable when it returns. Without Open, it keeps them in memory.
type Persister struct {
	lock     sync.Mutex
	folder   *os.File
	state    []byte
	snapshot []byte
}

// Open loads what was last saved in a folder.
func (own *Persister) Open(folder string) (err error) {
	if own.folder, err = os.Open(folder); err != nil {
		return err
	}
	file := filepath.Join(folder, "state")
	data, err := os.ReadFile(file)
	if os.IsNotExist(err) {
		return nil
	} else if err != nil {
		return err
	}
	if len(data) < 8 || binary.BigEndian.Uint32(data) != crc32.ChecksumIEEE(data[4:]) {
		return fmt.Errorf("%s is damaged, so this node does not start", file)
	}
	end := 8 + binary.BigEndian.Uint32(data[4:])
	own.state, own.snapshot = data[8:end], data[end:]
	return nil
}

func (own *Persister) Save(state []byte, snapshot []byte) {
	own.lock.Lock()
	defer own.lock.Unlock()
	own.replace(state, snapshot)
}

func (own *Persister) SaveStateAndSnapshot(state []byte, snapshot []byte) {
	own.Save(state, snapshot)
}

func (own *Persister) SaveRaftState(state []byte) {
	own.lock.Lock()
	defer own.lock.Unlock()
	own.replace(state, own.snapshot)
}

func (own *Persister) SaveSnapshot(snapshot []byte) {
	own.lock.Lock()
	defer own.lock.Unlock()
	own.replace(own.state, snapshot)
}

func (own *Persister) ReadRaftState() []byte {
	own.lock.Lock()
	defer own.lock.Unlock()
	return append([]byte{}, own.state...)
}

func (own *Persister) ReadSnapshot() []byte {
	own.lock.Lock()
	defer own.lock.Unlock()
	return append([]byte{}, own.snapshot...)
}

func (own *Persister) RaftStateSize() int {
	own.lock.Lock()
	defer own.lock.Unlock()
	return len(own.state)
}

func (own *Persister) SnapshotSize() int {
	own.lock.Lock()
	defer own.lock.Unlock()
	return len(own.snapshot)
}

// Copy returns a persister in memory.
func (own *Persister) Copy() *Persister {
	own.lock.Lock()
	defer own.lock.Unlock()
	return &Persister{state: own.state, snapshot: own.snapshot}
}

func (own *Persister) Checkpoint() *Persister {
	return own.Copy()
}

func (own *Persister) replace(state []byte, snapshot []byte) {
	data := append(append(make([]byte, 8, 8+len(state)+len(snapshot)), state...), snapshot...)
	binary.BigEndian.PutUint32(data[4:], uint32(len(state)))
	binary.BigEndian.PutUint32(data, crc32.ChecksumIEEE(data[4:]))
	if own.folder != nil {
		if err := own.write(data); err != nil {
			// The course's Save cannot fail, so the caller would go on as if it had saved.
			fmt.Fprintln(os.Stderr, "the state could not be saved:", err)
			os.Exit(1)
		}
	}
	own.state, own.snapshot = data[8:8+len(state)], data[8+len(state):]
}

func (own *Persister) write(data []byte) error {
	file, err := os.Create(filepath.Join(own.folder.Name(), "next"))
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err = file.Write(data); err != nil {
		return err
	}
	if err = file.Sync(); err != nil {
		return err
	}
	if err = os.Rename(file.Name(), filepath.Join(own.folder.Name(), "state")); err != nil {
		return err
	}
	return own.folder.Sync()
}
