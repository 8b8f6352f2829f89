// Package evidence remembers which simulated runs one version of a student's code has passed and failed.
//
// A [Record] consists of sets of runs, and has no counters. The same run always has the same outcome, so adding it
// twice changes nothing, and records can be merged in any order. Thus no crash and no concurrent command can make a
// count too high. A [Store] keeps a record in the cache.
package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
)

// A Method is one way to look for a bug.
type Method string

const (
	Seeds Method = "seeds" // run a test with another seed, like grade --seed
	Races Method = "races" // run a test under the race detector, like grade race
	Hunt  Method = "hunt"  // run a random scenario, like grade hunt
)

// A Series is a sequence of numbered runs: the seeds of one test, or the scenarios of one hunt.
type Series struct {
	Method Method
	Name   string // the test, as "part/test", or the seed of the hunt
}

// HuntSeries returns the series of the hunt with the given seed.
func HuntSeries(seed uint64) Series { return Series{Hunt, strconv.FormatUint(seed, 10)} }

// HuntSeed is the inverse of [HuntSeries].
func (s Series) HuntSeed() uint64 {
	seed, _ := strconv.ParseUint(s.Name, 10, 64)
	return seed
}

// An Outcome tells how a run has ended.
type Outcome string

const (
	Passed Outcome = "passed"
	Failed Outcome = "failed" // it violated a property, or had a data race
	Cut    Outcome = "cut"    // the race detector checked only its beginning, and found nothing there
)

// A Record is a set of finished runs, with their outcomes. The zero value is empty.
type Record struct {
	Runs map[Outcome]map[Method]map[string]Set `json:"runs,omitempty"` // the last key is Series.Name

	// Scripts contains the absolute path of the saved script of each failed scenario, by the script's name.
	Scripts map[string]string `json:"scripts,omitempty"`
}

// Add adds the runs of a series with the numbers from first to last.
func (r *Record) Add(o Outcome, s Series, first, last uint64) {
	if r.Runs == nil {
		r.Runs = map[Outcome]map[Method]map[string]Set{}
	}
	if r.Runs[o] == nil {
		r.Runs[o] = map[Method]map[string]Set{}
	}
	if r.Runs[o][s.Method] == nil {
		r.Runs[o][s.Method] = map[string]Set{}
	}
	r.Runs[o][s.Method][s.Name] = r.Set(o, s).with(first, last)
}

// AddScript remembers where the script with the given name was saved.
func (r *Record) AddScript(name, file string) {
	if r.Scripts == nil {
		r.Scripts = map[string]string{}
	}
	r.Scripts[name] = file
}

// Merge adds everything in other to r.
func (r *Record) Merge(other Record) {
	for o, methods := range other.Runs {
		for method, sets := range methods {
			for name, set := range sets {
				for _, span := range set {
					r.Add(o, Series{method, name}, span.First, span.Last)
				}
			}
		}
	}
	for name, file := range other.Scripts {
		r.AddScript(name, file)
	}
}

// Set returns the numbers of the runs of a series that had the outcome o.
func (r *Record) Set(o Outcome, s Series) Set { return r.Runs[o][s.Method][s.Name] }

// IsClean reports whether a run has finished without a find.
func (r *Record) IsClean(s Series, n uint64) bool {
	return (r.Set(Passed, s).Has(n) || r.Set(Cut, s).Has(n)) && !r.Set(Failed, s).Has(n)
}

// Series returns the series of a method in which some run had the outcome o, sorted by name.
func (r *Record) Series(o Outcome, m Method) (series []Series) {
	for _, name := range slices.Sorted(maps.Keys(r.Runs[o][m])) {
		series = append(series, Series{m, name})
	}
	return series
}

// A Set is a set of numbers. Its spans are in ascending order, and neither overlap nor touch.
type Set []Span

// A Span is the numbers from First to Last, including both.
type Span struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// Has reports whether n is in the set.
func (s Set) Has(n uint64) bool {
	i, _ := slices.BinarySearchFunc(s, n, func(span Span, n uint64) int { return cmp.Compare(span.Last, n) })
	return i < len(s) && s[i].First <= n
}

// Len returns the size of the set.
func (s Set) Len() (n int) {
	for _, span := range s {
		n += int(span.Last-span.First) + 1
	}
	return n
}

// with returns the union of s and the numbers from first to last. It doesn't change s.
func (s Set) with(first, last uint64) Set {
	var before, after Set
	for _, span := range s {
		switch {
		case span.Last < first && first-span.Last > 1:
			before = append(before, span)
		case span.First > last && span.First-last > 1:
			after = append(after, span)
		default:
			first, last = min(first, span.First), max(last, span.Last)
		}
	}
	return slices.Concat(before, Set{{first, last}}, after)
}
