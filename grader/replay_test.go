package grader

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io/fs"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

const exampleScenario = "def run(c):\n    c.crash(0)\n\nscenario(run, seed = 7, breaks = \"Election Safety\")\n"

// exampleReproducer returns a saved failure of a test in the built-in Raft lab.
func exampleReproducer(t testing.TB) *Reproducer {
	t.Helper()
	wasm := []byte("\x00asm\x01\x00\x00\x00")
	sum := sha256.Sum256(wasm)
	d := &Reproducer{
		Format: reproducerFormat, Grader: "v1", Kind: "module", LabName: "raft", Test: "election/initial", Seed: 3, Property: "Election Safety", Hash: "00",
		Module: hex.EncodeToString(sum[:]), Go: "go1.25", Sources: map[string]string{"m/raft.go": "raft/raft.go"},
		wasm: wasm, code: []submission.SourceFile{{Path: "raft/raft.go", Data: []byte("package raft\n")}}, files: map[string][]byte{},
	}

	err := fs.WalkDir(labs.Raft(), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(name, ".star") {
			d.files["lab/"+name], err = fs.ReadFile(labs.Raft(), name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func encodeReproducer(t testing.TB, d *Reproducer) []byte {
	t.Helper()
	var b bytes.Buffer
	if _, err := d.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// zipFiles returns a zip archive. The arguments alternate between a file's name and its content.
func zipFiles(t testing.TB, files ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		f, err := z.Create(files[i])
		if err == nil {
			_, err = f.Write([]byte(files[i+1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// checkRoundTrip checks that writing d, reading it back and writing it again gives the same bytes. It also checks that
// Code and Lab return consistent results.
func checkRoundTrip(t *testing.T, d *Reproducer) {
	t.Helper()
	once := encodeReproducer(t, d)
	again, err := ReadReproducer(once)
	if err != nil {
		t.Fatalf("what was read cannot be read again: %v", err)
	}
	if !bytes.Equal(encodeReproducer(t, again), once) {
		t.Error("what was read is written otherwise the second time")
	}

	if _, err := d.Code(); err != nil && d.code == nil {
		t.Errorf("no code, but %v", err)
	}
	lab, err := d.Lab()
	if (err == nil) != (lab != nil) {
		t.Errorf("got lab %v and error %v", lab, err)
	}
}

func TestReproducerSurvivesItsFile(t *testing.T) {
	d, err := ReadReproducer(encodeReproducer(t, exampleReproducer(t)))
	if err != nil {
		t.Fatal(err)
	}
	checkRoundTrip(t, d)

	lab, err := d.Lab()
	if err != nil || lab.Name != "raft" {
		t.Errorf("the lab is %v, %v", lab, err)
	}

	code, err := d.Code()
	if err != nil {
		t.Fatal(err)
	}
	if b, err := fs.ReadFile(code, "raft/raft.go"); err != nil || string(b) != "package raft\n" {
		t.Errorf("the code is %q, %v", b, err)
	}
}

func TestMalformedReproducerIsRejected(t *testing.T) {
	// head applies `change` to exampleReproducer, and returns the result as the text of failure.json.
	head := func(change func(*Reproducer)) string {
		d := exampleReproducer(t)
		change(d)
		b, err := json.Marshal(d)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	// core changes a saved failure so that it runs a scenario file on the reference Raft. Such an archive needs
	// neither server.wasm nor a lab.
	core := func(d *Reproducer) { d.Kind, d.Test = "core", "" }
	wasm := string(exampleReproducer(t).wasm)

	for _, c := range []struct {
		name string
		b    []byte
		want string
	}{
		{"no zip", []byte("hello"), "expected a saved failure (a zip file that grade --save wrote)"},
		{"no failure.json", zipFiles(t, "scenario.star", exampleScenario), "expected a failure.json"},
		{"no JSON", zipFiles(t, "failure.json", "{", "scenario.star", exampleScenario), "failure.json: unexpected end"},
		{"another format", zipFiles(t, "failure.json", head(func(d *Reproducer) { core(d); d.Format = 9 }), "scenario.star", exampleScenario), "expected format 2, found 9: it was saved by another version of grade (v1)"},
		{"another subject", zipFiles(t, "failure.json", head(func(d *Reproducer) { d.Kind = "rock" }), "scenario.star", exampleScenario), `expected program "module" or "core", found "rock"`},
		{"no module", zipFiles(t, "failure.json", head(func(d *Reproducer) {}), "scenario.star", exampleScenario), "expected a server.wasm"},
		{"another module", zipFiles(t, "failure.json", head(func(d *Reproducer) { d.Module = "00" }), "server.wasm", wasm), "server.wasm is not the module that failure.json names"},
		{"no world", zipFiles(t, "failure.json", head(core)), "names no test, and there is no scenario.star"},
		{"no lab", zipFiles(t, "failure.json", head(func(d *Reproducer) {}), "server.wasm", wasm), "names the test election/initial, but there is no lab/lab.star"},
		{"a stranger", zipFiles(t, "failure.json", head(core), "scenario.star", exampleScenario, "run.sh", "x"), "run.sh does not belong in a saved failure"},
		{"a path outside", zipFiles(t, "failure.json", head(core), "scenario.star", exampleScenario, "src/../../x.go", "x"), "src/../../x.go does not belong"},
		{"a file twice", zipFiles(t, "failure.json", head(core), "scenario.star", exampleScenario, "scenario.star", exampleScenario), "expected scenario.star once in a saved failure, found it twice"},
		{"a large file", zipFiles(t, "failure.json", head(core), "scenario.star", strings.Repeat("#", maxReproducerFile+1)), "scenario.star: expected at most 4 MiB, found more"},
		{"many files", zipFiles(t, append([]string{"failure.json", head(core)}, manyFiles(maxReproducerFiles, "x")...)...), "expected at most 1000 files in a saved failure, found 1001"},
		{"much in all", zipFiles(t, append([]string{"failure.json", head(core)}, manyFiles(maxReproducerTotal/maxReproducerFile+1, strings.Repeat("#", maxReproducerFile))...)...), "expected files of at most 192 MiB together"},
	} {
		d, err := ReadReproducer(c.b)
		if err == nil || d != nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, expected an error with %q", c.name, err, c.want)
		}
	}
}

// manyFiles returns arguments for zipFiles: n source files with distinct names and the same text.
func manyFiles(n int, text string) []string {
	var files []string
	for i := range n {
		files = append(files, "src/"+strings.Repeat("d/", i%7)+string(rune('a'+i%26))+hex.EncodeToString([]byte{byte(i >> 8), byte(i)})+".go", text)
	}
	return files
}

func FuzzReadReproducer(f *testing.F) {
	f.Add(encodeReproducer(f, exampleReproducer(f)))
	f.Add(zipFiles(f, "failure.json", `{"format":1,"subject":"core"}`, "scenario.star", exampleScenario))
	f.Add([]byte("PK"))
	f.Fuzz(func(t *testing.T, b []byte) {
		d, err := ReadReproducer(b)
		if (err == nil) != (d != nil) {
			t.Fatalf("got %v and %v", d, err)
		}
		if err == nil {
			checkRoundTrip(t, d)
		}
	})
}

// FuzzReproducerFiles fuzzes the files inside a valid zip archive. Mutating the archive's bytes rarely gets past the
// zip reader.
func FuzzReproducerFiles(f *testing.F) {
	f.Add(`{"format":1,"subject":"core"}`, "scenario.star", exampleScenario)
	f.Add(`{"format":1,"subject":"core","test":"a/b"}`, "lab/lab.star", `lab(name = "x", parts = ["p.star"])`)
	f.Add(`{"format":1,"subject":"core","seed":18446744073709551615,"sources":{"":""}}`, "src/a.go", "package a")
	f.Add(`{"format":1,"subject":"module","module":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"}`, "server.wasm", "")
	f.Fuzz(func(t *testing.T, head, name, text string) {
		// A name that ends in "/" is a folder, which can't have content.
		if len(text) > 1<<12 || mayExhaustMemory(text) || strings.HasSuffix(name, "/") {
			return
		}
		d, err := ReadReproducer(zipFiles(t, "failure.json", head, name, text))
		if (err == nil) != (d != nil) {
			t.Fatalf("got %v and %v", d, err)
		}
		if err == nil {
			checkRoundTrip(t, d)
		}
	})
}

// mayExhaustMemory reports whether a Starlark script might allocate more memory than a fuzz worker has. A script's
// execution steps are limited, but the memory for an expression such as "x" * 1000000000 is not.
func mayExhaustMemory(script string) bool {
	return strings.Contains(script, "*") || strings.Contains(script, "<<")
}
