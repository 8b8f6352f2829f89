package batch

import (
	"os"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// A trace and a cost describe one grading. They are replaced together with its record, and never added to another.
func TestDetailsFollowTheirRecord(t *testing.T) {
	good, bad := newMachineCase(t), newMachineCase(t)
	bad.o.Class = good.o.Class
	good.run(KeepResults, good.passes, verdict.Graded, "")
	bad.run(KeepResults, reachesLimit, verdict.SlowBuild, "ada")
	m, err := bad.o.Store.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	key := m.Entries[0].Key
	writeFile(t, good.o.Store.path("costs", key, ".json"), []byte("good"))
	for _, kind := range detailFolders {
		writeFile(t, bad.o.Store.path(kind, key, ".json"), []byte("bad"))
	}
	check := func(s *Store, wantCost string) {
		t.Helper()
		cost, _ := os.ReadFile(s.path("costs", key, ".json"))
		if trace, _ := os.ReadFile(s.path("traces", key, ".json")); string(cost) != wantCost || trace != nil {
			t.Errorf("the cost is %q, and the trace %q", cost, trace)
		}
	}

	a, b := good.o.Store.Dir(), bad.o.Store.Dir()
	for _, dirs := range [][]string{{a, b}, {b, a}} {
		store := mockOptions(t, t.TempDir()).Store
		if _, err := Merge(store, dirs); err != nil {
			t.Fatal(err)
		}
		check(store, "good")
	}

	bad.run(AcceptRegrade, good.passes, verdict.Graded, "")
	check(bad.o.Store, "")
}
