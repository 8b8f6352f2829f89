//go:build !js

package main

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs"
)

// The browser can't run "go build", so it runs the compiler and linker commands from build.Commands. This test runs
// the same commands with the installed tools. The result must equal the output of "go build", byte for byte.
func TestPlanMakesTheSameModule(t *testing.T) {
	tier.Long(t)
	c := collector{manifest: Manifest{Library: build.Library{Debug: map[int]string{}}}}

	// Build a submission that has a helper package, and an old Go version in its go.mod.
	old := fstest.MapFS{"util/util.go": {Data: []byte("package util\n\nimport \"sort\"\n\nfunc Sorted(x []int) { sort.Ints(x) }\n")}}
	skeleton, err := labs.Skeleton(labs.Raft())
	if err != nil {
		t.Fatal(err)
	}
	raft, err := skeleton.Open("raft/raft.go")
	if err != nil {
		t.Fatal(err)
	}
	defer raft.Close()
	fi, err := raft.Stat()
	if err != nil {
		t.Fatal(err)
	}
	src := make([]byte, fi.Size())
	if _, err := raft.Read(src); err != nil {
		t.Fatal(err)
	}

	old["raft/raft.go"] = &fstest.MapFile{Data: src}
	old["raft/more.go"] = &fstest.MapFile{Data: []byte("package raft\n\nimport \"raftlab.example/lab/util\"\n\nfunc more() { util.Sorted(nil) }\n\nvar _ = more\n")}
	old["go.mod"] = &fstest.MapFile{Data: []byte("module raftlab.example/lab\n\ngo 1.17\n")}

	vendored, err := corpus.Solution(os.DirFS("../../grader/testdata/correct"),
		os.DirFS("../../grader/testdata/vendored"))
	if err != nil {
		t.Fatal(err)
	}

	for _, tc := range []struct {
		name string
		lab  string
		o    submission.Source
	}{
		{"the correct server", "", submission.Source{Dir: "../../grader/testdata/correct"}},
		{"a checkout of the course", "", submission.Source{Files: testkit.MIT2025(t, os.DirFS("../../grader/testdata/correct")), Dir: "."}},
		{"a service on the core", "kv", submission.Source{Dir: "../../grader/testdata/correct-kv",
			OnReference: true}},
		{"a lock on the core", "lock", submission.Source{Dir: "../../grader/testdata/correct-kv", OnReference: true}},
		{"a helper package and an old go line", "", submission.Source{Files: old, Dir: "."}},
		{"a module in the folder vendor", "", submission.Source{Files: vendored, Dir: "."}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			lab, err := grader.OpenLab(tc.lab)
			if err != nil {
				t.Fatal(err)
			}
			tc.o.Lab = lab.Submission()
			want, err := build.Build(t.Context(), tc.o, build.Options{})
			if err != nil {
				t.Fatal(err)
			}

			if c.manifest.Go == "" {
				c.manifest.Go = want.Go
				if err := c.collectGODEBUG(); err != nil {
					t.Fatal(err)
				}
			}

			tc.o.GoVersion = want.Go
			tree, err := submission.Prepare(tc.o)
			if err != nil {
				t.Fatal(err)
			}
			commands, err := build.Commands(tree, &c.manifest.Library)
			if err != nil {
				t.Fatal(err)
			}

			r, err := c.newRunner(commands)
			if err != nil {
				t.Fatal(err)
			}
			defer r.close()

			var got []byte
			seen := map[string]bool{}
			for i := range commands {
				got, err = r.run(&commands[i])
				if err != nil {
					t.Fatal(err)
				}
				if seen[commands[i].Key] {
					t.Errorf("two commands have one key: %s", commands[i].Package)
				}
				seen[commands[i].Key] = true
			}

			if string(got) != string(want.Wasm) {
				t.Errorf("the planned commands make another module: %d bytes, go build's has %d",
					len(got), len(want.Wasm))
			}
		})
	}
}

func TestForeignNotices(t *testing.T) {
	const own = "// Copyright 2009 The Go Authors. All rights reserved.\n// Use of this source code is governed by a BSD-style\n// license that can be found in the LICENSE file.\n"
	for _, c := range []struct {
		name, src string
		want      int
	}{
		{"Go's own", own + "\npackage x\n", 0},
		{"another's", "// Inferno utils/6l/l.h\n//\n//\tCopyright © 1994-1999 Lucent Technologies Inc.\n\npackage x\n", 1},
		{"another's below Go's", own + "\npackage x\n\n// origin: x.c\n// Copyright (C) 1993 by Sun Microsystems, Inc. All rights reserved.\n", 1},
		{"none", "package x // copyright is a word\n", 0},
	} {
		if got := thirdPartyNotices(c.src); len(got) != c.want {
			t.Errorf("%s: want %d notices, got %q", c.name, c.want, got)
		}
	}
}
