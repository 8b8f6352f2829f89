package acceptance

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/labs"
)

const featuresFile = "testdata/features.txt"

// A feature is something that the handout of a part demands.
type feature struct {
	lab, part string
	bug       string // the row of a program that lacks it
	what      string
	// verdict is Advice for tuning and waste, and Fails for everything else.
	verdict verdicts.Result
}

func readFeatures(t *testing.T) (list []feature) {
	text, err := os.ReadFile(featuresFile)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		f := feature{verdict: verdicts.Fails}
		if words[0] == string(verdicts.Advice) {
			f.verdict = verdicts.Advice
			words = words[1:]
		}
		if len(words) < 3 {
			t.Fatalf("%s: expected lab/part, a bug and a feature, found %q", featuresFile, line)
		}
		f.lab, f.part, _ = strings.Cut(words[0], "/")
		f.bug, f.what = words[1], strings.Join(words[2:], " ")
		list = append(list, f)
	}
	return list
}

// A program that lacks a demanded feature fails a test of the part that demands it. TestVerdicts checks the rows.
func TestEachMissingFeatureFailsItsPart(t *testing.T) {
	table := verdicts.Open(t, verdictsFile, false)
	labOf := map[string]string{}
	for _, f := range plantedBugs(t) {
		labOf[f.name] = f.lab
	}
	for _, f := range readFeatures(t) {
		row := table.Row(f.bug)
		part, _, _, _ := row.Run()
		if labOf[f.bug] != f.lab {
			t.Errorf("%s: %s is no planted bug of the lab %s", featuresFile, f.bug, f.lab)
		} else if row.Result != f.verdict || part != f.part {
			t.Errorf("%s/%s demands that %s. Expected %q in that part, found\n%v", f.lab, f.part, f.what, f.verdict, row)
		}
	}
}

func TestEachPartDemandsFeatures(t *testing.T) {
	features := readFeatures(t)
	for _, lab := range labs.Names {
		for _, part := range labNamed(t, lab).Parts {
			demanded := func(f feature) bool { return f.lab == lab && f.part == part.Name && f.verdict == verdicts.Fails }
			if !slices.ContainsFunc(features, demanded) {
				t.Errorf("%s lists no feature of %s/%s", featuresFile, lab, part.Name)
			}
		}
	}
}
