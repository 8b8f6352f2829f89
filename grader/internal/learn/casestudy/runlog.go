package casestudy

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
)

// LoadLog returns the stored log of c's failing run. Its times are those of the stored study.
func LoadLog(c *clinic.Case) (*recording.Log, error) {
	log := new(recording.Log)
	return log, readJSON("logs/"+c.Name+".json", log)
}

// LogOf returns the log of a case's failing run, which must be the only run of t. The learner reads it to answer the
// case's questions, so it has no cause, no marks and no source lines.
func LogOf(ctx context.Context, p *grader.Program, t *grader.TestResult) (*recording.Log, error) {
	unexplained := *t
	unexplained.Failure = &grader.Failure{Violation: t.Failure.Violation}
	unexplained.Failure.Seed = t.Failure.Seed
	log, err := recording.NewLog(ctx, p, &unexplained, &t.Runs[0], recording.LogOptions{HideLines: true})
	if err != nil {
		return nil, err
	}
	for i := range log.Rows {
		log.Rows[i].IsMarked = false
	}
	return log, nil
}
