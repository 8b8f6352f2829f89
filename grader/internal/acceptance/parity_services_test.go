package acceptance

// This file checks that the labs kvsrv and kvraft accept and reject the same services as MIT's tests. The counterpart
// of an MIT test is the raftlab test that imitates it.

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// A counterpartBug is a bug that one of MIT's tests finds. The raftlab test that imitates MIT's test must find the bug
// too.
type counterpartBug struct {
	lab, name  string
	files      source
	part, test string // the raftlab test that must fail
	property   check.Property
}

// row returns the bug's name in testdata/verdicts.txt, which lists the expected grading results.
func (b counterpartBug) row() string { return "bugs-" + b.lab + "/" + b.name }

func counterpartBugs() []counterpartBug {
	noLeader := checkout("kvraft2026").with(`int \{ return ck\.leader \}`, "int { return -1 }")
	sleeps := source(solutions.Lock).with(`args := rpc\.PutArgs`, "time.Sleep(10 * time.Millisecond); $0")

	return []counterpartBug{
		{"kvraft", "2024-a-clerk-follows-a-leaders-number", fromCase("kv-follows-leaders-number"),
			"service", "basic", check.ClientProgress},
		{"kvraft", "2025-Submit-gives-up-too-early", fromCase("rsm-gives-up-early"),
			"rsm", "leader_partition", check.ClientProgress},
		{"kvraft", "2025-snapshots-by-counting-entries", fromCase("rsm-counts-entries"),
			"rsm_snapshots", "snapshot", check.LogSize},
		{"kvraft", "2026-a-clerk-names-no-leader", noLeader, "service", "one_partition", check.ClientProgress},
		{"kvsrv", "clerk-is-never-in-doubt", fromCase("kvsrv-never-in-doubt"), "faults", "retries", check.Linearizability},
		{"kvsrv", "clerk-sleeps-before-each-put", sleeps, "basic", "memory", check.ClientProgress},
		{"kvsrv", "last-puts-are-kept", fromCase("kvsrv-keeps-last-puts"), "basic", "memory", check.Memory},
		{"kvsrv", "2026-keys-are-logged", loggingKeys(correctLock2026), "basic", "memory", check.Memory},
	}
}

// loggingKeys makes a key/value server leak a few bytes for each Put. The leak is within the memory limit of the
// course year 2025, but exceeds the limit of 2026.
func loggingKeys(kvsrv source) source {
	return kvsrv.with(
		`\tdata map\[string\]entry\n`, "${0}log []string\n",
		`kv\.data\[args\.Key\] = entry`, "kv.log = append(kv.log, args.Key); $0")
}

// serviceParityPrograms returns test programs on both sides of what MIT's tests accept: unusual services that must
// pass, and buggy services that must fail.
func serviceParityPrograms() []fixture {
	recentValues := source(correctLock2026).with(
		`\tdata map\[string\]entry\n`, "${0}recent [150]string\n",
		`kv\.data\[args\.Key\] = entry`, "kv.recent[e.version%150] = args.Value; $0")

	list := []fixture{
		{name: "designs/kvraft-starts-at-first-server", lab: "kvraft", files: fromCase("kv-starts-at-first-server")},
		{name: "designs/kvsrv-2025-logs-keys", lab: "kvsrv", files: loggingKeys(solutions.Lock)},
		{name: "designs/kvsrv-2026-keeps-recent-values", lab: "kvsrv", files: recentValues},
	}
	for _, b := range counterpartBugs() {
		bug := &corpus.Bug{Part: b.part, Properties: []check.Property{b.property}}
		list = append(list, fixture{name: b.row(), lab: b.lab, files: b.files, bug: bug, expectedProperties: bug.Properties})
	}
	return list
}

func TestServiceCounterpartsFindWhatTheCourseFinds(t *testing.T) {
	table := verdicts.Open(t, verdictsFile, false)
	for _, b := range counterpartBugs() {
		row := table.Row(b.row())
		part, test, _, _ := row.Run()
		if row.Result != verdicts.Fails || part != b.part || test != b.test {
			t.Errorf("%s must fail %s/%s, but its row is %v", b.row(), b.part, b.test, row)
		}
	}
}

// MIT lets a deposed leader keep a request until it applies that index, so a test under load must fill the log.
func TestLoadReleasesHandlersThatWaitForTheirIndex(t *testing.T) {
	t.Parallel()
	patient := checkout("kvraft2024").with(
		`\tgo kv\.watch\(\)\n`, "",
		`\t\tcase <-time\.After\(500 \* time\.Millisecond\):\n`, "",
		`kv\.applied = msg\.SnapshotIndex\n`, `${0}for index, w := range kv.waiting {
			delete(kv.waiting, index)
			w.ch <- Reply{Err: ErrWrongLeader}
		}
		`)

	result := grade(t, setup{
		Dir: ".", Files: patient(t), Lab: labNamed(t, "kvraft").Files(),
		Match: regexp.MustCompile("^snapshots/failover$"), Seeds: 10,
	})
	if failure := firstFailure(result); failure != nil {
		t.Error(failure.Message.En)
	}
}

// The general rounds depose leaders, and silence groups for longer than MIT's tests do.
func TestGeneralRoundsAcceptWhatMITAccepts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		files source
		lab   string
		seed  uint64
	}{
		"a handler waits for its index":   {fromProgram("bugs-kvraft/2025-Submit-waits-only-for-its-index"), "kvraft", 1},
		"a controller gives up after 3 s": {design("shardkv-gives-up-late").with(`patience = .*`, "patience = 3 * time.Second"), "shardkv", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: c.files(t), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			result := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("/walk$"), Seed: c.seed, Seeds: 3})
			if failure := firstFailure(result); failure != nil {
				t.Error(failure.Message.En)
			}
		})
	}
}

// At MIT, a call to a disconnected server of a service fails within 100 ms. A call to a frozen server just waits.
func TestServiceMayStallWhileAServerIsFrozen(t *testing.T) {
	t.Parallel()
	waitsForAllVotes := checkout("kvraft2024").with(
		`\tvotes := 1\n`, "${0}pending, allReturned := len(rf.peers)-1, make(chan bool)\n",
		`if !(rf\.peers\[peer\]\.Call\("Raft\.RequestVote", args, reply\)) \{`, `ok := $1
			rf.mu.Lock()
			pending--
			if pending == 0 {
				close(allReturned)
			}
			rf.mu.Unlock()
			<-allReturned
			if !ok {`)

	result := grade(t, setup{
		Dir: ".", Files: waitsForAllVotes(t), Lab: labNamed(t, "kvraft").Files(),
		Match: regexp.MustCompile("^snapshots/failover$"), Seeds: 3,
	})
	if failure := firstFailure(result); failure != nil {
		t.Error(failure.Message.En)
	}
}
