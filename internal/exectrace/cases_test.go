package exectrace

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

const choices = `package kv
func apply() {
	switch op {
	case "Put":
		store()
	case "Get":
		n = 1
	default:
		fail()
	}
	done()
}
func wait() {
	x := 0
	select {
	case <-bell:
	case <-timeout:
		elect()
	}
	done()
}
func poll() {
	select {
	case <-bell:
	default:
	}
	done()
}
func idle() {
	select {
	case <-bell:
	case <-timeout:
		inlined()
	}
	done()
}
func skip() {
	switch op {
	case "Put":
		store()
	case "Nop":
	default:
		fail()
	}
	switch op {
	case "Nop":
	}
	done()
}
`

func TestFindCases(t *testing.T) {
	code := Parse([]File{{Path: "kv.go", Data: []byte(choices)}})
	for _, s := range code.Statements {
		s.isListed = s.Call("inlined") == nil
	}
	for _, c := range []struct {
		name     string
		ran      string // line numbers; "+" marks a statement in the same basic block as the previous one
		taken    []int  // the lines of the cases that were taken
		compared []int  // the lines of the cases that were only compared
	}{
		{"first case", "4 5 11", []int{4}, nil},
		{"second case", "4 6 7 11", []int{6}, []int{4}},
		{"default", "4 6 9 11", []int{8}, []int{4, 6}},
		{"body without code", "4 6 11", []int{6}, []int{4}},
		{"no evidence", "4 6", nil, []int{4, 6}},
		{"body computed in advance", "6 +7 4 5 11", []int{4}, []int{6}},
		{"case with a body", "15 18 20", []int{17}, nil},
		{"the only empty case", "15 20", []int{16}, nil},
		{"assignment listed again", "15 14 +15 18 20", []int{17}, nil},
		{"still blocked", "14 15", nil, nil},
		{"two empty cases", "23 27", nil, nil},
		{"a case whose only call is inlined", "30 35", nil, nil},
		{"empty case of a switch", "39 41 48", []int{41}, []int{39}},
		{"empty case that wasn't compared", "39 48", nil, []int{39}},
		{"empty case, or no match", "46 48", nil, []int{46}},
	} {
		trace := &Trace{Code: code}
		for word := range strings.FieldsSeq(c.ran) {
			line, _ := strconv.Atoi(word)
			trace.Marks = append(trace.Marks, Mark{Kind: Ran, InBlock: word[0] == '+', index: code.At("kv.go", line).number})
		}

		lineOf := func(s *Statement) int { _, line := code.Position(s.Node.Pos()); return line }
		var taken, compared []int
		cases := trace.FindCases()
		for at := range trace.Marks {
			if s := cases.Taken(at); s != nil {
				taken = append(taken, lineOf(s))
			}
			if cases.OnlyCompared(at) {
				compared = append(compared, lineOf(trace.Statement(at)))
			}
		}
		if !slices.Equal(taken, c.taken) || !slices.Equal(compared, c.compared) {
			t.Errorf("%s: took %v and only compared %v, want %v and %v", c.name, taken, compared, c.taken, c.compared)
		}
	}
}

func TestTakenLast(t *testing.T) {
	code := Parse([]File{{Path: "kv.go", Data: []byte(`package kv
		func cleanUp() {
			select {
			case *reply = <-ch:
			case <-timeout:
				delete(kv.waiting, index)
			}
		}
		func giveUp() {
			select {
			case r := <-ch:
				reply.Value = r
			case <-timeout:
			}
		}
		func unclear() {
			select {
			case <-ch:
			case <-timeout:
			}
		}`)}})
	for _, s := range code.Statements {
		s.isListed = true
	}
	for _, c := range []struct {
		name string
		ran  []int // lines; the first is the select
		want int   // the line of the case, or 0
	}{
		{"a case that only cleans up", []int{3, 6}, 0},
		{"the other case would have cleaned up", []int{3}, 4},
		{"the other case would have stored", []int{10}, 13},
		{"two empty cases", []int{17}, 0},
	} {
		r := NewRecorder(code, 1, sim.Never, 1000)
		r.Execute(0, "kv.go", c.ran...)

		got := 0
		if s := r.Trace().FindCases().TakenLast(0); s != nil {
			_, got = code.Position(s.Node.Pos())
		}
		if got != c.want {
			t.Errorf("%s: got the case on line %d, want %d", c.name, got, c.want)
		}
	}
}
