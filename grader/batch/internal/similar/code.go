package similar

// This file cuts a program's functions into windows.

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
)

// windowSize is the number of consecutive nodes in a window, which is a few lines of code.
const windowSize = 16

// hashBits is the length of a window's hash. It leaves room for the index of a program in the same uint64.
const hashBits = 42

// These limits bound the time and memory for a submission, which is untrusted and is read in the batch's own process.
// A long raft.go has about 40 KiB and 3,000 nodes.
const (
	maxCodeSize   = 1 << 20   // bytes parsed of a submission
	maxParsedSize = 256 << 10 // bytes parsed of a file
	maxNodes      = 100_000   // in a submission
	maxNameLength = 100       // characters of a function's name, which each of its passages repeats
)

// Code is a program in the form in which it is compared.
type Code struct {
	// FollowsTutorial means that the program has most of the tutorial's functions, or consists mostly of its code.
	// TutorialPercent is the share of the program that matches the tutorial.
	FollowsTutorial bool
	TutorialPercent int
	// HasOwnFile means that some file of the program differs from all given files.
	HasOwnFile bool

	functions []Function
	lines     []int32  // the source line of each node, for all functions in sequence
	windows   []window // sorted by hash; of several equal windows, only the first
	maxNodes  int      // the limit on len(lines), or 0 for trusted code
}

// A window is a sequence of windowSize nodes within one function.
type window struct {
	hash     uint64
	start    int32 // the first node, as an index into Code.lines
	function int32 // an index into Code.functions
}

// parseFile returns as much of a file as can be parsed, because code with syntax errors is compared too.
func parseFile(name string, src []byte) (*token.FileSet, *ast.File) {
	fset := token.NewFileSet()
	file, _ := parser.ParseFile(fset, name, src, parser.SkipObjectResolution|parser.AllErrors)
	return fset, file
}

// addFile adds the functions of a file, except those that would exceed c.maxNodes.
func (c *Code) addFile(fset *token.FileSet, file *ast.File) {
	var f flattener
	for _, d := range file.Decls {
		fn, ok := d.(*ast.FuncDecl)
		if !ok || fn.Body == nil {
			continue
		}
		f.nodes = f.nodes[:0]
		f.walk(fn.Body)
		if len(f.nodes) < windowSize || (c.maxNodes > 0 && len(c.lines)+len(f.nodes) > c.maxNodes) {
			continue
		}

		for i := range len(f.nodes) - windowSize + 1 {
			hash := hashNodes(f.nodes[i : i+windowSize])
			c.windows = append(c.windows, window{hash, int32(len(c.lines) + i), int32(len(c.functions))})
		}
		for _, n := range f.nodes {
			c.lines = append(c.lines, int32(fset.PositionFor(n.pos, false).Line))
		}
		function := describe(fset, fn)
		function.Name = fmt.Sprintf("%.*s", maxNameLength, function.Name)
		c.functions = append(c.functions, function)
	}
}

func hashNodes(nodes []node) (h uint64) {
	for _, n := range nodes {
		h = (h ^ h>>32 ^ uint64(n.kind)) * 0x9e3779b97f4a7c15 // Fibonacci hashing
	}
	return h >> (64 - hashBits)
}

// compact sorts the windows and removes the repeated ones.
func (c *Code) compact() {
	slices.SortFunc(c.windows, func(a, b window) int {
		if a.hash == b.hash {
			return cmp.Compare(a.start, b.start)
		}
		return cmp.Compare(a.hash, b.hash)
	})
	// The clones drop the spare capacity, because a whole class is in memory at once.
	c.windows = slices.Clone(slices.CompactFunc(c.windows, func(a, b window) bool { return a.hash == b.hash }))
	c.lines = slices.Clone(c.lines)
}

func (c *Code) has(hash uint64) bool {
	_, found := slices.BinarySearchFunc(c.windows, hash, func(w window, h uint64) int { return cmp.Compare(w.hash, h) })
	return found
}

// without returns those of the windows that overlap no excluded window of c. Dropping only the excluded ones isn't
// enough: two students who add the same obvious line to the starter code would share all windows around that line.
func (c *Code) without(windows []window, excluded func(hash uint64) bool) []window {
	covered := make([]bool, len(c.lines))
	for _, w := range c.windows {
		if excluded(w.hash) {
			for i := range int32(windowSize) {
				covered[w.start+i] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(windows), func(w window) bool {
		return covered[w.start] || covered[w.start+windowSize-1]
	})
}
