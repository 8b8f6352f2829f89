// Freeze ends the current release of the built-in labs, and begins the next one. Run it in the repository's root:
//
//	go run ./internal/dev/freeze COMMIT NEXT
//
// It adds the labs' Starlark files of the released COMMIT to the archive of package frozen. Then it makes NEXT, such as
// 0.13, the current release, and writes it into each lab.star of ours, and into the lab authors' example.
package main

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/internal/lab/frozen"
)

const (
	archiveFile  = "internal/lab/frozen/labs.txtar.gz"
	releasesFile = "internal/lab/frozen/releases.txt"
)

// otherDeclarations are the files besides labs/*/lab.star that declare the current release.
var otherDeclarations = []string{
	"labs/steps/checks/lab.star", "internal/learn/repair/scripts/lab.star", "docs/lab-authors/write-a-test.md",
}

var releasePattern = regexp.MustCompile(`^\d+\.\d+$`)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: go run ./internal/dev/freeze COMMIT NEXT")
	}
	released, err := labsOfCommit(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	if err := freeze(released, os.Args[2]); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("Froze %s. The files in labs/ now belong to %s.\n", frozen.Current(), os.Args[2])
}

// labsOfCommit returns the folder labs/ of a commit.
func labsOfCommit(commit string) (fs.FS, error) {
	cmd := exec.Command("git", "archive", "--format=zip", commit+":labs")
	cmd.Stderr = os.Stderr
	data, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("reading the labs of %s: %w", commit, err)
	}
	return zip.NewReader(bytes.NewReader(data), int64(len(data)))
}

func freeze(released fs.FS, next string) error {
	if !releasePattern.MatchString(next) || slices.Contains(frozen.Releases(), next) {
		return fmt.Errorf("NEXT must be the number of the release after %s, got %q", frozen.Current(), next)
	}

	copies := maps.Collect(frozen.All())
	names, _ := fs.Glob(released, "*/*.star") // the pattern is valid
	for _, name := range names {
		text, err := fs.ReadFile(released, name)
		if err != nil {
			return err
		}
		if strings.HasSuffix(name, "/lab.star") && !bytes.Contains(text, declaration(frozen.Current())) {
			return fmt.Errorf("the commit is from another release: its labs/%s lacks %s", name, declaration(frozen.Current()))
		}
		copies[frozen.Name(name, frozen.Current())] = string(text)
	}

	if err := writeArchive(copies); err != nil {
		return err
	}
	return beginRelease(next)
}

func declaration(release string) []byte { return fmt.Appendf(nil, "release = %q", release) }

// writeArchive sorts the copies by name. The versions of a file are then adjacent, so gzip stores little more than their
// differences.
func writeArchive(copies map[string]string) error {
	var archive txtar.Archive
	for _, name := range slices.Sorted(maps.Keys(copies)) {
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(copies[name])})
	}

	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	w.Write(txtar.Format(&archive))                            // Close reports any error
	if err := w.Close(); err != nil {
		return err
	}
	return os.WriteFile(archiveFile, packed.Bytes(), 0o666)
}

func beginRelease(next string) error {
	names, _ := filepath.Glob("labs/*/lab.star") // the pattern is valid
	for _, name := range append(names, otherDeclarations...) {
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		text = bytes.Replace(text, declaration(frozen.Current()), declaration(next), 1)
		if err := os.WriteFile(name, text, 0o666); err != nil {
			return err
		}
	}
	return os.WriteFile(releasesFile, []byte(strings.Join(append(frozen.Releases(), next), "\n")+"\n"), 0o666)
}
