package batch

// This file reads and writes highest.json, with each student's best grade, confirmations and uploaded grades.

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// partPoints are the points of a part after the late penalty.
type partPoints struct {
	Final           float64 `json:"final"`
	WithoutFreeDays float64 `json:"unfree"` // the points if the course granted no free late days
}

// The constant `everyone` can be given instead of student names, as in --confirm all.
const everyone = "all"

// isQuestionID reports whether a value of --confirm names a question, and no student. See questionID.
var isQuestionID = regexp.MustCompile(`^q-[0-9a-f]{6}$`).MatchString

// A reviewState is what "grade batch" remembers about a student between commands, for example to notice a lowered
// grade. It is stored in the file highest.json.
type reviewState struct {
	// Final is the student's best grade since the instructor last confirmed a lower one.
	Final float64 `json:"final"`

	// Parts contains the best points of each part. It is set only if the parts have separate deadlines, because the
	// total can then hide a loss: if part A drops from 20 to 0 in the week in which part B adds 25, the total still
	// rises.
	Parts map[string]partPoints `json:"parts,omitempty"`

	// Notes has a key for each current warning about the student, as made by the function noteKey. The value is true
	// if the instructor acknowledged the warning with --confirm.
	Notes map[string]bool `json:"notes,omitempty"`

	// Asked has the ID of the question that shows each open warning, by the warning's key in Notes, or by loweredKey.
	Asked map[string]string `json:"asked,omitempty"`

	// Export identifies the export from Canvas that was given last. Only the state of wholeClass has it.
	Export exportStamp `json:"export,omitzero"`

	lmsState
}

// wholeClass is used instead of a student ID for notes that concern no single student, such as notes about settings.
const wholeClass = ""

// An lmsState describes what a student may have in each LMS.
type lmsState struct {
	// Uploads has the grades that were written into upload files, from oldest to newest.
	Uploads map[lms.System][]writtenGrade `json:"uploads,omitempty"`
	// Reports describes the last report that was written for upload.
	Reports map[lms.System]writtenReport `json:"reports,omitempty"`
	Edits   map[lms.System]lmsEdit       `json:"edits,omitempty"`
}

func (s lmsState) isEmpty() bool { return len(s.Uploads)+len(s.Reports)+len(s.Edits) == 0 }

// clone returns a copy whose maps aren't nil.
func (s lmsState) clone() lmsState {
	return lmsState{maps.Collect(maps.All(s.Uploads)), maps.Collect(maps.All(s.Reports)), maps.Collect(maps.All(s.Edits))}
}

func (s *Store) reviewStatesFile() string { return filepath.Join(s.dir, "highest.json") }

// readReviewStates returns the contents of highest.json by student ID, or nil if the file does not exist.
func (s *Store) readReviewStates() (all map[string]reviewState, err error) {
	data, err := os.ReadFile(s.reviewStatesFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && json.Unmarshal(data, &all) != nil {
		err = i18n.Errorf("%s is damaged. Restore it from a backup, or delete it to forget which grades were lowered",
			"%s 已损坏。请从备份中恢复；删除它也可以，但会丢失哪些成绩下调过的记录", s.reviewStatesFile())
	}
	return all, err
}

func (s *Store) writeReviewStates(all map[string]reviewState) error {
	data, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return safewrite.Write(s.reviewStatesFile(), append(data, '\n'))
}

// A writtenGrade is a grade that the grader wrote into a file for upload to Canvas or Moodle.
type writtenGrade struct {
	Points  float64 `json:"points"`            // scaled to the assignment's maximum in the LMS
	Excused bool    `json:"excused,omitempty"` // the file had EX instead of Points
	// Export is lmsBook.hash of the worksheet that the file was based on. Releases up to 0.16 also set it for Canvas.
	Export string `json:"export,omitempty"`
	// Assignment is the result of assignmentKey. It is "" if the assignment is unknown.
	Assignment string `json:"assignment,omitempty"`
}

// A writtenReport is a student's feedback in an archive for upload.
type writtenReport struct {
	Hash string `json:"hash"` // the result of reportHash
	// Export is set if the report was written without a row, so that the current export can't prove its delivery. Only a
	// newer one can. The value is lmsBook.hash in Moodle, and "current" in Canvas.
	Export string `json:"export,omitempty"`
}

// An lmsEdit is a grade that an export has shown, and that is not from our last upload.
type lmsEdit struct {
	Grade      string  `json:"grade"`         // such as "0" or "EX"
	Max        float64 `json:"max,omitempty"` // the assignment's points
	Assignment string  `json:"assignment,omitempty"`
	// Calculated is our grade, on the same scale, that the edit is known to overrule. It is "" for missing work.
	Calculated string `json:"calculated,omitempty"`
	// Unexplained means that the grade may be no edit at all. It doesn't count until the instructor confirms it.
	Unexplained bool `json:"unexplained,omitempty"`
}
