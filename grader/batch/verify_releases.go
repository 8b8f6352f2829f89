package batch

// This file tells an instructor how to get the releases of grade and Go that a stored result names.

import (
	"go/version"
	"path/filepath"
	"regexp"

	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// Releases tells how to repeat the runs of a result from another release of grade or Go.
type Releases struct {
	// Setup has the shell commands that get the recorded releases. They leave the installed grade as it is. Setup is
	// empty if a release can't be obtained, such as a build with uncommitted changes.
	Setup []string `json:"setup,omitempty"`
	// Command is the grade to run after Setup.
	Command string `json:"command,omitempty"`
}

// otherReleases returns nil if the recorded releases of grade and Go are the present ones.
//
// The recorded names may come from a student, and an instructor will run the commands. So the commands contain only
// names that have the exact form of a release.
func otherReleases(wasGrader, wasGo, isGrader, isGo string) *Releases {
	if wasGrader == isGrader && wasGo == isGo {
		return nil
	}

	r := &Releases{Command: "grade"}
	if wasGrader != isGrader {
		revision := revisionOf(wasGrader)
		if revision == "" {
			return &Releases{}
		}
		// Early releases have no installer. Build before Go is selected, because grade may need a newer Go than it
		// compiled students' code with.
		dir := "raftlab-" + revision
		r.Command = filepath.Join(dir, "grade")
		r.Setup = []string{
			"git clone https://github.com/raftlab/raftlab " + dir,
			"git -C " + dir + " checkout " + revision,
			"go -C " + dir + " build ./cmd/grade",
		}
	}
	if wasGo != isGo {
		if !version.IsValid(gorelease.Name(wasGo)) {
			return &Releases{}
		}
		r.Setup = append(r.Setup, gorelease.Select(wasGo))
	}
	return r
}

// A version of grade is a tag, a pseudo-version that ends in a commit, or "devel-" and a commit. See Version.
var (
	commitInVersion = regexp.MustCompile(`^(?:devel|v[0-9a-z.-]+[-.]\d{14})-([0-9a-f]{12})(?:\+[0-9a-f]{12})?$`)
	tagInVersion    = regexp.MustCompile(`^v\d+\.\d+\.\d+(?:-[0-9a-z.]+)?$`)
)

// revisionOf returns the Git tag or commit from which a version of grade was built, or "" if there is none.
func revisionOf(graderVersion string) string {
	if m := commitInVersion.FindStringSubmatch(graderVersion); m != nil {
		return m[1]
	}
	return tagInVersion.FindString(graderVersion)
}
