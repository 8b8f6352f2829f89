package conventions_test

// This file enforces the layering of the repository. Test files are exempt.

import (
	"path"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/raftlab/raftlab/"

// layers lists the folders of each layer, from the bottom up. A package may import its own layer and those below it.
// It belongs to the closest folder that is listed.
var layers = []struct{ name, folders string }{
	{"base", `raft labs internal/i18n internal/lab/frozen internal/sim/action internal/lab/courseyear
		internal/sandbox/datafile internal/sandbox/goenv internal/sandbox/gorelease internal/sim/limits
		internal/shell internal/textfile`},
	{"simulation", "internal/sim internal/check internal/lab/script internal/sim/reference internal/protocol internal/sandbox labs/lessons"},
	{"build", "grader/submission grader/build grader/vet internal/source/editor internal/checkout"},
	{"grading", `grader internal/lab/hunt internal/lab/score grader/internal/learn/livecluster grader/internal/acceptance
		grader/explain/activity grader/explain/diagnosis grader/explain/exectrace grader/explain/keyhistory
		grader/explain/racedetector grader/explain/roles grader/explain/sampler grader/explain/shards
		grader/explain/timeline`},
	{"explanation", "grader/explain"},
	{"front ends", `grader/report grader/batch grader/debug grader/debug grader/explain/race internal cmd wasm
		grader/internal/courselabs grader/internal/gotest grader/internal/progress`},
}

// onlyImports further restricts the code that is compiled into other people's programs.
var onlyImports = map[string]string{"raft": "raft", "labs/kit": "raft labs/kit"}

func TestImports(t *testing.T) {
	for _, src := range parseSources(t) {
		pkg := path.Dir(src.name)
		for _, spec := range src.Imports {
			imported, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			if !ours || strings.HasSuffix(src.name, "_test.go") {
				continue
			}
			if from, to := layerOf(pkg), layerOf(imported); to > from {
				t.Errorf("%s (%s) imports %s from a higher layer (%s)", src.name, layers[from].name, imported, layers[to].name)
			}
			for folder, allowed := range onlyImports {
				if isInside(pkg, folder) && !isInside(imported, allowed) {
					t.Errorf("%s imports %s, but may only import: %s", src.name, imported, allowed)
				}
			}
		}
	}
}

// layerOf returns the index in layers of a package, or 0 if none of its folders is listed.
func layerOf(pkg string) int {
	for ; pkg != "."; pkg = path.Dir(pkg) {
		for i, layer := range layers {
			if slices.Contains(strings.Fields(layer.folders), pkg) {
				return i
			}
		}
	}
	return 0
}

func isInside(pkg, folders string) bool {
	return slices.ContainsFunc(strings.Fields(folders), func(f string) bool { return strings.HasPrefix(pkg+"/", f+"/") })
}
