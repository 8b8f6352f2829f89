package acceptance

// This file measures how reliably the labs' tests find bugs that were planted in correct servers. A test that finds a
// bug only one time in three can look perfect if it always gets the same seeds and the same Raft implementation.
// TestRates therefore varies both.

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/check"
)

// Each planted safety bug is graded 10 times (firstSeeds), each time starting from a different seed. At least 9 of
// these gradings (minRate) must find the bug.
const minRate, firstSeeds = 9, 10

// rateExceptions lists the bugs that may be found less often than minRate requires. Each value gives the reason.
var rateExceptions = map[string]string{
	"bugs-in/plain/same-candidate-unchecked+prevote": "the pre-vote compares the logs first",
	"bugs-beginner/install-not-saved":                "the leader sends the lost snapshot again",
}

// TestRates prints how often a default grading finds each planted safety bug, and which tests find it.
func TestRates(t *testing.T) {
	table := verdicts.Open(t, verdictsFile, false)
	for _, f := range selectPrograms(t, safetyBugs(t, table), *soakFlag, "bugs/vote-not-saved") {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files()}.mustBuild(t)
			// Get the test names from p.Runs instead of the lab. Some parts of a lab exist only in certain years of
			// MIT's course, and p.Runs omits the parts that don't apply to this program.
			runs, err := p.Runs(grader.Spec{Seeds: 1})
			if err != nil {
				t.Fatal(err)
			}
			var tests []string
			for _, run := range runs {
				tests = append(tests, run.TestID())
			}

			// prefer moves the tests whose names start with the prefix to the front. Trying the most promising tests
			// first saves time, and doesn't affect the rate.
			prefer := func(prefix string) {
				other := func(name string) bool { return !strings.HasPrefix(name, prefix) }
				first := slices.DeleteFunc(slices.Clone(tests), other)
				tests = append(first, slices.DeleteFunc(tests, func(name string) bool { return !other(name) })...)
			}
			prefer(f.bug.Part + "/")
			if part, test, _, ok := table.Row(strings.TrimSuffix(f.name, withPreVote)).Run(); ok {
				prefer(part + "/" + test)
			}

			rate := 0
			finders := map[string]int{} // how often each test was the first to find the bug
			for k := range uint64(firstSeeds) {
				i := slices.IndexFunc(tests, func(name string) bool {
					s := grader.Spec{Match: regexp.MustCompile("^" + name + "$"), Seed: *firstFlag + 100*k, FailFast: true}
					r, err := grader.Grade(t.Context(), p, s, grader.Options{Workers: 1})
					if err != nil {
						t.Fatal(err)
					}
					return r.Status == grader.Failed
				})
				if i >= 0 {
					rate++
					finders[tests[i]]++
					prefer(tests[i])
				}
			}

			fmt.Printf("%2d of %d  %-55s %s\n", rate, firstSeeds, f.name, strings.TrimPrefix(fmt.Sprint(finders), "map"))
			if rate < minRate && rateExceptions[f.name] == "" {
				// Report the failure now, because "make soak" may stop the process before go test prints it.
				fmt.Println("--- FAIL:", t.Name())
				t.Fail()
			}
		})
	}
}

// withPreVote is appended to the name of a bug when it is planted in the server with PreVote.
const withPreVote = "+prevote"

// safetyBugs returns the planted bugs that can violate a safety property, except for data races. Each bug is a patch.
// If a patch for the server in testdata/correct also applies to the server with PreVote, the result contains both
// versions.
func safetyBugs(t *testing.T, table *verdicts.Table) (list []fixture) {
	unsafe := func(p check.Property) bool { return check.KindOf(p) == check.Safety }
	preVote := design("prevote")(t)
	for _, f := range plantedBugs(t) {
		if !slices.ContainsFunc(f.expectedProperties, unsafe) || strings.Contains(table.Row(f.name).Reason, "data race") {
			continue
		}
		list = append(list, f)

		if dir := path.Dir(f.name); dir != "bugs" && dir != "bugs-in/plain" {
			continue
		}
		if files, err := f.bug.Apply(preVote); err == nil {
			f.name += withPreVote
			f.files = func(*testing.T) fs.FS { return files }
			list = append(list, f)
		}
	}
	return list
}
