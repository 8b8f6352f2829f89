package acceptance

// This file grades services that are written in unusual ways. Most of them are in a checkout, that is, a copy of the
// repository of MIT's course.

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// writeServices2025 writes correct solutions of MIT's 2025 labs into a temporary folder, and returns the folder.
func writeServices2025(t *testing.T) string {
	t.Helper()
	lock, err := txtar.ParseFile("../../testdata/kvsrv/lock.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{}
	for _, f := range lock.Files {
		files["src/"+f.Name] = &fstest.MapFile{Data: f.Data}
	}

	dir := t.TempDir()
	if err := os.CopyFS(dir, solutions.Overlay(t, solutions.Shards2025(t), files)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// withReplaced returns a copy of files with one change: in the named file, the text `to` replaces the first occurrence
// of the text `from`.
func withReplaced(t *testing.T, files fs.FS, name, from, to string) fs.FS {
	t.Helper()
	out := solutions.Overlay(t, files)
	if out[name] == nil || !strings.Contains(string(out[name].Data), from) {
		t.Fatalf("%s doesn't contain %q", name, from)
	}
	out[name].Data = []byte(strings.Replace(string(out[name].Data), from, to, 1))
	return out
}

// checkFailsWith grades s with one seed, and checks that the message of the first failure contains the given text.
func checkFailsWith(t *testing.T, s setup, message string) {
	t.Helper()
	s.Seeds = 1
	if f := firstFailure(grade(t, s)); f == nil {
		t.Errorf("expected %q, found no failure", message)
	} else if !strings.Contains(f.Message.En, message) {
		t.Errorf("expected %q, found %q", message, f.Message.En)
	}
}

func TestUnusualServicesPass(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ name, lab, match string }{
		{"lock-counter", "kvlock", ""},
		{"shards-on-kvraft", "shardkv", tier.Pick("^(shards/rejoin|recovery/unfinished|fencing/rivals)$", "")},
		{"rsm-needless-election", "kvraft", "^rsm/"},
	} {
		t.Run(x.name, func(t *testing.T) {
			s := setup{Dir: writeCase(t, x.name), Lab: labNamed(t, x.lab).Files(), Match: regexp.MustCompile(x.match)}
			checkAllPass(t, grade(t, s))
		})
	}
}

// A student's shard controller may store its configurations in the replicated service (kvraft) or in the single server
// (kvsrv). The controller in this test uses kvraft's client, but tells it about only one server. The client then can't
// search for a leader, so the grader must run kvsrv as the store.
func TestControllerWithOneServerKeepsKVSrv(t *testing.T) {
	t.Parallel()
	files := withReplaced(t, os.DirFS(writeCase(t, "shards-on-kvraft")), "src/shardkv1/shardctrler/shardctrler.go",
		"for i := range 3 {\n\t\tnames = append(names, tester.ServerName(tester.GRP0, i))\n\t}",
		"names = append(names, tester.ServerName(tester.GRP0, 0))")
	checkAllPass(t, grade(t, setup{
		Dir: ".", Files: files, Lab: labNamed(t, "shardkv").Files(), Match: regexp.MustCompile("^shards/static$"), Seeds: 3,
	}))
}

// A store on kvraft must get the test's maxraftstate. Otherwise it saves its whole log at each read, and a correct
// controller that reads often can exceed the Work limit.
func TestStoreOnKVRaftTakesSnapshots(t *testing.T) {
	t.Parallel()
	lab := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", extends = "shardkv", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 1)
def reads(c):
    c.ask(0, "InitConfig", "100")
    for _ in range(100):
        c.ask(0, "Query")
    c.expect(any([c.snapshot_size(i) > 0 for i in range(3)]), "Log Size", "the store took no snapshot")
test(reads, servers = 6, group_size = 3, clients = 1, max_state = 1000)`)},
	}
	checkAllPass(t, grade(t, setup{Dir: writeBase(t, "designs/shardkv-store-on-kvraft"), Lab: lab, Seeds: 1}))
}

// The clients of a lock may take their IDs from a package-level counter instead of choosing random IDs.
func TestLeasesNumberedByCounter(t *testing.T) {
	t.Parallel()
	files := withReplaced(t, solutions.KV(t), "lock/lock.go", "fmt.Sprint(rand.Int63())}\n}",
		"next()}\n}\n\nvar handles, _ = 0, rand.Int\n\nfunc next() string { handles++; return fmt.Sprint(handles) }")
	checkAllPass(t, grade(t, setup{Dir: ".", Files: files, Lab: labNamed(t, "lock").Files(), Parts: []string{"lock"}, Seeds: 1}))
}

func TestShardClerksNumberedByCounter(t *testing.T) {
	lab := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", extends = "shardkv", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 1)
def third(c):
    c.get(0, "a")
    c.get(1, "a")
    c.get(2, "number")
test(third, servers = 6, group_size = 3, clients = 3)`)},
	}

	// The program numbers its clerks (client objects) with a counter that all clients share. Client i first creates i
	// unused clerks, to imitate the clients before it, and then its real clerk. So the real clerks of clients 0, 1 and
	// 2 get the numbers 1, 3 and 6. Get("number") reveals a clerk's number by panicking with it.
	checkFailsWith(t, setup{Dir: writeCase(t, "shards-clerk-counter"), Lab: lab}, "clerk 6")
}

// A request that a leader refuses may still take effect, so the lab tolerates an extra write after a refusal. This
// server applies its first entry twice although no request was refused, so it must fail.
func TestWriteAppliedTwiceFails(t *testing.T) {
	const apply = "value := rsm.sm.DoOp(op.Req)"
	files := withReplaced(t, solutions.Shards2025(t), "src/kvraft1/rsm/rsm.go", apply,
		"if msg.CommandIndex == 1 { rsm.sm.DoOp(op.Req) }\n"+apply)
	checkFailsWith(t, setup{Dir: ".", Files: files, Lab: labNamed(t, "kvraft").Files(), Match: regexp.MustCompile("^rsm/basic$")},
		"Submit returned a wrong count")
}

// MakeClerk may take two seconds. If it takes much longer, the result must be a failure of the student's code, not an
// error in the lab's script.
func TestSlowClerkIsNoLabError(t *testing.T) {
	t.Parallel()
	const head = "func MakeClerk(clnt *tester.Clnt, server string) kvtest.IKVClerk {"
	withDelay := func(wait string) setup {
		return setup{
			Dir: ".", Files: withReplaced(t, solutions.Lock(t), "kvsrv1/client.go", head, head+wait),
			Lab: fstest.MapFS{
				"lab.star": {Data: []byte(`lab(name = "own", extends = "kvsrv", parts = ["p.star"])`)},
				"p.star": {
					Data: []byte("part('p', points = 1)\ndef t(c):\n    c.get(0, 'a')\ntest(t, servers = 1, clients = 1)"),
				},
			},
		}
	}

	checkAllPass(t, grade(t, withDelay("time.Sleep(2 * time.Second)")))
	checkFailsWith(t, withDelay("time.Sleep(time.Hour)"), "10s")
}

// This server saves lastApplied, and continues from that index after a restart. An extra test fails it, although MIT's
// tests of 2020 accept it. docs/students/mit-tests.md lists this difference.
func TestSavedAppliedIndexFails(t *testing.T) {
	checkFailsWith(t, setup{Dir: writeCase(t, "saves-applied"), Match: regexp.MustCompile("^persistence/crash_points$")}, "right after index 0")
}

// The grader calls the student's functions from glue code in the lab (the adapter). If the adapter doesn't compile
// because one of these functions has the wrong signature, the error must name that function. If the mistake is in the
// adapter itself, the error must not blame the student.
func TestSignatureErrorNamesTheRightFunction(t *testing.T) {
	t.Parallel()
	shards := labNamed(t, "shardkv").Files()
	lock := labNamed(t, "kvlock").Files()
	for name, x := range map[string]struct {
		setup
		want, not string // substrings that the error must and must not contain
	}{
		"two calls in a line": {
			setup{Dir: writeCase(t, "shards-one-more-parameter"), Lab: shards},
			"MakeShardCtrler has the wrong signature", "MakeClerk",
		},
		"one name in two packages": {
			setup{Dir: ".", Lab: shards, Files: withReplaced(t, os.DirFS(writeCase(t, "shards-on-kvraft")),
				"src/kvraft1/server.go", "func StartKVServer(", "func StartKVServer(extra bool, ")},
			"kvraft1/server.go", "kvsrv1",
		},
		"a mistake in the adapter": {
			setup{Dir: ".", Files: solutions.Lock(t), Lab: withReplaced(t, lock, "adapter/2025.go.txt", "e.Clnt(), ", "")},
			"not enough arguments in call to kvsrv.MakeClerk", "wrong signature",
		},
	} {
		if _, err := x.build(t); err == nil || !strings.Contains(err.Error(), x.want) || strings.Contains(err.Error(), x.not) {
			t.Errorf("%s: expected %q without %q, found %v", name, x.want, x.not, err)
		}
	}
}
