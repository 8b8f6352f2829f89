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
	{"base", `raft labs grader/i18n internal/lab/frozen internal/learn/action internal/checkout/courseyear
		internal/checkout/datafile internal/sandbox/goenv internal/sandbox/gorelease internal/sandbox/limits
		internal/shell internal/textfile`},
	{"simulation", "grader/sim grader/check grader/script grader/reference internal/protocol internal/sandbox labs/lessons"},
	{"build", "grader/submission grader/build grader/vet grader/editor internal/checkout"},
	{"grading", `grader internal/hunt internal/lab/score internal/learn/livecluster internal/dev/acceptance
		internal/explain/activity internal/explain/diagnosis internal/explain/exectrace internal/explain/keyhistory
		internal/explain/racedetector internal/explain/roles internal/explain/sampler internal/explain/shards
		internal/explain/timeline`},
	{"explanation", "internal/explain"},
	{"front ends", `grader/report grader/batch grader/debug grader/live grader/race internal cmd wasm
		internal/checkout/courselabs internal/checkout/gotest internal/explain/progress`},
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
