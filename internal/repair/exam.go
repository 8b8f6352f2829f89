package repair

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/explain"
)

// JudgeExam fails an exam whose tests pass although p breaks a rule of Raft. res is p's result in those tests, and
// JudgeExam modifies it. The verdict is nil if res stands, whether it passed or failed.
func JudgeExam(ctx context.Context, p *grader.Program, res *grader.Result) (*Verdict, error) {
	if res.Status != grader.Passed || !breaksAnyRule(res) {
		return nil, nil
	}
	if err := explain.Failures(ctx, p, res, explain.Options{Causes: true}); err != nil {
		return nil, err
	}
	return failedVerdict(res, failOneTest(res, brokenRules), breaksRule), nil
}

func breaksAnyRule(res *grader.Result) bool {
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			if len(brokenRules(&t)) > 0 {
				return true
			}
		}
	}
	return false
}
