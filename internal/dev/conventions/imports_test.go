package conventions_test

// This file enforces the direction of imports. Test files are exempt.

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const module = "github.com/raftlab/raftlab/"

// No two folders with the same parent import each other, directly or through a third one. A package counts as a sibling
// of the folders inside it.
func TestImports(t *testing.T) {
	imports := importGraph{}
	for _, src := range parseSources(t) {
		pkg := path.Dir(src.name)
		for _, spec := range src.Imports {
			imported, isOurs := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			if isOurs && !strings.HasSuffix(src.name, "_test.go") {
				imports.add(pkg, imported)
			}
		}
	}
	if circle := imports.circle(); circle != nil {
		t.Errorf("folders import each other:\n%s", strings.Join(circle, "\n"))
	}
}

func TestCircleOfImportsIsFound(t *testing.T) {
	for imports, want := range map[string][]string{
		"a/x>b a/y>b b>c a>a/x a/y>a": nil,
		"a/x>b/x b/y>a/y":             {"a/x imports b/x", "b/y imports a/y"},
		"p/a>p/b p/b/x>p/c p/c>p/a/y": {"p/a imports p/b", "p/b/x imports p/c", "p/c imports p/a/y"},
		"p>p/a/x p/a/y>p":             {"p imports p/a/x", "p/a/y imports p"},
	} {
		g := importGraph{}
		for edge := range strings.FieldsSeq(imports) {
			pkg, imported, _ := strings.Cut(edge, ">")
			g.add(pkg, imported)
		}
		if diff := cmp.Diff(want, g.circle()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", imports, diff)
		}
	}
}

// An importGraph maps a folder to the siblings that it imports, each with one example of such an import.
type importGraph map[string]map[string]string

// add records an import between the two siblings at which the packages' paths part. For example, an import of
// grader/vet/internal/lock by grader/cli is one of grader/vet by grader/cli. The sibling "grader/." is the package
// grader itself.
func (g importGraph) add(pkg, imported string) {
	from, to := strings.Split(pkg+"/.", "/"), strings.Split(imported+"/.", "/")
	shared := 0
	for from[shared] == to[shared] {
		shared++
	}

	folder, sibling := strings.Join(from[:shared+1], "/"), strings.Join(to[:shared+1], "/")
	if g[folder] == nil {
		g[folder] = make(map[string]string)
	}
	g[folder][sibling] = pkg + " imports " + imported
}

// circle returns imports that lead from a folder back to it, or nil if there are none.
func (g importGraph) circle() []string {
	for _, start := range slices.Sorted(maps.Keys(g)) {
		if route := g.route(start, start, make(map[string]bool)); route != nil {
			return route
		}
	}
	return nil
}

// route returns imports that lead from one folder to another, or nil if there are none.
func (g importGraph) route(from, to string, visited map[string]bool) []string {
	visited[from] = true
	for _, next := range slices.Sorted(maps.Keys(g[from])) {
		step := []string{g[from][next]}
		if next == to {
			return step
		}
		if !visited[next] {
			if rest := g.route(next, to, visited); rest != nil {
				return append(step, rest...)
			}
		}
	}
	return nil
}

// isInside reports whether a package is in one of the folders, which are separated by spaces.
func isInside(pkg, folders string) bool {
	return slices.ContainsFunc(strings.Fields(folders), func(f string) bool { return strings.HasPrefix(pkg+"/", f+"/") })
}

// Other modules can import every package outside an internal folder, so a new one needs a user outside this project or
// in another of its folders. The kit is exempt, and so are the examples in docs, which are separate modules.
func TestPublicPackages(t *testing.T) {
	want := strings.Fields(`
		grader grader/batch grader/batch/gradescope grader/batch/queue grader/build grader/cli grader/debug
		grader/explain grader/explain/recording grader/explain/view grader/report grader/submission grader/vet
		grader/web labs raft`)

	public := make(map[string]bool)
	for _, src := range parseSources(t) {
		pkg := path.Dir(src.name)
		isProgram := src.Name.Name == "main" || strings.HasSuffix(src.name, "_test.go")
		if !isProgram && !strings.Contains("/"+pkg+"/", "/internal/") && !isInside(pkg, "labs/kit docs") {
			public[pkg] = true
		}
	}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(public))); diff != "" {
		t.Errorf("move a new package into an internal folder (-want +got):\n%s", diff)
	}
}
