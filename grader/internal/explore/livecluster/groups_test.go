package livecluster_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/explore/livecluster"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/tier"
)

// A sharded service starts with two replica groups and a configuration, so a client's request reaches a group.
func TestShardedServiceStartsConfigured(t *testing.T) {
	tier.Long(t)
	// The reference Raft replaces package raft, but the package must exist.
	files := fstest.MapFS{"raft1/raft.go": {Data: []byte("package raft\n\nfunc Make() {}\n")}}
	for _, name := range []string{"kvsrv", "kvraft", "shardkv"} {
		for _, f := range must(txtar.ParseFile(testdata + name + "/2025.txtar")).Files {
			files[strings.TrimPrefix(f.Name, "src/")] = &fstest.MapFile{Data: f.Data}
		}
	}
	lab := must(grader.OpenLab("shardkv"))
	source := submission.Source{Dir: ".", Files: files, Lab: lab.Submission(), OnReference: true, Edition: "6.5840-2025"}
	p, s, err := grader.LoadStage(t.Context(), lab, must(build.Build(t.Context(), source, build.Options{})))
	check(err)
	defer p.Close()
	defer s.Close()

	scenario := s.NewScenario(5, 1)
	scenario.Actions = append(scenario.Actions, livecluster.Action{At: sim.Second, Line: `c.get(1, "k", wait = False)`})
	u := play(s, scenario, 0, 3*sim.Second)
	if u.Servers != 9 || u.GroupSize != 3 {
		t.Fatalf("got %d servers in groups of %d, want 9 in groups of 3", u.Servers, u.GroupSize)
	}

	isReplyFromGroup := func(r sim.Record) bool {
		return r.Kind == sim.RecReceive && r.Node == u.Servers+1 && r.Peer >= u.GroupSize
	}
	if !slices.ContainsFunc(u.Trace.Records, isReplyFromGroup) {
		t.Error("no replica group answered client 1")
	}
}
