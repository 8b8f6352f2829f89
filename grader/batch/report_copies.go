package batch

// This file reports programs that look copied. It runs the comparison of package similar, and also exports the code
// for JPlag, an external plagiarism detector.

import (
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/batch/internal/intake"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// givenCode returns the Go files that students started from, which do not count as copied.
func (c *Course) givenCode(lab *grader.Lab) ([]submission.SourceFile, error) {
	var given fs.FS
	if c.givenFiles != nil {
		given = c.givenFiles.FS()
	} else if c.Given != "" {
		given = os.DirFS(c.Given)
	} else if skeleton, err := labs.Skeleton(lab.Starter()); err == nil {
		given = skeleton
	} else {
		return nil, nil // the lab has no skeleton
	}

	var files []submission.SourceFile
	err := fs.WalkDir(given, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path.Ext(name) != ".go" {
			return err
		}
		data, err := fs.ReadFile(given, name)
		files = append(files, submission.SourceFile{Path: name, Data: data})
		return err
	})
	if err != nil {
		return nil, i18n.Errorf("cannot read given = %q: %v", "无法读取 given = %q：%v", c.Given, intake.Cause(err))
	}
	return files, nil
}

// writeJPlag writes the students' code as JPlag expects it: a folder for each student in jplag/submissions, and the
// code that students started from in jplag/base. Tests and the lab's framework are left out, because they are the same
// for everyone.
func (s *Store) writeJPlag(grades []*Grade, given []submission.SourceFile) error {
	dir := filepath.Join(s.dir, "jplag")
	if err := os.RemoveAll(dir); err != nil {
		return err
	}

	write := func(name string, data []byte) error {
		name = filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			return err
		}
		return os.WriteFile(name, data, 0o666)
	}
	for _, f := range given {
		if err := write("base/"+f.Path, f.Data); err != nil {
			return err
		}
	}

	for _, g := range onePerTeam(grades) {
		if len(g.record.Functions) == 0 {
			continue // the submission did not compile, or has no functions to compare
		}
		code, err := s.Submission(g.Submission)
		if err != nil {
			return err
		}
		for _, name := range intake.Names(code) {
			inFile := func(f Function) bool { return f.File == name }
			if filepath.IsLocal(name) && slices.ContainsFunc(g.record.Functions, inFile) {
				if err := write("submissions/"+g.ID+"/"+name, intake.Contents(code, name)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// maxShownPairs is the number of pairs that the class report shows for one group of similar programs.
const maxShownPairs = 10

// detectCopies sets b.similar, and writes similar.json and the code for JPlag.
func (s *Store) detectCopies(b *GradeBook, c *Course, lab *grader.Lab) error {
	// With a single student, there is nothing to compare. Return before reading the students' starting code, because
	// Gradescope grades one student at a time and lacks that folder.
	if len(b.Students) < 2 {
		return nil
	}

	given, err := c.givenCode(lab)
	if err != nil {
		return err
	}
	b.similar = findCopies(b.Students, similar.FunctionsOf(given))
	if err := disk.Create(filepath.Join(s.dir, "similar.json"), b.writeSimilar); err != nil {
		return err
	}

	// The class report shows only the first pairs of each group. For the other pairs, free the lists of matching
	// functions, which use a lot of memory in a large group.
	for _, group := range b.similar {
		for i := maxShownPairs; i < len(group.Pairs); i++ {
			group.Pairs[i].Functions = nil
		}
	}

	b.listFile("similar.json")
	b.listFile("jplag/")
	return s.writeJPlag(b.Students, given)
}

// onePerTeam leaves out all but one member of each team, so that no submission is compared with itself.
func onePerTeam(grades []*Grade) (all []*Grade) {
	type work struct {
		team       *roster.Student // the first member, who stands for the team
		submission string
	}

	seen := make(map[work]bool)
	for _, g := range grades {
		if g.attempt == nil || len(g.attempt.Team) < 2 {
			all = append(all, g)
		} else if w := (work{g.attempt.Team[0], g.Submission}); !seen[w] {
			all = append(all, g)
			seen[w] = true
		}
	}
	return all
}

func findCopies(grades []*Grade, given []Function) []Similar {
	var all []similar.Work
	for _, g := range onePerTeam(grades) {
		all = append(all, similar.Work{Student: g.ID, Functions: g.record.Functions, Result: g.record.Result})
	}
	return similar.Find(all, given)
}

// writeSimilar writes the groups of similar programs in the format of similar.json.
func (b *GradeBook) writeSimilar(w io.Writer) error {
	type group struct {
		Students []string `json:"students"`
		Pairs    []any    `json:"pairs"`
	}
	groups := []group{}
	pairs := []SimilarPair{}
	for _, g := range b.similar {
		groups = append(groups, group{g.Students, make([]any, len(g.Pairs))})
		pairs = append(pairs, g.Pairs...)
	}
	// The pairs are nested four levels deep in the JSON.
	return writeInPieces(w, map[string]any{"format": RecordFormat, "groups": groups}, 4, pairs)
}

// noteCopies adds a note that names the students with similar programs. It is called after report.html is written.
// That file has a whole section about these students, and so doesn't need the note.
func (b *GradeBook) noteCopies(past *pastBook) {
	var groups []string
	for _, group := range b.similar {
		var names []string
		for _, g := range b.Students {
			if slices.Contains(group.Students, g.ID) {
				names = append(names, formatStudents(g.student))
			}
		}
		groups = append(groups, "["+joinFirstTen(names)+"]")
	}

	if groups != nil {
		b.noteOnce(i18n.Sprintf("Similar programs, which may be copies: %s. report.html has the evidence",
			"相似的程序，可能是抄袭：%s。证据见 report.html", joinFirstTen(groups)), past)
	}
}
