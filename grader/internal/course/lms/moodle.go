package lms

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file interprets the groups and due dates in a Moodle grading worksheet. An override is Moodle's term for a due
// date that applies only to certain students.

// Columns of Moodle's worksheet that we read, but don't upload again.
const (
	statusColumn = "Status"
	dueColumn    = "Due date" // present only if the assignment has overrides
	// workflowColumn is present only if the assignment has a marking workflow.
	workflowColumn = "Marking workflow state"
)

// statusEnd is the end of a quoted cell in statusColumn, in any language.
const statusEnd = ` -  - "`

// defaultGroup is Moodle's group for the students who are in no group or in several. They all share one submission.
const defaultGroup = "Default group"

// cannotSubmit lists the messages that Moodle writes into the column "Group" if the assignment requires a group, but
// the student is not in exactly one.
var cannotSubmit = []string{"Not a member of any group", "Member of more than one group"}

// moodleGroup returns the group with which a student submits, or "".
func moodleGroup(cell string) string {
	if slices.ContainsFunc(cannotSubmit, func(text string) bool { return strings.HasPrefix(cell, text) }) {
		return ""
	}
	return cell
}

// dueDates classifies the students of a worksheet by how their due date compares with the assignment's.
//
// The worksheet doesn't mark which dates are individual, so the most common date counts as the assignment's. That date
// must never be treated as an extension. Otherwise, once the instructor moves it to the deadline of the lab's second
// part, the whole class would get an extension for the first part.
type dueDates struct {
	regular string // the assignment's due date as written in the worksheet; "" if no row has a date

	later, earlier, unreadable []*Person
	// undated lists the students whose due date is empty. Their individual settings in Moodle either keep the
	// assignment's due date or disable it.
	undated []*Person
}

func readDueDates(t *table.Table, people []Person) (d dueDates) {
	col := columnIndex(t, dueColumn)
	if col < 0 {
		return d
	}

	byText := make(map[string][]*Person)
	for i := range people {
		text := table.Clean(people[i].row.Cells[col])
		byText[text] = append(byText[text], &people[i])
	}

	byTime := make(map[string][]*Person) // keys such as "2026-10-01T21:40:00" sort chronologically
	for _, text := range slices.Sorted(maps.Keys(byText)) {
		switch at, local, err := table.Time(text); {
		case table.Fold(text) == "":
			d.undated = append(d.undated, byText[text]...)
		case err != nil:
			d.unreadable = append(d.unreadable, byText[text]...)
		default:
			if local == "" {
				local = at.UTC().Format(table.Local)
			}
			byTime[local] = append(byTime[local], byText[text]...)
		}
	}

	times := slices.Sorted(maps.Keys(byTime))
	if len(times) == 0 {
		d.undated = nil // the assignment has no due date
		return d
	}

	// If several dates are equally common, MaxFunc picks the earliest.
	regular := slices.MaxFunc(times, func(a, b string) int { return len(byTime[a]) - len(byTime[b]) })
	d.regular = table.Clean(byTime[regular][0].row.Cells[col])
	for _, at := range times {
		if at > regular {
			d.later = append(d.later, byTime[at]...)
		} else if at < regular {
			d.earlier = append(d.earlier, byTime[at]...)
		}
	}
	return d
}

// applyOverrides treats an individual due date after the assignment's as an extension. As in Moodle, an explicitly
// granted extension takes precedence.
func applyOverrides(t *table.Table, people []Person) {
	col := columnIndex(t, dueColumn)
	d := readDueDates(t, people)
	for _, p := range d.later {
		p.Extension = cmp.Or(p.Extension, table.Clean(p.row.Cells[col]))
	}
	for _, p := range d.earlier {
		p.EarlierDue = table.Clean(p.row.Cells[col])
	}
}

// UnreadableDueDate is a student's due date or extension in a worksheet that can't be read.
const UnreadableDueDate table.DoubtKind = "unreadable-due-date"

// noteWorksheet adds notes that tell the instructor how the due dates were interpreted, which students share a
// submission because they are in Moodle's "Default group", and whether the grades must be released.
func noteWorksheet(t *table.Table, people []Person) {
	if columnIndex(t, workflowColumn) >= 0 {
		t.Notes = append(t.Notes, i18n.New(
			"students see nothing of an upload until you set their marking workflow state to Released",
			"上传之后，要把评分工作流状态（marking workflow state）设为 Released，学生才能看到"))
	}

	d := readDueDates(t, people)
	if d.regular != "" {
		t.Notes = append(t.Notes, i18n.Sprintf(
			"the most common due date (%s) counts as the assignment's, and gives no extension",
			"最常见的截止时间（%s）视为作业本身的截止时间，不算延期", d.regular))
	}
	t.Note(lineNumbers(d.later), i18n.New(
		"the later due date counts as an extension, unless the status names another one",
		"较晚的截止时间算作延期，除非状态里另有延期"))
	t.Note(lineNumbers(d.earlier), i18n.New(
		"the earlier due date gives no new extension. If it should, or if it is the assignment's date, write the students' extensions in the course file",
		"较早的截止时间不产生新的延期。如果它应该算作延期，或者它才是作业本身的截止时间，请在课程文件里写上相关学生的延期"))
	t.Note(lineNumbers(d.undated), i18n.New(
		"there is no due date, so the course's deadline applies",
		"没有截止时间，所以使用课程的截止时间"))

	var ungrouped []int
	unreadable := lineNumbers(d.unreadable)
	for _, p := range people {
		if _, _, err := table.Time(p.Extension); p.Extension != "" && err != nil {
			unreadable = append(unreadable, p.row.Line)
		}
		if p.Group == defaultGroup {
			ungrouped = append(ungrouped, p.row.Line)
		}
	}
	t.Doubt(unreadable, UnreadableDueDate)
	if len(ungrouped) > 1 {
		t.Note(ungrouped, i18n.New(
			"these students are in Moodle's default group, so they share one submission",
			"这些学生在 Moodle 的默认小组里，所以共用一份提交"))
	}
}

func lineNumbers(people []*Person) (all []int) {
	for _, p := range people {
		all = append(all, p.row.Line)
	}
	return all
}
