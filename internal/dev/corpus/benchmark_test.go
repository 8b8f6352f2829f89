package corpus_test

// This file checks the benchmark set in testdata/ruler: 40 planted mistakes that measure how many bugs the grader
// finds. The set has two halves. The folder "a" is used to improve the grader, and the folder "b" only to evaluate it.
// Each mistake comes with a "proof", an ordinary Go test that exposes the mistake without the grader.

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

const benchmarkDir = "../../../grader/testdata/ruler/"

// Each planted mistake must fail the Go test that was written to expose it (its "proof"), and the correct server must
// pass all of these tests. This shows that every mistake is a real bug.
func TestBenchmarkSetHasOnlyRealBugs(t *testing.T) {
	tier.Long(t)
	halves := loadBenchmark(t)
	server := os.DirFS(benchmarkDir + "server")

	var proofs []string
	for half, mistakes := range halves {
		for _, m := range tier.Cases(1, mistakes) {
			proof := filepath.Join(benchmarkDir, half, m.Name+"_test.go")
			proofs = append(proofs, proof)
			t.Run(m.Name, func(t *testing.T) {
				t.Parallel()
				files, err := m.Apply(server)
				if err != nil {
					t.Fatal(err)
				}
				if out, err := runProofs(t, files, proof); err == nil {
					t.Errorf("%s (%s) passes its proof:\n%s", m.Name, m.Title, out)
				}
			})
		}
	}

	t.Run("correct", func(t *testing.T) {
		t.Parallel()
		if out, err := runProofs(t, server, append(proofs, benchmarkDir+"proof/server_test.go")...); err != nil {
			t.Errorf("the correct server fails: %v\n%s", err, out)
		}
	})
}

// The benchmark set must be split into its two halves by the hashes of the mistakes' names. The 20 mistakes with the
// lowest hashes belong in the folder "a".
func TestBenchmarkSetIsSplitByHash(t *testing.T) {
	hash := func(m corpus.Bug) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(m.Name))) }
	halves := loadBenchmark(t)
	a, b := halves["a"], halves["b"]
	if len(a) != 20 || len(b) != 20 {
		t.Errorf("the halves have %d and %d mistakes, want 20 and 20", len(a), len(b))
	}

	byHash := func(x, y corpus.Bug) int { return strings.Compare(hash(x), hash(y)) }
	if last, first := slices.MaxFunc(a, byHash), slices.MinFunc(b, byHash); hash(last) > hash(first) {
		t.Errorf("%s must be in half b, or %s in half a", last.Name, first.Name)
	}
}

func loadBenchmark(t *testing.T) map[string][]corpus.Bug {
	t.Helper()
	halves := map[string][]corpus.Bug{}
	for _, half := range []string{"a", "b"} {
		mistakes, err := corpus.Load(os.DirFS(benchmarkDir + half))
		if err != nil {
			t.Fatal(err)
		}
		halves[half] = mistakes
	}
	return halves
}

// runProofs compiles the given Go test files together with a server, and runs the tests. It returns their output, and
// an error if a test fails. A compile error is fatal, because it means that the benchmark set itself is broken.
func runProofs(t *testing.T, server fs.FS, proofs ...string) (string, error) {
	t.Helper()
	dir := t.TempDir()
	for _, files := range []fs.FS{server, os.DirFS(benchmarkDir + "framework")} {
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
	}

	// testing/synctest needs a newer Go version than the go.mod of MIT's 2025 course declares.
	if err := os.WriteFile(filepath.Join(dir, "src", "go.mod"), []byte("module 6.5840\n\ngo 1.25\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	raft := filepath.Join(dir, "src", "raft1")
	useLocks(t, raft)

	for _, from := range append(proofs, benchmarkDir+"proof/cluster_test.go") {
		data, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(raft, filepath.Base(from)), data, 0o666); err != nil {
			t.Fatal(err)
		}
	}

	compile := exec.Command("go", "test", "-c", "-trimpath", "-vet=off", "-o", "proof.test", ".")
	compile.Dir = raft
	compile.Env = append(os.Environ(), "GOWORK=off", "GOFLAGS=")
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	run := exec.Command(filepath.Join(raft, "proof.test"), "-test.timeout=5m")
	out, err := run.CombinedOutput()
	if failed := new(exec.ExitError); err != nil && !errors.As(err, &failed) {
		t.Fatal(err)
	}
	return string(out), err
}

// useLocks makes the Go files in dir import "6.5840/locks" instead of "sync". Unlike sync.Mutex, the replacement lets
// the virtual time of testing/synctest advance while a goroutine waits for a lock.
func useLocks(t *testing.T, dir string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range files {
		code, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		code = bytes.Replace(code, []byte("\t\"sync\"\n"), []byte("\tsync \"6.5840/locks\"\n"), 1)
		if err := os.WriteFile(file, code, 0o666); err != nil {
			t.Fatal(err)
		}
	}
}
