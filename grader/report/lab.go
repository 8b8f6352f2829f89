package report

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Lab writes a lab's parts and tests with their points.
func (r *Report) Lab(lab *grader.Lab) {
	tests, points := labTotals(lab)
	r.printf("%s\n", r.style.bold(r.tr("Lab %s (parts: %d, tests: %d, points: %s)",
		"实验 %s：%d 个部分，%d 项测试，共 %s 分", lab.Name, len(lab.Parts), tests, formatNumber(points))))

	for _, p := range lab.Parts {
		also := ""
		for _, a := range p.Aliases {
			also += " " + a
		}
		left := pad(p.Name, 26) + " " + p.Title.In(r.opts.Lang)
		pointsCell := padLeft(formatNumber(p.Points), 6)
		r.printf("\n%s%s%s\n", r.style.bold(pad(left, max(r.opts.Width-20, width(left)+1))),
			r.style.dim(pad(also, 12)), r.style.bold(pointsCell))

		for _, t := range p.Tests {
			name := pad(t.Name+" ", 25)
			title := t.Title.In(r.opts.Lang)
			room := max(r.opts.Width-2-width(name)-6, 10)
			pointsCell := padLeft(formatNumber(t.Points), 6)
			r.printf("  %s%s%s\n", name, pad(truncate(title, room-1), room), r.style.dim(pointsCell))
		}
	}
}

func labTotals(lab *grader.Lab) (tests int, points float64) {
	for _, p := range lab.Parts {
		tests += len(p.Tests)
		points += p.Points
	}
	return tests, points
}

// labList is the JSON form of a lab's list of parts and tests.
type labList struct {
	Format int       `json:"format"`
	Lab    string    `json:"lab"`
	Title  i18n.Text `json:"title"`
	Hash   string    `json:"labHash"`
	Parts  []labPart `json:"parts"`
}

type labPart struct {
	Name   string    `json:"name"`
	Also   []string  `json:"also,omitempty"`
	Title  i18n.Text `json:"title"`
	Points float64   `json:"points"`
	Tests  []labTest `json:"tests"`
}

type labTest struct {
	Name    string    `json:"name"`
	Title   i18n.Text `json:"title"`
	Points  float64   `json:"points"`
	Servers int       `json:"servers"`
	Seeds   int       `json:"seeds"`
}

// LabJSON returns a lab's parts and tests as JSON. [Report.Lab] writes the same list as text.
func LabJSON(lab *grader.Lab) []byte {
	out := labList{Format: grader.ResultFormat, Lab: lab.Name, Title: lab.Title, Hash: lab.Hash}
	for _, p := range lab.Parts {
		q := labPart{Name: p.Name, Also: p.Aliases, Title: p.Title, Points: p.Points}
		for _, t := range p.Tests {
			q.Tests = append(q.Tests, labTest{t.Name, t.Title, t.Points, t.Servers, t.Seeds})
		}
		out.Parts = append(out.Parts, q)
	}
	return encodeJSON(out)
}
