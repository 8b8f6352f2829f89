// Package clinic reads the cases of the bug clinic: broken Raft servers for learners to diagnose and repair.
//
// Each file in labs/clinic/cases describes a [Case], which plants one bug in a correct server. The learner sees only
// the function with the bug and a list of the server's names, so that nobody sees a finished lab by accident. The rest
// of the server is still compiled from source, because precompiling it would need a custom linker. Package
// casestudy explains the failing run, and package repair decides whether a repair is correct.
//
// The folder labs/clinic/runs has a recording of each case's failing run, so that the website can open a case without
// the compiler. To record the runs again:
//
//	go test -run TestClinicRuns ./grader/internal/acceptance -update
package clinic

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// A Case is one broken server. The learner names the property that a failing run violates, finds the first forbidden
// event, reads the code that ran, and repairs it. The case ends with the relevant rule of the Raft paper.
type Case struct {
	Name string `json:"-"`   // the file name without .json; its leading number orders the cases
	Bug  string `json:"bug"` // the name of the planted bug in grader/testdata/bugs

	// Title and Story describe what the test does. They must not give away the property, the event or the repair.
	Title i18n.Text `json:"title"`
	Story i18n.Text `json:"story"`

	// The failing run: a test of the Raft lab, as PART/TEST, and its seed.
	Test string `json:"test"`
	Seed uint64 `json:"seed"`

	Property string   `json:"property"` // the property that the run violates
	Others   []string `json:"others"`   // other properties, offered as wrong answers

	// Event describes the run's wrong step if the failure's timeline lacks it, and is empty otherwise. The clinic
	// adds it to the timeline after the server's name, as in "server 0 votes for the old leader".
	Event i18n.Text `json:"event,omitzero"`

	// Clue identifies the events in the failure's timeline that show the bug. The first forbidden event, which the
	// learner must find, can be an earlier one that the timeline omits.
	Clue   Clue      `json:"clue"`
	Moment i18n.Text `json:"moment"` // explains what is wrong with the first forbidden event

	// Broken is the buggy code, as whole lines, and File is the server's source file that contains them. Each element
	// of Fixes is a replacement for those lines, and exactly one is correct.
	File   string `json:"file"`
	Broken string `json:"broken"`
	Fixes  []Fix  `json:"fixes"`

	// Needs describes the state that the hidden code needs from the learner's function. It explains a panic in that
	// code, and is empty if the function can hardly cause one.
	Needs i18n.Text `json:"needs,omitzero"`

	Section string    `json:"section"` // the section of the Raft paper that states Rule
	Rule    i18n.Text `json:"rule"`
}

// A Clue selects the Nth timeline event whose English text matches the regular expression Match. Nth counts from 1. If
// it is 0, the clue selects every matching event.
type Clue struct {
	Match string `json:"match"`
	Nth   int    `json:"nth,omitempty"`
}

// A Fix is one of the changes that the last hint offers.
type Fix struct {
	Code    string    `json:"code"`
	Correct bool      `json:"correct,omitempty"`
	Why     i18n.Text `json:"why"` // explains why the change works or fails
}

// Find returns the indexes of the timeline events that the clue selects. The parameter steps contains the English text
// of each event.
func (c Clue) Find(steps []string) []int {
	var found []int
	for i, s := range steps {
		if ok, _ := regexp.MatchString(c.Match, s); ok {
			found = append(found, i)
		}
	}

	if c.Nth == 0 {
		return found
	}
	return found[min(c.Nth-1, len(found)):min(c.Nth, len(found))]
}

// Load returns all cases, the easiest first.
func Load() ([]Case, error) {
	names, err := fs.Glob(labs.Clinic(), "cases/[0-9]*.json")
	if err != nil {
		return nil, err
	}

	var cases []Case
	var errs []error
	for _, name := range names {
		c := Case{Name: strings.TrimSuffix(path.Base(name), ".json")}
		errs = append(errs, readJSON(name, &c))
		cases = append(cases, c)
	}
	return cases, errors.Join(errs...)
}

// Properties maps the name of each property in the cases to a one-sentence explanation.
func Properties() (map[string]i18n.Text, error) {
	var p map[string]i18n.Text
	return p, readJSON("cases/properties.json", &p)
}

// readJSON decodes an embedded file into v. Unknown keys are an error.
func readJSON(name string, v any) error {
	data, err := fs.ReadFile(labs.Clinic(), name)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("labs/clinic/%s: %w", name, err)
	}
	return nil
}
