// Package courselabs finds the built-in labs in a checkout of MIT's course, and names their parts as the course did in
// the checkout's year. A [Checkout] chooses the lab for one student, and a [Class] the lab and the year for a course
// file and its submissions. All commands and the website use this package, so "3A" means the same tests everywhere.
package courselabs

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// anyGo is a Go version that satisfies every go.mod. The installed Go doesn't matter for detecting labs, and the build
// checks the real version later.
const anyGo = "go1.99"

// Recognize returns the course year of a lab's code in src. It fails if one of the lab's packages is missing.
func Recognize(lab *grader.Lab, src submission.Source) (*submission.Edition, error) {
	return RecognizeCode(lab.Submission(), src)
}

// RecognizeCode is like Recognize, for a result of [Required].
func RecognizeCode(lab submission.Lab, src submission.Source) (*submission.Edition, error) {
	src.Lab = lab
	src.GoVersion = anyGo
	return submission.Recognize(src)
}

// IsCourseYear reports whether e is a year of the MIT course, as opposed to nil or raftlab's own layout.
func IsCourseYear(e *submission.Edition) bool { return e != nil && e.Number != "" }

// Aliases returns the aliases that a part has in one year of the MIT course, such as A and 2A in 2021.
func Aliases(p *script.Part, year *submission.Edition) []string {
	return slices.DeleteFunc(slices.Clone(p.Aliases), func(alias string) bool {
		if p.Editions != nil {
			return !p.AliasInEdition(alias, year.Name)
		}
		return hasLabNumber(alias) && !strings.HasPrefix(alias, year.Number)
	})
}

// hasLabNumber reports whether an alias starts with a lab's number, as 3A does.
func hasLabNumber(alias string) bool { return strings.IndexAny(alias, "123456789") == 0 }

// PartNames returns MIT's names for the lab's parts in a course year, such as 4A and 4B. It returns nil unless year is
// a course year.
func PartNames(lab *grader.Lab, year *submission.Edition) []string {
	if !IsCourseYear(year) {
		return nil
	}

	var names []string
	for _, p := range lab.Parts {
		if !slices.ContainsFunc(p.Requires, func(name string) bool { return slices.Contains(year.Lacks, name) }) {
			names = append(names, Aliases(p, year)...)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !hasLabNumber(name) })
	slices.Sort(names)
	return slices.Compact(names)
}

// Compare orders two labs as the course does. Labs without numbered parts, such as 3A, come first. In a tie, the lab
// with fewer packages comes first. That puts the key/value server before the lock service, which builds on it.
func Compare(a, b *grader.Lab, year *submission.Edition) int {
	return cmp.Or(slices.Compare(PartNames(a, year), PartNames(b, year)), len(a.Packages)-len(b.Packages))
}
