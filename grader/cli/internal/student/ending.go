package student

// This file decides what follows the report of a lab's tests, for both grade and grade watch.

import (
	"slices"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/shell"
)

// The commands that a student repeats for each part.
const (
	gradeCommand = "grade"
	watchCommand = "grade watch"
)

// An ending tells what a result doesn't cover, and how the student goes on.
type ending struct {
	notes string              // whole lines, which stand above the first problem and the verdict
	next  []report.Suggestion // for report.Ending.AfterPass
}

// endingOf returns the ending for res, which is the part of p's result that the student may see. `hidden` is the number
// of the other tests, and `command` is gradeCommand or watchCommand.
func (c *Commands) endingOf(g *grading, p *grader.Program, res *grader.Result, hidden int, command string) ending {
	e := ending{notes: c.bundledLabLine(g) + c.hiddenTestsLine(hidden)}
	if c.JSON || g.choice == nil || res.Status != grader.Passed {
		return e
	}
	e.notes += c.otherLabsNote(g.choice) + c.evidenceLines(g, p, res)

	suggest := func(purpose i18n.Text, command string) {
		e.next = append(e.next, report.Suggestion{Purpose: purpose, Command: command})
	}
	switch part := g.nextPart(p, res); {
	case part != "":
		suggest(i18n.New("part", "下一部分"), g.withFlags(command+" "+shell.Quote(part)))
	case g.spec.Match != nil:
	case len(g.spec.Parts) > 0 && g.course == nil: // the last part has passed
		suggest(i18n.New("whole lab", "整个实验"), g.withFlags(command))
	case command != watchCommand && g.archive == nil && !c.writesForProgram():
		suggest(i18n.New("rare bugs", "罕见的错误"), g.withFlags(watchCommand))
	}

	if next, isLast := c.nextLab(g); isLast {
		e.notes += c.Tr("\n  You have finished the last lab.\n", "\n  你已经完成了最后一个实验。\n")
	} else if next != "" {
		suggest(i18n.New("lab", "下一个实验"), next)
	}
	return e
}

// nextPart returns the name of the part that follows those in res. It returns "" unless whole parts have passed and
// another one follows. It skips the parts that the student's year of the MIT course or the course file lacks.
func (g *grading) nextPart(p *grader.Program, res *grader.Result) string {
	if len(res.Parts) == 0 || len(g.spec.Parts) == 0 || res.Status != grader.Passed || g.spec.Match != nil {
		return ""
	}

	// selects reports whether a name means the part in the student's year.
	selects := func(name string, part *script.Part) bool {
		runs, err := p.Runs(grader.Spec{Parts: []string{name}})
		if err != nil {
			return report.CauseOf(err) == report.Build && part.HasName(name)
		}
		return slices.ContainsFunc(runs, func(r grader.Run) bool { return r.Part == part.Name })
	}

	last := res.Parts[len(res.Parts)-1].Name
	done := slices.IndexFunc(g.lab.Parts, func(part *script.Part) bool { return part.Name == last })
	for _, part := range g.lab.Parts[done+1:] {
		if g.course != nil && len(g.course.Parts) > 0 && !slices.ContainsFunc(g.course.Parts, part.HasName) {
			continue
		}
		for _, name := range namesLike(g.spec.Parts[0], part) {
			if selects(name, part) {
				return name
			}
		}
	}
	return ""
}

// namesLike returns the names of a part, with the best fit for a name that the student has typed first. For example, 3A
// is followed by 3B.
func namesLike(typed string, part *script.Part) (names []string) {
	for _, alias := range part.Aliases {
		if unicode.IsDigit(rune(typed[0])) && strings.HasPrefix(alias, typed[:1]) {
			names = append(names, alias)
		}
	}
	return append(names, part.Name)
}
