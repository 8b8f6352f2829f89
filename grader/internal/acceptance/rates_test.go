package acceptance

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
)

// A planted safety bug must fail the default grading with minRate of firstSeeds first seeds.
const minRate, firstSeeds = 9, 10

// rateExceptions says why some bugs stay below minRate.
var rateExceptions = map[string]string{
	"bugs-in/plain/same-candidate-unchecked+prevote": "the pre-vote compares the logs first",
	"bugs-beginner/install-not-saved":                "the leader sends the lost snapshot again",
}

// TestRates prints how often a default grading finds each planted safety bug, and which tests do.
func TestRates(t *testing.T) {
	soakOnly(t)
	table := verdicts.Open(t, verdictsFile, false)
	for _, f := range selectByFlags(t, safetyBugs(t, table), func(f fixture) string { return f.name }) {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files()}.mustBuild(t)
			runs, err := p.Runs(grader.Spec{Seeds: 1}) // without the parts that the program's year lacks
			if err != nil {
				t.Fatal(err)
			}
			var tests []string
			for _, run := range runs {
				tests = append(tests, run.Part+"/"+run.Test)
			}
			// The order only saves time.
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
			finders := map[string]int{}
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
				fmt.Println("--- FAIL:", t.Name()) // make soak may stop before Go says so
				t.Fail()
			}
		})
	}
}

const withPreVote = "+prevote"

// safetyBugs returns the planted bugs that can break a safety property, except for data races.
// Those in the plain Raft server are also planted in the one with PreVote, if their lines exist there.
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
			f.name, f.files = f.name+withPreVote, func(*testing.T) fs.FS { return files }
			list = append(list, f)
		}
	}
	return list
}
