package acceptance

import (
	"regexp"
	"testing"
)

// In this submission, Persister.Save was changed so that a nil snapshot argument keeps the previous snapshot. The
// grader must compile the changed method, because the server would lose its snapshots with MIT's original.
func TestChangedSaveIsCompiled(t *testing.T) {
	t.Parallel()
	r := grade(t, setup{Dir: writeCase(t, "changed-save"), Match: regexp.MustCompile("^compaction/(all_crash|init)$"), Seeds: 1})
	if e := firstFailure(r); e != nil {
		t.Error(e.Message)
	}
}
