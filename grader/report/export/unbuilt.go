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
	t.Property = messagesIn("en").notBuilt
	t.localProperty = messagesIn(o.Lang).notBuilt
	t.Cause = t.Property
	t.Message = t.localProperty + ": " + first.Reason.In(o.Lang)
	t.File, t.Line = first.File, first.Line

	var b strings.Builder
	report.New(&b, o).Error(e)
	t.Story = b.String()
}
