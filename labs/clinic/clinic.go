// Package clinic contains the cases of the bug clinic: broken Raft servers for learners to diagnose and repair. It
// serves raftlab itself and is not meant for use by other modules.
//
// Each file in the folder cases describes a [Case], which plants one bug in a correct server. The learner sees only
// the function with the bug and a list of the server's names, so that nobody sees a finished lab by accident. The rest
// of the server is still compiled from source, because precompiling it would need a custom linker. Package
// internal/learn/casestudy explains the failing run, and internal/learn/repair decides whether a repair is correct.
//
// The folder runs contains a recording of each case's failing run, so that the website can open a case without the
// compiler. The folder studies contains the events and the executed lines of those runs. To record both again:
//
//	go test -run TestClinicRuns ./internal/dev/acceptance -update
package clinic

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

//go:embed cases/*.json server/*.txtar server/names.txt studies/*.json
var files embed.FS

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

	// Event is empty.
	//
	// Deprecated: All events are described from the run.
	Event i18n.Text `json:"event,omitzero"`

	// Clue selects the first forbidden event, which the learner must find. Clues selects the other events to choose from.
	Clue   Clue      `json:"clue"`
	Clues  []Clue    `json:"clues"`
	Moment i18n.Text `json:"moment"` // explains why Raft forbids the event that Clue selects

	// Broken is the buggy code, as whole lines, and File is the server's source file that contains them. Each element
	// of Fixes is a replacement for those lines, and exactly one is correct.
	File   string `json:"file"`
	Broken string `json:"broken"`
	Fixes  []Fix  `json:"fixes"`

	Section string    `json:"section"` // the section of the Raft paper that states Rule
	Rule    i18n.Text `json:"rule"`
}

// A Clue selects the Nth event of a run whose key matches the regular expression Match. Nth counts from 1, and the
// clinic takes the first match if it is 0. Package internal/learn/casestudy defines the keys, such as "S2 asks term 3".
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

// Find returns the indexes of the events that the clue selects, or of all matches if Nth is 0. The parameter steps
// contains the key of each event.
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
	names, err := fs.Glob(files, "cases/[0-9]*.json")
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

// Study returns the JSON with the events and the executed lines of the case's failing run.
func (c *Case) Study() ([]byte, error) { return fs.ReadFile(files, "studies/"+c.Name+".json") }

// Properties maps the name of each property in the cases to a one-sentence explanation.
func Properties() (map[string]i18n.Text, error) {
	var p map[string]i18n.Text
	return p, readJSON("cases/properties.json", &p)
}

// readJSON decodes an embedded file into v. Unknown keys are an error.
func readJSON(name string, v any) error {
	data, err := fs.ReadFile(files, name)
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
