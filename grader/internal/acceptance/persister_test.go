package acceptance

import (
	"regexp"
	"testing"
)

// With the course's Save, this server would lose its snapshots.
func TestChangedSaveIsCompiled(t *testing.T) {
	t.Parallel()
	r := grade(t, setup{Dir: writeCase(t, "changed-save"), Match: regexp.MustCompile("^compaction/(all_crash|init)$"), Seeds: 1})
	if e := firstFailure(r); e != nil {
		t.Error(e.Message)
	}
}
