package instructor

// This file implements "grade batch COURSE", which grades all labs of a course folder. Package semester describes that
// folder.

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// A courseTarget is the course that a command is about.
type courseTarget struct {
	dir string
	out string // the results folder of the whole course
	lab string // the lab whose results --out names, or ""

	regraded []string // the labs among the arguments of a regrade
	exports  []string // the other arguments
}

// findCourse returns the course that is among the arguments, or else the course to which the results folder belongs. It
// returns nil for an ordinary batch.
func findCourse(args []string, f *bookFlags) (*courseTarget, error) {
	out := f.out
	t := &courseTarget{out: out}
	for _, arg := range args {
		if course := semester.CourseOfLab(arg); course != "" {
			if f.regrade == "" || (t.dir != "" && semester.Relative(t.dir, course) != ".") {
				return nil, i18n.Errorf("%s is a lab of a course, whose labs are graded together. Run: grade batch %s",
					"%s 是一门课程里的实验，而课程的各个实验要一起评分。请运行：grade batch %s", arg, shell.Quote(course))
			}
			t.dir = course
			t.regraded = append(t.regraded, semester.Relative(course, arg))
			continue
		}
		if t.dir == "" && semester.IsCourse(arg) {
			t.dir = arg
		} else {
			t.exports = append(t.exports, arg)
		}
	}

	marker := semester.ReadMarker(out)
	if out != "" && marker != nil {
		t.dir = cmp.Or(t.dir, marker.CourseDir(out))
		t.lab = marker.Lab
	}
	if t.lab != "" {
		t.out = filepath.Join(out, "..")
	}

	switch {
	case t.dir == "":
		return nil, nil
	case out == "":
		return nil, errNoOut()
	}
	for _, arg := range t.exports {
		if t.lab != "" || !slices.Contains(semester.TableSuffixes, strings.ToLower(filepath.Ext(arg))) {
			return nil, semester.ErrNoExport(arg, t.dir)
		}
	}
	return t, nil
}

// labPath returns the path of a file in the folder of the target's lab, or with the placeholder LAB.
func (t *courseTarget) labPath(name string) string {
	return filepath.Join(t.dir, cmp.Or(t.lab, "LAB"), name)
}

// checkCourseFlags rejects the flags that would make the grades depend on a command instead of on the course's files.
func (c *Commands) checkCourseFlags(f *batchFlags, t *courseTarget) error {
	editRoster := i18n.Sprintf(`Write "yes" in the column "dropped" of the roster in %s`,
		`请在 %s 的学生名单的 "dropped" 列里写上 "yes"`, semester.Name(t.dir))
	for _, flag := range []struct {
		name   string
		isSet  bool
		remedy i18n.Text
	}{
		{"--course", f.course != "", i18n.Sprintf("Edit %s, or %s for all labs", "请修改 %s；对所有实验生效的设置请修改 %s",
			t.labPath(semester.CourseFile), filepath.Join(t.dir, semester.SettingsFile))},
		{"--lab", c.Lab != "", i18n.Sprintf("Set lab in %s", "请在 %s 里设置 lab", t.labPath(semester.CourseFile))},
		{"--remove", f.remove != nil, editRoster},
		{"--only-these", f.onlyThese, editRoster},
		{"--withdraw", f.withdraw != nil, i18n.Sprintf("Delete the file from %s, or begin its name with _",
			"请从 %s 里删除该文件，或在名称前加上 _", t.labPath(""))},
		{"--shard", f.shard != "", i18n.New("To grade on several machines, use --queue", "要在多台机器上评分，请使用 --queue")},
	} {
		if flag.isSet {
			return i18n.Errorf("%s doesn't apply to a course, whose grades follow from its files. %v",
				"%s 不适用于课程文件夹，因为成绩由其中的文件决定。%v", flag.name, flag.remedy)
		}
	}
	return nil
}

// gradedLab holds the results of one lab until the run is over.
type gradedLab struct {
	book    *batch.GradeBook
	summary *batch.Summary
}

// batchCourse runs grade batch on a course.
func (c *Commands) batchCourse(ctx context.Context, f *batchFlags, t *courseTarget) error {
	if err := c.checkCourseFlags(f, t); err != nil {
		return err
	}
	if f.erase != "" && (f.explain != "" || f.regrade != "") {
		return i18n.Errorf("use --erase in a separate command", "请用单独的命令执行 --erase")
	}
	if f.explain != "" && t.exports != nil {
		return errExplainWithFile(t.exports[0])
	}
	if f.explain != "" {
		return c.explainInCourse(f, t)
	}
	if !semester.IsCourse(t.dir) {
		return i18n.Errorf("%s has the results of the course %s, which is no longer there. Run: grade batch COURSE --out %s",
			"%s 里是课程 %s 的结果，但该课程已不在原处。请运行：grade batch COURSE --out %s", f.out, semester.Name(t.dir), shell.Quote(t.out))
	}

	if err := useLockedGo(ctx, t.dir, f.regrade != "" && t.regraded == nil); err != nil {
		return err
	}
	formats, err := c.parseFormats(f.formats)
	if err != nil {
		return err
	}
	r := &semester.Request{Dir: t.dir, Exports: t.exports, Formats: formats, Now: time.Now(), Confirm: f.confirm}
	r.RegradeOnly, r.Erase = t.regraded, f.erase
	r.ReplaceGrades, r.ReplaceOnly = f.replacements()

	progress := newBatchProgress(c, c.Stderr)
	sender, err := c.queueSender(f, progress)
	if err != nil {
		return err
	}
	o, err := c.gradingOptions(f, progress, sender)
	if err != nil {
		return err
	}
	o.Store = batch.ReadStore(f.out)
	if sender != nil {
		r.EraseElsewhere = func(submissions []string) error { return c.eraseFromQueue(ctx, sender, submissions) }
	}

	labs := make(map[string]gradedLab)
	var exit error
	r.Show = func(outcome *semester.Outcome) {
		progress.clearLine()
		exit = c.finishCourse(t, r, outcome, labs)
	}
	_, err = batch.RunSemester(ctx, o, r, func(lab string, book *batch.GradeBook, s *batch.Summary) {
		labs[lab] = gradedLab{book, s}
	})
	if err != nil {
		progress.clearLine()
		return c.gradingError(err)
	}
	return exit
}

// finishCourse prints the outcome of a run. As for a single lab, open questions don't change the exit code.
func (c *Commands) finishCourse(t *courseTarget, r *semester.Request, o *semester.Outcome, labs map[string]gradedLab) error {
	var exit error
	for _, lab := range o.Labs {
		if lab.Ungraded != nil && !o.Preview {
			exit = session.ExitWith(session.ExitInternal)
		}
	}
	if c.JSON {
		return cmp.Or(session.WriteJSON(c.Stdout, struct {
			Out string `json:"out"`
			*semester.Outcome
		}{t.out, o}), exit)
	}

	for _, lab := range o.Labs {
		c.printLab(o, lab, labs[lab.Name])
	}
	if o.SetAside != nil {
		c.Print("Ignored: %s\n\n", "已忽略：%s\n\n", session.Printable(strings.Join(o.SetAside, ", ")))
	}
	if o.Preview {
		c.Print("This was a preview. To use the new grades, run the same command with --regrade=accept.\n",
			"这只是预览。要采用新成绩，请用 --regrade=accept 再运行同一条命令。\n")
		if r.RegradeOnly == nil {
			c.Print("To regrade only one lab, pass its folder instead of the course.\n", "如果只想为一个实验重新评分，请给出它的文件夹，而不是整门课程。\n")
		}
		return nil
	}

	c.printUnresolved(o.Questions())
	c.printCourseSteps(t, o, labs)
	if r.Erase != "" {
		fmt.Fprintf(c.Stdout, "\n%s\n", session.Printable(semester.RemainingCopies(r.EraseElsewhere != nil).In(c.Lang)))
	}
	c.printWaiting(o.Waiting())
	needsExport := slices.ContainsFunc(o.Labs, func(lab *semester.LabOutcome) bool { return lab.NeedsExport })
	c.printExportSteps(t.command(), cmp.Or(t.exports...), needsExport, o.Questions() != nil)
	return exit
}

// command returns the command that grades the course into the same results folder.
func (t *courseTarget) command() string {
	command := "grade batch " + shell.Quote(t.dir)
	if semester.Relative(t.dir, t.out) != semester.ResultsDir {
		command += " --out " + shell.Quote(t.out)
	}
	return command
}

// printLab prints the part of a run's outcome that concerns one lab.
func (c *Commands) printLab(o *semester.Outcome, lab *semester.LabOutcome, graded gradedLab) {
	if lab.NoNews {
		unused := ""
		if n := len(graded.book.Class.Unused); n > 0 { // they may be new, although they change no grade
			unused = c.Tr(" (files not used: %d, see batch.json)", "（没有使用的文件：%d 个，见 batch.json）", n)
		}
		pending := ""
		if slices.ContainsFunc(graded.book.Uploads, (*batch.Upload).HasRows) {
			pending = c.Tr(". Its files for upload are those of the last run: upload them only once",
				"。它的上传文件与上一次运行时相同，请只上传一次")
		}
		c.Print("== %s: nothing has changed%s%s\n", "== %s：没有变化%s%s\n", session.Printable(lab.Name), unused, pending)
		return
	}
	if !lab.Started && lab.Changes == nil {
		c.Print("== %s: no submissions, so nobody has a grade\n", "== %s：没有提交，所以没有人有成绩\n", session.Printable(lab.Name))
		return
	}

	title := lab.Name
	if lab.Downloads != nil {
		title += " (" + strings.Join(lab.Downloads, ", ") + ")"
	}
	fmt.Fprintf(c.Stdout, "== %s\n", session.Printable(title))

	if !lab.Started {
		c.Print("No submissions, so nobody has a grade.\n", "没有提交，所以没有人有成绩。\n")
		c.Print("Withdrawn grades: %d\n\n", "撤回的成绩：%d 个\n\n", len(lab.Changes))
		return
	}

	if lab.Compared {
		c.printChanges(graded.book, graded.summary, false)
	} else {
		fmt.Fprintf(c.Stdout, "%s\n\n", session.Printable(lab.NotCompared().In(c.Lang)))
	}
	if !o.Preview {
		c.printResults(graded.book, graded.summary, graded.book.Class)
		c.printUploads(graded.book)
	}
}

// printCourseSteps ends a run with the files that the instructor should open, upload and commit.
func (c *Commands) printCourseSteps(t *courseTarget, o *semester.Outcome, labs map[string]gradedLab) {
	for _, lab := range o.Labs {
		dir, graded := filepath.Join(t.out, lab.Name), labs[lab.Name]
		switch {
		case lab.NoNews:
			// The last run has asked for the upload of a worksheet, and an export from Canvas needs none.
			c.printDeliveredReports(dir, lab.Name, graded.book)
		case lab.Started:
			if lab.SameUploads {
				c.Print("%s has no grades to upload.\n", "%s 没有成绩需要上传。\n", session.Printable(dir))
			}
			c.printUploadSteps(dir, lab.Name, graded.book)
		}
	}
	inResults := func(name string) string { return session.Printable(filepath.Join(t.out, name)) }
	c.Print("Grades: %s\n", "成绩：%s\n", inResults(semester.GradesFile))
	c.Print("Open %s, and each lab's report.html\n", "请打开 %s，以及各实验的 report.html\n", inResults(semester.SummaryFile))
	if o.Questions() != nil {
		c.Print("Check %s\n", "请检查 %s\n", inResults(semester.QuestionsFile))
	}
	for _, lab := range o.Labs {
		for _, file := range lab.LargeFiles {
			fmt.Fprintln(c.Stdout, session.Printable(file.Note().In(c.Lang)))
		}
	}
	if o.Written != nil {
		c.Print("Commit these files in %s: %s\n", "请提交（commit）%s 里的这些文件：%s\n",
			session.Printable(semester.Name(t.dir)), session.Printable(strings.Join(o.Written, " ")))
	}
}

// explainInCourse implements --explain for a course. It reads the results of the last run, and changes no files.
func (c *Commands) explainInCourse(f *batchFlags, t *courseTarget) error {
	if t.lab != "" {
		r, err := c.readBookFlags(&f.bookFlags)
		if err != nil {
			return err
		}
		return c.explainGrade(r, f)
	}

	marker := semester.ReadMarker(t.out)
	if marker == nil || marker.Labs == nil {
		return i18n.Errorf("%s has no grades to explain. First run: grade batch %s --out %s",
			"%s 里没有可以解释的成绩。请先运行：grade batch %s --out %s", t.out, shell.Quote(t.dir), shell.Quote(t.out))
	}

	var lines []i18n.Text
	for _, lab := range marker.Labs {
		ofLab := *f
		ofLab.out = filepath.Join(t.out, lab)
		r, err := c.readBookFlags(&ofLab.bookFlags)
		if err != nil {
			return err
		}
		explanation, err := c.explanation(r, &ofLab)
		if err != nil {
			return i18n.Errorf("%s: %v", "%s：%v", lab, err)
		}
		lines = append(append(lines, i18n.Verbatim("== "+lab)), explanation...)
	}
	return c.printExplanation(lines)
}
