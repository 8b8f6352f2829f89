package grader

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/cache"
	"github.com/raftlab/raftlab/grader/internal/host"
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

// keepRuntimeCode writes the file unless it is whole. It only saves time, so errors are ignored.
func keepRuntimeCode(ctx context.Context, o build.Options) {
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
