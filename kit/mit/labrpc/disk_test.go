package labrpc

import (
	"os"
	"path/filepath"
	"testing"
)

type fields struct {
	mu              DiskLock
	state, snapshot []byte
}

func open(folder string) (*fields, error) {
	opened := &fields{}
	return opened, opened.mu.Open(folder, &opened.state, &opened.snapshot)
}

func (own *fields) change(how func()) {
	own.mu.Lock()
	defer own.mu.Unlock()
	how()
}

func TestEachChangeIsSavedAndAnUnfinishedOneIsNot(t *testing.T) {
	folder := t.TempDir()
	first, _ := open(folder)
	first.change(func() { first.state, first.snapshot = []byte("slate"), []byte("snapshot") })
	first.change(func() { first.state[1] = 't' })
	if err := os.WriteFile(filepath.Join(folder, "next"), []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	second, err := open(folder)
	if got := string(second.state) + " " + string(second.snapshot); err != nil || got != "state snapshot" {
		t.Errorf("it has %q, and the error %v", got, err)
	}
}

func TestADamagedFileIsRefused(t *testing.T) {
	folder := t.TempDir()
	first, _ := open(folder)
	first.change(func() { first.state = []byte("state") })
	if err := os.Truncate(filepath.Join(folder, "state"), 10); err != nil {
		t.Fatal(err)
	}
	if _, err := open(folder); err == nil {
		t.Error("it has opened")
	}
}
