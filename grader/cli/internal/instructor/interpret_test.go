package instructor

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/submission"
)

// Source files embedded in a result from the website must yield the same submission as a folder with those files.
func TestPagesFilesAreReadLikeAFolder(t *testing.T) {
	dir := filepath.FromSlash("../../../testdata/example-bug")
	folder, err := readSource(submission.Source{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}

	texts := map[string]string{}
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := os.ReadFile(filepath.Join(dir, name))
		texts[name] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	b, err := json.Marshal(map[string]any{"format": grader.ResultFormat, "parts": []grader.PartResult{{}}, "files": texts})
	if err != nil {
		t.Fatal(err)
	}
	_, files, err := grader.ParseSubmission(b)
	if err != nil {
		t.Fatal(err)
	}

	saved, err := readSource(submission.Source{Dir: ".", Files: files})
	if err != nil || saved.Hash() != folder.Hash() {
		t.Errorf("the page's files differ from the folder: %v", err)
	}
}

// A failed run that passes in the interpreter suggests a bug in the grader. The output may say so only if grading
// again without the interpreter reproduced the original result (Verification.Same).
func TestEngineIsBlamedOnlyIfTheResultRepeats(t *testing.T) {
	for _, same := range []bool{true, false} {
		var out bytes.Buffer
		c := &Commands{&session.Session{Stdout: &out, Lang: "en"}}
		c.printInterpreted(&batch.Verification{Same: same, Interpreted: []batch.InterpretedRun{{Status: grader.Passed}}})
		if text := out.String(); strings.Contains(text, "report the bug") != same ||
			strings.Contains(text, "without the interpreter too") == same {
			t.Errorf("Same is %v, but the output is:\n%s", same, text)
		}
	}
}
