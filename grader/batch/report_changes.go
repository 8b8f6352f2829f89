package batch

// This file explains grades to the instructor: why a grade changed since the previous command, and how one student's
// grade was calculated (--explain).

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// Change describes how a command changed a student's final points.
type Change struct {
	Student string  `json:"student"`
	Before  float64 `json:"before"`
	After   float64 `json:"after"`
	// New is set if the student had no grade before the command. Gone is set if the student has no grade afterwards.
	New    bool      `json:"new,omitempty"`
	Gone   bool      `json:"gone,omitempty"`
	Reason i18n.Text `json:"reason,omitzero"`
}

// A pastBook is the subset of an earlier grades.json that is needed for a comparison with the current grades.
type pastBook struct {
	Students []pastGrade `json:"students"`

	// These two fields are unexported, so that they are left out when Store.Erase rewrites the file. They could
	// mention the student whose data is being erased.
	notes   []i18n.Text
	uploads []Upload
}

// A pastGrade is a student's Grade in a pastBook.
type pastGrade struct {
	ID         string      `json:"id"`
	Key        string      `json:"key"`
	Submission string      `json:"submission"`
	Verdict    Verdict     `json:"verdict"`
	Submitted  time.Time   `json:"submitted,omitzero"`
	Points     float64     `json:"points"`
	Max        float64     `json:"max,omitempty"` // 0 if it is unknown
	Final      float64     `json:"final"`
	Steps      []i18n.Text `json:"steps,omitempty"`
}

// readPastBook reads grades.json or grades.previous.json. It returns nil if the file is missing or can't be parsed.
// The file is large, so it is decoded one student at a time.
func (s *Store) readPastBook(name string) *pastBook {
	file, err := os.Open(filepath.Join(s.dir, name))
	if err != nil {
		return nil
	}
	defer file.Close()

	// Skip to the key "students".
	d := json.NewDecoder(file)
	if open, _ := d.Token(); open != json.Delim('{') {
		return nil
	}
	for key, err := d.Token(); key != "students"; key, err = d.Token() {
		if err != nil || d.Decode(new(json.RawMessage)) != nil {
			return nil
		}
	}

	b := &pastBook{}
	// In a grade book without students, the value is null instead of an array.
	for open, _ := d.Token(); open == json.Delim('[') && d.More(); {
		var g pastGrade
		if d.Decode(&g) != nil {
			return nil
		}
		b.Students = append(b.Students, g)
	}
	if b.Students == nil {
		return b
	}

	fields := map[json.Token]any{"notes": &b.notes, "uploads": &b.uploads}
	// Consume the bracket that closes the students, and then decode the remaining fields.
	for _, err := d.Token(); err == nil && d.More(); {
		key, _ := d.Token() // if Token fails, Decode fails too and ends the loop
		err = d.Decode(cmp.Or(fields[key], any(new(json.RawMessage))))
	}
	return b
}

func (b *GradeBook) asPastBook() *pastBook {
	p := &pastBook{}
	for _, g := range b.Students {
		p.Students = append(p.Students, pastGrade{
			ID: g.ID, Key: g.Key, Submission: g.Submission, Verdict: g.Verdict,
			Submitted: g.Submitted, Points: g.Points, Max: g.Max, Final: g.Final, Steps: g.Steps,
		})
	}
	return p
}

// gradesByID returns the grades by student ID, without the students who were Ungraded. p may be nil.
func (p *pastBook) gradesByID() map[string]*pastGrade {
	all := make(map[string]*pastGrade)
	for i := 0; p != nil && i < len(p.Students); i++ {
		if g := &p.Students[i]; g.Verdict != Ungraded {
			all[g.ID] = g
		}
	}
	return all
}

// changesSince lists the students whose final points differ from their points in p, or are now out of another maximum.
// It returns nil only if p is nil.
func (b *GradeBook) changesSince(p *pastBook) (list []Change) {
	if p == nil {
		return nil
	}

	list = []Change{}
	before := p.gradesByID()
	waiting := slices.Clone(b.Missing)
	for _, g := range b.Students {
		switch was := before[g.ID]; {
		case g.Verdict == Ungraded:
			waiting = append(waiting, g.ID)
			continue
		case was == nil:
			list = append(list, Change{Student: g.ID, After: g.Final, New: true, Reason: g.changeReason(&pastGrade{})})
		case was.Final != g.Final:
			list = append(list, Change{Student: g.ID, Before: was.Final, After: g.Final, Reason: g.changeReason(was)})
		case was.Max != g.Max && was.Max > 0 && g.Final > 0:
			// An upload scales the points to the assignment's maximum, so the uploaded grade changes.
			why := i18n.Sprintf("now out of %s points instead of %s", "满分现在是 %s，而不是 %s",
				twoDecimals(g.Max), twoDecimals(was.Max))
			list = append(list, Change{Student: g.ID, Before: was.Final, After: g.Final, Reason: why})
		}
		delete(before, g.ID)
	}

	// The students who remain in `before` had a grade, and have none now.
	for id, was := range before {
		why := i18n.New("no longer in the results", "已不在结果中")
		if slices.Contains(waiting, id) {
			why = i18n.New("an attempt is not graded yet", "有一次提交尚未评分")
		}
		list = append(list, Change{Student: id, Before: was.Final, Gone: true, Reason: why})
	}

	slices.SortFunc(list, func(x, y Change) int { return strings.Compare(x.Student, y.Student) })
	return list
}

// changeReason explains why g differs from the student's earlier grade.
func (g *Grade) changeReason(was *pastGrade) i18n.Text {
	var why []i18n.Text
	// Collect the lines of the grade's calculation that are new, such as a late penalty.
	steps := slices.DeleteFunc(slices.Clone(g.Steps), func(t i18n.Text) bool { return slices.Contains(was.Steps, t) })
	switch {
	case g.Submission != was.Submission && g.attempt == nil:
		why = append(why, g.Reason)
	case g.Submission != was.Submission:
		why = append(why, i18n.Sprintf("submission %s", "提交 %s", describeOrigin(g.student, g.attempt)))
	case g.Key != was.Key && was.Key != "" && g.attempt != nil, g.Verdict == Graded && was.Verdict != Graded:
		why = append(why, i18n.New("graded again", "重新评分"))
	case !g.Submitted.Equal(was.Submitted):
		why = append(why, i18n.New("new submission time", "提交时间有变"))
	case g.Points != was.Points && len(steps) == 0:
		why = append(why, i18n.New("the course file counts the tests differently", "课程文件改变了测试的计分"))
	case len(steps) == 0:
		why = append(why, i18n.New("a deduction or an exception no longer applies", "某项扣分或例外不再适用"))
	}
	return i18n.Join(append(why, steps...), semicolon)
}

// describeOrigin returns the path of a submitted file or folder. If the student s didn't submit it personally, the
// text also names the teammate or group that did.
func describeOrigin(s *roster.Student, a *roster.Attempt) i18n.Text {
	source := a.Path
	if a.Commits != nil {
		source += " (" + a.Commit + ")"
	}

	switch author := a.Author(); {
	case author == nil:
		return i18n.Sprintf("%s, by %s", "%s，由 %s 提交", source, a.ID)
	case author != s:
		return i18n.Sprintf("%s, by %s", "%s，由 %s 提交", source, formatStudents(author))
	}
	return i18n.Verbatim(source)
}

// formatStudents returns a sorted list of student IDs for a message. A numeric ID is shown with the student's name, as
// in "Ada Lovelace [812]".
func formatStudents(all ...*roster.Student) string {
	var names []string
	for _, s := range all {
		name := s.ID
		if s.Name != "" && strings.Trim(s.ID, "0123456789") == "" {
			name = roster.SafeID(s.Name) + " [" + s.ID + "]"
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// joinIDs returns the students' IDs, sorted and separated by commas. Equal teams yield equal strings.
func joinIDs(all []*roster.Student) string {
	var names []string
	for _, s := range all {
		names = append(names, s.ID)
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// formatAttemptTime formats the submission time of one of g's attempts. It returns "" if the time is unknown.
func (b *GradeBook) formatAttemptTime(g *Grade, a *roster.Attempt) string {
	switch at, ok := b.folder.course.resolveTime(a.When(), g.deadlines...); {
	case !ok:
		return at.Format("2006-01-02 15:04")
	case at.IsZero():
		return ""
	default:
		return b.folder.course.formatTime(at)
	}
}

// Explain returns lines of text for the instructor that list a student's attempts and show the calculation from the
// test points to the final grade. b must come from MakeGradeBook or Report.
func (b *GradeBook) Explain(name string) ([]i18n.Text, error) {
	s, err := findStudent(b.folder.Roster, name)
	if err != nil {
		return nil, err
	}

	lines := []i18n.Text{i18n.Verbatim(formatStudents(s))}
	if len(s.Mates) > 1 {
		lines = append(lines, i18n.Sprintf("Team %s: %s", "小组 %s：%s", s.Team, formatStudents(s.Mates...)))
	}

	g := &Grade{Verdict: Ungraded}
	if i := slices.IndexFunc(b.Students, func(g *Grade) bool { return g.student == s }); i >= 0 {
		g = b.Students[i]
	}

	lines = append(lines, i18n.Sprintf("Attempts: %d (* counts)", "提交次数：%d（* 表示计分）", len(s.Attempts)))
	for i, a := range s.Attempts {
		mark := " "
		when := i18n.New("time unknown", "时间未知")
		worth := Ungraded.Text()
		if g.partsOf(a) != nil {
			mark = "*"
		}
		if text := b.formatAttemptTime(g, a); text != "" {
			when = i18n.Verbatim(text)
		}
		if x := b.score(s, a); x != nil && x.Verdict == Graded {
			worth = i18n.Sprintf("%s points", "%s 分", twoDecimals(x.Points))
		} else if x != nil {
			worth = x.Verdict.Text()
		}

		cells := []i18n.Text{i18n.Verbatim(fmt.Sprintf("%s %d  %s", mark, i+1, a.Label)), when, worth, describeOrigin(s, a)}
		if len(a.Team) > 1 {
			cells = append(cells, i18n.Sprintf("team: %s", "小组：%s", formatStudents(a.Team...)))
		}
		lines = append(lines, i18n.Join(cells, i18n.Verbatim("  ")))
	}

	switch {
	case s.Removed:
		return append(lines, i18n.New("Removed from the results.", "已从结果中删除。")), nil
	case b.folder.needsRepacking(g):
		return append(lines, i18n.Sprintf("There is no grade: %v. %v.", "没有成绩：%v。%v。", g.Reason, repackRemedy)), nil
	case g.isIncomplete():
		return append(lines, i18n.Sprintf("There is no grade: %v. %v.", "没有成绩：%v。%v。", g.Reason, incompleteRemedy)), nil
	case g.isUnsupported():
		return append(lines, i18n.Sprintf("There is no grade: %v", "没有成绩：%v", g.Reason)), nil
	case g.Verdict == Ungraded && g.record != nil && g.record.Unrecognized:
		return append(lines, i18n.Sprintf(
			"There is no grade, because it is unclear which code to grade: %v",
			"无法确定该评哪些代码，所以没有成绩：%v", g.Reason)), nil
	case g.Verdict == Ungraded:
		return append(lines, i18n.New("There is no grade yet. Run the batch again.", "还没有成绩。请重新运行批次。")), nil
	}

	lines = append(lines, i18n.Sprintf(
		"Tests: %s of %s points",
		"测试：%s 分（满分 %s）", twoDecimals(g.Points), twoDecimals(g.Max)))
	if g.record.Result != nil {
		shown, _ := g.visibleResult(false)
		notes := shown.PointNotes
		shown.PointNotes = nil // each note gets a separate line
		tallyIn := func(lang string) string { return strings.ReplaceAll(report.Tally(shown, lang), "\n", "\n  ") }
		if tally := i18n.New(tallyIn("en"), tallyIn("zh")); tally.En != "" {
			lines = append(lines, i18n.Verbatim("  ").Add(tally))
		}
		for _, note := range notes {
			lines = append(lines, i18n.Verbatim("  ").Add(note))
		}
		if g.extraTests != nil {
			lines = append(lines, i18n.New("  Extra tests cost no points.", "  额外测试不计分。"))
		}
	}
	for _, step := range g.Steps {
		lines = append(lines, i18n.Verbatim("  ").Add(step))
	}
	lines = append(lines, i18n.Sprintf("Final grade: %s", "最终成绩：%s", twoDecimals(g.Final)))

	// Show why the instructor made an exception, such as an extension. Include current and former teammates, because
	// their exceptions can affect this grade too.
	for _, m := range b.folder.Students {
		shared := slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return slices.Contains(a.Team, m) })
		if r := b.folder.exceptions[m]; r != nil && (shared || slices.Contains(s.Mates, m)) {
			lines = append(lines, i18n.Sprintf(
				"Private reason for the exception of %s: %s",
				"%s 的例外原因（不公开）：%s", formatStudents(m), r.Reason))
		}
	}
	return lines, nil
}
