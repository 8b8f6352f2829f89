package acceptance

// This file tests how the grader learns a program's message schema: which RPC asks for votes, which field is the term,
// and so on. Students choose their own names, so the grader finds the meanings by experiments on the server.

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/rename"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// A runWithSchema is a run together with its program's message schema, that is, the meanings of the RPCs and fields
// that the grader inferred.
type runWithSchema struct {
	*grader.Outcome
	records []sim.Record
	schema  *schema.Schema
}

// observedRun infers the meanings of a program's messages (its schema), and executes a run with elections, lost
// messages and snapshots.
func observedRun(t *testing.T, files source) (w runWithSchema) {
	p := setup{Dir: ".", Files: files(t)}.mustBuild(t).WithServers(func(f sim.Factory) sim.Factory {
		w.schema = schema.Learn(f)
		return f
	})
	out, err := p.Run(t.Context(), grader.Run{Part: "compaction", Test: "install_unreliable", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}

	trace := decodeTrace(t, out.Trace)
	w.Outcome = out
	w.records = trace.Records
	return w
}

// describeCalls returns one line for each answered RPC, with the term, the index and other values that the schema v
// finds in the messages. The lines contain no identifiers, so they are comparable between renamed programs. If v is
// nil, fields are recognized by their usual names.
func (w runWithSchema) describeCalls(v *schema.Schema) (lines []string) {
	calls := schema.NewCalls(v)
	for i := range w.records {
		c := calls.Watch(&w.records[i], i+1)
		if c == nil || c.Answered != i+1 {
			continue
		}
		q, r := c.Request(), c.Reply()
		lines = append(lines, fmt.Sprint(q.Kind, q.Term.Or(-1), q.Index.Or(-1), q.LogTerm.Or(-1), q.Commit.Or(-1), q.Entries,
			r.Term.Or(-1), r.Answer, r.Qualified))
	}
	return lines
}

// testdata/correct uses the names from the Raft paper, so its messages can be decoded by name. In renamed copies, the
// grader must infer the meanings of the fields by experimenting with the server. Both ways must give the same values.
func TestExperimentsFindWhatTheUsualNamesSay(t *testing.T) {
	want := observedRun(t, folder("correct")).describeCalls(nil)
	for _, kind := range []schema.Kind{schema.Vote, schema.Append, schema.Snapshot} {
		if !strings.Contains("\n"+strings.Join(want, "\n"), fmt.Sprintf("\n%d ", kind)) {
			t.Fatalf("the run has no call of kind %d", kind)
		}
	}

	for _, style := range []rename.Style{rename.Misleading, rename.Meaningless} {
		w := observedRun(t, folder("correct").renamed(style))
		if d := cmp.Diff(want, w.describeCalls(w.schema)); d != "" || w.schema.Limitations() != nil {
			t.Errorf("with %s names, the gaps are %v, and the calls read differently:\n%s", style, w.schema.Limitations(), d)
		}
		if name := w.schema.EntryTerm(); name == "" || name == "Term" {
			t.Errorf("with %s names, the term of an entry is in the field %q", style, name)
		}
	}
}

// Schema.Limitations must list exactly the messages and saved data that the grader can't interpret.
func TestGapsNameWhatCannotBeRead(t *testing.T) {
	correct := folder("correct")
	for _, x := range []struct {
		name  string
		files source
		gaps  []string // a substring of each expected limitation
	}{
		{"a poll", design("poll-in-own-term"), nil},
		{"two bools", design("reply-has-ok"), nil},
		{"hidden no-ops", design("thesis"), []string{"what PreVote means"}},
		{"compressed entries", design("zip-entries"), []string{"what AppendEntries means"}},
		{"JSON on disk", design("json-state"), []string{"can't read the saved state"}},
		{"term and vote in one number", correct.with(
			`e.Encode\(rf.currentTerm\)\s+e.Encode\(rf.votedFor\)`, "e.Encode(rf.currentTerm<<8 | (rf.votedFor + 1))",
			`d.Decode\(&vote\) != nil \|\| `, "",
			`rf.currentTerm = term\s+rf.votedFor = vote`, "term, vote = term>>8, term&255-1; $0",
		), []string{"can't find the vote"}},
		{"a reply that says how much it confirms", correct.with(
			`Success bool`, "Success bool; Saved int",
			`reply.Success = true`, "$0; reply.Saved = args.PrevLogIndex + len(args.Entries)",
			`rf.acknowledge\(peer, args.PrevLogIndex\+len\(args.Entries\)\)`, "rf.acknowledge(peer, reply.Saved)",
		), []string{"all fields in the replies to AppendEntries"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			w := observedRun(t, x.files)
			gaps := w.schema.Limitations()
			if w.Failure != nil {
				t.Errorf("Failure = %v, want nil", w.Failure)
			}
			if w.Run.WrongSteps != nil {
				t.Errorf("WrongSteps = %v, want nil", w.Run.WrongSteps)
			}
			if len(gaps) != len(x.gaps) {
				t.Fatalf("Limitations() = %q, want %d, with %q", gaps, len(x.gaps), x.gaps)
			}
			for i, gap := range gaps {
				if !strings.Contains(gap.En, x.gaps[i]) {
					t.Errorf("got %q, want %q", gap.En, x.gaps[i])
				}
			}
		})
	}
}

// Earlier releases of raftlab recognized messages only by their names. For a server with unusual names, they therefore
// injected different faults than today's grader does. A failure that an earlier release saved must still replay with
// the same hash.
func TestFailureOfAnEarlierReleaseReplaysByNames(t *testing.T) {
	files := source(func(t *testing.T) fs.FS { return programNamed(t, "bugs/append-answered-before-saved") })
	p := setup{Dir: ".", Files: files.renamed(rename.Meaningless)(t)}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^persistence/acknowledged$"), Seeds: 1}))
	if failed == nil {
		t.Fatal("the bug isn't found")
	}
	r, err := p.Reproducer(failed)
	if err != nil {
		t.Fatal(err)
	}

	// Imitate an earlier release by running the same servers through NewProgram, which doesn't infer the meanings of
	// messages.
	run := grader.Run{Part: failed.Part, Test: failed.Name, Seed: r.Seed}
	var servers sim.Factory
	captureFactory := func(f sim.Factory) sim.Factory {
		servers = f
		return f
	}
	if _, err := p.WithServers(captureFactory).Run(t.Context(), run); err != nil {
		t.Fatal(err)
	}
	withoutSchema := grader.NewProgram(p.Lab(), submission.Edition{}, func(grader.Run) sim.Factory { return servers })
	byNames, err := withoutSchema.Run(t.Context(), run)
	if err != nil || byNames.Run.Hash == r.Hash {
		t.Fatalf("the schema doesn't change the run (%v)", err)
	}

	for _, hash := range []string{r.Hash, byNames.Run.Hash} {
		r.Grader = "an earlier one"
		r.Hash = hash
		saved, err := r.Program(t.Context(), testkit.ModuleCache(t))
		if err != nil {
			t.Fatal(err)
		}
		defer saved.Close()
		if out, err := saved.Run(t.Context(), run); err != nil || out.Run.Hash != hash {
			t.Errorf("the run with the hash %s doesn't repeat (%v)", hash, err)
		}
	}
}
