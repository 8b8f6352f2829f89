package grader

// This file reads the copies of labs in results folders, courses and saved failures. Package script translates their
// Starlark.

import (
	"archive/zip"
	"bytes"
	"embed"
	"io/fs"
	"path"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// ReadStoredLab is like ReadLab, but for the files that [Lab.KeepFiles] returned in this or an earlier release.
//
// The files don't tell which rule for the points of replaced tests applied. So ReadStoredLab tries today's rule first,
// and uses the other one if isRight rejects that lab. A nil function accepts any lab.
func ReadStoredLab(files fs.FS, isRight func(*Lab) bool) (*Lab, error) {
	lab, err := readLab(files, script.LoadStored)
	if isRight == nil || (err == nil && isRight(lab)) {
		return lab, err
	}

	// The mark is a file, so that it reaches the grading processes together with the lab.
	marked := txtar.Archive{Files: []txtar.File{{Name: script.AddsReplacedPoints}}}
	err = fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || name == script.AddsReplacedPoints {
			return err
		}
		data, err := fs.ReadFile(files, name)
		marked.Files = append(marked.Files, txtar.File{Name: name, Data: data})
		return err
	})
	if err != nil {
		return nil, err
	}
	files, err = txtar.FS(&marked)
	if err != nil {
		return nil, err
	}
	return readLab(files, script.LoadStored)
}

// released contains the built-in labs of 0.1 and 0.2, which stored no copies of them. Each archive holds the files
// labs/*/*.star of one release.
//
//go:embed released/*.zip
var released embed.FS

const (
	labsOfFirstRelease  = "released/2a099c0.zip"
	labsOfSecondRelease = "released/b13967f.zip"
)

// openReleased opens one of the archives in `released`. It has a folder for each lab.
func openReleased(name string) fs.FS {
	b, err := released.ReadFile(name)
	if err != nil {
		panic(err) // the archives are embedded, and our tests read them
	}
	all, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		panic(err)
	}
	return all
}

// ReleasedLab finds a built-in lab by its Hash, for a results folder that has no copy of its lab. It returns nil if
// neither 0.1 nor 0.2 had that lab.
func ReleasedLab(hash string) *Lab {
	for _, archive := range []string{labsOfFirstRelease, labsOfSecondRelease} {
		all := openReleased(archive)
		for _, name := range labs.Names {
			// The labs of 0.1 don't name the lab that they extend. Hide the archive's other labs, so that the installed
			// lab serves as the base.
			lab, err := ReadStoredLab(releasedFiles{all, name, archive == labsOfFirstRelease}, nil)
			if err == nil && lab.Hash == hash {
				return lab
			}
		}
	}
	return nil
}

// releasedFiles presents one lab of a release archive as a file system, in the layout of Lab.KeepFiles. The lab's own
// files are at the root, and the labs that it may extend are under "extends/".
type releasedFiles struct {
	all       fs.FS  // the archive, with a folder for each lab
	name      string // the lab's folder in the archive
	noExtends bool   // whether to hide the folder "extends/"
}

func (r releasedFiles) Open(name string) (fs.File, error) {
	if base, ok := strings.CutPrefix(name, script.BaseLabsDir+"/"); ok {
		if r.noExtends {
			return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
		}
		return r.all.Open(base)
	}
	return r.all.Open(path.Join(r.name, name))
}
