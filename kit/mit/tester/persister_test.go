package tester

import (
	"os"
	"path/filepath"
	"testing"
)

func open(t *testing.T, folder string) *Persister {
	persister := MakePersister()
	if err := persister.Open(folder); err != nil {
		t.Fatal(err)
	}
	return persister
}

func TestAnUnfinishedSaveLeavesTheOneBefore(t *testing.T) {
	folder := t.TempDir()
	first := open(t, folder)
	first.Save([]byte("old"), []byte("snapshot"))
	first.SaveRaftState([]byte("state"))
	if err := os.WriteFile(filepath.Join(folder, "next"), []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	second := open(t, folder)
	if got := string(second.ReadRaftState()) + " " + string(second.ReadSnapshot()); got != "state snapshot" {
		t.Errorf("it has %q", got)
	}
}

func TestADamagedFileIsRefused(t *testing.T) {
	folder := t.TempDir()
	open(t, folder).Save([]byte("state"), nil)
	if err := os.Truncate(filepath.Join(folder, "state"), 10); err != nil {
		t.Fatal(err)
	}
	if MakePersister().Open(folder) == nil {
		t.Error("it has opened")
	}
}
