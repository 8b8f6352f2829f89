package racedetector

import (
	"testing"

	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestAdviceFitsTheAccessThatNeedsAChange(t *testing.T) {
	locked := Access{Write: true, Locks: []Lock{{Name: "rf.mu"}}}
	reader := []Lock{{Name: "rf.mu", Reading: true}}
	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name         string
		wrong, other Access
		element      bool
	}{
		{"a read without the lock", Access{}, locked, false},
		{"a read of an element without the lock", Access{}, locked, true},
		{"a write without the lock", Access{Write: true}, locked, false},
		{"an RPC shares the entries", Access{In: inCall}, locked, true},
		{"a reply shares the entries", Access{encodesReply: true}, Access{Write: true}, true},
		{"an RPC shares its struct", Access{In: inCall}, locked, false},
		{"calls share a reply", Access{In: inCall, Write: true}, Access{}, false},
		{"Make runs too long", Access{Entry: EntryMake, Stack: []Place{{Func: "Make"}}}, locked, false},
		{"nobody locks", Access{Write: true}, Access{}, false},
		{"a write under RLock", Access{Write: true, Locks: reader}, Access{Locks: reader}, false},
		{"a close during a send", Access{Write: true, onChannel: true}, Access{onChannel: true}, false},
		{"two closes", Access{Write: true, onChannel: true}, Access{Write: true, onChannel: true, Locks: locked.Locks}, false},
		{"a service changes what Raft sends", locked, Access{In: inCall, Stack: []Place{{File: "src/raft1/raft.go"}}}, true},
		{"different locks", locked, Access{Locks: []Lock{{Name: "kv.mu"}}}, false},
	} {
		// Mark the access that needs a fix with line 1, and list it second. Race.advise must move it to the front.
		c.wrong.At.Line = 1
		r := Race{Accesses: [2]Access{c.other, c.wrong}}
		r.advise(c.element)
		if r.Accesses[0].At.Line != 1 {
			t.Errorf("%s: the wrong access is not the first one in %+v", c.name, r)
		}
		g.Add(c.name, r.Advice.En+"\n"+r.Advice.Zh)
	}
}

func TestEachVariableGetsOneEntry(t *testing.T) {
	// race returns a race between an unlocked access at the given line and a locked access. `near` means that the line
	// is only approximate.
	race := func(variable string, declared *Place, line int, near bool) Race {
		return Race{Variable: variable, Declared: declared, Accesses: [2]Access{
			{At: Place{Line: line}, Near: near}, {At: Place{Line: 100 + line}, Locks: []Lock{{Name: "mu"}}},
		}}
	}

	got := ByVariable([]Race{
		race("rf.log", nil, 1, true), race("rf.log", nil, 2, false), race("rf.log", nil, 3, false), race("rf.log", nil, 3, false),
		race("reply", &Place{Line: 4}, 5, false), race("reply", &Place{Line: 4}, 5, false), race("reply", &Place{Line: 6}, 7, false),
	})
	if len(got) != 3 {
		t.Fatalf("got %d entries, want 3: %+v", len(got), got)
	}
	if line := got[0].Accesses[0].At.Line; line != 2 {
		t.Errorf("got[0].Accesses[0].At.Line = %d, want 2", line)
	}
	if len(got[0].Others) != 1 {
		t.Fatalf("got[0].Others = %+v, want 1 place", got[0].Others)
	}
	if line := got[0].Others[0].Line; line != 3 {
		t.Errorf("got[0].Others[0].Line = %d, want 3", line)
	}
}
