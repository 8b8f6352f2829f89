package debug

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/host"
)

func sampleState() [][]host.Field {
	return [][]host.Field{
		{{Name: "role", Value: "2"}, {Name: "log", Value: `[{0 nil} {1 "a ] b"}]`}, {Name: "nextIndex", Value: "[1 12 3]"}},
		nil, // server 1 is stopped
	}
}

func TestConditions(t *testing.T) {
	for text, want := range map[string]bool{
		"S0.role == 2":             true,
		"S0.role = 2":              true,
		"s0.ROLE != 2":             false,
		"S0.nextIndex[1] > 3":      true, // 12 > 3 holds for numbers, but not for strings
		"S0.nextIndex[1] <= 3":     false,
		"S0.nextIndex[9] == 3":     false,
		"S1.role == 2":             false,
		"S0.role changed":          false,
		`S0.log[1] == {1 "a ] b"}`: true,
	} {
		c, problem := parseCondition(text, sampleState())
		if problem != nil {
			t.Errorf("%s: %s", text, problem.En)
			continue
		}
		value := c.valueIn(sampleState())
		if got := c.holds(value, value); got != want {
			t.Errorf("%s: found %v, expected %v", text, got, want)
		}
	}

	for _, text := range []string{"", "role", "S9.role == 1", "S0.nothing == 1", "S0.role", "S0.log[x] == 1"} {
		if _, problem := parseCondition(text, sampleState()); problem == nil || problem.Zh == "" {
			t.Errorf("%q is taken for a condition", text)
		}
	}
}

func FuzzCondition(f *testing.F) {
	f.Add(`S0.log[1].Command["a<b"] == "]"`)
	f.Add(`S0.nextIndex[-1] changed`)
	f.Fuzz(func(t *testing.T, text string) {
		c, problem := parseCondition(text, sampleState())
		if problem != nil {
			return
		}
		if again, _ := parseVariable(c.String(), sampleState()); again != c.variable {
			t.Errorf("%v is parsed as %v", c.variable, again)
		}
	})
}

func TestPathsOfElements(t *testing.T) {
	state := [][]host.Field{{{Name: "KV.data", Value: "{}"}, {Name: "log", Value: "{entries:[]}"}}}
	for text, want := range map[string][]string{
		`S0.data["a==\"],"] > 1`:     {"KV.data", `a=="],`},
		`S0.data[-7][ 2 ] > 1`:       {"KV.data", "-7", "2"},
		`S0.log.entries[3].Term > 1`: {"log", "entries", "3", "Term"},
	} {
		c, problem := parseCondition(text, state)
		if problem != nil || !slices.Equal(c.path(), want) {
			t.Errorf("%s: got %q and %v, want %q", text, c.path(), problem, want)
		}
	}
}

// A variable must be found even if the user adds or omits the names of enclosing structs.
func TestVariablesMayLackTheirStructs(t *testing.T) {
	state := [][]host.Field{{{Name: "KV.rf.log"}, {Name: "Raft.log"}, {Name: "term"}, {Name: "base", Value: "{1 2}"}}}
	for name, want := range map[string]string{"log": "Raft.log", "saved.term": "term", "base.index": "base", "term.x": "", "og": ""} {
		if v, _ := parseVariable("S0."+name, state); v.field != want {
			t.Errorf("%s: got %q, want %q", name, v.field, want)
		}
	}
}
