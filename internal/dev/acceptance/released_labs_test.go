package acceptance

// This file grades planted bugs with copies of released labs. Their files are frozen, but a change to the simulator or
// to a cluster method could still weaken them.

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/lab/frozen"
)

// copyOfLab returns the Starlark files of an instructor who copied a built-in lab of a release.
func copyOfLab(lab, release string) fs.FS {
	files := make(fstest.MapFS)
	for name, text := range frozen.All() {
		if file, r, _ := frozen.SplitName(name); r == release && path.Dir(file) == lab {
			files[path.Base(file)] = &fstest.MapFile{Data: []byte(text)}
		}
	}
	return files
}

func TestCopiesOfReleasedLabsStillCatchBugs(t *testing.T) {
	tier.Long(t)
	all := fixtures(t)
	for _, c := range []struct {
		bug, test string
		want      check.Property
	}{
		{"bugs-kv/read-rests-on-earlier-entry", "faults/old_leader", check.Linearizability},
		{"bugs-kvraft/2025-a-clerk-trusts-a-refusal", "service/old_leader", check.Linearizability},
		{"bugs-kvlock/release-waits-for-the-next-holder", "loss/sweep", check.ClientProgress},
		{"bugs-shardkv/group-compares-only-the-number", "shards/answers", check.LostUpdate},
	} {
		f := all[slices.IndexFunc(all, func(f fixture) bool { return f.name == c.bug })]
		for _, release := range []string{"0.10", "0.11"} {
			t.Run(f.lab+"@"+release, func(t *testing.T) {
				t.Parallel()
				p := setup{Dir: ".", Files: f.files(t), Lab: copyOfLab(f.lab, release)}.mustBuild(t)
				res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + c.test + "$")})

				failure := res.Parts[0].Tests[0].Failure
				if failure == nil {
					t.Fatalf("%s passes %s, want a violation of %s", c.bug, c.test, c.want)
				}
				// A lost update is a special case of this violation. Which of them shows first depends on the timing.
				isGeneralForm := c.want == check.LostUpdate && failure.Property == string(check.Linearizability)
				if failure.Property != string(c.want) && !isGeneralForm {
					t.Errorf("%s violates %s, want %s", c.bug, failure.Property, c.want)
				}
			})
		}
	}
}
