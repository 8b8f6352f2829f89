//go:build js && wasm

package web

import (
	"fmt"
	"regexp"

	"github.com/raftlab/raftlab/grader/submission"
)

// earlierGoMod matches the go.mod of our skeletons before they named Go 1.27. site/src/storage/goMod.stored.ts has the
// same pattern, for downloads.
var earlierGoMod = regexp.MustCompile(`^(module raftlab\.example/lab\n\ngo )1\.2[4-6]\n$`)

// withTodaysGo lets a draft from an earlier release use the language of the given Go release, because the exercises
// don't let a learner edit go.mod. The draft keeps its runs, and can use the precompiled kit. It changes and returns
// `files`.
func withTodaysGo(files map[string]string, release string) map[string]string {
	if m := earlierGoMod.FindStringSubmatch(files["go.mod"]); m != nil {
		files["go.mod"] = fmt.Sprintf("%s1.%d\n", m[1], submission.GoMinor(release))
	}
	return files
}
