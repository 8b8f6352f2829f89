package student

import (
	"io"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

func TestAPassNamesTheNextCommand(t *testing.T) {
	for _, test := range []struct{ year, args, lastPart, command, want string }{
		{"6.5840-2024", "election", "election", gradeCommand, "grade agreement"},
		{"6.5840-2024", "3a", "election", gradeCommand, "grade 3B"},
		{"6.824-2022", "2A 2B", "agreement", watchCommand, "grade watch 2C"},
		{"6.824-2022", "2C", "partition", gradeCommand, "grade 2D"},
		{"6.824-2020", "2C", "partition", gradeCommand, "grade"},
		{"6.5840-2024", "", "compaction", gradeCommand, "grade watch"},
		{"6.5840-2024", "", "compaction", watchCommand, ""},
		{"6.5840-2024", "election/initial", "election", gradeCommand, ""},
	} {
		t.Chdir(writeYear(t, test.year, true))
		c := &Commands{Session: &session.Session{Lang: "en", Stderr: io.Discard}}
		g := &grading{}
		mustSucceed(t, c.readArgs(g, strings.Fields(test.args)))
		g.langFlag = ""

		p := grader.NewProgram(g.lab, *g.choice.checkout.Year(), nil)
		res := &grader.Result{Status: grader.Passed, Parts: []grader.PartResult{{Name: test.lastPart}}}
		var got []string
		for _, s := range c.endingOf(g, p, res, 0, test.command).next {
			got = append(got, s.Command)
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
