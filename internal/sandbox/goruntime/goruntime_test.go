package goruntime

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func read(t *testing.T, files fs.FS, name string) string {
	t.Helper()
	b, err := fs.ReadFile(files, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// The runtime of the installed Go version must contain every declaration in the map Symbols. All patches must apply to
// it too, including optional ones.
func TestReleaseFits(t *testing.T) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	std := os.DirFS(strings.TrimSpace(string(root)) + "/src")

	source := ""
	for _, file := range []string{"os_wasip1.go", "os_wasm.go", "proc.go", "runtime.go", "stack.go", "stubs.go"} {
		source += read(t, std, "runtime/"+file)
	}
	for name, declaration := range Symbols {
		if !strings.Contains(source, "\n"+declaration) {
			t.Errorf("%s is not declared as %q", name, declaration)
		}
	}

	for _, p := range Debug() {
		before := read(t, std, p.File)
		if after, _ := p.Apply(before); after == before {
			t.Errorf("%s does not contain this text exactly once:\n%s", p.File, p.old)
		}
	}
}

// This package must know about every use of the Go runtime's private symbols. So go:linkname may appear only in
// labs/kit/guest, and only for a symbol that is in Symbols or that a patch adds. Outside of this package, no string
// literal may name a private symbol of the runtime.
func TestNoOtherPrivateSymbolIsUsed(t *testing.T) {
	known := func(symbol string) bool {
		name, ok := strings.CutPrefix(symbol, "runtime.")
		return Symbols[symbol] != "" || (ok && slices.ContainsFunc(Debug(), func(p Patch) bool {
			return strings.Contains(p.new, "//go:linkname "+name+"\n")
		}))
	}
	private := regexp.MustCompile(`\bruntime\\*\.(\(|[a-z_])\w*|go:linkname \w+`)

	// These symbols are used through this package's constants, so the search for linkname directives won't find them.
	used := map[string]bool{Goexit: true, PollOneoff: true, Malg: true, Sigpanic: true, Morestack: true, GodebugDefault: true}
	repository := os.DirFS("../../..")
	err := fs.WalkDir(repository, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		skipped := []string{"bin", "goruntime", "node_modules", "testdata"}
		if e.IsDir() && (e.Name()[0] == '.' || slices.Contains(skipped, e.Name())) {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}

		source := []byte(read(t, repository, name))
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(name, -1, len(source)), source, nil, scanner.ScanComments)
		for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
			switch {
			case kind == token.STRING && private.MatchString(text):
				t.Errorf("%s: move %s to package goruntime", name, private.FindString(text))
			case kind == token.COMMENT && strings.HasPrefix(text, "//go:linkname"):
				words := strings.Fields(text)
				symbol := words[len(words)-1]
				used[symbol] = true
				if !known(symbol) || !strings.HasPrefix(name, "labs/kit/guest/") {
					t.Errorf("%s: %s must be in the kit, and name one of Symbols or a symbol that a patch adds", name, text)
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	for name := range Symbols {
		if !used[name] {
			t.Errorf("nothing uses %s. Remove it from Symbols", name)
		}
	}
}

func TestPatchFormat(t *testing.T) {
	for archive, want := range map[string]string{
		"-- append f --\nd\n":                        "a b\na c\nd\n",
		"-- find f --\r\nb\r\n-- insert --\r\nd\r\n": "a b\nd\na c\n",
		"-- find f --\nb\n-- replace --\nd\n":        "a d\na c\n",
		"-- try f --\nx\n-- replace --\nd\n":         "a b\na c\n",
		"-- find f --\nx\n-- replace --\nd\n":        "does not fit",
		"-- find f --\na\n-- replace --\nd\n":        "does not fit",
		"-- find f --\nb\n":                          "malformed",
		"-- find f --\nb\n-- append f --\n":          "malformed",
	} {
		got, fits := "malformed", true
		if patches, err := parse([]byte(archive)); err == nil {
			got, fits = patches[0].Apply("a b\na c\n")
		}
		if !fits {
			got = "does not fit"
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", archive, got, want)
		}
	}
}
