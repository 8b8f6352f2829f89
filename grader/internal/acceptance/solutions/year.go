package solutions

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// A Year describes a checkout, that is, a student's copy of MIT's repository for one course year. It is read from an
// archive in testdata/years, whose README explains the format.
type Year struct {
	Profile   string            // the course year that the grader must detect, such as "6.5840-2025"
	RaftDir   string            // the folder of package raft
	GradedDir string            // the folder to pass to the grader
	Replace   []string          // pairs of old and new text, for all files of the correct Raft
	Edits     []corpus.Edit     // applied to the correct Raft before the replacements
	Files     map[string][]byte // the files of the checkout, by path
}

// ReadYear parses testdata/years/NAME.txtar.
func ReadYear(t *testing.T, name string) *Year {
	t.Helper()
	archive, err := txtar.ParseFile(testdata(t, "years/"+name+".txtar"))
	if err != nil {
		t.Fatal(err)
	}

	y := &Year{Files: map[string][]byte{}}
	for line := range strings.Lines(string(archive.Comment)) {
		word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch word {
		case "base":
			y = ReadYear(t, rest)
		case "profile":
			y.Profile = rest
		case "raft":
			y.RaftDir = rest
		case "grade":
			y.GradedDir = rest
		case "replace":
			for s := range strings.SplitSeq(rest, " => ") {
				u, err := strconv.Unquote(s)
				if err != nil {
					t.Fatalf("%s: %s: %v", name, line, err)
				}
				y.Replace = append(y.Replace, u)
			}
		}
	}

	for _, f := range archive.Files {
		n := len(y.Edits) - 1
		switch _, what, _ := strings.Cut(f.Name, "/"); what {
		case "file":
			y.Edits = append(y.Edits, corpus.Edit{File: strings.TrimSpace(string(f.Data))})
		case "old":
			y.Edits[n].Old = string(f.Data)
		case "new":
			y.Edits[n].New = string(f.Data)
		default:
			y.Files[f.Name] = f.Data
		}
	}
	return y
}

// WriteSolution adds the correct Raft to y.Files, writes all files into a temporary folder, and returns the folder to
// grade.
func (y *Year) WriteSolution(t *testing.T) string {
	t.Helper()
	solution, err := corpus.Bug{Name: "year", Edits: y.Edits}.Apply(Raft(t))
	if err != nil {
		t.Fatal(err)
	}
	names, err := fs.Glob(solution, "raft/*.go")
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}

	// In the files that don't come from the correct Raft, replace only import paths. Those are the replacements whose
	// old text starts with a quotation mark.
	for name, data := range y.Files {
		text := string(data)
		for i := 0; i < len(y.Replace); i += 2 {
			if strings.HasPrefix(y.Replace[i], `"`) {
				text = strings.ReplaceAll(text, y.Replace[i], y.Replace[i+1])
			}
		}
		y.Files[name] = []byte(text)
	}

	used := make([]bool, len(y.Replace))
	for _, name := range names {
		data, err := fs.ReadFile(solution, name)
		if err != nil {
			t.Fatal(err)
		}
		text := string(data)
		for i := 0; i < len(y.Replace); i += 2 {
			used[i] = used[i] || strings.Contains(text, y.Replace[i])
			text = strings.ReplaceAll(text, y.Replace[i], y.Replace[i+1])
		}
		y.Files[path.Join(y.RaftDir, path.Base(name))] = []byte(text)
	}

	for i := 0; i < len(used); i += 2 {
		if !used[i] {
			t.Errorf("nothing to replace: %q", y.Replace[i])
		}
	}
	return y.WriteFiles(t)
}

// WriteFiles writes y.Files into a temporary folder, and returns the folder to grade.
func (y *Year) WriteFiles(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, data := range y.Files {
		if len(data) == 0 {
			continue // an empty file in the archive means "delete the file inherited from the base year"
		}
		to := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(to, data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, filepath.FromSlash(y.GradedDir))
}

// Edit replaces text in y.Files. Each edit is three strings: a file name, an old text and a new text. The old text
// must occur exactly once in the file.
func (y *Year) Edit(t *testing.T, edits []string) {
	t.Helper()
	for i := 0; i < len(edits); i += 3 {
		text := string(y.Files[edits[i]])
		if n := strings.Count(text, edits[i+1]); n != 1 {
			t.Fatalf("%s: expected once, found %d times: %s", edits[i], n, edits[i+1])
		}
		y.Files[edits[i]] = []byte(strings.Replace(text, edits[i+1], edits[i+2], 1))
	}
}
