package debug

import (
	"io"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// The debugger repeats a run from the WebAssembly sandbox with natively compiled servers. To get the same run, it must
// replay both the recorded goroutine order and the recorded random numbers. This test leaves out each of the two in
// turn, and counts the runs that still match.
func TestNativeRunsNeedTheRecording(t *testing.T) {
	tier.Long(t)
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	src := submission.Source{Dir: "../testdata/correct", Lab: lab.Submission()}
	program, err := explain.Build(t.Context(), lab, src, build.Options{Record: true, ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()

	native, err := build.Debug(t.Context(), src, build.Options{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer native.Close()
	runs, err := program.Runs(grader.Spec{Seeds: 1})
	if err != nil {
		t.Fatal(err)
	}
	runs = tier.Cases(3, runs)

	without := map[string]func(*wire.Replay){
		"nothing":            func(*wire.Replay) {},
		"the goroutines":     func(r *wire.Replay) { r.Turns = make([][]uint16, len(r.Turns)) },
		"the random numbers": func(r *wire.Replay) { r.Random = nil },
	}

	exact := map[string]int{}
	for _, r := range runs {
		s := &Session{run: r, lab: lab, program: native, recording: histories{}}
		s.Sandbox, err = program.WithServers(s.recording.factory).Run(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}

		recorded := s.recording
		for name, drop := range without {
			s.recording = histories{}
			for start, h := range recorded {
				cut := *h
				drop(&cut.replay)
				s.recording[start] = &cut
			}

			p, err := startProcess(io.Discard, native.Path)
			if err != nil {
				t.Fatal(err)
			}
			p.stepTimeout = stepLimit
			s.Native, err = s.repeat(t.Context(), p)
			p.close()
			if err != nil {
				t.Fatal(err)
			}

			if _, same := s.Same(); same {
				exact[name]++
			}
		}
	}

	for name := range without {
		t.Logf("without %s: %d of %d runs are the same", name, exact[name], len(runs))
	}
	if exact["nothing"]*5 < len(runs)*4 || exact["the goroutines"] > len(runs)/2 || exact["the random numbers"] > len(runs)/2 {
		t.Error("want most runs to be the same with the whole histories, and few with less")
	}
}
