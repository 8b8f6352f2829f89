package acceptance

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
)

// Each adapter of a partial program builds, and runs the tests that need none of the broken package.
func TestPartsNeedOnlyTheirOwnPackages(t *testing.T) {
	t.Parallel()
	const (
		syntaxError = "func half( {"
		typeError   = "var half int = missing"
		refused     = `import _ "net"`
	)
	for _, c := range []struct {
		lab, year      string
		checkout       func(*testing.T, string) *solutions.Year
		folder, source string
		passes, needs  string // a test that can run, and one that needs the broken package
	}{
		{"kvraft", "2025", solutions.KVRaftYear, "kvraft1", typeError, "rsm_snapshots/snapshot", "service/basic"},
		{"kvraft", "2026", solutions.KVRaftYear, "kvraft1", refused, "rsm/basic", "snapshots/install"},
		{"shardkv", "2020", shardmasterYear, "shardkv", syntaxError, "controller/basic", "shards/join_leave"},
		{"shardkv", "2024", shardctrlerYear, "shardkv", typeError, "controller/basic", "controller/static"},
	} {
		t.Run(c.lab+"-"+c.year, func(t *testing.T) {
			y := c.checkout(t, c.year)
			broken := "src/" + c.folder + "/half.go"
			y.Files[broken] = []byte("package " + c.lab + "\n\n" + c.source + "\n")
			res := grade(t, setup{
				Dir: y.WriteSolution(t), Lab: labNamed(t, c.lab).Files(), Seeds: 1,
				Match: regexp.MustCompile("^(" + c.passes + "|" + c.needs + ")$"),
			})

			got := map[string]string{}
			for _, p := range res.Parts {
				for _, test := range p.Tests {
					verdict := string(test.Status)
					if test.BuildError != nil {
						verdict += " for " + test.BuildError.Problems[0].File
					}
					got[test.ID()] = verdict
				}
			}
			if diff := cmp.Diff(map[string]string{c.passes: "passed", c.needs: "skipped for " + broken}, got); diff != "" {
				t.Errorf("the verdicts differ (-want +got):\n%s", diff)
			}
			if res.Status != grader.Failed {
				t.Errorf("the grading is %q, expected %q", res.Status, grader.Failed)
			}
		})
	}
}

func shardctrlerYear(t *testing.T, name string) *solutions.Year {
	return solutions.WithService(t, name, "../shardkv/2024")
}

// shardmasterYear gives the service of 2024 the names and the imports of 2020.
func shardmasterYear(t *testing.T, name string) *solutions.Year {
	y := shardctrlerYear(t, name)
	rename := strings.NewReplacer("shardctrler", "shardmaster", "ShardCtrler", "ShardMaster", `"6.5840/`, `"../`).Replace
	files := map[string][]byte{}
	for file, data := range y.Files {
		files[rename(file)] = []byte(rename(string(data)))
	}
	y.Files = files
	return y
}
