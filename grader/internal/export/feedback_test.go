package export

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/golden"
)

// checkFeedbackPage checks that a student's page escapes all texts.
func checkFeedbackPage(s *Sheet) error {
	var page strings.Builder
	if err := WriteFeedbackPage(&page, s.Title, s, nil); err != nil {
		return err
	}
	if bad := injectedHTML.FindString(page.String()); bad != "" {
		return fmt.Errorf("feedback page: %s", bad)
	}
	return nil
}

func TestFeedbackPage(t *testing.T) {
	late := sheetWithMistakes("en")
	late.Student = "Ada <b>"
	late.Points, late.Max, late.Final, late.LateDays = 30, 40, 24, 2
	late.Steps = []string{"free late days used: 1 of 1"}
	late.Parts[0].Points, late.Parts[0].Max = 30, 40

	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name  string
		sheet *Sheet
	}{
		{"late, with a failure", late},
		{"a build error, in Chinese", &Sheet{
			Student: "李明", Lang: "zh", State: Rejected, Verdict: "无法编译", Max: 40,
			Why: "无法编译\nraft/raft.go:7: undefined: tru\n", Secret: true,
			Tests: []Test{
				{Part: "election", Name: "a", Max: 10}, {Part: "election", Name: "b", Max: 10},
				{Part: "snapshot", Name: "c", Max: 20, Hidden: true},
			},
		}},
		{"not graded", &Sheet{Student: "Cy", Lang: "en", State: Ungraded, Verdict: "not graded", Max: 40, Why: "not graded: the disk is full"}},
		{"excused", &Sheet{Student: "Di", State: Rejected, Excused: true, Max: 40, Why: "nothing to grade"}},
	} {
		var page strings.Builder
		if err := WriteFeedbackPage(&page, "Lab 3", c.sheet, nil); err != nil {
			t.Fatal(err)
		}
		head, rest, _ := strings.Cut(page.String(), "<style>")
		g.Add(c.name, head+rest[strings.LastIndex(rest, "</style>")+len("</style>"):])
	}
}
