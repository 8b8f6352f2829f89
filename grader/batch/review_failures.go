package batch

// This file lists the grades that rest on a failure which may not be the student's fault, such as a limit of the
// machine, a file that the sandbox withheld, or an archive that grade can't unpack.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkWithheld lists the students whose code failed a test after it had asked for something that the sandbox lacks,
// such as a large file. That code may pass under "go test".
func (r *review) checkWithheld() {
	f := r.folder
	r.noteAssumption("withheld",
		i18n.New("A submission fails tests in which it asked for something that go test provides, but the sandbox doesn't",
			"提交在一些测试中失败，而它在这些测试里要用的东西 go test 会提供，沙箱却没有"),
		i18n.New("The student's feedback begins with the reason. If only a file's name was stored, add the download again. "+
			"Otherwise ask for another submission, or set the student's points in the course file",
			"原因写在该学生反馈的开头。如果保存下来的只有文件名，请重新添加下载文件。否则请让其重新提交，或在课程文件里设置其 points"),
		func(g *Grade) string {
			if f.setsPoints(g) {
				return ""
			}
			var names []string
			for _, a := range f.candidates(g.student) {
				_, record := f.entry(g.student, a)
				names = append(names, withheldNames(record)...)
			}
			slices.Sort(names)
			return joinFirstTen(slices.Compact(names))
		})
}

// withheldNames returns the names of what the sandbox withheld from a record's failing tests.
func withheldNames(record *Record) (names []string) {
	if record == nil || record.Result == nil {
		return nil
	}
	for _, t := range view.FailingTests(record.Result) {
		for _, w := range t.Failure.Withheld {
			names = append(names, w.Name)
		}
	}
	return names
}

// checkMachine lists the students whose result may be a fault of the machine.
func (r *review) checkMachine() {
	f := r.folder
	r.noteStudents(
		i18n.New("Not graded, because the grading failed without evidence against the code",
			"评分失败，但没有证据表明是代码的问题，所以没有评分"),
		i18n.New("If the reason is an error in the lab, correct the lab first. Run the command again. If only this submission keeps failing, use a machine that allows the course's [limits], or set the student's points in the course file",
			"如果原因是实验有错，请先改正实验。请再运行一次命令。如果只有这份提交一直失败，请换一台满足课程 [limits] 的机器，或在课程文件里设置该学生的 points"),
		func(g *Grade) string {
			if g.Verdict != verdict.Ungraded || !g.record.MachineDependent {
				return ""
			}
			reason, _, _ := strings.Cut(g.Reason.In(f.course.Feedback.Lang), "\n")
			if advice := g.record.Advice.In(f.course.Feedback.Lang); g.record.Problems != nil && advice != "" {
				// The advice is that of the build, such as the module to download.
				reason = i18n.Sprintf("%s. %s", "%s。%s", reason, advice).In(f.course.Feedback.Lang)
			}
			return reason
		})

	// candidatesWhere passes an attempt's result that counts, and its result with the folder's current settings.
	candidatesWhere := func(applies func(counted, current *Record) bool) subjectFunc {
		return attemptsWhere(func(g *Grade, a *roster.Attempt) bool {
			return !f.setsPoints(g) && slices.Contains(f.candidates(g.student), a) &&
				applies(f.finalRecord(a.Submission), f.store.outline(f.spec.Key(a.Submission)))
		})
	}
	remedy := i18n.New("To grade it again, add --regrade", "要重新评分，请加上 --regrade")
	r.noteAssumption("machine-dependent",
		i18n.New("A submission earns no points, because it reached a limit or crashed, which can depend on the machine",
			"提交因达到限额或崩溃而没有得分，这可能与机器有关"),
		remedy, candidatesWhere(func(counted, _ *Record) bool { return counted.certainty() == onThisMachine }))
	r.noteAssumption("machine-dependent-regrade",
		i18n.New("A submission keeps its earlier result, because it reached a limit or crashed in the regrade",
			"提交在重新评分时达到限额或崩溃，所以保留原有结果"),
		remedy, candidatesWhere(func(counted, current *Record) bool {
			return counted.certainty() == onEveryMachine && current.certainty() == onThisMachine
		}))
}

// buildProblems returns the problems that kept all or some of r's tests from running, if they are of the given kind,
// which is submission.Compile or submission.Refused.
func (r *Record) buildProblems(kind submission.Kind) []submission.Problem {
	if e := view.BuildError(r.Result); e != nil && e.Kind == kind {
		return e.Problems
	}
	if (kind == submission.Compile && r.Verdict == verdict.NoBuild) ||
		(kind == submission.Refused && r.Verdict == verdict.Refused) {
		return r.Problems
	}
	return nil
}

// noteUnbuilt lists the students who lose points because one of their packages doesn't build. Their verdict is Graded,
// so the summary wouldn't mention them otherwise.
func (b *GradeBook) noteUnbuilt() {
	var students []string
	for _, g := range b.Students {
		isUnbuilt := func(t TestGrade) bool { return t.result != nil && t.result.BuildError != nil }
		if slices.ContainsFunc(g.onlyDueParts().Tests, isUnbuilt) {
			students = append(students, formatStudents(g.student))
		}
	}
	if students != nil {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Only some tests ran, because a package doesn't build: %s",
			"有的包无法构建，所以只运行了部分测试：%s", joinFirstTen(students)))
	}
}

// checkIncomplete lists the students who have no grade because a test has no verdict.
func (r *review) checkIncomplete() {
	r.noteStudents(i18n.New("Not graded, because a built-in test has a bug", "内置测试有缺陷，所以没有评分"), incompleteRemedy,
		func(g *Grade) string {
			if !g.isIncomplete() {
				return ""
			}
			return g.Reason.In(r.folder.course.Feedback.Lang)
		})
}

// isUnsupported reports whether a student has no grade because their code is written for an unknown course year or a
// newer Go.
func (g *Grade) isUnsupported() bool {
	return g.Verdict == verdict.Ungraded && g.record != nil && g.record.Unsupported
}

// checkUnsupported lists the students for whom isUnsupported is true, with one note for each reason. A student can
// cause this on purpose, so the note stays until they have a grade.
func (r *review) checkUnsupported() {
	var examples []*Record
	students := make(map[i18n.Text][]*roster.Student) // by reason
	for _, g := range r.Students {
		if !g.isUnsupported() {
			continue
		}
		reason := g.record.Reason
		if students[reason] == nil {
			examples = append(examples, g.record)
		}
		students[reason] = append(students[reason], g.student)
	}

	oneLine := func(s string) string { return strings.ReplaceAll(s, "\n", " ") }
	for _, record := range examples {
		advice := i18n.New(oneLine(record.Advice.In("en")), oneLine(record.Advice.In("zh")))
		r.askAbout(students[record.Reason], i18n.Sprintf(
			"Not graded: %s (%v). %v. Then add --regrade. In a batch, the course year is the course file's setting edition. "+
				"If the student changed the course's files, ask for another submission, or set their attempt or points in the course file",
			"没有评分：%s（%v）。%v。然后加上 --regrade。批量评分时，课程年份由课程文件的 edition 设置。"+
				"如果是学生改动了课程的文件，请让其重新提交，或在课程文件里设置其 attempt 或 points",
			formatStudents(students[record.Reason]...), record.Reason, advice))
	}
}
