// Package testkit has what the tests of several packages share: access to the repository's files, a cache of compiled
// servers, and fixtures that are made out of other fixtures, so that the repository needs no copies.
package testkit

import (
	"io/fs"
	"path"
	"strings"
	"testing/fstest"

	"golang.org/x/tools/txtar"
)

// A Test is the part of *testing.T and *testscript.TestScript that reports a fatal error.
type Test interface {
	Fatalf(format string, args ...any)
}

// MIT2025 converts a solution of raftlab's own Raft lab to the folder layout and the import paths of MIT's 2025
// course.
func MIT2025(t Test, lab fs.FS) fs.FS {
	imports := strings.NewReplacer(
		`"raftlab.example/lab/tester"`, `tester "6.5840/tester1"`,
		`"raftlab.example/lab/`, `"6.5840/`,
	)
	const goMod = "module 6.5840\n\ngo 1.22\n\nrequire github.com/anishathalye/porcupine v1.0.0\n"
	checkout := fstest.MapFS{"src/go.mod": {Data: []byte(goMod)}}

	names, _ := fs.Glob(lab, "raft/*.go")
	if len(names) == 0 {
		t.Fatalf("the server has no files in raft/")
	}
	for _, name := range names {
		code, err := fs.ReadFile(lab, name)
		if err != nil {
			t.Fatalf("%v", err)
		}
		checkout["src/raft1/"+path.Base(name)] = &fstest.MapFile{Data: []byte(imports.Replace(string(code)))}
	}
	return checkout
}

// InSkeletonLayout reads solutions of MIT's labs from txtar archives in dir, such as "kvsrv/2025". It converts their
// paths and imports to the layout of raftlab's skeletons.
func InSkeletonLayout(t Test, dir string, archives ...string) fstest.MapFS {
	folders := strings.NewReplacer(
		"src/", "",
		"kvraft1/rsm", "rsm",
		"kvsrv1/rpc", "rpc",
		"kvsrv1/lock", "lock",
		"kvsrv1/", "kvsrv/",
		"shardkv1/shard", "shard",
		"shardkv1/", "shardkv/",
	)
	code := strings.NewReplacer(
		`"6.5840/kvraft1/rsm"`, `"raftlab.example/lab/rsm"`,
		`"6.5840/kvsrv1"`, `"raftlab.example/lab/kvsrv"`,
		`"6.5840/kvsrv1/`, `"raftlab.example/lab/`,
		`"6.5840/shardkv1/`, `"raftlab.example/lab/`,
		"1\"\n", "\"\n",
		`"6.5840/`, `"raftlab.example/lab/`,
		"[]tester.IService", "[]any",
		"StartKVServer(ends", "StartKVServer(tc *tester.TesterClnt, ends",
	)

	all := fstest.MapFS{}
	for _, name := range archives {
		a, err := txtar.ParseFile(path.Join(dir, name+".txtar"))
		if err != nil {
			t.Fatalf("%v", err)
		}
		for _, f := range a.Files {
			text := code.Replace(string(f.Data))
			all[folders.Replace(f.Name)] = &fstest.MapFile{Data: []byte(text), Mode: 0o444}
		}
	}
	return all
}
