package repair

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/explain"
)

// JudgeExam fails an exam whose tests pass although p breaks a rule of Raft or has a data race. p must be loaded with
// [ExamLab]. res is p's result in the exam's parts of the Raft lab, and JudgeExam modifies it. The verdict is nil if res
// stands, whether it passed or failed.
func JudgeExam(ctx context.Context, p *grader.Program, res *grader.Result, o grader.Options) (*Verdict, error) {
	if res.Status != grader.Passed {
		return nil, nil
	}

	// A broken rule comes with its line, which a failed script may lack. So the scripts run only if there is none yet.
	var err error
	if firstTest(res, breaksAnyRule) == nil {
		res, err = addScripts(ctx, p, res)
		if err != nil {
			return nil, err
		}
	}
	failed := firstTest(res, func(t *grader.TestResult) bool { return t.Status == grader.Failed })
	if err := findCauses(ctx, p, res, failed); err != nil {
		return nil, err
	}

	var v *Verdict
	if failed != nil {
		v = failedVerdict(res, failed, breaksRule)
	} else {
		v, err = findMistake(ctx, p, res, o)
		if v == nil {
			return nil, err
		}
	}
	if t := v.Failed; isScript(t) {
		t.Failure.Replay = "" // no command runs a script
		if v.Headline == breaksRule {
			v.Headline = i18n.Sprintf("The tests pass, but the server breaks this rule: %v",
				"测试都通过了，但服务器违反了这条规则：%v", t.Title)
		}
	}
	return v, nil
}

// findCauses finds the lines that made a script fail. If `failed` is nil, it does so for the broken rules in res.
func findCauses(ctx context.Context, p *grader.Program, res *grader.Result, failed *grader.TestResult) error {
	switch {
	case failed == nil:
		res = res.Only(breaksAnyRule)
	case failed.Name == shortRequest:
		return nil // the search would repeat the run with whole requests
	default:
		res = explain.Alone(failed)
	}
	return explain.Failures(ctx, p, res, explain.Options{Causes: true})
}

func breaksAnyRule(t *grader.TestResult) bool { return len(brokenRules(t)) > 0 }

// firstTest returns the first test in res that matches, or nil.
func firstTest(res *grader.Result, matches func(*grader.TestResult) bool) *grader.TestResult {
	for _, part := range res.Parts {
		if i := slices.IndexFunc(part.Tests, func(t grader.TestResult) bool { return matches(&t) }); i >= 0 {
			return &part.Tests[i]
		}
	}
	return nil
}
