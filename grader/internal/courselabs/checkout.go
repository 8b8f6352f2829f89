package courselabs

import (
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/submission"
)

// A Checkout describes the built-in labs in one student's code. The code comes either from "grade init" or from MIT's
// repository, which contains all labs from the start.
type Checkout struct {
	Labs      []*CheckoutLab // all built-in labs, the Raft lab first
	Enclosing *CheckoutLab   // the lab, other than Raft, whose package contains the folder; or nil

	source       submission.Source
	skeletonLabs []*CheckoutLab // the labs whose starter code from "grade init" is in the folder
}

// A CheckoutLab is a built-in lab, whose code may be missing from the checkout.
type CheckoutLab struct {
	Builtin
	// Find returns the folder to grade and the year of the MIT course that the code belongs to. It returns "" and nil
	// if the lab's code is missing. The search parses the code, so it runs only on first use.
	Find func() (string, *submission.Edition)
}

// A Finder implements CheckoutLab.Find for any lab.
type Finder func(submission.Lab) (string, *submission.Edition)

// NewCheckout inspects the folder src.Dir.
func NewCheckout(builtins []Builtin, src submission.Source, find Finder) *Checkout {
	co := withLabs(builtins, src, find)
	co.inspect(src.Dir)
	return co
}

// withLabs is like NewCheckout, but reads no files.
func withLabs(builtins []Builtin, src submission.Source, find Finder) *Checkout {
	co := &Checkout{source: src}
	for _, b := range builtins {
		findOnce := sync.OnceValues(func() (string, *submission.Edition) { return find(b.Code) })
		co.Labs = append(co.Labs, &CheckoutLab{Builtin: b, Find: findOnce})
	}
	return co
}

// inspect looks for the labs that the student has begun in dir.
func (co *Checkout) inspect(dir string) {
	co.Enclosing = co.ServiceIn(dir)
	for _, l := range co.Labs {
		if l.hasSkeleton && l.Code.Begun(co.source.Files, dir) {
			co.skeletonLabs = append(co.skeletonLabs, l)
		}
	}
}

// Begun returns the lab that the folder itself points to: the service whose package it is, or else the last lab whose
// skeleton it contains. It returns nil if there is neither, as in the root of MIT's repository.
func (co *Checkout) Begun() *CheckoutLab {
	if co.Enclosing == nil && len(co.skeletonLabs) > 0 {
		return co.skeletonLabs[len(co.skeletonLabs)-1]
	}
	return co.Enclosing
}

// IsAdded reports whether the folder contains the lab's starter code from "grade init".
func (co *Checkout) IsAdded(l *CheckoutLab) bool { return slices.Contains(co.skeletonLabs, l) }

// Raft returns the Raft lab.
func (co *Checkout) Raft() *CheckoutLab { return co.Labs[0] }

// Edition returns the course year of the lab's code, or nil if the code is missing.
func (l *CheckoutLab) Edition() *submission.Edition {
	_, e := l.Find()
	return e
}

// Has reports whether the checkout contains code for the lab l.
func (co *Checkout) Has(l *CheckoutLab) bool {
	return l == co.Enclosing || co.IsAdded(l) || l.Edition() != nil
}

// Year returns the checkout's course year, or nil if the checkout is not from the MIT course.
func (co *Checkout) Year() *submission.Edition {
	for _, l := range co.Labs {
		if e := l.Edition(); IsCourseYear(e) {
			return e
		} else if e != nil {
			break
		}
	}
	return nil
}

// isYearCertain reports whether we know for sure which number the Raft lab has in this checkout. Either --edition or
// the names of MIT's tests must confirm the number. The student's code alone is ambiguous: it looks the same in 2023,
// when Raft was lab 2, and in 2024, when Raft was lab 3.
func (co *Checkout) isYearCertain() bool {
	year := co.Year()
	return year != nil && (co.source.Edition != "" || hasCourseTests(year))
}

// hasCourseTests reports whether the code came with MIT's tests for Raft.
func hasCourseTests(e *submission.Edition) bool {
	return slices.ContainsFunc(e.Tests, func(test string) bool { return strings.HasSuffix(test, e.Number+"A") })
}

// ServiceIn returns the lab that best matches the Go package in dir, or nil. It never returns the Raft lab.
func (co *Checkout) ServiceIn(dir string) *CheckoutLab {
	var best *CheckoutLab
	bestFit := 0
	for _, l := range co.Labs {
		if fit := l.Code.Fit(co.source.Files, dir); fit > bestFit {
			best, bestFit = l, fit
		}
	}
	return best
}
