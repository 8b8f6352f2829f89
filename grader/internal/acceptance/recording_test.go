package acceptance

// This file tests recordings. To make a recording, the grader repeats a run, and reads a server's variables each time
// the server has handled an event (a step).

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// Recording the servers' variables must not change a run, whether the server is correct or buggy. For a buggy server,
// this test records only the run that exposes the bug. With -soak, it records all tests in the bug's part of the lab,
// up to the first failure.
func TestRecordingChangesNoRun(t *testing.T) {
	t.Parallel()
	bugs := bugsIn(t, "bugs")
	compare := func(name string, s setup) {
		t.Run(name, func(t *testing.T) {
			p := s.mustBuild(t)
			spec := s.spec()
			spec.Seeds = 1
			runs, err := p.Runs(spec)
			if err != nil {
				t.Fatal(err)
			}

			for _, r := range runs {
				out, err := p.Run(t.Context(), r)
				if err != nil {
					t.Fatal(err)
				}
				rec, err := recording.New(t.Context(), p, r, 0)
				if err != nil {
					t.Fatal(err)
				}
				if rec.Outcome.Run.Hash != out.Run.Hash {
					t.Errorf("%v: hash %s with recording, %s without", r, rec.Outcome.Run.Hash, out.Run.Hash)
				}
				if out.Failure != nil {
					break
				}
			}
		})
	}

	compare("correct", setup{Dir: "../../testdata/correct", Match: narrowTo("election/many|compaction/(walk|held)")})
	table := verdicts.Open(t, verdictsFile, false)
	for _, b := range tier.Cases(3, bugs[:50]) {
		files, err := b.Apply(os.DirFS("../../testdata/correct"))
		if err != nil {
			t.Fatal(err)
		}
		s := setup{Dir: ".", Files: files, Parts: []string{b.Part}}
		if part, test, seed, ok := table.Row("bugs/" + b.Name).Run(); ok && !*soakFlag {
			s.Match = regexp.MustCompile("^" + part + "/" + test + "$")
			s.Seed = seed
		}
		compare(b.Name, s)
	}
}

func TestMessageIsInFlightUntilItsStep(t *testing.T) {
	t.Parallel()
	rec, err := recording.New(t.Context(), setup{Dir: "../../testdata/correct"}.mustBuild(t),
		grader.Run{Part: "election", Test: "initial", Seed: 1}, 0)
	if err != nil {
		t.Fatal(err)
	}

	arrivals := 0
	for n, step := range rec.Steps {
		if !strings.Contains(step.Cause.En, "AppendEntries") {
			continue
		}
		arrivals++
		if !slices.ContainsFunc(rec.InFlight(n), func(m recording.Message) bool { return m.To == step.Server }) {
			t.Fatalf("step %d is %q, but no message is on its way to server %d before it", n+1, step.Cause.En, step.Server)
		}
	}
	if arrivals == 0 {
		t.Error("no step handles AppendEntries")
	}
}

// A recording contains the variables both in memory and on disk, so the HTML replay can show that a vote was not
// saved.
func TestVariablesCompareMemoryWithTheDisk(t *testing.T) {
	t.Parallel()
	files, err := bugNamed(t, "vote-not-saved").Apply(os.DirFS("../../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}
	p := setup{Dir: ".", Files: files}.mustBuild(t)
	rec, err := recording.New(t.Context(), p, grader.Run{Part: "election", Test: "two_candidates", Seed: 1}, 0)
	if err != nil {
		t.Fatal(err)
	}
	v, err := rec.Variables()
	if err != nil {
		t.Fatal(err)
	}

	field := slices.Index(v.Fields, "votedFor")
	if field < 0 {
		t.Fatalf("the fields are %q, expected votedFor among them", v.Fields)
	}

	for _, c := range []struct{ field, value, want string }{{"votedFor", "-1", "nobody"}, {"role", "0", "follower"}} {
		if got := v.Constants[c.field][c.value]; got != c.want {
			t.Errorf("the value %s of %s is named %q, want %q", c.value, c.field, got, c.want)
		}
	}

	rows := rec.FailureState(&grader.Failure{Violation: grader.Violation{Time: rec.Outcome.Run.Virtual}})
	role := rows[slices.IndexFunc(rows, func(r grader.StateRow) bool { return r.Field == "role" })]
	if role.Names["2"] != "leader" {
		t.Errorf("the roles %q at the end have the names %q, want a leader", role.Values, role.Names)
	}

	// This function returns a server's value of votedFor after the trace record with the given index. A VariableChange
	// is an array of four indexes: {record, server, field, new value}.
	last := func(changes []recording.VariableChange, server, record int) (value string) {
		for _, c := range changes {
			if c[0] <= record && c[1] == server && c[2] == field {
				value = v.Values[c[3]]
			}
		}
		return value
	}
	differs := slices.ContainsFunc(v.Memory, func(c recording.VariableChange) bool {
		disk := last(v.Disk, c[1], c[0])
		return c[2] == field && disk != "" && disk != v.Values[c[3]]
	})
	if !differs {
		t.Error("memory and disk never differ in votedFor")
	}

	records := rec.Outcome.Run.Records
	for _, c := range slices.Concat(v.Memory, v.Disk) {
		if c[0] < 0 || c[0] >= int(records) {
			t.Fatalf("change %v is outside of the trace's %d records", c, records)
		}
	}
}
