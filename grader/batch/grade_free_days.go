package batch

// This file carries free late days from one lab to the next. A batch writes each student's remaining days to a roster,
// which the instructor passes to the next lab's batch. A folder's grades therefore follow from its own ledger alone.

import (
	"bytes"
	"encoding/csv"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// freeDays returns the number of free late days with which a student starts this lab.
func (c *Course) freeDays(s *roster.Student) int { return c.startingBalance(s).Left }

// startingBalance returns the balance with which a student starts this lab. If the instructor passed the tables of
// several earlier labs, the lowest balance is the most recent one.
func (c *Course) startingBalance(s *roster.Student) roster.FreeDays {
	if len(s.FreeDays) == 0 {
		return roster.FreeDays{Left: c.Late.FreeDays, Total: new(c.Late.FreeDays)}
	}
	return slices.MinFunc(c.balances(s), roster.FreeDays.Compare)
}

// balances returns a student's balance according to each table, adjusted to this lab's late.free_days.
func (c *Course) balances(s *roster.Student) (all []roster.FreeDays) {
	for _, source := range slices.Sorted(maps.Keys(s.FreeDays)) {
		all = append(all, c.adjustBalance(s.FreeDays[source]))
	}
	return all
}

// adjustBalance applies this lab's late.free_days to a balance from a table. For example, 1 day left of 3 becomes 3 of
// 5 with free_days = 5.
func (c *Course) adjustBalance(d roster.FreeDays) roster.FreeDays {
	// Without a total, the days that the student has used are unknown. This lab's setting can't stand in for it,
	// because the earlier labs may have had another.
	if d.Total == nil || !c.setsFreeDays() {
		return d
	}

	// A student may have used more days than this lab grants. The total keeps them, because a later lab may grant more
	// again. The number is negative if the instructor gave the student extra days.
	used := *d.Total - d.Left
	total := max(c.Late.FreeDays, used)
	return roster.FreeDays{Left: min(total-used, maxFreeDays), Total: &total}
}

// setsFreeDays reports whether the course sets late.free_days, even to 0.
func (c *Course) setsFreeDays() bool {
	return c.Late.FreeDays > 0 || c.rawSettings.Text(freeDaysKey) != ""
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

// lateDaysRows returns the header and the rows of late-days.csv. A student without a grade gets empty cells, which
// the next lab's batch reports.
func (b *GradeBook) lateDaysRows() [][]string {
	left := make(map[*roster.Student]string)
	total := make(map[*roster.Student]string)
	for _, g := range b.Students {
		if g.Verdict == verdict.Ungraded {
			continue
		}
		start := b.folder.course.startingBalance(g.student)
		left[g.student] = strconv.Itoa(start.Left - g.freeDaysUsed)
		if start.Total != nil {
			total[g.student] = strconv.Itoa(*start.Total)
		}
	}

	// Moodle's numbers are left out, because they change with each assignment.
	rows := [][]string{append(lms.IdentityColumns(), "canvas_user_id", freeDaysColumn, totalFreeDaysColumn)}
	for _, s := range enrolledStudents(b.folder.Roster) {
		row := append(s.Cells(), s.Numbers[lms.Canvas])
		for i, cell := range row {
			row[i] = safeCell(cell)
		}
		rows = append(rows, append(row, left[s], total[s]))
	}
	return rows
}
