package acceptance

// This file checks that the labs enforce their handouts. testdata/features.txt lists each required feature, together
// with a planted bug that removes the feature.

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/labs"
)

const featuresFile = "../../testdata/features.txt"

// A feature is a requirement from the handout of one part of a lab.
type feature struct {
	lab, part string
	bug       string // the name of a planted bug that removes the feature
	what      string // a description, such as "a server votes once per term"
	// verdict is the expected result for the bug. It is verdicts.Advice (no points lost) if the lack of the feature
	// only wastes time or resources, and verdicts.Fails otherwise.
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
		f.bug = words[1]
		f.what = strings.Join(words[2:], " ")
		list = append(list, f)
	}
	return list
}

// If a part of a lab requires a feature, that part's tests must catch a program without the feature. This test grades
// nothing: it looks up the results in testdata/verdicts.txt, which TestVerdicts verifies.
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
