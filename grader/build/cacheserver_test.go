package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/submission"
)

// cacheServerOptions returns options for a build with the read-only cache. The test binary is the cache helper.
func cacheServerOptions(t *testing.T) Options {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return Options{CacheServer: []string{self}}
}

// A build with a cache server writes none of the student's code to the shared cache. It produces the same module as a
// build without a cache server.
func TestBuildWritesIntoNoCache(t *testing.T) {
	const word = "a sentence of this student alone"
	o := cacheServerOptions(t)
	src := submission.Source{Lab: selfTestLab(), Files: labFiles(t, map[string]string{"raft/words.go": "package raft\n\nvar Words = \"" + word + "\"\n\nfunc init() { println(Words) }\n"})}
	if err := Warm(t.Context(), o); err != nil {
		t.Fatal(err)
	}

	apart, err := Build(t.Context(), src, o)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(apart.Wasm, []byte(word)) {
		t.Fatal("the module lacks the sentence, so this test could find nothing")
	}

	// No file in the cache may contain the string from the student's code.
	tc, err := findGo(t.Context(), &o)
	if err != nil {
		t.Fatal(err)
	}
	files := 0
	err = filepath.WalkDir(tc.cache, func(p string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		files++
		b, err := os.ReadFile(p)
		if bytes.Contains(b, []byte(word)) {
			t.Errorf("%s holds what the student wrote", p)
		}
		return err
	})
	if err != nil || files < 100 {
		t.Errorf("%d files in the cache, %v", files, err)
	}

	// Build again with Go's ordinary cache, and compare the modules.
	o.CacheServer = nil
	if err := Warm(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	shared, err := Build(t.Context(), src, o)
	if err != nil || shared.Hash != apart.Hash {
		t.Errorf("another module with the shared cache: %v", err)
	}
}

// ServeCache returns existing entries, reports a miss for unknown action IDs, and refuses to store entries.
func TestServeCache(t *testing.T) {
	dir := t.TempDir()
	t.Setenv(cacheVariable, dir)

	// Create one entry in the format of Go's build cache: an index file that points to a file with 5 bytes of data.
	action := strings.Repeat("ab", 32)
	output := strings.Repeat("cd", 32)
	write(t, filepath.Join(dir, "ab", action+"-a"), []byte("v1 "+action+" "+output+"                    5  1700000000000000000\n"))
	write(t, filepath.Join(dir, "cd", output+"-d"), []byte("hello"))

	// JSON encodes action IDs in base64. The first constant is the ID of the entry above, and the second is all zeros.
	// The ID in request 3 is malformed: it decodes to "../".
	const there, other = "q6urq6urq6urq6urq6urq6urq6urq6urq6urq6urq6s=", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
	ask := `{"ID":1,"Command":"get","ActionID":"` + there + `"}
{"ID":2,"Command":"get","ActionID":"` + other + `"}
{"ID":3,"Command":"get","ActionID":"Li4v"}
{"ID":4,"Command":"put","ActionID":"` + other + `","OutputID":"` + other + `"}
{"ID":5,"Command":"close"}
`

	var out bytes.Buffer
	if err := ServeCache(strings.NewReader(ask), &out); err != nil {
		t.Fatal(err)
	}

	type answer struct {
		ID            int
		Err, DiskPath string
		Miss          bool
		Size          int
		KnownCommands []string
	}
	var got []answer
	for d := json.NewDecoder(&out); d.More(); {
		var a answer
		if err := d.Decode(&a); err != nil {
			t.Fatal(err)
		}
		got = append(got, a)
	}

	// got[0] is the server's greeting, and got[i] answers request i.
	if len(got) != 6 || strings.Join(got[0].KnownCommands, " ") != "get close" {
		t.Fatalf("%+v", got)
	}
	a := got[1]
	hit := answer{Miss: false, Size: 5, DiskPath: filepath.Join(dir, "cd", output+"-d")}
	if d := cmp.Diff(hit, answer{Miss: a.Miss, Size: a.Size, DiskPath: a.DiskPath}); d != "" {
		t.Errorf("the answer for a stored entry (-want +got):\n%s", d)
	}
	for _, i := range []int{2, 3} {
		if !got[i].Miss {
			t.Errorf("answer %d is %+v, want Miss = true", i, got[i])
		}
	}
	if got[4].Err == "" {
		t.Errorf("the answer to put is %+v, want an Err", got[4])
	}
	if got[5].ID != 5 {
		t.Errorf("the answer to close has ID = %d, want 5", got[5].ID)
	}

	// A truncated file counts as a miss.
	write(t, filepath.Join(dir, "cd", output+"-d"), []byte("hel"))
	if _, ok := lookUpEntry(dir, bytes.Repeat([]byte{0xab}, 32)); ok {
		t.Error("half a file was served")
	}

	if err := ServeCache(strings.NewReader("nonsense"), &out); err == nil {
		t.Error("nonsense was taken")
	}
}

// A build that exceeds the limit on processor time or on disk usage fails with a message that names the limit.
func TestLimitsOfCompiling(t *testing.T) {
	slow := make([]string, 0, 4000)
	for range cap(slow) {
		slow = append(slow, "x = x*x + 1/(x|1) ^ x>>3")
	}

	for _, c := range []struct {
		name, code string
		lim        Limits
		kind       submission.Kind
		says       string
	}{
		{"processor time", "func f(x uint64) uint64 {\n" + strings.Repeat(strings.Join(slow, "\n")+"\n", 20) + "return x\n}\n\nvar X = f(1)\n", Limits{CPU: time.Second}, submission.TooSlow, "compiling took longer than 1s"},
		{"disk", "var X = [48 << 20]byte{48<<20 - 1: 1}\n\nfunc init() { println(X[len(X)-1]) }\n", Limits{Disk: 16 << 20}, submission.Compile, "the compiler wrote more than 16 MiB"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := cacheServerOptions(t)
			o.Limits = c.lim
			src := submission.Source{
				Lab:    selfTestLab(),
				Files:  labFiles(t, map[string]string{"raft/more.go": "package raft\n\n" + c.code}),
				Limits: submission.Limits{SourceSize: 64 << 20, FileSize: 64 << 20},
			}

			_, err := Build(t.Context(), src, o)
			if kind, text := kindOf(t, err); kind != c.kind || !strings.Contains(text, c.says) {
				t.Errorf("%s: %s", kind, text)
			}
		})
	}
}

// withDiskLimit cancels the context when the folder grows by more than the allowed 50 bytes. Existing files don't
// count.
func TestBounded(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "before"), make([]byte, 100))
	ctx, stop := withDiskLimit(t.Context(), dir, 50)
	defer stop()

	write(t, filepath.Join(dir, "sub", "more"), make([]byte, 51))
	<-ctx.Done()
	if !errors.Is(context.Cause(ctx), errDisk) {
		t.Error(context.Cause(ctx))
	}
}
