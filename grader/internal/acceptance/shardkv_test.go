package acceptance

// This file contains the programs and tests for shardkv, MIT's lab in which several Raft groups serve a sharded
// key/value store.

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
)

// correctShards2026 is like solutions.Shards2025, but has the function signatures of 2026. It adds the methods
// Leader and GetClerk, which that year's tests use to find a group's leader.
func correctShards2026(t *testing.T) fs.FS {
	t.Helper()
	base := source(func(t *testing.T) fs.FS { return solutions.WithShards2025(t, solutions.KVRaftYear(t, "2026")) })
	return base.with(
		`func StartKVServer\(ends`, "func StartKVServer(tc *tester.TesterClnt, ends",
		`\[\]tester\.IService`, "[]any",
		`// ask calls one server after the other until done`, "func (ck *Clerk) Leader() int { return ck.leader }\n\n$0",
		`// refresh asks for the configuration`, `func (ck *Clerk) GetClerk(gid tester.Tgid) (*shardgrp.Clerk, bool) {
	group, known := ck.groups[gid]
	return group, known
}

$0`)(t)
}

// retiringController returns a correct sharded service with an unusual design: a controller that loses a race against
// another controller makes no more changes.
func retiringController(t *testing.T) fs.FS {
	return source(solutions.Shards2025).with(
		`type ShardCtrler struct \{`, "$0\n\tretired bool",
		`&ShardCtrler\{clnt,`, "&ShardCtrler{false, clnt,",
		`if sck\.Query\(\)\.Num\+1 == next\.Num \{\s+(sck\.Put.*)`,
		"sck.retired = sck.retired || sck.Query().Num+1 != next.Num || $1 == rpc.ErrVersion\n\tif !sck.retired {")(t)
}

// In the named tests, raftlab must give these programs the same verdict as MIT's own tester. testdata/verdicts.txt
// can't express that, because it lists only one failing test for each bug.
func TestShardedServicesGetTheCoursesVerdict(t *testing.T) {
	t.Parallel()
	all := fixtures(t)
	for _, c := range []struct {
		program, test string
		want          grader.Status
	}{
		{"bugs-shardkv/log-never-cut", "TestSnapshot5B", grader.Failed},
		{"bugs-shardkv/controller-gives-up", "TestJoinLeave5B", grader.Failed},
		{"bugs-shardkv/deleted-shard-stays", "TestDeleteBasic5A", grader.Failed},
		{"bugs-shardkv/clerk-asks-a-group-for-ever", "TestJoinLeaveBasic5A", grader.Failed},
		{"bugs-shardkv/all-shards-dealt-anew", "TestBasic|TestMulti", grader.Passed},
		{"bugs-shardkv/restore-forgets-the-shards", "TestShutdown5A", grader.Passed},
		{"stages/shardkv-2025-before-shards", "TestInitQuery5A|TestStaticOneShardGroup5A", grader.Passed},
	} {
		t.Run(c.program, func(t *testing.T) {
			f := all[slices.IndexFunc(all, func(f fixture) bool { return f.name == c.program })]
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^(" + c.test + ")$")})
			if res.Status != c.want || res.Max == 0 {
				t.Errorf("%s: %s, %g of %g points; want %s", c.test, res.Status, res.Points, res.Max, c.want)
			}
		})
	}
}

// The report of a sweep names the failing round in both languages, and shows that round alone.
func TestSweepNamesItsRound(t *testing.T) {
	t.Parallel()
	all := fixtures(t)
	f := all[slices.IndexFunc(all, func(f fixture) bool { return f.name == "bugs-shardkv/late-deletion-obeyed" })]
	p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)

	test := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^fencing/sweep_overtaken$")}).Parts[0].Tests[0]
	if test.Failure == nil {
		t.Fatalf("%s passes", test.Name)
	}
	for lang, want := range map[string]string{
		"en": "Request 7 of ChangeConfigTo (KVServer.Move to group 1) is delayed. Meanwhile, another controller tries to finish",
		"zh": "ChangeConfigTo 的第 7 个请求（发给组 1 的 KVServer.Move）被延迟。与此同时，另一个控制器试图完成这次变更",
	} {
		if got := test.Failure.Message.In(lang); !strings.Contains(got, want) {
			t.Errorf("got %q, want a message with %q", got, want)
		}
	}
	if test.Runs[0].OnlyRound == 0 {
		t.Error("the report shows the whole run instead of the failing round")
	}
}

// Some students' servers query the shard controller during startup. MIT's tests wait until a replica group's servers
// have started before they call Join for the group, so our tests must wait too.
func TestGroupsStartBeforeTheyJoin(t *testing.T) {
	t.Parallel()
	y := solutions.WithService(t, "2024", "../shardkv/2024")
	const file, begin = "src/shardkv/server.go", "	kv.restore(persister.ReadSnapshot())\n"
	code := strings.Replace(string(y.Files[file]), begin, `
	if persister.RaftStateSize() == 0 && kv.sc.Query(-1).Num > 0 {
		panic("somebody joined while a server was starting")
	}
`+begin, 1)
	if code == string(y.Files[file]) {
		t.Fatalf("%s doesn't contain %q", file, begin)
	}
	y.Files[file] = []byte(code)

	checkAllPass(t, grade(t, setup{
		Dir: ".", Files: os.DirFS(y.WriteSolution(t)), Lab: labNamed(t, "shardkv").Files(),
		Match: regexp.MustCompile("^shards/join_leave$"), Seeds: 3,
	}))
}

// Grading results for the labs shardkv and kvlock must not depend on the number of worker goroutines or on the
// machine's load.
func TestSameHashOfServices(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		lab, match string
		files      fs.FS
	}{
		{"shardkv", "^recovery/unfinished$", solutions.Shards2025(t)},
		{"kvlock", "^loss/", solutions.Lock(t)},
	} {
		p := setup{Dir: ".", Files: x.files, Lab: labNamed(t, x.lab).Files()}.mustBuild(t)
		spec := grader.Spec{Match: regexp.MustCompile(x.match), Seeds: 1}
		want := ""
		for _, workers := range []int{1, 3} {
			stop := make(chan struct{})
			if workers > 1 {
				go spin(stop)
				go spin(stop)
			}
			r, err := grader.Grade(t.Context(), p, spec, grader.Options{Workers: workers})
			close(stop)
			if err != nil {
				t.Fatal(err)
			}

			checkAllPass(t, r)
			if want == "" {
				want = r.Hash
			}
			if r.Hash != want {
				t.Errorf("%s: hash %s with %d workers on a busy machine, %s with 1", x.lab, r.Hash, workers, want)
			}
		}
	}
}
