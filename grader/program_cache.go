package grader

// This file manages the cache of machine code. Most of a student's WebAssembly module is Go's runtime and the lab's
// support packages, which are the same for everyone. The function Warm compiles them once, by building the Raft lab's
// starter code (the skeleton). Builds of untrusted code only read this cache, so no submission can affect another.

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/cache"
	"github.com/raftlab/raftlab/internal/sandbox/gocheck"
	"github.com/raftlab/raftlab/internal/sandbox/host"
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
