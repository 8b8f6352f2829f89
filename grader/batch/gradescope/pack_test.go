package gradescope

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/labs"
)

func TestZipHasBuiltInLab(t *testing.T) {
	if checkLinuxBinary("/bin/sh") != nil {
		t.Skip("needs a small program for linux/amd64")
	}

	for _, name := range labs.Names {
		var b bytes.Buffer
		if err := Pack(&b, &Contents{Command: "/bin/sh", Lab: name, Go: "go1.26.0"}); err != nil {
			t.Fatal(err)
		}

		z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
		if err != nil {
			t.Fatal(err)
		}
		files, _ := fs.Sub(z, "lab")
		packed, err := grader.ReadLab(files)
		if want, _ := grader.OpenLab(name); err != nil || packed.Hash != want.Hash {
			t.Errorf("the zip doesn't have the lab %s: %v", name, err)
		}
	}
}
