package acceptance

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
)

// correctShards returns a checkout with a correct sharded service.
func correctShards(t *testing.T) fs.FS {
	t.Helper()
	return os.DirFS(withService(t, "2024", "../shardkv/2024").lay(t))
}

// correctShards2025 returns a checkout of 2025, in which clients control the groups.
func correctShards2025(t *testing.T) fs.FS {
	t.Helper()
	y := withService(t, "2025", "2025")
	for _, part := range []struct{ file, folder string }{{"kvsrv", "src/"}, {"shardkv", ""}} {
		archive, err := txtar.ParseFile("testdata/" + part.file + "/2025.txtar")
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range archive.Files {
			if f.Name != "go.mod" {
				y.files[part.folder+f.Name] = f.Data
			}
		}
	}
	return os.DirFS(y.lay(t))
}

// Some servers ask the controller while they start. The course lets a group join only when its servers have
// started, and so do the tests.
func TestGroupsStartBeforeTheyJoin(t *testing.T) {
	t.Parallel()
	y := withService(t, "2024", "../shardkv/2024")
	const file, begin = "src/shardkv/server.go", "	kv.restore(persister.ReadSnapshot())\n"
	code := strings.Replace(string(y.files[file]), begin, `
	if persister.RaftStateSize() == 0 && kv.sc.Query(-1).Num > 0 {
		panic("somebody joined while a server was starting")
	}
`+begin, 1)
	if code == string(y.files[file]) {
		t.Fatalf("%s doesn't contain %q", file, begin)
	}
	y.files[file] = []byte(code)
	allPass(t, grade(t, setup{
		Dir: ".", Files: os.DirFS(y.lay(t)), Lab: labNamed(t, "shardkv").Files(),
		Match: regexp.MustCompile("^shards/join_leave$"), Seeds: 3,
	}))
}

// A verdict on several groups, or on a lock, does not depend on the number of workers, or on how busy the
// machine is.
func TestSameHashOfServices(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		lab, match string
		files      fs.FS
	}{
		{"shardkv", "^recovery/unfinished$", correctShards2025(t)},
		{"kvlock", "^loss/", correctLock(t)},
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
			allPass(t, r)
			if want == "" {
				want = r.Hash
			}
			if r.Hash != want {
				t.Errorf("%s: hash %s with %d workers on a busy machine, %s with 1", x.lab, r.Hash, workers, want)
			}
		}
	}
}
