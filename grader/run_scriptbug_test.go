package grader

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/check"
)

// The website executes the runs itself, so it needs an outcome with a trace even if the script stops.
func TestScriptBugKeepsOtherResults(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	p := Reference(lab)
	p.kind = "native"
	broken, _ := p.lab.Test("agreement", "backup")
	broken.Servers = 1 // the script expects five

	spec := Spec{Match: regexp.MustCompile("^agreement/(basic|backup)$"), Seeds: 2}
	runs, err := p.Runs(spec)
	if err != nil {
		t.Fatal(err)
	}
	var outcomes []*Outcome
	for _, run := range runs {
		out, err := p.Run(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := out.Trace.Encode(); err != nil {
			t.Fatal(err)
		}
		var received Outcome
		if err := json.Unmarshal(indentedJSON(out), &received); err != nil {
			t.Fatal(err)
		}
		outcomes = append(outcomes, &received)
	}

	res, err := p.Verdict(spec, outcomes)
	if err != nil {
		t.Fatal(err)
	}
	basic, backup := res.Parts[0].Tests[0], res.Parts[0].Tests[1]
	type verdict struct {
		Status, BasicStatus, BackupStatus Status
		BackupPoints                      float64
	}
	want := verdict{Status: NotGraded, BasicStatus: Passed, BackupStatus: NotGraded, BackupPoints: 0}
	if d := cmp.Diff(want, verdict{res.Status, basic.Status, backup.Status, backup.Points}); d != "" {
		t.Fatalf("the verdict (-want +got):\n%s\n%s", d, res.JSON())
	}
	if f := backup.Failure; f == nil || !strings.Contains(f.Message.En, "agreement/backup") {
		t.Fatalf("backup has Failure = %+v, want a Message that names agreement/backup", f)
	}
	if graded, err := Grade(t.Context(), p, spec, Options{}); err != nil || graded.Hash != res.Hash {
		t.Errorf("Grade disagrees with Verdict: %v", err)
	}

	// A program can't escape a failure by breaking the script with an earlier seed.
	last := outcomes[len(outcomes)-1]
	last.Run.Status = Failed
	last.Failure = &Failure{Violation: Violation{Kind: check.Safety, Seed: last.Run.Seed}}
	spec.FailFast = true
	res, err = p.Verdict(spec, outcomes)
	if err != nil || res.Status != Failed || res.Parts[0].Tests[1].Failure != last.Failure {
		t.Errorf("got %+v, %v, want the failure of the last run", res, err)
	}
}

func TestEditedCopyIsNotBuiltIn(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	files, err := lab.KeepFiles()
	if err != nil {
		t.Fatal(err)
	}

	for edited, want := range map[string]bool{"lab.star": true, "election.star": false, "work.star": false} {
		folder := fstest.MapFS{}
		for name, data := range files {
			folder[name] = &fstest.MapFile{Data: data}
		}
		folder[edited].Data = append([]byte("# edited\n"), files[edited]...)
		copied, err := ReadLab(folder)
		if err != nil {
			t.Fatal(err)
		}
		if got := copied.isBuiltIn("election.star:10:1"); got != want {
			t.Errorf("after editing %s: got %v, want %v", edited, got, want)
		}
	}
}
