package batch

// This file saves a course from comparing the code of all its labs in every run. The comparison takes time that grows
// with the square of the class's size, and most edits, such as an extension, change nothing that it reads.

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/i18n"
)

// comparisonFile is in the results of a course's lab. It exists only while the files of the comparison are complete.
const comparisonFile = "compared.json"

// A comparison is the content of comparisonFile.
type comparison struct {
	Inputs string      `json:"inputs"` // the result of hashComparedInputs
	Notes  []i18n.Text `json:"notes,omitempty"`
}

// updateCopies calls detectCopies, unless the folder belongs to a course and already has the result.
func (s *Store) updateCopies(b *GradeBook, c *Course, lab *grader.Lab) error {
	if !s.inCourse {
		return s.detectCopies(b, c, lab)
	}
	inputs, err := b.hashComparedInputs(lab)
	if err != nil {
		return err
	}

	name := filepath.Join(s.dir, comparisonFile)
	outputs := []string{"similar.txt", "similar.json", "jplag/"}
	isMissing := func(output string) bool {
		_, err := os.Stat(filepath.Join(s.dir, output))
		return err != nil
	}
	var stored comparison
	data, _ := os.ReadFile(name) // a missing or damaged file only costs time
	if json.Unmarshal(data, &stored) == nil && stored.Inputs == inputs && !slices.ContainsFunc(outputs, isMissing) {
		b.copyNotes = stored.Notes
		for _, output := range outputs {
			b.listFile(output)
		}
		return nil
	}

	if err := disk.Remove(name); err != nil {
		return err
	}
	if err := s.detectCopies(b, c, lab); err != nil {
		return err
	}
	return disk.Write(name, indentedJSON(comparison{inputs, b.copyNotes}))
}

// hashComparedInputs returns a hash of everything that detectCopies reads.
func (b *GradeBook) hashComparedInputs(lab *grader.Lab) (string, error) {
	f := b.folder
	given, err := f.course.givenCode(lab)
	if err != nil {
		return "", err
	}

	h := sha256.New()
	fmt.Fprintln(h, f.spec.Key(""), f.course.Feedback.Lang, f.course.Given != "")
	for _, file := range given {
		fmt.Fprintf(h, "given %q %x\n", file.Path, sha256.Sum256(file.Data))
	}
	// Attempts that don't count matter too, because a student inherits the code of earlier teams.
	for _, s := range f.Students {
		fmt.Fprintf(h, "student %q %q %v\n", s.ID, s.Name, s.Removed)
		for _, a := range s.Attempts {
			fmt.Fprintf(h, "attempt %q %d\n", attemptKey(a), a.EntryIndex())
		}
	}
	for _, g := range b.Students {
		for _, a := range g.comparedAttempts() {
			_, record := f.entry(g.student, a)
			fmt.Fprintf(h, "compared %q %q %s %v\n", g.ID, attemptKey(a), record.Verdict, a == g.attempt)
		}
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}
