package racedetector

import (
	"strings"
	"testing"
)

func TestAdviceFitsTheAccessThatNeedsAChange(t *testing.T) {
	locked := Access{Write: true, Locks: []Lock{{Name: "rf.mu"}}}
	reader := []Lock{{Name: "rf.mu", Reading: true}}
	for want, c := range map[string]struct {
		wrong, other Access
		element      bool
	}{
		"Take rf.mu before you read it, or use a copy": {Access{}, locked, false},
		"Take rf.mu before you read it, or copy the":   {Access{}, locked, true},
		"Take rf.mu before you write it":               {Access{Write: true}, locked, false},
		"Copy the entries":                             {Access{In: inCall}, locked, true},
		"send the copy":                                {Access{encodesReply: true}, Access{Write: true}, true},
		"Give each message its own struct":             {Access{In: inCall}, locked, false},
		"Give each call a new reply":                   {Access{In: inCall, Write: true}, Access{}, false},
		"at the end of Make":                           {Access{Entry: EntryMake, Stack: []Place{{Func: "Make"}}}, locked, false},
		"give each goroutine its own copy":             {Access{Write: true}, Access{}, false},
		"Use Lock where you write it":                  {Access{Write: true, Locks: reader}, Access{Locks: reader}, false},
		"only after all sends have ended":              {Access{Write: true, onChannel: true}, Access{onChannel: true}, false},
		"Close the channel in only one place":          {Access{Write: true, onChannel: true}, Access{Write: true, onChannel: true, Locks: locked.Locks}, false},
		"copy it before":                               {locked, Access{In: inCall, Stack: []Place{{File: "src/raft1/raft.go"}}}, true},
		"Different locks":                              {locked, Access{Locks: []Lock{{Name: "kv.mu"}}}, false},
	} {
		// Mark the access that needs a fix with line 1, and list it second. Race.advise must move it to the front.
		c.wrong.At.Line = 1
		r := Race{Accesses: [2]Access{c.other, c.wrong}}
		r.advise(c.element)
		if r.Accesses[0].At.Line != 1 || !strings.Contains(r.Advice.En, want) {
			t.Errorf("want %q, got %+v", want, r)
		}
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
