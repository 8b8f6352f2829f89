package livecluster_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/learn/livecluster"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
)

// A sharded service starts with two replica groups and a configuration, and both groups serve their keys.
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
	_, s := buildCluster(t, lab, source)

	scenario := s.NewScenario(5, 1)
	keys := []string{"a", "b", "c", "d", "k", "x"}
	at := 3 * sim.Second
	for _, key := range keys {
		line := fmt.Sprintf("c.get(1, %q, wait = False)", key)
		scenario.Actions = append(scenario.Actions, livecluster.Action{At: at, Line: line})
		at += sim.Second / 2
	}
	u := play(s, scenario, 0, at)
	if u.Servers != 9 || u.GroupSize != 3 {
		t.Fatalf("got %d servers in groups of %d, want 9 in groups of 3", u.Servers, u.GroupSize)
	}

	client := u.Servers + 1
	returned := 0
	var groups []int
	for _, r := range u.Trace.Records {
		if r.Kind == sim.RecReturn && r.Peer == client {
			returned++
		}
		if r.Kind == sim.RecReceive && r.Node == client {
			groups = append(groups, r.Peer/u.GroupSize)
		}
	}
	if returned != len(keys) {
		t.Errorf("%d of %d calls of Get returned", returned, len(keys))
	}
	if !slices.Contains(groups, 1) || !slices.Contains(groups, 2) {
		t.Errorf("got replies from the groups %v, want both 1 and 2", groups)
	}
}
