package session

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// memoryPerWorker is the number of bytes that each goroutine that runs tests adds to Go's soft memory limit. Near that
// limit, the garbage collector runs more often.
//
// Each simulated server reserves 12 MiB. All of it counts toward the limit, although most of it is never used. Even
// so, only submissions that use a lot of memory come near the limit.
const memoryPerWorker = 400 << 20

// Build compiles a submission and displays the progress. It also sets the process's soft memory limit according to the
// number of workers, the goroutines that will run tests. Zero workers means one per core.
func Build(
	ctx context.Context, lab *grader.Lab, src submission.Source, workers int, run *report.LiveProgress,
) (*grader.Program, error) {
	debug.SetMemoryLimit(memoryPerWorker * int64(max(2, cmp.Or(workers, runtime.GOMAXPROCS(0)))))
	return explain.Build(ctx, lab, src, build.Options{
		ModuleDir: ModuleDir(),
		Progress:  func(s build.Stage) { run.Progress(grader.Progress{Stage: string(s)}) },
	})
}

// ModuleDir returns the cache folder for compiled WebAssembly modules, or "" if the user has no cache folder.
func ModuleDir() string {
	dir := CacheDir()
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, "modules")
}

// CacheDir returns raftlab's folder in the user's cache folder, or "" if the user has no cache folder.
func CacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "raftlab")
}
