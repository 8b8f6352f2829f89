package grader

import (
	"encoding/json"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Instead of calling Grade, a caller may execute the runs itself, in any order, and serialize their outcomes as JSON.
// The method Verdict must compute the same result from these outcomes as Grade does.
func TestVerdictOfDistributedRuns(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	p := Reference(lab)
	spec := Spec{Match: regexp.MustCompile("^election/"), Seeds: 1}
	want, err := Grade(t.Context(), p, spec, Options{})
	if err != nil {
		t.Fatal(err)
	}

	runs, err := p.Runs(spec)
	if err != nil {
		t.Fatal(err)
	}
	outcomes := make([]*Outcome, len(runs))
	if _, err := p.Verdict(spec, outcomes); err == nil {
		t.Error("a verdict without outcomes")
	}

	for i := len(runs) - 1; i >= 0; i-- {
		out, err := p.Run(t.Context(), runs[i])
		if err != nil {
			t.Fatal(err)
		}
		b, err := json.Marshal(out)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(b, &outcomes[i]); err != nil {
			t.Fatal(err)
		}
	}

	got, err := p.Verdict(spec, outcomes)
	if err != nil {
		t.Fatal(err)
	}
	want.Timing, got.Timing = Timing{}, Timing{}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}

	if _, err := p.Run(t.Context(), Run{Part: "election", Test: "nonsense"}); err == nil {
		t.Error("a test that doesn't exist was run")
	}
}
