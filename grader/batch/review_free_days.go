package batch

// This file lists the students whose free late days may be wrong, because a table of late days is missing, outdated or
// contradicted by another one.

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkFreeDays lists the students for whom the tables have no number of free late days, or several. That matters even
// for a student who is on time, because the number is passed on to the next lab.
func (r *review) checkFreeDays() {
	if !r.folder.HasFreeDays {
		return
	}

	r.noteAssumption("no-free-days",
		i18n.New("No table has the remaining free late days of these students, so late.free_days applies",
			"没有表格给出这些学生剩余的免罚迟交天数，所以按 late.free_days 计算"),
		i18n.Sprintf("Add a roster that has them in the column %q", "请添加一份名单，在 %q 列里写上天数", freeDaysColumn),
		func(g *Grade) string {
			if len(g.student.FreeDays) > 0 {
				return ""
			}
			return strconv.Itoa(r.folder.course.Late.FreeDays)
		})

	r.noteAssumption("different-free-days",
		i18n.New("The tables disagree about the remaining free late days, so the smallest number counts",
			"各表格里剩余的免罚迟交天数不一致，以最小的为准"),
		i18n.New("To use another number, withdraw the outdated table", "要使用别的天数，请撤回过时的表格"),
		func(g *Grade) string {
			balances := r.folder.course.balances(g.student)
			slices.SortFunc(balances, roster.FreeDays.Compare)
			var numbers []string
			for _, days := range balances {
				numbers = append(numbers, strconv.Itoa(days.Left))
			}
			numbers = slices.Compact(numbers)
			if len(numbers) < 2 {
				return ""
			}
			return strings.Join(numbers, ", ")
		})

	r.checkChangedFreeDays()
	r.checkRaisedTotals()
	r.checkStaleFreeDays()
}

// checkRaisedTotals lists the students whose total is higher than that of others in the same table. The instructor
// probably meant to grant them days, but late.free_days replaces every total.
func (r *review) checkRaisedTotals() {
	if !r.folder.course.setsFreeDays() {
		return
	}
	lowest := make(map[string]int) // by table
	for _, g := range r.Students {
		for source, days := range g.student.FreeDays {
			if total, seen := lowest[source]; days.Total != nil && (!seen || *days.Total < total) {
				lowest[source] = *days.Total
			}
		}
	}

	r.noteAssumption("raised-free-days",
		i18n.Sprintf("A higher number in %q grants no days, because late.free_days replaces it",
			"调高 %q 不会增加天数，因为它会被 late.free_days 取代", totalFreeDaysColumn),
		i18n.Sprintf("To grant days, raise only %q", "要增加天数，请只调高 %q", freeDaysColumn),
		func(g *Grade) string {
			for _, source := range slices.Sorted(maps.Keys(g.student.FreeDays)) {
				// A batch raises the total itself if a student has used more days, and so has none left.
				if days := g.student.FreeDays[source]; days.Total != nil && *days.Total > lowest[source] && days.Left > 0 {
					return strconv.Itoa(*days.Total)
				}
			}
			return ""
		})
}

// checkChangedFreeDays lists the students for whom an edit of late.free_days has no effect, because their table doesn't
// tell how many days they have used.
func (r *review) checkChangedFreeDays() {
	c := r.folder.course
	first, now := firstFreeDaysSetting(r.folder.log), c.rawSettings.Text(freeDaysKey)
	if first == "" || now == "" || first == now {
		return
	}

	r.noteAssumption("fixed-free-days",
		i18n.Sprintf("The change of late.free_days has no effect on these students, because their table lacks %q",
			"late.free_days 的修改对这些学生没有效果，因为他们的表格里没有 %q", totalFreeDaysColumn),
		i18n.Sprintf("Run the previous lab's batch again and pass its new %s, or correct the days in your table",
			"请重新运行上一个实验的批次并给出新的 %s，或改正表格里的天数", lateDaysFile),
		func(g *Grade) string {
			for _, days := range g.student.FreeDays {
				if days.Total == nil && days.Left == c.freeDays(g.student) {
					return first + " → " + now
				}
			}
			return ""
		})
}

// firstFreeDaysSetting returns late.free_days from the oldest stored course file that sets it, or "".
func firstFreeDaysSetting(log ledger.Log) string {
	for _, e := range log {
		if e.Course == nil {
			continue
		}
		settings, _ := coursefile.Decode(e.Course.Text) // the file was checked before it was stored
		if days := settings.Text(freeDaysKey); days != "" {
			return days
		}
	}
	return ""
}

// checkStaleFreeDays lists the tables that would give students other free late days if the instructor passed them
// again. That happens after an extension in the earlier lab, for example. The grades keep using the stored version.
func (r *review) checkStaleFreeDays() {
	f := r.folder
	stored := make(map[string]*ledger.Table) // the latest version of each table of late days, by its source
	for _, e := range f.log.Effective() {
		for _, file := range e.Input.Files() {
			if file.IsList() && file.Tables[0].HasFreeDays {
				stored[file.Source] = file.Tables[0]
			}
		}
	}

	for _, source := range slices.Sorted(maps.Keys(stored)) {
		path := f.currentPath(source)
		current := r.folder.course.rereadLateDays(path)
		if current == nil || current.Hash() == stored[source].Hash() {
			continue
		}

		current.Source = source
		affected := f.studentsWithOtherBalance(current)
		// A confirmation doesn't cover a further change of the file.
		if q := r.newQuestion(); affected != nil && q.lists(wholeClass, "stale-free-days", current.Hash()) {
			r.askAbout(affected, i18n.Sprintf(
				"%s has changed since you passed it, so these students have outdated free late days: %s. "+
					"Pass it again, unless it now has the days that are left after this lab. If it no longer exists, --withdraw it",
				"%s 在给出之后有了变化，所以这些学生的免罚迟交天数已经过时：%s。请再给出一次，除非它现在记的是本实验之后剩余的天数。如果它已不存在，请用 --withdraw 撤回",
				path, formatStudents(affected...)).Add(q.hint()))
		}
	}
}

// currentPath returns the new path of an input file if it has moved along with the results folder, and otherwise the
// path that the ledger has.
func (f *folder) currentPath(source string) string {
	for _, e := range f.log {
		if slices.ContainsFunc(e.Input.Files(), func(file *ledger.File) bool { return file.Source == source }) {
			if moved := ledger.MovePath(source, e.Home, absolutePath(f.store.dir)); isRegularFile(moved) {
				return moved
			}
		}
	}
	return source
}

// rereadLateDays returns the current contents of a table of late days. The table is empty if the file is no longer
// valid, or if its results folder no longer writes it. Any other missing file yields nil, because it may only be on
// another machine.
func (c *Course) rereadLateDays(path string) *ledger.Table {
	var class Class
	switch exists := isRegularFile(path); {
	case exists && class.addTable(path, c) == nil:
		return &class.tables[0]
	case exists, filepath.Base(path) == lateDaysFile && isRegularFile(filepath.Join(filepath.Dir(path), "batch.json")):
		return &ledger.Table{List: true}
	}
	return nil
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// studentsWithOtherBalance returns the students whose free late days would change if the instructor passed a table.
func (f *folder) studentsWithOtherBalance(t *ledger.Table) (all []*roster.Student) {
	c := f.course
	trial := c.buildRoster(append(slices.Clip(f.log), &ledger.Entry{Input: &ledger.Input{Tables: []ledger.Table{*t}}}), nil)
	for _, s := range enrolledStudents(f.Roster) {
		// A student who was only in the old version of the table is missing from the trial.
		other := trial.StudentOf(&s.Ref)
		if other == nil || c.startingBalance(s).Differs(c.startingBalance(other)) {
			all = append(all, s)
		}
	}
	return all
}

// noteFixedFreeDays tells an instructor that late.free_days can't change the days in a table without totals.
func (b *GradeBook) noteFixedFreeDays(past *pastBook) {
	c := b.folder.course
	lacksTotal := func(g *Grade) bool { return c.startingBalance(g.student).Total == nil }
	if c.setsFreeDays() && slices.ContainsFunc(b.Students, lacksTotal) {
		b.noteOnce(i18n.Sprintf(
			"A table of late days lacks %q, so its days apply instead of late.free_days. "+
				"If you have changed that setting, run the earlier labs' batches again, and pass the new %s",
			"免罚迟交天数的表格里没有 %q，所以按表格里的天数计算，而不是 late.free_days。"+
				"如果你改过这项设置，请重新运行之前各实验的批次，并给出新的 %s", totalFreeDaysColumn, lateDaysFile), past)
	}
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
