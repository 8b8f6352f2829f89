package corpus

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// labParts maps the name of each built-in lab to a function that returns the names of its parts. The function loads
// the lab on its first call.
var labParts = func() map[string]func() ([]string, error) {
	all := make(map[string]func() ([]string, error))
	for _, name := range labs.Names {
		all[name] = sync.OnceValues(func() (parts []string, err error) {
			files, _ := labs.Named(name)
			lab, err := script.Load(files, labs.Named)
			if err != nil {
				return nil, err
			}
			for _, p := range lab.Parts {
				parts = append(parts, p.Name)
			}
			return parts, nil
		})
	}
	return all
}()

// A Bug is a planted bug: one mistake, written as edits to a correct solution.
type Bug struct {
	Name   string // the file name without ".txtar"
	Title  string // a short description of the mistake
	Breaks string // the consequence of the mistake, in one sentence
	Lab    string // the built-in lab whose tests must find the bug
	Part   string // the first part of the lab whose tests should fail
	Area   string // "election", "replication", "commit", ...
	Source string // the number of a known kind of mistake in testdata/bug-kinds.md, or "own" if we invented the bug
	// Properties lists the properties that the bug can violate. The grader must report one of them.
	Properties []check.Property
	Edits      []Edit
}

// An Edit replaces whole lines of a file. Old must occur in the file exactly once after the earlier edits are applied.
type Edit struct {
	File string // slash-separated path in the student's folder
	Old  string
	New  string
}

// Solution merges several folders, such as a Raft and a service on top of it, into one solution.
func Solution(parts ...fs.FS) (fs.FS, error) {
	var a txtar.Archive
	for _, part := range parts {
		err := fs.WalkDir(part, ".", func(p string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() || e.Name() == ".DS_Store" { // Finder leaves one in each part
				return err
			}
			data, err := fs.ReadFile(part, p)
			a.Files = append(a.Files, txtar.File{Name: p, Data: data})
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return txtar.FS(&a)
}

// Load reads all bugs of a folder, in the order of their names.
func Load(dir fs.FS) ([]Bug, error) {
	files, err := fs.Glob(dir, "*.txtar")
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, errors.New("found no bugs: expected files named *.txtar")
	}

	var bugs []Bug
	for _, file := range files {
		data, err := fs.ReadFile(dir, file)
		if err != nil {
			return nil, err
		}
		b, err := Parse(strings.TrimSuffix(path.Base(file), ".txtar"), data)
		if err != nil {
			return nil, err
		}
		bugs = append(bugs, b)
	}
	return bugs, nil
}

// Parse parses a bug in txtar format, such as:
//
//	title: A vote is not saved
//	breaks: A voter that restarts within the term votes a second time.
//	part: persistence
//	area: persistence
//	source: 3
//	properties: Election Safety
//
//	-- 1/file --
//	raft/election.go
//	-- 1/old --
//	(the lines to replace)
//	-- 1/new --
//	(their replacement)
//
// All six keys are required, and commas separate several properties. The optional key "lab" defaults to "raft".
// Further edits use the sections "2/file", "2/old", "2/new" and so on.
func Parse(name string, data []byte) (Bug, error) {
	b := Bug{Name: name}
	fail := func(format string, args ...any) (Bug, error) {
		return Bug{}, fmt.Errorf("bug %s: %s", name, fmt.Sprintf(format, args...))
	}

	archive := txtar.Parse(data)
	fields := map[string]string{}
	for line := range strings.Lines(string(archive.Comment)) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		key, value, ok := strings.Cut(line, ": ")
		if _, twice := fields[key]; !ok || twice {
			return fail("expected each line before the edits to be a new key: value, found %q", line)
		}
		fields[key] = value
	}

	b.Lab = fields["lab"]
	if b.Lab == "" {
		b.Lab = "raft"
	}
	delete(fields, "lab")
	for key, to := range map[string]*string{
		"title": &b.Title, "breaks": &b.Breaks, "part": &b.Part, "area": &b.Area, "source": &b.Source,
	} {
		*to = fields[key]
		if *to == "" {
			return fail("expected a line %q", key+": ...")
		}
		delete(fields, key)
	}

	for p := range strings.SplitSeq(fields["properties"], ",") {
		p := check.Property(strings.TrimSpace(p))
		if !check.Known(p) {
			return fail("%q is not the name of a property", p)
		}
		b.Properties = append(b.Properties, p)
	}
	delete(fields, "properties")
	for key := range fields {
		return fail("there is no key %q", key)
	}

	if labParts[b.Lab] == nil {
		return fail("expected lab to be one of %s, found %q", strings.Join(labs.Names, ", "), b.Lab)
	}
	parts, err := labParts[b.Lab]()
	if err != nil {
		return fail("%v", err)
	}
	if !slices.Contains(parts, b.Part) {
		return fail("expected part to be one of %s, found %q", strings.Join(parts, ", "), b.Part)
	}

	sections := archive.Files
	if len(sections) == 0 || len(sections)%3 != 0 {
		return fail("expected sections N/file, N/old and N/new for each edit, found %d sections", len(sections))
	}
	for i := 0; i < len(sections); i += 3 {
		for k, kind := range []string{"file", "old", "new"} {
			if want := fmt.Sprintf("%d/%s", i/3+1, kind); sections[i+k].Name != want {
				return fail("expected section %s, found %s", want, sections[i+k].Name)
			}
		}
		b.Edits = append(b.Edits, Edit{
			File: strings.TrimSpace(string(sections[i].Data)),
			Old:  string(sections[i+1].Data),
			New:  string(sections[i+2].Data),
		})
	}
	return b, nil
}

// Apply returns the correct solution's files with the bug in them.
func (b Bug) Apply(correct fs.FS) (fs.FS, error) {
	var files txtar.Archive
	at := map[string]int{} // index in files.Files, by file name
	err := fs.WalkDir(correct, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(correct, name)
		at[name] = len(files.Files)
		files.Files = append(files.Files, txtar.File{Name: name, Data: data})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("bug %s: %w", b.Name, err)
	}

	for i, e := range b.Edits {
		k, ok := at[e.File]
		if !ok {
			return nil, fmt.Errorf("bug %s, edit %d: the correct solution has no file %s", b.Name, i+1, e.File)
		}
		data := files.Files[k].Data
		places := findAtLineStart(string(data), e.Old)
		if len(places) != 1 {
			return nil, fmt.Errorf("bug %s, edit %d: expected its old lines once in %s, found them %d times:\n%s",
				b.Name, i+1, e.File, len(places), e.Old)
		}
		files.Files[k].Data = slices.Concat(data[:places[0]], []byte(e.New), data[places[0]+len(e.Old):])
	}
	return txtar.FS(&files)
}

// findAtLineStart returns the byte offsets of all lines in `text` at which the string `old` begins.
func findAtLineStart(text, old string) []int {
	var places []int
	for at := 0; at < len(text) && old != ""; at++ {
		if strings.HasPrefix(text[at:], old) && (at == 0 || text[at-1] == '\n') {
			places = append(places, at)
		}
	}
	return places
}
