package cli

// This file provides the stored data that the scripts testdata/script/released*.txtar open.

import (
	"archive/zip"
	"os"
	"path/filepath"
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
