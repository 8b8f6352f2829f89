package batch

// This file helps Store.Erase to remove a student's names from the paths in the ledger, the results folder's log of
// inputs. For example, "mail/bob.zip" becomes "mail/(erased).zip".

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// erasedMarker replaces an erased name or path.
const erasedMarker = "(erased)"

// A redactor finds the names of one student in free text, and removes them from paths.
type redactor struct {
	*regexp.Regexp        // matches any of the names; groups 1 and 2 capture the adjacent characters
	resultsDir     string // the absolute path of the results folder
}

func newRedactor(id string, persons []ledger.Person, results string) *redactor {
	var names []string
	for _, p := range persons {
		names = slices.Concat(names, p.Cells(), p.Names)
		if p.Number != "" { // Canvas and Moodle put the user number after the name in file names
			names = append(names, p.ID+"_"+p.Number, p.ID+"_late_"+p.Number)
		}
	}
	names = slices.DeleteFunc(append(names, id), func(name string) bool { return name == "" })

	// Try the longest names first, so that "bob_813" is replaced as a whole and not only "bob".
	slices.SortFunc(names, func(a, b string) int { return len(b) - len(a) })
	for i, name := range names {
		names[i] = regexp.QuoteMeta(name)
	}
	pattern := `(?i)(^|[^\p{Latin}\d])(?:` + strings.Join(names, "|") + `)($|[^\p{Latin}\d])`
	return &redactor{Regexp: regexp.MustCompile(pattern), resultsDir: absolutePath(results)}
}

// redactPath replaces the erased student's names in a path with erasedMarker. Two things are kept:
//
//   - The leading directories that the path shares with the results folder.
//   - The string `author`, which is the ID of the student who submitted the file. That student may have a similar
//     name, and erasing "Bob" must not change "Bob Lee".
func (r *redactor) redactPath(path, author string) string {
	at := 0
	for i := 0; i < min(len(path), len(r.resultsDir)) && path[i] == r.resultsDir[i]; i++ {
		if path[i] == filepath.Separator {
			at = i + 1
		}
	}

	out := path[:at]
	for m := r.FindStringSubmatchIndex(path[at:]); m != nil; m = r.FindStringSubmatchIndex(path[at:]) {
		// The name lies between the end of group 1 and the start of group 2.
		start := at + m[3]
		end := at + m[4]
		replacement := erasedMarker
		insideAuthor := end-start <= len(author) &&
			strings.Contains(path[max(0, end-len(author)):min(len(path), start+len(author))], author)
		if insideAuthor {
			replacement = path[start:end]
		}
		out = out + path[at:start] + replacement
		at = end
	}
	return out + path[at:]
}

// redactSources returns a map from original to redacted path, for each input file and merged results folder in the
// ledger. If two paths would become equal, the second gets a number. Otherwise, two rosters would look like two
// versions of one file. The callback `gone` reports whether an attempt is being erased.
func (r *redactor) redactSources(log ledger.Log, gone func(ledger.Attempt) bool) map[string]string {
	var paths []string
	authors := make(map[string]string)
	used := make(map[string]bool)
	for _, entry := range log {
		paths = append(paths, entry.From...)
		for _, file := range entry.Input.Files() {
			paths = append(paths, file.Source)
			if len(file.Attempts) == 1 && !gone(*file.Attempts[0]) {
				authors[file.Source] = file.Attempts[0].ID
			}
		}
	}
	for _, path := range paths {
		used[path] = true
	}

	all := make(map[string]string)
	for _, path := range paths {
		if _, known := all[path]; known {
			continue
		}
		redacted := r.redactPath(path, authors[path])
		all[path] = redacted
		for n := 2; redacted != path && used[all[path]]; n++ {
			all[path] = fmt.Sprint(redacted, " ", n)
		}
		used[all[path]] = true
	}
	return all
}

// redact removes the erased student's names from the paths, tags and column names in a ledger entry. It modifies the
// entry and its Input, so both must be copies. `sources` maps each original path to its redacted form.
func (r *redactor) redact(entry *ledger.Entry, sources map[string]string) {
	entry.Home = r.redactPath(entry.Home, "")
	entry.From = slices.Clone(entry.From)
	entry.Withdrawn = slices.Clone(entry.Withdrawn)
	for i, dir := range entry.From {
		entry.From[i] = sources[dir]
	}
	for i, w := range entry.Withdrawn {
		entry.Withdrawn[i].Source = sources[w.Source]
	}

	if entry.Input == nil {
		return
	}
	for i := range entry.Input.Tables {
		t := &entry.Input.Tables[i]
		t.Source = sources[t.Source]
		t.UnusedColumns = r.redactAll(t.UnusedColumns)
		t.Doubts = slices.Clone(t.Doubts)
		for k, d := range t.Doubts {
			if d.Kind == table.UnusedSheet { // a sheet may be named after a student
				t.Doubts[k].Where = r.redactPath(d.Where, "")
			}
		}
		for k, row := range t.Rows {
			t.Rows[k].Commits = r.redactCommits(row.Commits)
		}
	}
	for i := range entry.Input.Attempts {
		a := &entry.Input.Attempts[i]
		a.Source = sources[a.Source]
		a.Path = r.redactPath(a.Path, a.ID)
		a.Files = slices.Clone(a.Files)
		a.Commit = r.redactPath(a.Commit, "")
		a.Commits = r.redactAll(a.Commits)
		a.Folder = r.redactPath(a.Folder, a.ID)
		for k, file := range a.Files {
			a.Files[k].Path = r.redactPath(file.Path, a.ID)
			a.Files[k].Name = r.redactPath(file.Name, a.ID)
		}
	}
}

// redactAll returns a copy of the texts without the erased student's names.
func (r *redactor) redactAll(texts []string) []string {
	texts = slices.Clone(texts)
	for i, text := range texts {
		texts[i] = r.redactPath(text, "")
	}
	return texts
}

// redactCommits returns a copy of a row's commits without the erased student's names in their tags. A tag links an
// attempt to the rows of all teammates, so it must change in the same way everywhere, regardless of the author.
func (r *redactor) redactCommits(commits []ledger.Commit) []ledger.Commit {
	commits = slices.Clone(commits)
	for i, c := range commits {
		commits[i].Name = r.redactPath(c.Name, "")
	}
	return commits
}
