// Package solutions assembles the correct solutions of the labs from their pieces in grader/testdata. The acceptance
// tests and the pinned runs share them.
package solutions

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
)

// testdata returns the path of a file or folder in grader/testdata.
func testdata(t *testing.T, name string) string {
	return testkit.Path(t, "grader/testdata/"+name)
}

// Raft returns the correct Raft.
func Raft(t *testing.T) fs.FS {
	return os.DirFS(testdata(t, "correct"))
}

// KV returns the correct Raft together with the correct key/value service and lock.
func KV(t *testing.T) fs.FS {
	return Overlay(t, Raft(t), os.DirFS(testdata(t, "correct-kv")))
}

// Lock returns the correct solution of the labs kvsrv and kvlock: a single key/value server without Raft, and a
// lock built on that server.
func Lock(t *testing.T) fs.FS {
	t.Helper()
	var a txtar.Archive
	for _, file := range []string{"2025", "lock"} {
		part, err := txtar.ParseFile(testdata(t, "kvsrv/"+file+".txtar"))
		if err != nil {
			t.Fatal(err)
		}
		a.Files = slices.Concat(a.Files, part.Files)
	}
	files, err := txtar.FS(&a)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// WithService returns a copy of MIT's repository for the course year `name`, such as "2024". The copy gets a correct
// Raft and the files of testdata/kvraft/SERVICE.txtar.
func WithService(t *testing.T, name, service string) *Year {
	t.Helper()
	y := ReadYear(t, name)
	y.GradedDir = "."
	archive, err := txtar.ParseFile(testdata(t, "kvraft/"+service+".txtar"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range archive.Files {
		y.Files[f.Name] = f.Data
		if name == "2022" {
			// In 2022, MIT's Go module was still called 6.824.
			y.Files[f.Name] = []byte(strings.ReplaceAll(string(f.Data), `"6.5840/`, `"6.824/`))
		}
	}
	return y
}

// KVRaftYear returns a copy of MIT's repository for the given year, with a correct Raft and a correct key/value
// service.
func KVRaftYear(t *testing.T, year string) *Year {
	t.Helper()
	// testdata has services for 2024 and 2025. The other years are derived from these two.
	y := WithService(t, year, map[string]string{"2022": "2024", "2024": "2024", "2025": "2025", "2026": "2025"}[year])
	if year == "2022" {
		// In 2022, the service calls CondInstallSnapshot before it installs a snapshot.
		server := "src/kvraft/server.go"
		y.Files[server] = []byte(strings.Replace(string(y.Files[server]), "if msg.SnapshotValid && msg.SnapshotIndex > kv.applied {",
			"if msg.SnapshotValid && kv.rf.CondInstallSnapshot(msg.SnapshotTerm, msg.SnapshotIndex, msg.Snapshot) {", 1))
	}

	if year == "2025" {
		// In 2025, the rsm learns of Kill when Raft closes applyCh.
		const applier = "func (rf *Raft) applier() {\n"
		y.Edits = append(y.Edits, corpus.Edit{
			File: "raft/apply.go", Old: applier, New: applier + "\tdefer close(rf.applyCh)\n",
		})
	}

	if year == "2026" {
		// In 2026, each server is a process that calls NewServer, and tester.IService is no longer used.
		server := "src/kvraft1/server.go"
		y.Files[server] = []byte(strings.ReplaceAll(string(y.Files[server]), "[]tester.IService", "[]any") + `
// NewServer is called by the server's process.
func NewServer(tc *tester.TesterClnt, ends []*labrpc.ClientEnd, grp tester.Tgid, srv int, persister *tester.Persister) []any {
	return StartKVServer(ends, Gid, srv, persister, tester.MaxRaftState)
}
`)
		y.Files["src/kvraft1/client.go"] = []byte(string(y.Files["src/kvraft1/client.go"]) + `
// Leader returns the server that has answered last.
func (ck *Clerk) Leader() int { return ck.leader }
`)
		y.Files["src/kvraft1/test.go"] = append(y.Files["src/kvraft1/test.go"],
			"\n// Gid is the group.\nconst Gid = tester.GRP0\n"...)
	}
	return y
}

// Shards2024 returns a copy of MIT's 2024 repository with a correct sharded service.
func Shards2024(t *testing.T) fs.FS {
	t.Helper()
	return os.DirFS(WithService(t, "2024", "../shardkv/2024").WriteSolution(t))
}

// Shards2025 returns a copy of MIT's 2025 repository with a correct sharded service. Since that year, the
// controller is a client that moves the shards between the groups.
func Shards2025(t *testing.T) fs.FS {
	t.Helper()
	return WithShards2025(t, KVRaftYear(t, "2025"))
}

// WithShards2025 adds correct solutions for two of the 2025 labs, kvsrv and shardkv, to y, a copy of MIT's repository.
// It returns the whole repository.
func WithShards2025(t *testing.T, y *Year) fs.FS {
	t.Helper()
	for _, part := range []struct{ file, folder string }{{"kvsrv", "src/"}, {"shardkv", ""}} {
		archive, err := txtar.ParseFile(testdata(t, ""+part.file+"/2025.txtar"))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range archive.Files {
			if f.Name != "go.mod" {
				y.Files[part.folder+f.Name] = f.Data
			}
		}
	}
	return os.DirFS(y.WriteSolution(t))
}

// Overlay merges folders into a new file system. If several folders contain the same file, the last one wins.
func Overlay(t *testing.T, folders ...fs.FS) fstest.MapFS {
	t.Helper()
	out := fstest.MapFS{}
	for _, files := range folders {
		err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			data, err := fs.ReadFile(files, name)
			out[name] = &fstest.MapFile{Data: data, Mode: 0o444}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return out
}
