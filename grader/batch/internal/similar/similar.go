// Package similar finds submissions that were probably copied from a common origin. It doesn't know about teams, so
// the caller passes only one submission per team to [Find].
//
// Programs are compared in two ways:
//
//   - By structure. Each function is reduced to its shape, a hash of its syntax tree. Names, comments and the order of
//     functions are ignored, because people who copy change these first. Functions below 40 syntax nodes are skipped,
//     because everyone writes them alike.
//   - By behavior. The simulation is deterministic, so copies send their messages at the same times when given the
//     same test and seed. Each run has a hash of this behavior. The times are rounded to milliseconds before hashing,
//     because an added print statement would shift them by some virtual nanoseconds.
package similar

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Similar is a group of students whose programs are too similar to be independent.
type Similar struct {
	Students []string `json:"students"`
	// Pairs lists just enough pairs to connect all students of the group, the most similar first.
	Pairs []SimilarPair `json:"pairs"`
}

// SimilarPair describes the similarities between the programs of two students.
type SimilarPair struct {
	Students [2]string `json:"students"`
	// Code is the total size of the functions that have the same syntactic structure ("shape") in both programs.
	// CodeOf is the size of the smaller program. Both count syntax nodes.
	Code   int `json:"code"`
	CodeOf int `json:"codeOf"`
	// Functions lists the pairs of functions with the same shape, the largest first.
	Functions [][2]Function `json:"functions"`
	// Runs is the number of runs in which both programs behaved the same, and RunsOf the number
	// of runs that were compared.
	Runs   int `json:"runs"`
	RunsOf int `json:"runsOf"`
}

// Two programs are reported as similar if their matching code reaches both minCode and minShare, or if they behave the
// same in minRuns runs. The thresholds were calibrated on public solutions, which doesn't rule out false matches in
// other code.
const (
	minFunction = 40   // syntax nodes; smaller functions look the same in everyone's code
	minCode     = 400  // syntax nodes in the matching functions
	minShare    = 0.25 // the matching functions as a fraction of the smaller program
	minRuns     = 5    // runs with the same behavior
	minMessages = 100  // runs with fewer RPCs are too short to compare
)

// A program holds the features of a submission that are compared.
type program struct {
	student   string
	functions []*Function       // excludes the code that all students were given
	size      int               // the total number of syntax nodes in functions
	shape     string            // the shapes of all functions, sorted and joined
	runs      map[string]string // the behavior hash of each run, by test and seed
}

// Work is one student's submission, as input to Find.
type Work struct {
	Student   string
	Functions []Function
	Result    *grader.Result // nil if the code didn't run
}

// Find returns the groups of students with similar programs. It ignores the functions in `given`, which are the
// assignment's starter code.
func Find(all []Work, given []Function) []Similar {
	programs := make([]*program, len(all))
	for i, w := range all {
		programs[i] = newProgram(w, given)
	}

	var pairs []SimilarPair
	for _, c := range findCandidates(programs) {
		if p := programs[c[0]].compare(programs[c[1]]); p.isSuspicious() {
			pairs = append(pairs, p)
		}
	}
	slices.SortStableFunc(pairs, func(a, b SimilarPair) int { return cmp.Compare(b.similarity(), a.similarity()) })

	// Keep only the pairs that connect two separate groups, as in Kruskal's spanning tree algorithm.
	parent := make(map[string]string)
	root := func(student string) string {
		for parent[student] != "" {
			student = parent[student]
		}
		return student
	}
	pairs = slices.DeleteFunc(pairs, func(p SimilarPair) bool {
		a := root(p.Students[0])
		b := root(p.Students[1])
		if a != b {
			parent[b] = a
		}
		return a == b
	})

	groups := []Similar{}
	for _, p := range pairs {
		i := slices.IndexFunc(groups, func(g Similar) bool { return root(g.Students[0]) == root(p.Students[0]) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, Similar{})
		}
		p.Functions = commonFunctions(programs, p.Students)
		g := &groups[i]
		g.Pairs = append(g.Pairs, p)
		g.Students = append(g.Students, p.Students[:]...)
	}

	for i := range groups {
		slices.Sort(groups[i].Students)
		groups[i].Students = slices.Compact(groups[i].Students)
	}
	return groups
}

func newProgram(w Work, given []Function) *program {
	p := &program{student: w.Student, runs: make(map[string]string)}
	var shapes []string
	for i, f := range w.Functions {
		if !slices.ContainsFunc(given, func(x Function) bool { return x.Shape == f.Shape }) {
			p.functions = append(p.functions, &w.Functions[i])
			p.size += f.Size
			shapes = append(shapes, f.Shape)
		}
	}
	slices.Sort(shapes)
	p.shape = strings.Join(shapes, " ")

	if w.Result != nil {
		for _, part := range w.Result.Parts {
			for _, t := range part.Tests {
				for _, r := range t.Runs {
					if r.RPCs >= minMessages {
						p.runs[fmt.Sprintf("%s/%s %d", t.Part, t.Name, r.Seed)] = r.Behavior
					}
				}
			}
		}
	}
	return p
}

// findCandidates returns the pairs of programs that are worth comparing, as indexes. Two programs qualify if they
// contain a function with the same syntactic structure ("shape"), or behave identically in some run.
//
// If several programs match in all their functions, the first program stands in for the rest. Otherwise many copies
// would produce a quadratic number of pairs.
func findCandidates(programs []*program) [][2]int {
	// A feature is the shape of a whole program, the shape of a function, or the behavior of a run.
	byFeature := make(map[string][]int)
	for i, p := range programs {
		features := map[string]bool{p.shape: true}
		for _, f := range p.functions {
			features[f.Shape] = true
		}
		for run, behavior := range p.runs {
			features[run+" "+behavior] = true
		}
		for feature := range features {
			byFeature[feature] = append(byFeature[feature], i)
		}
	}

	seen := make(map[[2]int]bool)
	for feature, list := range byFeature {
		if feature == "" {
			continue // the shape of a program without functions
		}

		represented := make(map[string]bool)
		var representatives []int
		for _, i := range list {
			if shape := programs[i].shape; feature == shape {
				seen[[2]int{list[0], i}] = true
			} else if shape == "" || !represented[shape] {
				represented[shape] = true
				representatives = append(representatives, i)
			}
		}
		for i, a := range representatives {
			for _, b := range representatives[i+1:] {
				seen[[2]int{a, b}] = true
			}
		}
	}

	pairs := make([][2]int, 0, len(seen))
	for p := range seen {
		if p[0] != p[1] {
			pairs = append(pairs, p)
		}
	}
	slices.SortFunc(pairs, func(a, b [2]int) int { return cmp.Or(a[0]-b[0], a[1]-b[1]) })
	return pairs
}

// compare returns the similarities of p and q. It leaves SimilarPair.Functions empty.
func (p *program) compare(q *program) SimilarPair {
	pair := SimilarPair{Students: [2]string{p.student, q.student}, CodeOf: min(p.size, q.size)}

	left := make(map[string]int) // the number of p's unmatched functions, by shape
	for _, f := range p.functions {
		left[f.Shape]++
	}
	for _, f := range q.functions {
		if left[f.Shape] > 0 {
			left[f.Shape]--
			pair.Code += f.Size
		}
	}

	for run, behavior := range p.runs {
		if other, ok := q.runs[run]; ok {
			pair.RunsOf++
			if other == behavior {
				pair.Runs++
			}
		}
	}
	return pair
}

// commonFunctions lists the functions that two students' programs have in common, the largest first.
func commonFunctions(programs []*program, students [2]string) [][2]Function {
	var two [2][]*Function
	for _, p := range programs {
		if i := slices.Index(students[:], p.student); i >= 0 {
			two[i] = slices.Clone(p.functions)
		}
	}

	list := make([][2]Function, 0, min(len(two[0]), len(two[1])))
	for _, f := range two[0] {
		if i := slices.IndexFunc(two[1], func(g *Function) bool { return f.Shape == g.Shape }); i >= 0 {
			list = append(list, [2]Function{*f, *two[1][i]})
			two[1] = slices.Delete(two[1], i, i+1)
		}
	}
	slices.SortStableFunc(list, func(a, b [2]Function) int { return b[0].Size - a[0].Size })
	return list
}

func (p *SimilarPair) isSuspicious() bool {
	sameCode := p.Code >= minCode && float64(p.Code) >= minShare*float64(p.CodeOf)
	return sameCode || p.Runs >= minRuns
}

// similarity returns a score from 0 to 1 for sorting pairs.
func (p *SimilarPair) similarity() float64 {
	return max(float64(p.Code)/float64(max(p.CodeOf, 1)), float64(p.Runs)/float64(max(p.RunsOf, 1)))
}

// Evidence returns a one-line summary of the similarities, for the instructor.
func (p *SimilarPair) Evidence() i18n.Text {
	separator := ", "
	if strings.Contains(p.Students[0]+p.Students[1], ",") {
		separator = "; "
	}
	text := i18n.Verbatim(p.Students[0] + separator + p.Students[1] + ": ")

	if p.Code > 0 {
		text = text.Add(i18n.Sprintf("%d functions with the same structure (%d%% of the code)",
			"%d 个函数结构相同（占代码的 %d%%）", len(p.Functions), p.Code*100/max(p.CodeOf, 1)))
		f := p.Functions[0]
		text = text.Add(i18n.Sprintf(", such as %s in %s:%d and %s in %s:%d", "，例如 %s（%s:%d）和 %s（%s:%d）",
			f[0].Name, f[0].File, f[0].Line, f[1].Name, f[1].File, f[1].Line))
	}

	if p.Runs > 0 {
		if p.Code > 0 {
			text = text.Add(i18n.New("; ", "；"))
		}
		text = text.Add(i18n.Sprintf("the same behavior in %d of %d runs", "%[2]d 次运行中有 %[1]d 次行为相同", p.Runs, p.RunsOf))
	}
	return text
}
