package restart

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const correct = `package raft
func (rf *Raft) persist() {
	e := labgob.NewEncoder(w)
	e.Encode(rf.term)
	e.Encode(rf.vote)
	e.Encode(rf.log)
	rf.persister.Save(w.Bytes(), nil)
}
func (rf *Raft) readPersist() {
	d := labgob.NewDecoder(bytes.NewBuffer(rf.persister.ReadRaftState()))
	var t, v int
	var l []Entry
	d.Decode(&t)
	d.Decode(&v)
	d.Decode(&l)
	rf.term = t
	rf.vote = v
	rf.log = l
}
func (rf *Raft) getVote() int { return rf.vote }
func (rf *Raft) setTerm(n int) { rf.term = n }
func (rf *Raft) setLog(entries []Entry) { rf.log = append(rf.log[:0], entries...) }`

type entry struct{ Term int }

var savedLog = []entry{{0}, {3}}

// A mistake is a change to the correct program, with its effects at run time.
type mistake struct {
	name        string
	edits       []string // pairs of old and new text
	saved       []any    // the encoded values, if they aren't term 3, vote 1 and savedLog
	lost        variable // the variable that is empty after the restart
	decodeError string
}

// trace returns a run in which server 0 executes persist, crashes, and executes readPersist. It skips the lines that
// contain the word "skipped".
func (m mistake) trace(t *testing.T) *exectrace.Trace {
	source := strings.NewReplacer(m.edits...).Replace(correct)
	code := exectrace.Parse([]exectrace.File{{Path: "raft.go", Data: []byte(source)}})
	rec := exectrace.NewRecorder(code, 1, sim.Never, 1_000_000)
	run := func(function string) exectrace.Scripted {
		g := exectrace.Script(rec, 0)
		for _, s := range code.Statements {
			if s.Function.Name.Name == function && !strings.Contains(code.Text(code.Position(s.Node.Pos())), "skipped") {
				g.Execute(s)
			}
		}
		return g
	}

	if m.saved == nil {
		m.saved = []any{3, 1, savedLog}
	}
	var disk bytes.Buffer
	encoder := labgob.NewEncoder(&disk)
	for _, value := range m.saved {
		if err := encoder.Encode(value); err != nil {
			t.Fatal(err)
		}
	}

	values := map[variable][]int64{"term": {3}, "vote": {1}, "log[].Term": {0, 3}}
	rec.Watch(&sim.Record{Kind: sim.RecBoot})
	rec.Write(0, values)
	run("persist").Emit(&sim.Record{Kind: sim.RecSave, Data: disk.Bytes()})
	rec.Watch(&sim.Record{Kind: sim.RecCrash})

	rec.Watch(&sim.Record{Kind: sim.RecBoot})
	restorer := run("readPersist")
	if m.decodeError != "" {
		restorer.Emit(&sim.Record{Kind: sim.RecNote, Name: wire.NoteDecodeError, Data: []byte(m.decodeError)})
	}
	if m.lost != "" {
		values[m.lost] = []int64{0}
	}
	rec.Write(0, values)
	return rec.Trace()
}

func TestATableIsTrueOrAbsent(t *testing.T) {
	const log = "log[].Term"
	g := golden.NewTranscript(t)
	for _, m := range []mistake{
		{name: "the sides agree", lost: "vote"},
		{name: "not assigned", edits: []string{"rf.log = l", "log.Print(l)"}, lost: log},
		{name: "not assigned, but used", edits: []string{"rf.log = l", "rf.commit = l[0].Index"}, lost: log},
		{name: "the assignment doesn't run", edits: []string{"rf.log = l", "if big {\nrf.log = l // skipped\n}"}, lost: log},
		{name: "not assigned, and nothing is lost", edits: []string{"rf.log = l", ""}},
		{name: "assigned by a helper", edits: []string{"rf.log = l", "rf.setLog(l)"}, lost: log},
		{name: "assigned to another variable", edits: []string{"rf.vote = v", "rf.vote = t"}, lost: "vote"},
		{name: "another order", edits: []string{"(&t)", "(&v)", "(&v)", "(&rf.term)", "rf.term = t", ""}, lost: "term"},
		{name: "not decoded", edits: []string{"d.Decode(&l)", ""}, lost: log},
		{
			name: "a getter and a setter", lost: "vote",
			edits: []string{"(rf.vote)", "(rf.getVote())", "rf.term = t", "rf.setTerm(t)", "rf.vote = v", "rf.setTerm(v)"},
		},
		{
			name: "one variable for two values", lost: log,
			edits: []string{"d.Decode(&v)", "rf.term = t\nd.Decode(&t)", "rf.term = t", "", "= v", "= t", "rf.log = l", ""},
		},
		{
			name: "neither encoded nor decoded", saved: []any{3, savedLog}, lost: "vote",
			edits: []string{"e.Encode(rf.vote)", "", "d.Decode(&v)", "", "rf.vote = v", ""},
		},
		{
			name: "not encoded", edits: []string{"e.Encode(rf.vote)", ""}, saved: []any{3, savedLog}, lost: "vote",
			decodeError: "Decode(*int): labgob: decoding into local type int, received []struct",
		},
		{
			name: "the last value is not encoded", edits: []string{"e.Encode(rf.log)", ""}, saved: []any{3, 1}, lost: log,
			decodeError: "Decode(*[]raft.Entry): EOF",
		},
		{
			name: "another type", edits: []string{"[]Entry\n", "[]int\n"}, lost: log,
			decodeError: "Decode(*[]int): labgob: decoding into local type []int, received []struct",
		},
		{name: "a computed value", edits: []string{"(rf.vote)", "(rf.pack() + 1)"}, lost: "vote"},
		{name: "a loop", edits: []string{"d.Decode(&l)", "for range 2 {\nd.Decode(&l)\n}", "rf.log = l", ""}, lost: log},
		{name: "a skipped call", edits: []string{"d.Decode(&v)", "if old {\nd.Decode(&v) // skipped\n}"}, lost: "vote"},
		{name: "other bytes are decoded", edits: []string{"ReadRaftState", "ReadSnapshot", "rf.log = l", ""}, lost: log},
		{name: "other bytes are saved", edits: []string{"rf.log = l", ""}, saved: []any{savedLog}, lost: log},
	} {
		trace := m.trace(t)
		g.Add(m.name, describe(Last(trace, 0, len(trace.Marks)-1), m.lost))
	}
}

func TestCallsAfterAnErrorAreSkippedOnlyIfTheyDidNotRun(t *testing.T) {
	const calls = "d.Decode(&t)\n\td.Decode(&v)\n\td.Decode(&l)"
	for code, want := range map[string]bool{
		calls: false,
		"if d.Decode(&t) != nil || d.Decode(&v) != nil || d.Decode(&l) != nil {\n}": true,
		"if d.Decode(&t) == nil && d.Decode(&v) == nil && d.Decode(&l) == nil {\n}": true,
		"if d.Decode(&t) != nil || d.Decode(&v) == nil || d.Decode(&l) != nil {\n}": false,
	} {
		trace := mistake{
			edits: []string{calls, code, "e.Encode(rf.vote)", ""}, saved: []any{3, savedLog}, lost: "vote",
			decodeError: "Decode(*int): labgob: decoding into local type int, received []struct",
		}.trace(t)
		rows := Last(trace, 0, len(trace.Marks)-1).Compare([]variable{"vote"}).Rows
		if rows[0].Skipped || rows[1].Skipped || rows[2].Skipped != want {
			t.Errorf("%s: got %+v, want Skipped = %t in the last row, and in no other", code, rows, want)
		}
	}
}

// describe returns the table of a restart, and the code that is missing for the lost variable.
func describe(r *Restart, lost variable) string {
	if r == nil {
		return "the calls can't be paired\n"
	}

	var b strings.Builder
	if e := r.Compare([]variable{"term", "vote", "log[].Term"}); e == nil {
		b.WriteString("no table\n")
	} else {
		for _, row := range e.Rows {
			fmt.Fprintf(&b, "%-5t %-14s %-20s %-9s %v\n", row.Differs, row.Encoded, row.Value, row.Decoded, row.Assigned)
		}
		fmt.Fprintln(&b, e.Difference.En)
	}

	for _, o := range []*grader.Omission{r.NotEncoded(lost), r.NotAssigned(lost)} {
		if o != nil {
			fmt.Fprintln(&b, "omission:", o.What.En)
		}
	}
	return b.String()
}
