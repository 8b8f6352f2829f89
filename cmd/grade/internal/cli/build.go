package cli

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// memoryPerWorker is the size of the heap at which Go collects garbage earlier. Each server reserves 12 MiB, which
// count although most stay untouched. Only programs that need much memory come near it.
const memoryPerWorker = 400 << 20

// Build compiles a submission that some workers will run, and shows the progress. 0 is one worker per core.
func Build(ctx context.Context, lab *grader.Lab, src submission.Source, workers int, run *report.LiveProgress) (*grader.Program, error) {
	debug.SetMemoryLimit(memoryPerWorker * int64(max(2, cmp.Or(workers, runtime.GOMAXPROCS(0)))))
	return grader.Build(ctx, lab, src, build.Options{
		ModuleDir: ModuleDir(),
		Progress:  func(s build.Stage) { run.Progress(grader.Progress{Stage: string(s)}) },
	})
}

// ModuleDir returns where compiled modules are kept, "" if the system names no place.
func ModuleDir() string {
	dir := CacheDir()
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, "modules")
}

// CacheDir returns the folder for compiled modules, or "" if the system has none.
func CacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "raftlab")
}
