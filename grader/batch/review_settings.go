package batch

// This file warns the instructor about settings and extensions that have no effect, such as points for a dropped test
// or an exception for a misspelled name. Nothing here changes any points.

import (
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// checkSettings adds a note for each setting or extension that can't change a grade, or that has a surprising effect,
// such as an extension that makes a deadline earlier. `current` is the lab that a regrade would use.
func (r *review) checkSettings(current *grader.Lab, now time.Time) {
	f := r.folder
	a := f.assignment
	c := f.course
	if c.wasEdited() {
		r.askAboutClass(i18n.Sprintf(
			"%s has changed. The results folder uses its own copy until you pass the file with --course",
			"%s 已被修改。在你用 --course 给出它之前，结果文件夹仍使用自己保存的副本", filepath.Base(c.stored.Source)))
	}
	r.checkUnappliedSettings(current)
	r.noteEndlessSecrets(now)
	r.checkRules()
	misread := r.checkMisreadNames()

	graded := slices.DeleteFunc(slices.Clone(a.lab.Parts), func(p *script.Part) bool { return !a.gradesPart(p) })
	for _, finding := range slices.Concat(c.rawSettings.Check(), f.ineffectiveExceptions(graded), []coursefile.Finding{
		coursefile.NoEffect("overridden", a.ineffectiveSettings(graded, now),
			i18n.New("another setting overrides it, or its tests don't count", "它被别的设置覆盖，或相应的测试不计分")),
		coursefile.NoEffect("unknown-student", f.unknownNames, i18n.New(
			"the student is not in grades.csv",
			" grades.csv 里没有这项例外的学生")),
		coursefile.NoEffect("no-teams", f.ineffectiveGroups(), i18n.New("nobody is in a team", "没有人属于任何小组")),
	}) {
		q := r.newQuestion()
		finding.Keys = slices.DeleteFunc(slices.Clone(finding.Keys), func(key string) bool {
			// A setting with a misread name is correct, and must not be deleted.
			isMisread := slices.ContainsFunc(misread, func(name string) bool { return strings.HasSuffix(key, "."+name) })
			return isMisread || !q.lists(wholeClass, finding.ID, key+c.rawSettings.Text(key))
		})
		if len(finding.Keys) > 0 {
			r.askAboutClass(finding.Message().Add(q.hint()))
		}
	}
}

// checkUnappliedSettings lists the instructor's changes to how the tests run. The question can be confirmed, because a
// finished lab may share its tests or its settings with a later one.
func (r *review) checkUnappliedSettings(current *grader.Lab) {
	wanted := r.folder.unappliedSpec(current)
	changes := r.folder.spec.changes(wanted)
	q := r.newQuestion()
	if changes == nil || !q.lists(wholeClass, "unapplied-settings", new(wanted.settings()).Key("")) {
		return
	}

	preview := i18n.New("add --regrade", "加上 --regrade")
	if lab := r.options.confirmScope; lab != "" {
		preview = i18n.Sprintf("run grade batch %s --regrade with your --out", "运行 grade batch %s --regrade 并加上你的 --out",
			r.folder.store.withExport("COURSE/"+lab))
	}
	r.askAboutClass(i18n.Sprintf(
		"No effect, because the lab keeps the tests and settings of its first grading: your changes to %s. "+
			"To preview them, %v, and then use --regrade=accept. To keep the lab as it is: %s",
		"你对%s的修改还没有生效，因为这个实验沿用第一次评分时的测试和设置。要预览新成绩，请%v，然后用 --regrade=accept 采用。要保持不变：%s",
		i18n.Join(changes, comma), preview, q.flag()))
}

// noteEndlessSecrets explains why the secrets are still withheld after the deadline of a lab that never closes.
func (r *review) noteEndlessSecrets(now time.Time) {
	c := r.folder.course
	hasSecrets := len(c.Feedback.Hidden) > 0 || c.hidesSeeds()
	if hasSecrets && c.hasDeadline() && !c.hasLatePenalty() && now.After(c.LastDeadline()) {
		r.Notes = append(r.Notes, i18n.New(
			"The feedback still omits hidden tests and secret seeds, because late work earns full points. To reveal them, "+
				"set late.per_day or late.max_days, or delete feedback.hidden and set feedback.hide_seeds = false",
			"迟交仍可得满分，所以反馈里仍然没有隐藏的测试和保密的种子。要公开它们，"+
				"请设置 late.per_day 或 late.max_days，或者删除 feedback.hidden 并设置 feedback.hide_seeds = false"))
	}
}

// unappliedSpec returns f.spec with the instructor's changes to how the tests run, such as their seeds and limits. A
// results folder keeps the settings of its first grading, so these changes take effect only in a regrade.
func (f *folder) unappliedSpec(current *grader.Lab) *Spec {
	wanted, err := f.assignment.wantedSpec(f.spec.Go, f.spec)
	// When folders are merged, the secret seed or the course file may be unavailable. Treat the settings as unchanged
	// then.
	if err != nil || f.course.rawSettings == nil {
		wanted = *f.spec
	}

	// Ignore the differences that an upgrade of the grader causes: its version, rules for points, default limits and
	// built-in labs.
	wanted.Grader = f.spec.Grader
	wanted.Rules = f.spec.Rules
	wanted.Hash = f.spec.Hash
	if f.course.Limits == (LimitRules{}) {
		wanted.Limits = f.spec.Limits
	}
	if f.wasLabEdited(current) {
		wanted.Hash = current.Hash
	}
	return &wanted
}

// wasLabEdited reports whether the instructor's own files differ between the current lab and the stored one. The hashes
// can't tell, because they also cover the built-in files that a lab loads.
func (f *folder) wasLabEdited(current *grader.Lab) bool {
	if current.Hash == f.spec.Hash {
		return false
	}
	if ours, err := grader.OpenLab(current.Name); err == nil && ours.Hash == current.Hash {
		return false
	}
	return f.assignment.lab == current || !maps.Equal(ownSources(f.assignment.lab), ownSources(current))
}

// ownSources returns the files in a lab's own folder that affect results, by name.
func ownSources(lab *grader.Lab) map[string]string {
	files, _ := lab.GradingFiles() // an unreadable file counts as a change
	sources := make(map[string]string)
	for name, data := range files {
		isGiven := strings.HasPrefix(name, "given/") && !strings.HasPrefix(path.Base(name), ".")
		if loaded := lab.File(name); loaded != "" {
			sources[name] = loaded
		} else if isGiven || name == "adapter/main.go.txt" {
			sources[name] = string(data)
		}
	}
	return sources
}

// ineffectiveSettings returns the keys of the class-wide settings that affect no graded test.
func (a *assignment) ineffectiveSettings(graded []*script.Part, now time.Time) (keys []string) {
	lab := a.lab
	check := func(key string, affects func(*script.Part) bool) {
		if !slices.ContainsFunc(graded, affects) {
			keys = append(keys, key)
		}
	}

	// An entry in the course file's [points] section has an effect if raising it by one changes the points of a test.
	for _, name := range slices.Sorted(maps.Keys(a.course.Points)) {
		raised := *a.course
		raised.Points = maps.Clone(a.course.Points)
		raised.Points[name]++
		other := a.rebuild(&raised, lab)
		check("points."+name, func(p *script.Part) bool {
			return !slices.Equal(a.pointsOf(lab, p, a.coursePoints), other.pointsOf(lab, p, other.coursePoints))
		})
	}

	for _, name := range slices.Sorted(maps.Keys(a.course.deadlines)) {
		due := a.course.deadlines[name]
		// A future deadline for an ungraded part is fine, because the instructor may still add that part.
		mayBeAdded := now.Before(due) && !slices.ContainsFunc(graded, func(p *script.Part) bool { return a.namesPart(name, p) })
		if !mayBeAdded {
			check("deadlines."+name, func(p *script.Part) bool { return a.namesPart(name, p) && a.deadline(p).Equal(due) })
		}
	}
	usesDue := func(p *script.Part) bool { return a.deadline(p).Equal(a.course.Due.Time) }
	if !a.course.Due.IsZero() && !slices.ContainsFunc(lab.Parts, usesDue) {
		keys = append(keys, "due")
	}

	// max_days has no effect if the late penalty reaches 100% earlier. For example, at 50% per day, nothing is left
	// after two days, so max_days = 3 changes nothing.
	if float64(a.course.Late.MaxDays-1)*a.course.Late.PerDay >= 100 {
		keys = append(keys, "late.max_days")
	}

	for _, list := range coursefile.TestLists(a.course) {
		for _, pattern := range *list.Patterns {
			check(list.Key+" ("+pattern+")", func(p *script.Part) bool {
				return slices.ContainsFunc(p.Tests, func(t *script.Test) bool {
					return a.matchesTest([]string{pattern}, t) && a.canAffect(list.Patterns, t)
				})
			})
		}
	}
	return keys
}

// canAffect reports whether naming t in a setting such as tests.full_marks has any effect. For example, it has none if t
// is dropped. `list` points to the setting's field in a.course.
func (a *assignment) canAffect(list *[]string, t *script.Test) bool {
	c := a.course
	switch {
	case list == &c.Tests.Drop:
		return true
	case a.matchesTest(c.Tests.Drop, t):
		return false
	case list == &c.Feedback.Hidden:
		return true
	case list == &c.Tests.EnforceAdvice && a.matchesTest(c.Tests.FullMarks, t):
		return false
	}
	return !a.isAdvisory(a.lab, t)
}

// ineffectiveGroups handles a class in which no student was ever in a team, and returns the inputs that nevertheless
// mention teams. With groups = "teams" in the course file, that is the setting itself. With groups = "sections", it is
// the roster files whose teams are ignored.
func (f *folder) ineffectiveGroups() (keys []string) {
	if f.course.Groups == "" || slices.ContainsFunc(f.Students, func(s *roster.Student) bool {
		return s.Team != "" || slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return len(a.Team) > 1 })
	}) {
		return nil
	}

	if f.course.Groups == "teams" {
		return []string{"groups"}
	}
	for _, g := range f.log.Given() {
		if g.Status == ledger.InUse && g.IsList() && g.Tables[0].Grouping == ledger.Teams {
			keys = append(keys, filepath.Base(g.Source)+` (groups = "sections")`)
		}
	}
	return keys
}

// ineffectiveExceptions finds the exceptions for single students ([students.NAME] in the course file) that change
// nothing. It also finds the deadline extensions, from any source, that have no effect or make a deadline earlier.
func (f *folder) ineffectiveExceptions(graded []*script.Part) []coursefile.Finding {
	a := f.assignment
	c := f.course
	var shortens, unused, free, empty []string

	// This function checks one deadline extension, which the warning calls `key`. It adds the key to `unused` if the
	// extension has no effect, to `shortens` if it makes a deadline earlier, and to `free` if being late costs nothing
	// anyway. isFor selects the lab's parts that the extension is meant for.
	extension := func(key string, s *roster.Student, until time.Time, isFor func(*script.Part) bool) {
		i := slices.IndexFunc(graded, func(p *script.Part) bool {
			// An extension that equals the regular deadline is useful if it cancels an extension from a roster or the
			// LMS.
			differs := !until.Equal(a.deadline(p)) || c.tableExtensions(s, until) != nil
			return isFor(p) && differs && f.teamDeadline([]*roster.Student{s}, p).Equal(until)
		})
		switch {
		case until.IsZero():
		case i < 0:
			unused = append(unused, key)
		case until.Before(a.deadline(graded[i])):
			shortens = append(shortens, key)
		case !c.needsTimes():
			free = append(free, key)
		}
	}

	f.forEachException(func(s *roster.Student, r *StudentRules, key string) {
		extension(key+".due", s, r.due, func(*script.Part) bool { return true })
		for _, part := range slices.Sorted(maps.Keys(r.deadlines)) {
			extension(key+".deadlines."+part, s, r.deadlines[part], func(p *script.Part) bool { return a.namesPart(part, p) })
		}
		extends := !r.due.IsZero() || len(r.deadlines) > 0
		setsPoints := r.Points != nil || r.Adjust != 0 || r.Excused
		if !extends && !setsPoints && f.ownChoice(s) == nil && r.describeCorrections(c) == nil {
			empty = append(empty, key)
		}
	})

	// Check the extensions from rosters and grade books, except those that were replaced or canceled on purpose.
	for _, s := range enrolledStudents(f.Roster) {
		for i, e := range s.Extensions {
			replaced := slices.ContainsFunc(s.Extensions[i+1:], func(x roster.Extension) bool { return x.From == e.From })
			for _, stamp := range e.All {
				until, _ := c.resolveTime(stamp)
				isFor := func(p *script.Part) bool { return c.movesDeadline(a.deadline(p), until) }
				takenBack := slices.ContainsFunc(graded, func(p *script.Part) bool {
					return isFor(p) && f.personalDeadline(s, p).Equal(a.deadline(p))
				})
				if !takenBack && !replaced {
					key := formatStudents(s) + " (" + filepath.Base(e.From) + ", " + until.Format(time.DateOnly) + ")"
					extension(key, s, until, isFor)
				}
			}
		}
	}

	return []coursefile.Finding{
		{
			ID: "earlier-deadline", Keys: shortens,
			What:   i18n.New("An extension makes the deadline earlier", "延期反而提前了截止时间"),
			Remedy: i18n.New("Correct its date", "请改正日期"),
		},
		coursefile.NoEffect("unused-extension", unused, i18n.New(
			"the extension moves no deadline, or a longer one counts",
			"延期没有推迟任何截止时间，或另有更长的延期")),
		coursefile.FreeLateness(free),
		coursefile.NoEffect("empty-exception", empty, i18n.New("the exception changes nothing", "这项例外没有改变任何内容")),
	}
}

// checkReferenceRaft lists the students whose service doesn't build with raft = "reference". It may be correct, and only
// use something that the student added to their own Raft.
func (r *review) checkReferenceRaft() {
	f := r.folder
	r.noteAssumption("reference-raft",
		i18n.New("A submission loses points, because it doesn't build on the reference Raft",
			"提交无法与参考 Raft 一起构建，所以失分"),
		i18n.New(
			`The feedback has the error. If the code needs an addition to the student's Raft, such as a field of ApplyMsg, `+
				`set the student's points, or remove raft = "reference" and add --regrade`,
			`反馈里有错误信息。如果代码用到了学生给自己的 Raft 添加的内容（例如 ApplyMsg 的字段），请设置该学生的 points，`+
				`或去掉 raft = "reference" 并加上 --regrade`),
		func(g *Grade) string {
			var labels []string
			attempts := f.candidates(g.student)
			for i, a := range attempts {
				_, record := f.entry(g.student, a)
				matters := (g.partsOf(a) != nil || i == len(attempts)-1) && g.Final < g.Max && !f.setsPoints(g)
				if matters && record.buildProblems(submission.Compile) != nil && record.Spec.Raft.IsReference() {
					labels = append(labels, a.Label)
				}
			}
			return strings.Join(labels, ", ")
		})
}
