package acceptance

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// "make bench" copies this file and cpu_*_test.go into an older revision of the repository, to compare the speed of
// both revisions. The benchmarks therefore use only exported APIs, and no other helper of this package.

// buildWithCaches builds a program for the Raft lab, and uses dir as the cache of compiled modules.
func buildWithCaches(b *testing.B, dir string, files fs.FS) *grader.Program {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		b.Fatal(err)
	}
	p, err := explain.Build(b.Context(), lab, submission.Source{Dir: ".", Files: files}, build.Options{ModuleDir: dir})
	if err != nil {
		b.Fatal(err)
	}
	return p
}

// warmCaches returns a cache folder in which the correct server was already built, as it would be before a student's
// next edit.
func warmCaches(b *testing.B) string {
	dir := b.TempDir()
	buildWithCaches(b, dir, os.DirFS("testdata/correct")).Close()
	return dir
}

// BenchmarkCorrectServer measures how long it takes to rebuild the correct server after a small edit, and to run all
// tests on it.
func BenchmarkCorrectServer(b *testing.B) {
	edit := corpus.Bug{Edits: []corpus.Edit{{
		File: "raft/election.go", Old: "\trf.role = leader\n",
		New: "\trf.role = leader\n\tif rf.killed() {\n\t\trf.persist()\n\t}\n",
	}}}
	files, err := edit.Apply(os.DirFS("testdata/correct"))
	if err != nil {
		b.Fatal(err)
	}

	for b.Loop() {
		dir := warmCaches(b)
		begin := time.Now()
		cpu := cpuTime()
		p := buildWithCaches(b, dir, files)
		r, err := grader.Grade(b.Context(), p, grader.Spec{}, grader.Options{})
		if err != nil {
			b.Fatal(err)
		}
		p.Close()

		if r.Status != grader.Passed {
			b.Fatalf("%s with %g points of %g", r.Status, r.Points, r.Max)
		}
		b.ReportMetric((cpuTime() - cpu).Seconds(), "cpu-s")
		b.ReportMetric(time.Since(begin).Seconds(), "real-s")
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkFirstFailure inserts 50 different bugs into the correct server, one at a time. It measures the median time
// from the start of the build to the first failing test.
func BenchmarkFirstFailure(b *testing.B) {
	bugs, err := corpus.Load(os.DirFS("testdata/bugs"))
	if err != nil {
		b.Fatal(err)
	}

	const count = 50
	for b.Loop() {
		var cpu, real []float64
		dir := warmCaches(b)
		for i := range count {
			files, err := bugs[i*len(bugs)/count].Apply(os.DirFS("testdata/correct"))
			if err != nil {
				b.Fatal(err)
			}

			begin := time.Now()
			used := cpuTime()
			p := buildWithCaches(b, dir, files)
			ctx, stop := context.WithCancel(b.Context())
			grader.Grade(ctx, p, grader.Spec{}, grader.Options{Progress: func(now grader.Progress) {
				if now.Failed != nil && ctx.Err() == nil {
					cpu = append(cpu, (cpuTime() - used).Seconds())
					real = append(real, time.Since(begin).Seconds())
					stop()
				}
			}})
			stop()
			p.Close()
		}

		slices.Sort(cpu)
		slices.Sort(real)
		b.ReportMetric(float64(len(cpu)), "found")
		b.ReportMetric(cpu[len(cpu)/2], "median-cpu-s")
		b.ReportMetric(real[len(real)/2], "median-real-s")
	}
	b.ReportMetric(0, "ns/op")
}

// gradeTime returns the CPU time in seconds to build and grade the named test program. As in batch grading, no machine
// code is cached. TestWriteBenchPrograms must first write the program to the folder $BENCH_PROGRAMS.
func gradeTime(b *testing.B, labName, fixture string, want grader.Status) float64 {
	programs := os.Getenv("BENCH_PROGRAMS")
	if programs == "" {
		b.Skip("needs make bench")
	}
	lab, err := grader.OpenLab(labName)
	if err != nil {
		b.Fatal(err)
	}

	begin := cpuTime()
	p, err := explain.Build(b.Context(), lab, submission.Source{Dir: programs + "/" + fixture, Confine: true}, build.Options{})
	if err != nil {
		b.Fatal(err)
	}
	defer p.Close()
	r, err := grader.Grade(b.Context(), p, grader.Spec{}, grader.Options{})
	if err != nil || r.Status != want {
		b.Fatalf("%s has not %s: %v", fixture, want, err)
	}

	b.ReportMetric(0, "ns/op")
	return (cpuTime() - begin).Seconds()
}

func BenchmarkKVRaft(b *testing.B) {
	for b.Loop() {
		b.ReportMetric(gradeTime(b, "kvraft", "correct/kvraft-2024", grader.Passed), "cpu-s")
	}
}

func BenchmarkShards(b *testing.B) {
	for b.Loop() {
		b.ReportMetric(gradeTime(b, "shardkv", "correct/shardkv-2024", grader.Passed), "cpu-s")
	}
}

// BenchmarkSlowBugs grades a busy loop and a flood of RPCs, the two kinds of bugs that take longest to grade. It also
// grades the correct server for comparison.
func BenchmarkSlowBugs(b *testing.B) {
	for b.Loop() {
		b.ReportMetric(gradeTime(b, "raft", "correct/raft", grader.Passed), "correct-cpu-s")
		b.ReportMetric(gradeTime(b, "raft", "bugs/applier-spins", grader.Failed), "loop-cpu-s")
		b.ReportMetric(gradeTime(b, "raft", "ruler/loop/snapshot-term-not-saved", grader.Failed), "flood-cpu-s")
	}
}
