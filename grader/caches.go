package grader

// This file manages two caches. They save time, and never change a result.
//
// The first cache holds machine code. Most of a student's WebAssembly module is Go's runtime and the lab's support
// packages, which are the same for everyone. The function Warm compiles them once, by building the Raft lab's starter
// code (the skeleton). Builds of untrusted code only read this cache, so no submission can affect another.
//
// The second cache holds the results of passed runs, so that grading unchanged code doesn't repeat them.

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/sandbox/cache"
	"github.com/raftlab/raftlab/grader/internal/sandbox/gocheck"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// runtimeCodeFile returns the path of the machine code cache for a Go release. It returns "" if the build is trusted
// (o.CacheServer is nil) or if there is no cache folder.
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

// cacheRuntimeCode writes the machine code cache, unless an intact one exists. The cache only saves time, so errors
// are ignored.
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

	// Only our patched version of the WebAssembly engine, wazero, writes this cache. With the unpatched version, leave
	// an empty file, so that the next call doesn't try again.
	if cache.Read(file) == nil {
		cache.Write(file, nil)
	}
}

// compileSkeleton builds the skeleton of the Raft lab and stores the machine code of its functions in file.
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

// Warm compiles the code that all builds share and checks the installed Go release, unless that was done before. Later
// builds can then run in parallel. Any error is a *submission.Error.
func Warm(ctx context.Context, o build.Options) error {
	o.SelfTest = gocheck.Using(o.ModuleDir)
	if err := build.Warm(ctx, o); err != nil {
		return err
	}
	cacheRuntimeCode(ctx, o)
	return nil
}

// passedRuns caches the outcomes of passed runs, keyed by passedKey. With the same grader, lab and module, repeating
// these runs would give the same outcomes.
type passedRuns map[string]Outcome

func passedKey(t *script.Test, seed uint64) string {
	return fmt.Sprintf("%s/%s %d", t.Part.Name, t.Name, seed)
}

// passedFile returns the path of the file in dir that caches the program's passed runs, or "" if they can't be cached.
func (p *Program) passedFile(dir string) string {
	if dir == "" || p.module == nil || executableChecksum() == "" {
		return ""
	}
	// The course year is part of the key, because it decides which violations a run tolerates.
	key := []string{executableChecksum(), p.lab.Hash, p.module.Hash, string(p.raft()), p.edition.Name}
	sum := sha256.Sum256([]byte(strings.Join(key, " ")))
	return filepath.Join(dir, hex.EncodeToString(sum[:])+".json")
}

// readPassed reads the cache in file. A missing or damaged file gives an empty cache.
func readPassed(file string) passedRuns {
	runs := make(passedRuns)
	if file != "" {
		json.Unmarshal(build.ReadKept(file), &runs)
	}
	return runs
}

// outcomes looks up each run of pl.runs in the cache. It returns the outcomes, with nil for a miss, and the number of
// hits. A cached run counts as a miss if it used more loop iterations (fuel) than pl allows.
func (runs passedRuns) outcomes(pl *plan) (outcomes []*Outcome, known int) {
	outcomes = make([]*Outcome, len(pl.runs))
	for i, run := range pl.runs {
		t := pl.tests[run.test].Test
		if r, ok := runs[passedKey(t, run.seed)]; ok && int64(r.Run.Fuel) <= pl.spec.runFuel(t) {
			outcomes[i] = &r
			known++
		}
	}
	return outcomes, known
}

// save adds the passing outcomes to the cache. If any of them is new, it writes the cache to the given file.
func (runs passedRuns) save(file string, pl *plan, outcomes []*Outcome) {
	known := len(runs)
	for i, o := range outcomes {
		// The file can't hold the output of print, so a run that printed must run again.
		if o != nil && o.Run.Status == Passed && len(o.Run.Printed) == 0 {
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

// executableChecksum returns a checksum of the running executable, or "" if the file can't be read. Cache keys use it
// instead of the grader's version, because different development builds can have the same version. No submission can
// influence the executable, so a cryptographic hash isn't needed.
var executableChecksum = sync.OnceValue(func() string {
	var sum cache.Checksum
	if name, err := os.Executable(); err != nil || cache.CopyFile(&sum, name) != nil {
		return ""
	}
	return fmt.Sprint(sum)
})
