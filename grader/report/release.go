package report

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// isStored reports whether res was stored when an instructor graded a class. Such results have no timings.
func isStored(res *grader.Result) bool { return res.Timing.Total == 0 }

// writeGoRelease writes the Go release with which the instructor graded a failing submission. The student needs the
// same release to reproduce the failures on another machine.
func (r *Report) writeGoRelease(res *grader.Result) {
	if isStored(res) && res.Go != "" && res.Status == grader.Failed && !r.opts.HideSeeds {
		r.writeText("  ", r.localize(i18n.Sprintf(
			"Graded with %s. With a different Go release, the same command gives a different run.",
			"评分使用的是 %s。换用其他 Go 版本时，同一条命令会得到不同的运行。", res.Go)), r.style.dim)
	}
}
