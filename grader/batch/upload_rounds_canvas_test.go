package batch

// This file plays the untidy habits of an instructor who uses Canvas, for TestUploadRounds.

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

// A savedExport is a file in the instructor's folder of downloads.
type savedExport struct {
	path string
	rows [][]string
	// edits has the edits that the file shows.
	edits map[*lmsUser]string
}

// saveExport saves the grade book as it is now.
func (p *uploadPlay) saveExport() *savedExport {
	rows := p.labs[0].lms.export()
	for _, lab := range p.labs[1:] { // the export has a column for each lab, even if it hasn't begun
		for i, row := range lab.lms.export() {
			rows[i] = slices.Insert(rows[i], len(rows[i])-1, row[len(row)-2]) // the last column is the total
		}
	}
	e := &savedExport{rows: rows, edits: make(map[*lmsUser]string)}
	for _, lab := range p.startedLabs() {
		maps.Copy(e.edits, lab.edits)
	}
	return p.saveAgain(e)
}

// saveAgain writes an export into a new file, which is a second newer than the previous one.
func (p *uploadPlay) saveAgain(e *savedExport) *savedExport {
	saved := &savedExport{filepath.Join(p.downloads, fmt.Sprintf("export%d.csv", len(p.exports))), e.rows, e.edits}
	writeFile(p.t, saved.path, csvOf(e.rows))
	p.savedAt = p.savedAt.Add(time.Second)
	if err := os.Chtimes(saved.path, p.savedAt, p.savedAt); err != nil {
		p.t.Fatal(err)
	}
	p.exports = append(p.exports, saved)
	p.t.Logf("%s:\n%s", filepath.Base(saved.path), csvOf(e.rows))
	return saved
}

// playUntidyCommand runs a command that needn't deliver every grade, but must do no harm.
func (p *uploadPlay) playUntidyCommand() {
	p.ordinary = false
	var old *savedExport
	if p.exports != nil {
		old = p.exports[p.random.IntN(len(p.exports))]
	}

	switch kind := p.random.IntN(8); {
	case old == nil:
		p.t.Log("the first export is two hours old")
		recent := p.savedAt
		p.savedAt = recent.Add(-2 * time.Hour)
		p.expectNoUpload(p.saveExport())
		p.savedAt = recent
	case kind == 0:
		p.t.Log("the command has no export")
		p.expectNoUpload(nil)
	case kind == 1:
		p.t.Log("an earlier command is repeated, with ", filepath.Base(old.path))
		err := p.tryToGrade(old)
		if isRefused := errors.As(err, new(*InputError)); isRefused == (old == p.exports[len(p.exports)-1]) {
			p.t.Fatalf("age: expected that only the last export is accepted, got the error %v", err)
		} else if !isRefused {
			p.uploadAll()
		}
	case kind == 2:
		p.t.Log("the export is a copy of ", filepath.Base(old.path))
		p.grade(p.saveAgain(old))
		p.uploadAll()
	case kind == 3:
		p.t.Log("the export is filtered")
		p.grade(p.saveAgain(p.filter(p.saveExport())))
		p.uploadAll()
	case kind == 4:
		p.t.Log("the upload is forgotten")
		p.grade(p.saveExport())
		p.skippedUpload = true
	case kind == 5 || !p.isCourse:
		p.t.Log("the downloads are stale")
		p.grade(p.saveExport())
		p.uploadAll()
	default:
		p.playTwoClones()
	}
}

func (p *uploadPlay) expectNoUpload(e *savedExport) {
	p.grade(e)
	for _, lab := range p.startedLabs() {
		if files, _ := filepath.Glob(filepath.Join(lab.results(), "*-canvas.*")); files != nil {
			p.t.Errorf("upload: expected none without a recent export, got %v", files)
		}
	}
	p.uploadAll()
}

// filter returns an export without the first lab's column, or without the first two students.
func (p *uploadPlay) filter(e *savedExport) *savedExport {
	isHidden := func(u *lmsUser, _ string) bool { return slices.Contains(p.labs[0].users, u) }
	filtered := &savedExport{edits: maps.Clone(e.edits)}
	if p.isCourse && p.random.IntN(2) == 0 {
		const firstLab = 6
		for _, row := range e.rows {
			filtered.rows = append(filtered.rows, slices.Concat(row[:firstLab], row[firstLab+1:]))
		}
	} else {
		filtered.rows = slices.Concat(e.rows[:2], e.rows[4:])
		isHidden = func(u *lmsUser, _ string) bool { return u.id < p.labs[0].users[2].id }
	}
	maps.DeleteFunc(filtered.edits, isHidden)
	return filtered
}

// playTwoClones lets two people export, grade and upload, with edits in between. Then one merges the other's commit, takes
// a random side of each file that both have changed, and grades again.
func (p *uploadPlay) playTwoClones() {
	p.t.Log("two clones grade, and are merged")
	for _, lab := range p.startedLabs() {
		lab.writeSettings()
	}
	own, clone := p.dir, p.t.TempDir()
	base := p.committedFiles()
	for name, data := range base {
		writeFile(p.t, filepath.Join(clone, name), data)
	}

	var sides [2]map[string][]byte
	known := maps.Clone(p.shownEdits)
	for i, dir := range []string{clone, own} {
		p.dir, p.shownEdits = dir, maps.Clone(known)
		lab := p.startedLabs()[p.random.IntN(len(p.startedLabs()))]
		lab.editAny(lab.anyUser())
		p.grade(p.saveExport())
		p.uploadAll()
		sides[i] = p.committedFiles()
	}

	for _, name := range slices.Sorted(maps.Keys(sides[0])) {
		theirs, ours := sides[0][name], sides[1][name]
		if !bytes.Equal(theirs, base[name]) && (bytes.Equal(ours, base[name]) || p.random.IntN(2) == 0) {
			p.t.Log("the merge takes their ", name)
			writeFile(p.t, filepath.Join(own, name), theirs)
		}
	}

	// Both the export and a lab's history tell of an edit. If the merge has discarded both, only the preview protects it.
	isOurs := func(name string) bool { return bytes.Equal(p.committedFiles()[name], sides[1][name]) }
	for _, lab := range p.startedLabs() {
		if !isOurs(lab.name()+"/"+semester.HistoryFile) && !isOurs(semester.ExportFile) {
			for _, u := range lab.users {
				p.shownEdits[u] = known[u]
			}
		}
	}
	p.skippedUpload = true // the history may lack the other side's reports
	p.expectNoUpload(nil)
	p.grade(p.saveAgain(p.exports[p.random.IntN(len(p.exports))]))
	p.uploadAll()
}

// committedFiles returns the files of the course that Git would track, by their relative paths.
func (p *uploadPlay) committedFiles() map[string][]byte {
	files := make(map[string][]byte)
	for path, data := range snapshot(p.t, p.dir) {
		if name := semester.Relative(p.dir, path); !strings.HasPrefix(name, "results/") && !strings.HasPrefix(name, ".lock/") {
			files[name] = data
		}
	}
	return files
}

// passesPreview does what the command says about the preview of an import: it compares the column "From".
func (p *labPlay) passesPreview(file *Upload) bool {
	ids := p.studentIDs()
	for _, u := range p.users {
		isRow := func(s StudentChange) bool { return s.ID == ids[u] && s.HasRow() }
		i := slices.IndexFunc(file.Students, isRow)
		if i < 0 {
			continue
		}
		if p.shownEdits[u] != "" && p.shownEdits[u] == p.edits[u] {
			p.Errorf("edit: the upload has %s for %s, although an export has shown the teacher's %s",
				file.Students[i].New, u.name(), p.edits[u])
		}
		if !sameGrade(file.Students[i].Old, u.grade) {
			p.Logf("the import is cancelled, because %s has %q", u.name(), u.grade)
			return false
		}
	}
	return true
}
