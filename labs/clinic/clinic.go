// Package clinic holds the cases of the bug clinic: broken Raft servers for
// learners to diagnose and repair.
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

//go:embed cases/*.json server/*.txtar
var files embed.FS

// A Case is one broken server. The learner watches a failing run, names the
// property that breaks, finds the moment that explains it, and chooses the fix.
// The case ends with the rule from the paper.
type Case struct {
	Name string `json:"-"`   // of the file, without .json; the number gives the order
	Bug  string `json:"bug"` // the planted bug in grader/testdata/bugs

	Title i18n.Text `json:"title"`
	Story i18n.Text `json:"story"` // what the learner sees first

	// The failing run: a test of the Raft lab, as PART/TEST, and its seed.
	Test string `json:"test"`
	Seed uint64 `json:"seed"`

	Property string   `json:"property"` // the one that breaks
	Others   []string `json:"others"`   // wrong answers

	// Clue finds the responsible moment among the steps that explain the failure.
	Clue   Clue      `json:"clue"`
	Moment i18n.Text `json:"moment"` // why it is this one

	// Broken is a piece of the server's code, whole lines of File. Each fix
	// replaces it, and exactly one is correct.
	File   string `json:"file"`
	Broken string `json:"broken"`
	Fixes  []Fix  `json:"fixes"`

	Section string    `json:"section"` // of the paper
	Rule    i18n.Text `json:"rule"`
}

// A Clue is the Nth step whose English text matches a regular expression. If Nth is 0,
// every such step is right.
type Clue struct {
	Match string `json:"match"`
	Nth   int    `json:"nth,omitempty"`
}

// A Fix is one of the changes that the learner can choose from.
type Fix struct {
	Code    string    `json:"code"`
	Correct bool      `json:"correct,omitempty"`
	Why     i18n.Text `json:"why"` // what this change does
}

// Find returns the indexes of the steps that are right.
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

// Properties names the properties of the cases, and says in one sentence what each means.
func Properties() (map[string]i18n.Text, error) {
	var p map[string]i18n.Text
	return p, readJSON("cases/properties.json", &p)
}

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
