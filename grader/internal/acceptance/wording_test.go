package acceptance

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// Rewording the grader's error messages must not change the hash that identifies a run. The buggy servers below
// trigger messages from the property checks, the labs' tests, the framework packages and the sandbox. i18n.Reword is
// global, so this test isn't parallel.
func TestRewordingChangesNoHash(t *testing.T) {
	for _, c := range []struct {
		name string
		o    setup
	}{
		{"nothing is written yet", setup{
			Dir: ".", Files: overlaySkeleton(t, labs.Raft()),
			Match: regexp.MustCompile("^(election/initial|agreement/basic)$"),
		}},
		{"two votes in a term", setup{
			Dir: "../../testdata/example-bug", Match: regexp.MustCompile("^(election|persistence)/"),
		}},
		{"a type is not registered", setup{
			Dir: writeCase(t, "kv-not-registered"), Lab: labNamed(t, "kvraft").Files(),
			Match: regexp.MustCompile("^service/basic$"),
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := c.o
			o.Seeds = 1
			before := grade(t, o)
			if before.Status == grader.Passed {
				t.Fatal("expected a failure, so that there are messages to reword")
			}

			i18n.Reword = func(s string) string { return "in other words: " + s }
			defer func() { i18n.Reword = nil }()
			after := grade(t, o)
			if f := firstFailure(after); f == nil || f.Message.En[:14] != "in other words" {
				t.Errorf("the message was not reworded: %+v", f)
			}
			if after.Hash != before.Hash {
				t.Errorf("the hash changed from %s to %s", before.Hash, after.Hash)
			}
		})
	}
}
