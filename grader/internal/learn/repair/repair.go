// Package repair judges a learner's functions inside a server that is otherwise ours: a repair in the bug clinic
// (labs/clinic), or an exam of the guided steps. The grade command and the website both use it.
//
// The code is correct if it passes the tests of the Raft lab and a script for each rule of Raft, breaks no rule in any
// of their runs, and has no data race. That is stricter than full points. The lab tolerates a broken rule that did no
// damage, because a student's design may make up for it elsewhere. Here, the rest of the server makes up for nothing.
// Advice about efficiency, such as the number of RPCs, doesn't count.
//
// The callers run the lab's tests: all of them for the clinic, and some parts for an exam. They then call [Judge] or
// [JudgeExam], which share one judge and differ only in how they present its verdict.
package repair

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Verdict is the decision about a repair or an exam.
type Verdict struct {
	// Headline states the decision in one sentence, without a period.
	Headline i18n.Text `json:"headline"`
	// Failed is the test to show to the learner, or nil if the server is repaired.
	Failed *grader.TestResult `json:"failed,omitempty"`
	// Result is the lab's result, in which Failed counts as a failed test.
	Result *grader.Result `json:"-"`
}

// Judge decides whether p, which must be loaded with [ExamLab], is repaired. res must be p's result in the whole Raft
// lab, and Judge modifies it. The parameter `file` is the path of the learner's file in p.
func Judge(ctx context.Context, p *grader.Program, res *grader.Result, file string, o grader.Options) (*Verdict, error) {
	v, err := judgeRepair(ctx, judge{program: p, options: o, learnerCountsVotes: countsVotes(p, file)}, res)
	if err != nil {
		return nil, err
	}
	if v == nil {
		return &Verdict{Headline: i18n.New("You have repaired the server", "服务器修好了"), Result: res}, nil
	}

	// The other files are correct, and solve the lab.
	f := v.Failed.Failure
	*f = *quotingOnly(f, func(name string) bool { return name == file })
	f.Activity = nil
	return v, nil
}

// judgeRepair returns the verdict on a failed test of the lab, or else that of j.
func judgeRepair(ctx context.Context, j judge, res *grader.Result) (*Verdict, error) {
	if report.FixFirst(res) == nil {
		return j.findMistake(ctx, res)
	}
	if err := explain.Failures(ctx, j.program, res, explain.Options{Causes: true}); err != nil {
		return nil, err
	}
	return failedVerdict(res, report.FixFirst(res), i18n.New(
		"The case's test passes, but another test fails", "本病例的测试通过了，但另一个测试失败了")), nil
}

// countsVotes reports whether a file of p declares startElection, which counts the votes in the clinic's server.
func countsVotes(p *grader.Program, file string) bool {
	return slices.ContainsFunc(p.Sources(), func(f submission.SourceFile) bool {
		return path.Base(f.Path) == path.Base(file) && declares(f.Data, "startElection")
	})
}

// declares reports whether Go source code declares a function or a method with this name.
func declares(source []byte, name string) bool {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	return err == nil && slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
		f, ok := d.(*ast.FuncDecl)
		return ok && f.Name.Name == name
	})
}

// JudgeExam fails an exam whose tests pass although p breaks a rule of Raft or has a data race. p must be loaded with
// [ExamLab]. res is p's result in the exam's parts of the Raft lab, and JudgeExam modifies it. The verdict is nil if res
// stands, whether it passed or failed.
func JudgeExam(ctx context.Context, p *grader.Program, res *grader.Result, o grader.Options) (*Verdict, error) {
	if res.Status != grader.Passed {
		return nil, nil
	}
	return judge{program: p, options: o}.findMistake(ctx, res)
}
