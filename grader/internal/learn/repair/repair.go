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

// A Task describes the learner's part in a case of the clinic.
type Task struct {
	File string `json:"file"` // the path of the learner's file in the program
	Test string `json:"test"` // the case's own test, as PART/TEST
	// Needs describes the state that the hidden code needs from the learner's function. It may be empty.
	Needs i18n.Text `json:"needs,omitzero"`
}

// Judge decides whether p, which must be loaded with [ExamLab], is repaired. res must be p's result in the whole Raft
// lab, or a failure of the case's own test. Judge modifies it.
func Judge(ctx context.Context, p *grader.Program, res *grader.Result, task Task, o grader.Options) (*Verdict, error) {
	j := judge{program: p, options: o, learnerCountsVotes: countsVotes(p, task.File)}
	v, err := judgeRepair(ctx, j, res, task.Test)
	if err != nil {
		return nil, err
	}
	if v == nil {
		return &Verdict{Headline: i18n.New("You have repaired the server", "服务器修好了"), Result: res}, nil
	}

	*v.Failed.Failure = *explainWithin(v.Failed.Failure, task)
	return v, nil
}

// judgeRepair returns the verdict on a failed test of the lab, or else that of j.
func judgeRepair(ctx context.Context, j judge, res *grader.Result, ownTest string) (*Verdict, error) {
	if report.FixFirst(res) == nil {
		return j.findMistake(ctx, res)
	}
	if err := explain.Failures(ctx, j.program, res, explain.Options{Causes: true}); err != nil {
		return nil, err
	}

	failed := report.FixFirst(res)
	if failed.ID() == ownTest {
		return failedVerdict(res, failed, i18n.New("The test still fails", "测试还是失败")), nil
	}
	return failedVerdict(res, failed, i18n.New(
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
