package labrpc

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"
)

const headerBytes = 8

// A DiskLock takes the place of the mutex in the course's Persister, whose methods differ between years and between users. Unlock
// writes what a method has changed, so each save is atomic, and durable when it returns.
//
// The file has a checksum, the length of the state, the state, and the snapshot. Without Open, this is a plain lock.
type DiskLock struct {
	sync.RWMutex
	folder                    *os.File
	state, snapshot           *[]byte
	savedState, savedSnapshot []byte
}

// Open loads the persister's two fields from a folder.
func (own *DiskLock) Open(folder string, state *[]byte, snapshot *[]byte) (err error) {
	if own.folder, err = os.Open(folder); err != nil {
		return err
	}
	own.state, own.snapshot = state, snapshot
	file := filepath.Join(folder, "state")
	data, err := os.ReadFile(file)
	if os.IsNotExist(err) {
		return nil
	} else if err != nil {
		return err
	}
	if len(data) < headerBytes || binary.BigEndian.Uint32(data) != crc32.ChecksumIEEE(data[4:]) {
		return fmt.Errorf("%s is damaged, so this node does not start", file)
	}
	own.remember(data)
	*state, *snapshot = append([]byte(nil), own.savedState...), append([]byte(nil), own.savedSnapshot...)
	return nil
}

func (own *DiskLock) remember(data []byte) {
	end := headerBytes + binary.BigEndian.Uint32(data[4:])
	own.savedState, own.savedSnapshot = data[headerBytes:end], data[end:]
}

// Unlock ends the process if the disk fails, because the caller would go on as if it had saved.
func (own *DiskLock) Unlock() {
	defer own.RWMutex.Unlock()
	if own.folder == nil || (bytes.Equal(*own.state, own.savedState) && bytes.Equal(*own.snapshot, own.savedSnapshot)) {
		return
	}
	data := bytes.Join([][]byte{make([]byte, headerBytes), *own.state, *own.snapshot}, nil)
	binary.BigEndian.PutUint32(data[4:], uint32(len(*own.state)))
	binary.BigEndian.PutUint32(data, crc32.ChecksumIEEE(data[4:]))
	exitOn(own.write(data))
	own.remember(data)
}

func (own *DiskLock) write(data []byte) error {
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
