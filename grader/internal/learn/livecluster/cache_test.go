package livecluster_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/learn/livecluster"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

func TestLoadStageCachesMachineCode(t *testing.T) {
	tier.Long(t)
	lab := must(grader.OpenLab("raft"))
	src := submission.Source{Dir: ".", Files: os.DirFS(testdata + "correct"), Lab: lab.Submission()}
	m := must(build.Build(t.Context(), src, build.Options{}))

	dir := t.TempDir()
	p, s, err := livecluster.Load(t.Context(), lab, m, dir)
	check(err)
	defer p.Close()
	defer s.Close()

	if files := must(filepath.Glob(filepath.Join(dir, "*.code"))); len(files) != 1 {
		t.Errorf("want one module's machine code in the cache, got %q", files)
	}
}
