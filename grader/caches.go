package grader

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/sandbox/cache"
	"github.com/raftlab/raftlab/grader/internal/sandbox/gocheck"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// Most of a module is Go's runtime and the kit. Untrusted builds get that machine code from a file which they only
// read. Warm fills it from our own skeleton, so no submission can affect another.

// runtimeCodeFile returns the file for a Go release, or "" if the build is trusted or has no place for it.
func runtimeCodeFile(o build.Options, release string) string {
	if o.CacheServer == nil {
		return ""
	}
	dir := o.CacheDir
	if dir == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return ""
		}
		dir = filepath.Join(user, "raftlab")
	}
	return filepath.Join(dir, "runtime", fmt.Sprintf("%.8x.functions", sha256.Sum256([]byte(Version()+" "+release))))
}

// cacheRuntimeCode writes the file unless it is whole. It only saves time, so errors are ignored.
func cacheRuntimeCode(ctx context.Context, o build.Options) {
	if o.CacheServer == nil {
		return
	}
	release, err := build.Release(ctx, o)
	file := runtimeCodeFile(o, release)
	if err != nil || file == "" || cache.Read(file) != nil {
		return
	}
	if os.MkdirAll(filepath.Dir(file), 0o777) != nil || compileSkeleton(ctx, o, file) != nil {
		return
	}
	// The original wazero keeps no functions. An empty file tells the next batch that there is nothing to do.
	if cache.Read(file) == nil {
		cache.Write(file, nil)
	}
}

func compileSkeleton(ctx context.Context, o build.Options, file string) error {
	lab, err := ReadLab(labs.Raft())
	if err != nil {
		return err
	}
	files, err := labs.Skeleton(lab.files)
	if err != nil {
		return err
	}
	m, err := build.Build(ctx, submission.Source{Dir: ".", Files: files, Lab: lab.Submission()}, o)
	if err != nil {
		return err
	}
	h, err := host.Compile(ctx, m.Wasm, host.Options{Functions: file, Trusted: true})
	if err != nil {
		return err
	}
	return h.Close()
}

// Warm compiles what every build needs, and tests the installed Go release, unless that
// was done before. Builds that follow can then run in parallel. Its error is a
// *submission.Error.
func Warm(ctx context.Context, o build.Options) error {
	o.SelfTest = gocheck.Run
	if err := build.Warm(ctx, o); err != nil {
		return err
	}
	cacheRuntimeCode(ctx, o)
	return nil
}

// passedRuns are runs that passed, by test and seed. With the same grader, lab and module they
// would pass again, with the same result.
type passedRuns map[string]Outcome

func passedKey(t *script.Test, seed uint64) string {
	return fmt.Sprintf("%s/%s %d", t.Part.Name, t.Name, seed)
}

// passedFile returns the file in dir that keeps the program's passedRuns, "" if none does.
func (p *Program) passedFile(dir string) string {
	if dir == "" || p.module == nil || executableHash() == "" {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s", executableHash(), p.lab.Hash, p.module.Hash, p.raft()))
	return filepath.Join(dir, hex.EncodeToString(sum[:])+".json")
}

func readPassed(file string) passedRuns {
	runs := make(passedRuns)
	if file != "" {
		json.Unmarshal(build.ReadKept(file), &runs)
	}
	return runs
}

// outcomes returns an outcome for each run of the plan, nil if it isn't known, and how many are.
func (runs passedRuns) outcomes(pl *plan) (outcomes []*Outcome, known int) {
	outcomes = make([]*Outcome, len(pl.runs))
	for i, run := range pl.runs {
		if r, ok := runs[passedKey(pl.tests[run.test].Test, run.seed)]; ok && int64(r.Run.Fuel) <= pl.spec.runFuel(pl.tests[run.test].Test) {
			outcomes[i] = &r
			known++
		}
	}
	return outcomes, known
}

// save writes the known runs and those of the outcomes that passed.
func (runs passedRuns) save(file string, pl *plan, outcomes []*Outcome) {
	known := len(runs)
	for i, o := range outcomes {
		if o != nil && o.Run.Status == Passed {
			runs[passedKey(pl.tests[pl.runs[i].test].Test, o.Run.Seed)] = Outcome{Run: o.Run}
		}
	}
	if file == "" || len(runs) == known {
		return
	}
	if b, err := json.Marshal(runs); err == nil {
		build.Keep(file, b)
	}
}

// executableHash returns the SHA-256 of the running command, or "" if it can't be read. The version
// isn't enough, because all builds during development have the same one.
var executableHash = sync.OnceValue(func() string {
	name, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return ""
	}
	return hex.EncodeToString(h.Sum(nil))
})
