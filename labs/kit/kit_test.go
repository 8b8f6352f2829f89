package kit

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

func TestFSHasExactlyTheSources(t *testing.T) {
	var want, got []string
	for _, pkg := range slices.Sorted(slices.Values(append(Framework(), Runtime()...))) {
		files, _ := fs.Glob(os.DirFS("."), pkg+"/*.go") // the pattern is well-formed
		want = append(want, slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") })...)
	}

	err := fs.WalkDir(FS, ".", func(p string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			got = append(got, p)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("correct the go:embed lines of FS (-sources +embedded):\n%s", diff)
	}
}

// The kit is compiled as part of the student's Go module, so it must work with the language version in the student's
// go.mod.
func TestKitCompilesWithOldVersionsOfTheLanguage(t *testing.T) {
	tier.Long(t)
	for _, line := range []string{"1.13", "1.15", "1.20", "1.22"} {
		t.Run("go "+line, func(t *testing.T) {
			dir := t.TempDir()
			write := func(name, text string) {
				name = filepath.Join(dir, filepath.FromSlash(name))
				if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
					t.Fatal(err)
				}
			}

			// Copy the kit into a module that is named like MIT's, and rewrite its imports.
			err := fs.WalkDir(FS, ".", func(p string, e fs.DirEntry, err error) error {
				if err != nil || e.IsDir() {
					return err
				}
				b, err := fs.ReadFile(FS, p)
				write("raftlabkit/"+p, strings.ReplaceAll(string(b), `"`+Import+`/`, `"6.5840/raftlabkit/`))
				return err
			})
			if err != nil {
				t.Fatal(err)
			}

			write("go.mod", "module 6.5840\n\ngo "+line+"\n")
			write("main.go", `package main

import (
	"6.5840/raftlabkit/guest"
	"6.5840/raftlabkit/raftapi"
)

func init() {
	guest.Main(guest.Program{Server: func(e *guest.Env) *guest.Node {
		applyCh := make(chan raftapi.ApplyMsg)
		e.Apply(applyCh)
		_ = e.Persister()
		return guest.RaftNode()
	}})
}

func main() {}
`)

			for _, args := range [][]string{
				{"build", "-buildmode=c-shared", "-ldflags=-checklinkname=0", "-o", os.DevNull, "."},
				{"build", "./raftlabkit/..."},
			} {
				c := exec.Command("go", args...)
				c.Dir = dir
				c.Env = append(os.Environ(),
					"GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=-trimpath", "GOWORK=off", "GOTOOLCHAIN=local")
				if out, err := c.CombinedOutput(); err != nil {
					t.Errorf("go %s: %v\n%s", strings.Join(args, " "), err, out)
				}
			}
		})
	}
}

func TestAllPackagesAreListed(t *testing.T) {
	want := map[string]bool{}
	for _, p := range append(Framework(), Runtime()...) {
		want[p] = true
	}

	dirs, err := fs.ReadDir(FS, ".")
	if err != nil {
		t.Fatal(err)
	}

	for _, d := range dirs {
		if !want[d.Name()] {
			t.Errorf("%s is embedded but not listed", d.Name())
		}
		delete(want, d.Name())
	}
	if len(want) > 0 {
		t.Errorf("listed but not embedded: %v", want)
	}
}
