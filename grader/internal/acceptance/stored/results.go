// Package stored reads and writes the stored results in grader/report/testdata/stored. They let tests check whole
// reports of real failures in milliseconds, without compiling a server.
//
// A report's sentences come from two stages:
//
//   - Grading produces the checks' messages, the causes, the hints and the histories, in both languages. They are
//     part of NAME.json.gz, which TestStoredResultsAreFresh in package acceptance writes.
//   - Rendering adds all other sentences. TestStoredReports in package report writes the whole reports to NAME.txt.
//
// `make reports` runs both tests with -update. To read a result, use `zcat NAME.json.gz`.
package stored

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/wording"
)

// Dir is the folder of the stored results, relative to the repository's root.
const Dir = "grader/report/testdata/stored"

const extension = ".json.gz"

// A Grading is the input of a report. It has either a Result or a BuildError.
type Grading struct {
	Result     *grader.Result    `json:"result,omitempty"`
	BuildError *submission.Error `json:"buildError,omitempty"`
	// Files holds the source files that the result or the error names, because a report may quote them.
	Files map[string]string `json:"files,omitempty"`
}

// Report renders g as the grade command does in the student's folder.
func (g *Grading) Report(o report.Options) string {
	code := fstest.MapFS{}
	for name, text := range g.Files {
		code[name] = &fstest.MapFile{Data: []byte(text)}
	}
	o.Code, o.Hints = code, 1
	o.Replay = func(t *grader.TestResult, seed uint64) string {
		return "grade " + wording.RunArguments(t.ID(), seed)
	}

	if g.Result != nil {
		o.Lab = g.Result.Lab
	}
	var out strings.Builder
	o.Ending = &report.Ending{Out: &out, Command: "grade"}
	r := report.New(&out, o)
	if g.BuildError != nil {
		r.Error(g.BuildError)
		return out.String()
	}

	// The command looks for the point of no return only with -v.
	if t := report.FixFirst(g.Result); t != nil && !o.Verbose {
		point := t.Failure.PointOfNoReturn
		t.Failure.PointOfNoReturn = nil
		defer func() { t.Failure.PointOfNoReturn = point }()
	}
	r.Result(g.Result)
	return out.String()
}

// Names lists the results that are stored in the repository at root.
func Names(root string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Join(root, Dir))
	var names []string
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), extension); ok {
			names = append(names, name)
		}
	}
	return names, err
}

// ReadJSON returns a stored [Grading] as JSON.
func ReadJSON(root, name string) ([]byte, error) {
	packed, err := os.ReadFile(filepath.Join(root, Dir, name+extension))
	if err != nil {
		return nil, err
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(z)
}

// Read returns a stored Grading.
func Read(root, name string) (*Grading, error) {
	data, err := ReadJSON(root, name)
	if err != nil {
		return nil, err
	}
	g := new(Grading)
	return g, json.Unmarshal(data, g)
}

// WriteJSON stores the JSON of a [Grading].
func WriteJSON(root, name string, data []byte) error {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Write(data) // Close returns any error
	if err := z.Close(); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(root, Dir, name+extension), packed.Bytes(), 0o666)
}
