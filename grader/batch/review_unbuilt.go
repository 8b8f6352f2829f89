package batch

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/explain/advice"
)

// buildProblems returns the problems that kept all or some of r's tests from running, if they are of the given kind,
// which is submission.Compile or submission.Refused.
func (r *Record) buildProblems(kind submission.Kind) []submission.Problem {
	if e := advice.BuildError(r.Result); e != nil && e.Kind == kind {
		return e.Problems
	}
	if (kind == submission.Compile && r.Verdict == NoBuild) || (kind == submission.Refused && r.Verdict == Refused) {
		return r.Problems
	}
	return nil
}

// buildError returns the error that kept some of g's tests from running, or nil.
func (g *Grade) buildError() *submission.Error {
	for _, t := range g.Tests {
		if t.buildError != nil {
			return t.buildError
		}
	}
	return nil
}

// unlistedBuildError returns g's build error if no test in shown has it, because those tests are hidden or have full
// marks. The error itself is no secret.
func (g *Grade) unlistedBuildError(shown *grader.Result) *submission.Error {
	if advice.BuildError(shown) != nil {
		return nil
	}
	return g.buildError()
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
