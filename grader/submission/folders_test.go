package submission_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

var update = flag.Bool("update", false, "rewrite the expected output in testdata")

// TestFolders runs Prepare on the student folders in testdata/*.txtar, and compares each result with the archive's
// file "want". The text before an archive's first file describes the case. Lines in it that begin with a dot are
// setup instructions:
//
//	.with NAME           extract the files of testdata/NAME.txt first
//	.dir PATH            pass this folder to Prepare instead of the archive's root
//	.rm PATH             remove a file or folder that .with added
//	.link PATH TARGET    create a symbolic link
//	.crlf PATH           convert the file's line endings to CR LF
//	.bom PATH            prepend a byte order mark to the file
//	.many PATTERN N      create N files, replacing %d in PATTERN with a counter
//	.grow PATH N         append a comment of N bytes to the file
//	.linux               skip the case on systems other than Linux
//	.fs                  also pass the folder as an fs.FS, and expect the same result
//	.env NAME=VALUE      set an environment variable
//	.build               also compile the module
//	.go VERSION          set Source.GoVersion
//	.profile NAME        set Source.Edition, the course year
//	.lab NAME            use this lab instead of the Raft lab
//	.core                set Source.OnReference
func TestFolders(t *testing.T) {
	archives, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(archives) == 0 {
		t.Fatal("no testdata", err)
	}

	for _, archivePath := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(archivePath), ".txtar"), func(t *testing.T) {
			archive, err := txtar.ParseFile(archivePath)
			if err != nil {
				t.Fatal(err)
			}

			// A test that calls t.Setenv can't run in parallel.
			if !bytes.Contains(archive.Comment, []byte(".env ")) {
				t.Parallel()
			}

			got := runCase(t, archive)
			if *update {
				archive.Files = slices.DeleteFunc(archive.Files, func(f txtar.File) bool { return f.Name == "want" })
				archive.Files = append(archive.Files, txtar.File{Name: "want", Data: []byte(got)})
				if err := os.WriteFile(archivePath, txtar.Format(archive), 0o666); err != nil {
					t.Fatal(err)
				}
				return
			}

			for _, f := range archive.Files {
				if f.Name == "want" && string(f.Data) != got {
					t.Errorf("expected:\n%s\nfound:\n%s\n(go test -update rewrites it)", f.Data, got)
				}
			}
		})
	}
}

// labNamed returns the built-in lab with the given name. "" selects the Raft lab.
func labNamed(t testing.TB, name string) submission.Lab {
	t.Helper()
	files, ok := labs.Named(name)
	if !ok {
		t.Fatalf("no lab is named %q", name)
	}
	lab, err := script.Load(files, labs.Named)
	if err != nil {
		t.Fatal(err)
	}
	return submission.Lab{Packages: lab.Packages, Files: lab.Adapters}
}

// moduleCacheDir returns the folder in which the grade command caches compiled WebAssembly modules. It marks t as a
// long test.
func moduleCacheDir(t *testing.T) string {
	t.Helper()
	tier.Long(t)
	return testkit.ModuleCache(t)
}

// runCase extracts the archive to a temporary folder, and follows the archive's setup instructions. It then prepares
// or builds that folder, and returns the outcome as text.
func runCase(t *testing.T, archive *txtar.Archive) string {
	root := t.TempDir()
	for line := range strings.Lines(string(archive.Comment)) {
		if name, ok := strings.CutPrefix(line, ".with "); ok {
			base, err := txtar.ParseFile("testdata/" + strings.TrimSpace(name) + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			extract(t, root, base)
		}
	}
	extract(t, root, archive)

	src := submission.Source{GoVersion: "go1.26.1", Lab: labNamed(t, "")}
	dir, asFS := ".", false
	var compile *build.Options
	for line := range strings.Lines(string(archive.Comment)) {
		if line[0] != '.' {
			continue
		}
		word := strings.Fields(line)
		file := ""
		if len(word) > 1 {
			file = filepath.Join(root, filepath.FromSlash(word[1]))
		}

		switch word[0] {
		case ".with":
		case ".dir":
			dir = word[1]
		case ".link":
			if err := os.Symlink(word[2], file); err != nil {
				t.Skip("no symbolic links here:", err)
			}
		case ".crlf":
			editFile(t, file, func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) })
		case ".bom":
			editFile(t, file, func(b []byte) []byte { return append([]byte("\ufeff"), b...) })
		case ".grow":
			editFile(t, file, func(b []byte) []byte {
				n := 0
				fmt.Sscan(word[2], &n)
				return append(b, "// "+strings.Repeat("x", n)+"\n"...)
			})
		case ".many":
			n := 0
			fmt.Sscan(word[2], &n)
			for i := range n {
				write(t, fmt.Sprintf(file, i), []byte("package raft\n"))
			}
		case ".rm":
			if err := os.RemoveAll(file); err != nil {
				t.Fatal(err)
			}
		case ".linux":
			if runtime.GOOS != "linux" {
				t.Skip("for file systems like those of Linux")
			}
		case ".fs":
			asFS = true
		case ".env":
			name, value, _ := strings.Cut(strings.TrimSpace(line[len(".env "):]), "=")
			t.Setenv(name, strings.ReplaceAll(value, "$ROOT", root))
		case ".build":
			compile = &build.Options{ModuleDir: moduleCacheDir(t)}
		case ".go":
			src.GoVersion = word[1]
		case ".profile":
			src.Edition = word[1]
		case ".lab":
			src.Lab = labNamed(t, word[1])
		case ".core":
			src.OnReference = true
		default:
			t.Fatalf("unknown instruction %s", line)
		}
	}

	before := listFiles(t, root)
	src.Dir = filepath.Join(root, filepath.FromSlash(dir))
	got := strings.ReplaceAll(describeOutcome(src, compile), root, "ROOT")
	if after := listFiles(t, root); after != before {
		t.Errorf("the student's folder was changed: before\n%s\nafter\n%s", before, after)
	}
	if strings.Contains(got, filepath.Join(os.TempDir(), "raftlab-")) {
		t.Errorf("a path of this machine shows in:\n%s", got)
	}

	if asFS {
		src.Files = os.DirFS(root)
		src.Dir = path.Clean(dir)
		if other := describeOutcome(src, nil); other != got {
			t.Errorf("as an fs.FS, expected:\n%s\nfound:\n%s", got, other)
		}
	}
	return got
}

// describeOutcome prepares a submission, and also builds it if `compile` is not nil. It returns the error as text, or
// else the detected course year and the lists of included and skipped files.
func describeOutcome(src submission.Source, compile *build.Options) string {
	var b strings.Builder
	tree, err := submission.Prepare(src)
	if err == nil && compile != nil {
		_, err = build.Build(context.Background(), src, *compile)
	}

	var e *submission.Error
	switch {
	case errors.As(err, &e):
		fmt.Fprintf(&b, "%s\n%v\n", e.Kind, e)
	case err != nil:
		fmt.Fprintf(&b, "not an *Error: %v\n", err)
	default:
		fmt.Fprintf(&b, "%v\ngo %s\n", &tree.Edition, tree.GoLine)
		for _, s := range tree.Sources {
			fmt.Fprintf(&b, "%s is %s\n", s.Path, s.Module)
		}
		for _, s := range tree.Skipped {
			fmt.Fprintf(&b, "%s left out: %s\n", s.Path, s.Why)
		}
	}
	return b.String()
}

func extract(t *testing.T, root string, archive *txtar.Archive) {
	t.Helper()
	for _, f := range archive.Files {
		if f.Name != "want" {
			write(t, filepath.Join(root, filepath.FromSlash(f.Name)), f.Data)
		}
	}
}

func write(t *testing.T, name string, data []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, data, 0o666); err != nil {
		t.Fatal(err)
	}
}

func editFile(t *testing.T, name string, change func([]byte) []byte) {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	write(t, name, change(b))
}

// listFiles returns one line for each file below root, with its size, mode and modification time.
func listFiles(t *testing.T, root string) string {
	var b strings.Builder
	err := filepath.Walk(root, func(p string, fi os.FileInfo, err error) error {
		if err == nil {
			fmt.Fprintln(&b, p, fi.Size(), fi.Mode(), fi.ModTime().UnixNano())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}
