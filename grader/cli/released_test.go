package cli

// This file provides the stored data that the scripts testdata/script/released*.txtar open.

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

const releasedDir = "../testdata/released"

// unpackReleased extracts the sample files of an earlier release, such as results folders and saved failures, into
// dir.
func unpackReleased(release, dir string) error {
	z, err := zip.OpenReader(filepath.Join(releasedDir, release+".zip"))
	if err != nil {
		return err
	}
	defer z.Close()
	return os.CopyFS(dir, z)
}

// exportAgain implements "export RESULTS". It saves the newest export from Canvas in a results folder as export.csv, as an
// instructor would who exports an unchanged grade book.
func exportAgain(ts *testscript.TestScript, _ bool, args []string) {
	var manifest struct{ Class batch.Class }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(filepath.Join(args[0], "batch.json"))), &manifest))
	for _, book := range manifest.Class.Books { // the oldest first
		if book.System == lms.Canvas {
			var text bytes.Buffer
			ts.Check(csv.NewWriter(&text).WriteAll(book.Rows))
			ts.Check(os.WriteFile(ts.MkAbs("export.csv"), text.Bytes(), 0o666))
		}
	}
}
