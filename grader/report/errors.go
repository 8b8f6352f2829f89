package report

// This file explains errors that prevent a result, such as code that doesn't compile, as text and as JSON.

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// Cause classifies an error that prevented a result. It is unrelated to [grader.Cause], which explains a failed test.
type Cause string

// The values of Cause. They appear in the output of [ErrorJSON].
const (
	Usage     Cause = "usage"     // the user named a wrong folder, part or lab
	Build     Cause = "build"     // the code is refused or does not compile
	Internal  Cause = "internal"  // the grader or the machine failed
	Interrupt Cause = "interrupt" // the user canceled the grading
)

// CauseOf returns the cause of an error.
func CauseOf(err error) Cause {
	var be *submission.Error
	var se *script.Error
	switch {
	case errors.Is(err, context.Canceled):
		return Interrupt
	case errors.Is(err, grader.ErrEngine):
		return Internal
	case errors.As(err, &be) && be.Kind.Student():
		return Build
	case errors.As(err, &be) && be.Kind == submission.Usage, errors.As(err, &se), errors.Is(err, grader.ErrNoTests):
		return Usage
	}
	return Internal
}

// Error writes an explanation of an error that prevented a result.
func (r *Report) Error(err error) {
	var be *submission.Error
	var se *script.Error
	switch {
	case errors.Is(err, context.Canceled):
		r.writeHeadline(r.tr("Interrupted", "已中断"))
	case errors.As(err, &be) && CauseOf(err) == Build && r.opts.Ending != nil:
		r.endWithBuildError(be)
	case errors.As(err, &be):
		r.writeBuildError(be, false)
	case errors.As(err, &se) && CauseOf(err) == Usage:
		r.writeHeadline(r.tr("The lab has an error", "实验文件有错误"))
		r.printf("\n  %s\n", r.style.accent(sanitize(se.Pos)))
		r.writeText("    ", sanitize(se.Msg), r.style.plain)
	case errors.Is(err, grader.ErrNoTests):
		r.writeHeadline(r.tr("No tests to run", "没有可运行的测试"))
		reason := strings.TrimPrefix(r.localize(i18n.Message(err)), grader.ErrNoTests.Error()+": ")
		r.writeText("  ", reason, r.style.plain)
	default:
		r.writeHeadline(r.tr("The grader failed", "评分器出错"))
		r.writeText("  ", strings.TrimPrefix(r.localize(i18n.Message(err)), grader.ErrEngine.Error()+": "), r.style.plain)
		r.printf("\n")
		r.writeText("  ", r.localize(engineAdvice), r.style.plain)
	}
}

func (r *Report) writeHeadline(s string) { r.printf("%s\n", r.style.bad(s)) }

func (r *Report) buildHeadline(e *submission.Error) string {
	return map[submission.Kind]string{
		submission.Usage:     r.tr("Nothing to grade", "没有可评分的内容"),
		submission.Refused:   r.tr("Refused: the code breaks a rule of the lab", "已拒绝：代码违反了实验的规则"),
		submission.Compile:   r.tr("Does not build", "无法构建"),
		submission.TooSlow:   r.tr("Compiling took too long", "编译超时"),
		submission.Toolchain: r.tr("Go does not work on this machine", "这台机器上的 Go 无法使用"),
		submission.Detector:  r.tr("The race detector does not work here", "竞争检测器在这里无法使用"),
		submission.Internal:  r.tr("The grader failed while building", "评分器在构建时出错"),

		submission.Unsupported: r.localize(i18n.New("Not graded", "未评分")),
	}[e.Kind]
}

// writeBuildError lists the errors in e. With firstIsLast, the first one moves to the end.
func (r *Report) writeBuildError(e *submission.Error, firstIsLast bool) {
	r.writeHeadline(r.buildHeadline(e))
	groups := groupProblems(e.Problems)
	var last [][]submission.Problem
	if firstIsLast && len(groups) > 0 {
		last, groups = groups[:1], groups[1:]
	}

	r.writeBuildProblems(groups)
	if e.More > 0 {
		r.printf("\n  %s\n", r.style.dim(r.tr("and %d more", "还有 %d 处", e.More)))
	}
	r.writeBuildProblems(last)
	if e.Kind == submission.Internal {
		r.printf("\n")
		r.writeText("  ", r.localize(engineAdvice), r.style.plain)
	}
}

func (r *Report) writeBuildProblems(groups [][]submission.Problem) {
	for _, same := range groups {
		p := same[0]
		r.printf("\n")
		if pos := p.Pos(); pos != "" {
			r.writeExcerpt(pos, r.readExcerpt(pos, true))
		}
		r.writeText("    ", r.localize(p.Reason), r.style.bold)
		if !p.Advice.IsZero() {
			r.writeText("    ", r.localize(p.Advice), r.style.plain)
		}
		r.writeRepetitions("    ", same[1:])
	}
}

// groupProblems groups the problems that differ only in their source positions. For example, a missing type causes the
// same compiler error at each of its uses.
func groupProblems(problems []submission.Problem) (groups [][]submission.Problem) {
	for _, p := range problems {
		i := slices.IndexFunc(groups, func(g []submission.Problem) bool {
			return p.File != "" && g[0].File != "" && p.Reason == g[0].Reason && p.Advice == g[0].Advice
		})
		if i < 0 {
			groups = append(groups, []submission.Problem{p})
		} else {
			groups[i] = append(groups[i], p)
		}
	}
	return groups
}

// writeRepetitions lists the other source positions of a problem that the report has just explained.
func (r *Report) writeRepetitions(indent string, others []submission.Problem) {
	var places []string
	for _, p := range others {
		places = append(places, sanitize(p.Pos()))
	}
	if places != nil {
		r.writeText(indent, r.tr("Also at %s", "同样的错误还在：%s", r.join(places)), r.style.plain)
	}
}

// ErrorJSON returns an error as JSON. It is the output to print when the user asked for JSON, but there is no result.
func ErrorJSON(err error) []byte {
	b := errorBody{Cause: CauseOf(err), Message: err.Error()}
	var be *submission.Error
	var se *script.Error
	switch {
	case errors.As(err, &be):
		b.Kind = be.Kind
		b.Problems = be.Problems
		b.More = be.More
	case errors.As(err, &se):
		b.Problems = []submission.Problem{{File: se.Pos, Reason: i18n.Verbatim(se.Msg)}}
	}
	return b.json()
}

// UsageJSON is like [ErrorJSON] for a mistake on the command line. The cause is always [Usage].
func UsageJSON(err error) []byte {
	b := errorBody{Cause: Usage, Message: err.Error()}
	return b.json()
}

type errorBody struct {
	Cause    Cause                `json:"cause"`
	Kind     submission.Kind      `json:"kind,omitempty"`
	Message  string               `json:"message"`
	Problems []submission.Problem `json:"problems,omitempty"`
	More     int                  `json:"more,omitempty"` // the number of problems omitted from Problems
}

func (b *errorBody) json() []byte {
	return encodeJSON(struct {
		Format int        `json:"format"`
		Error  *errorBody `json:"error"`
	}{grader.ResultFormat, b})
}

// encodeJSON returns indented JSON. It panics if v can't be encoded.
func encodeJSON(v any) []byte {
	out, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		panic(err)
	}
	return append(out, '\n')
}

var engineAdvice = i18n.New(
	"This is not your fault, and you lose no points. Try again. "+
		"If it happens again, report it with your command and this message.",
	"这不是你的问题，也不会扣分。请重试；如果再次出现，请把命令和这条信息一起报告给我们。")
