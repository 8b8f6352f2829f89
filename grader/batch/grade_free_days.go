package batch

// This file carries free late days from one lab to the next. A batch writes each student's remaining days to a roster,
// which the instructor passes to the next lab's batch. Results folders never read each other, so a folder's grades
// still follow from its own ledger alone.

import (
	"bytes"
	"encoding/csv"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

const (
	lateDaysFile   = "late-days.csv"
	freeDaysColumn = "free days left"
	maxFreeDays    = 60
)

// parseFreeDays parses a cell of freeDaysColumn.
func parseFreeDays(cell string) (*int, error) {
	days, ok := table.Number(cell)
	if !ok || days != math.Trunc(days) || days < 0 || days > maxFreeDays {
		return nil, i18n.Errorf("expected a whole number of free days from 0 to %d, found %q",
			"免罚天数应为 0 到 %d 的整数，实为 %q", maxFreeDays, cell)
	}
	return new(int(days)), nil
}

// freeDays returns the number of free late days with which a student starts this lab. If the instructor passed the
// tables of several earlier labs, the smallest number is the most recent one.
func (c *Course) freeDays(s *roster.Student) int {
	if len(s.FreeDays) == 0 {
		return c.Late.FreeDays
	}
	return slices.Min(slices.Collect(maps.Values(s.FreeDays)))
}

// rejectOwnLateDays returns an *InputError if the input includes the folder's own table of late days.
func (s *Store) rejectOwnLateDays(in *ledger.Input) error {
	name := filepath.Join(s.dir, lateDaysFile)
	own, err := os.Stat(name)
	if err != nil {
		return nil
	}
	for _, t := range in.Tables {
		if passed, err := os.Stat(t.Source); err == nil && os.SameFile(own, passed) {
			return &InputError{i18n.Sprintf(
				"%s has the days that are left after this lab, so its late days would count twice. "+
					"Pass the previous lab's table, or name the next lab's folder with --out",
				"%s 里是本实验之后剩余的天数，再用于本实验会重复扣除。请给出上一个实验的表格，或用 --out 指定下一个实验的文件夹", name)}
		}
	}
	return nil
}

// writeLateDays writes late-days.csv if the class has free late days.
func (s *Store) writeLateDays(b *GradeBook) error {
	name := filepath.Join(s.dir, lateDaysFile)
	before, _ := os.ReadFile(name) // the first batch finds none
	wanted := b.folder.course.Late.FreeDays > 0 || b.folder.HasFreeDays

	return s.writeOrRemove(b, lateDaysFile, "", wanted, func(buf *bytes.Buffer) error {
		err := csv.NewWriter(buf).WriteAll(b.lateDaysRows())
		if before != nil && !bytes.Equal(before, buf.Bytes()) && s.notify != nil {
			s.notify(i18n.Sprintf("%s has changed. If a later lab uses it, pass it to that lab again.",
				"%s 有变化。如果后面的实验用到了它，请再向那个实验给出一次。", name))
		}
		return err
	})
}

// lateDaysRows returns the header and the rows of late-days.csv. A student without a grade gets an empty cell, which
// the next lab's batch reports.
func (b *GradeBook) lateDaysRows() [][]string {
	left := make(map[*roster.Student]string)
	for _, g := range b.Students {
		if g.Verdict != Ungraded {
			left[g.student] = strconv.Itoa(b.folder.course.freeDays(g.student) - g.freeDaysUsed)
		}
	}

	// Moodle's numbers are left out, because they change with each assignment.
	rows := [][]string{{"student", "name", "email", "canvas_user_id", freeDaysColumn}}
	for _, s := range enrolledStudents(b.folder.Roster) {
		canvas := s.Numbers[lms.Canvas]
		rows = append(rows, []string{safeCell(s.ID), safeCell(s.Name), safeCell(s.Email), safeCell(canvas), left[s]})
	}
	return rows
}

// noteFreshFreeDays reminds an instructor who may have forgotten the previous lab's table.
func (b *GradeBook) noteFreshFreeDays(past *pastBook) {
	usesDays := func(g *Grade) bool { return g.freeDaysUsed > 0 }
	if !b.folder.HasFreeDays && slices.ContainsFunc(b.Students, usesDays) {
		b.noteOnce(i18n.Sprintf(
			"Everyone started this lab with all free late days. If an earlier lab shares them, pass its %s",
			"所有人在本实验开始时都有全部的免罚迟交天数。如果与之前的实验共用，请给出那个实验的 %s", lateDaysFile), past)
	}
}

// checkFreeDays lists the students for whom the tables have no number of free late days, or several. That matters even
// for a student who is on time, because the number is passed on to the next lab.
func (r *review) checkFreeDays() {
	if !r.folder.HasFreeDays {
		return
	}

	r.noteAssumption("no-free-days",
		i18n.New("No table has the remaining free late days of these students, so late.free_days applies",
			"没有表格给出这些学生剩余的免罚迟交天数，所以按 late.free_days 计算"),
		i18n.Sprintf("Pass a roster that has them in the column %q", "请给出一份名单，在 %q 列里写上天数", freeDaysColumn),
		func(g *Grade) string {
			if len(g.student.FreeDays) > 0 {
				return ""
			}
			return strconv.Itoa(r.folder.course.Late.FreeDays)
		})

	r.noteAssumption("different-free-days",
		i18n.New("The tables disagree about the remaining free late days, so the smallest number counts",
			"各表格里剩余的免罚迟交天数不一致，以最小的为准"),
		i18n.New("To use another number, --withdraw the outdated table", "要使用别的天数，请用 --withdraw 撤回过时的表格"),
		func(g *Grade) string {
			var numbers []string
			for _, days := range slices.Compact(slices.Sorted(maps.Values(g.student.FreeDays))) {
				numbers = append(numbers, strconv.Itoa(days))
			}
			if len(numbers) < 2 {
				return ""
			}
			return strings.Join(numbers, ", ")
		})
}
