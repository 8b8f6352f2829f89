package export

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// failToBuild marks t as failed, because it needs a package that doesn't build. As a skipped test, it would look
// harmless in CI, and come without the compiler's message.
func (t *Test) failToBuild(e *submission.Error, o report.Options) {
	first := e.Problems[0]
	t.Status = grader.Failed
	t.Property = notBuilt.En
	t.LocalProperty = notBuilt.In(o.Lang)
	t.Cause = t.Property
	t.Message = t.LocalProperty + ": " + first.Reason.In(o.Lang)
	t.File, t.Line = first.File, first.Line

	var b strings.Builder
	report.New(&b, o).Error(e)
	t.Story = b.String()
}

// hasUnlistedBuildError reports whether s.Why has a build error that no visible test shows.
func (s *Sheet) hasUnlistedBuildError() bool { return s.State == Graded && len(s.Where) > 0 }

// errorTitle returns the title of the problems in s.Why and s.Where.
func (s *Sheet) errorTitle() string {
	if s.hasUnlistedBuildError() {
		return notBuilt.In(s.Lang)
	}
	return s.Verdict
}
