package report

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// isStored reports whether a result comes from a batch, whose records have no times.
func isStored(res *grader.Result) bool { return res.Timing.Total == 0 }

// writeGoRelease names the Go release of a stored result, whose reader repeats its failures on another machine.
func (r *Report) writeGoRelease(res *grader.Result) {
	if isStored(res) && res.Go != "" && res.Status == grader.Failed && !r.opts.HideSeeds {
		r.writeText("  ", r.localize(i18n.Sprintf(
			"Graded with %s. With another Go release, the same seed gives another run.",
			"评分使用的是 %s。换用其他 Go 版本时，同一个种子会得到不同的运行。", res.Go)), r.style.dim)
	}
}
