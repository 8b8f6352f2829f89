package check

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// Without a row, a violation would count as an error in the grader.
func TestEveryPropertyHasOneRow(t *testing.T) {
	rows := make(map[Property]int)
	for _, d := range Definitions {
		rows[d.Property]++
		if d.Chinese == "" || d.Headline.En == "" || d.Headline.Zh == "" || (d.Kind == "" && d.Property != FreshReads) {
			t.Errorf("the row of %s is incomplete: %+v", d.Property, d)
		}
	}

	constants := regexp.MustCompile(`\sProperty = "(.+?)"`).FindAllStringSubmatch(readFile(t, "property.go"), -1)
	for _, m := range constants {
		if n := rows[Property(m[1])]; n != 1 {
			t.Errorf("%s has %d rows in Definitions, want 1", m[1], n)
		}
	}
	if len(constants) < len(Definitions) {
		t.Errorf("property.go declares %d constants for the %d rows of Definitions", len(constants), len(Definitions))
	}
}

func TestEveryPropertyIsDocumented(t *testing.T) {
	const page = "docs/lab-authors/properties.md"
	headings := map[Kind]string{
		Safety: "Safety", Liveness: "Liveness", Budget: "Limits and crashes", Fault: "Limits and crashes",
	}
	text := readFile(t, "../../"+page)
	for _, d := range Definitions {
		_, section, _ := strings.Cut(text, "\n## "+headings[d.Kind]+"\n")
		section, _, _ = strings.Cut(section, "\n## ")
		if Known(d.Property) && !strings.Contains(section, string(d.Property)) {
			t.Errorf("%s does not describe %s under %q", page, d.Property, headings[d.Kind])
		}
	}
}

// A check that catches no planted bug could stop working unnoticed.
func TestEveryPropertyCatchesAPlantedBug(t *testing.T) {
	table := readFile(t, "../../grader/testdata/verdicts.txt")
	for _, d := range Definitions {
		switch d.Property {
		case VoteOnce, LogMatching, LeaderAppendOnly, FreshReads:
			continue // students' code is not checked for these
		case TermMonotonicity:
			continue // in the built-in labs, only its consequences fail a test
		case NoSharedVariable:
			continue // no check reports it: the grader renames the violation of another property
		}
		if !regexp.MustCompile(`(?m) \d+ ` + regexp.QuoteMeta(string(d.Property)) + `( |$)`).MatchString(table) {
			t.Errorf("no planted bug violates %s: see grader/testdata/README.md", d.Property)
		}
	}
}
