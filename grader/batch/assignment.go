package batch

// This file defines the assignment, which combines a course file with a lab and a course year. It is also the only
// place that decides which year applies to a class.

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/lab/score"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// An assignment describes what a class is graded on: the lab, the course year, the meaning of the course file's names,
// and the points of each test. It never changes after it is built. To try other settings, build another one.
type assignment struct {
	course  *Course
	lab     *grader.Lab // has the parts and tests of all years
	year    classYear
	dialect dialect
	names   resolvedNames
	points  pointsTable // for the parts and tests of year.ofTests
}

// newAssignment builds the assignment of a class that is graded with this release.
func newAssignment(c *Course, lab *grader.Lab, year classYear) *assignment {
	return assignmentInDialect(namesByYear{}, c, lab, year)
}

// assignmentFor builds an assignment without a results folder. Only the course file can supply the year then.
func (c *Course) assignmentFor(lab *grader.Lab) *assignment {
	return newAssignment(c, lab, decideYear(c, &Spec{Edition: c.Edition}, nil))
}

// rebuild returns the same class's assignment for other settings or another version of the lab. It keeps the year.
func (a *assignment) rebuild(c *Course, lab *grader.Lab) *assignment {
	return assignmentInDialect(a.dialect, c, lab, a.year)
}

func assignmentInDialect(d dialect, c *Course, lab *grader.Lab, year classYear) *assignment {
	return assignmentWithNames(d, c, lab, year, d.resolve(c, lab, year.ofNames))
}

// assignmentWithNames builds an assignment from names that are already resolved. It copies c, which its owner may edit.
func assignmentWithNames(d dialect, c *Course, lab *grader.Lab, year classYear, names resolvedNames) *assignment {
	a := &assignment{course: new(*c), lab: lab, year: year, dialect: d, names: names}
	counted := withoutParts(lab.ForEdition(year.ofTests), courselabs.AbsentParts(lab, year.ofTests))
	a.points = a.computePoints(counted, a.coursePoints)
	return a
}

// A classYear is the course year of a class, such as "6.5840-2024". A field is "" if the year is unknown.
//
// The two fields are usually equal. They differ if the instructor changes the setting "edition" without a regrade,
// because an edited course file applies at once, whereas the stored results keep their tests.
type classYear struct {
	ofNames string // decides what a name such as 4A means in the course file
	ofTests string // decides which tests count
}

// decideYear returns the year of a class that is graded with the given Spec. A configured year takes precedence over a
// detected one. If the Spec has neither, the class's stored results decide, so that a submission that could not be
// built is listed with the same tests as most others. `records` is nil if only the names matter.
func decideYear(c *Course, spec *Spec, records map[string]*Record) classYear {
	return classYear{
		ofNames: cmp.Or(c.Edition, spec.Year),
		ofTests: cmp.Or(spec.year(), mostFrequentYear(records)),
	}
}

// year returns the class's course year, configured or detected, or "" if it has none.
func (s *Spec) year() string { return cmp.Or(s.Edition, s.Year) }

// courseYear returns the year of MIT's course for which the submission was graded: the configured year, or else the
// year that was detected from the code. It returns "" if none is configured and the submission could not be built.
func (r *Record) courseYear() string {
	if r.Result == nil {
		return r.Spec.Edition
	}
	return cmp.Or(r.Spec.Edition, r.Result.Edition)
}

// mostFrequentYear returns the course year that most of the records were graded for, or "" if none has a year.
func mostFrequentYear(records map[string]*Record) string {
	counts := make(map[string]int)
	for _, r := range records {
		counts[r.courseYear()]++
	}
	delete(counts, "")

	best := ""
	for _, edition := range slices.Sorted(maps.Keys(counts)) {
		if counts[edition] > counts[best] {
			best = edition
		}
	}
	return best
}

// A dialect is a way to read the names in a course file. A class keeps the dialect of its first grading until a
// regrade, so that an upgrade of the grader changes no grade.
type dialect interface {
	// resolve returns the meanings of c's names in the given lab and course year.
	resolve(c *Course, lab *grader.Lab, year string) resolvedNames
	// inexactPointsKey returns a key in Course.Points that stands for p although it is spelled differently, or "".
	inexactPointsKey(a *assignment, p *script.Part) string
	// sharesPoints reports whether two parts that have the same key in Course.Points divide its points between them.
	sharesPoints(key string, p, q *script.Part) bool
}

// namesByYear is the dialect of this release. Each of MIT's names selects the parts that it has in the class's year.
type namesByYear struct{}

func (namesByYear) resolve(c *Course, lab *grader.Lab, year string) resolvedNames {
	return (&nameResolver{course: c, lab: lab, year: year}).resolve()
}

// inexactPointsKey accepts a key that differs in case, as "3c" does.
func (namesByYear) inexactPointsKey(a *assignment, p *script.Part) (key string) {
	for name := range a.course.Points {
		if a.namesPart(name, p) {
			key = max(key, name) // independent of the map's order
		}
	}
	return key
}

func (namesByYear) sharesPoints(string, *script.Part, *script.Part) bool { return true }

// readsNamesByYear returns the value for ledger.Results.NamesByYear, which records the class's dialect.
func (a *assignment) readsNamesByYear() bool { return a.dialect == namesByYear{} }

// gradesPart reports whether the course grades a part.
func (a *assignment) gradesPart(p *script.Part) bool {
	parts := a.course.Parts
	return len(parts) == 0 || slices.ContainsFunc(parts, func(name string) bool { return a.namesPart(name, p) })
}

// timeForPart looks up p in a map from part names to times, first by its name and then by its aliases. It returns the
// zero time if the part is missing.
func (a *assignment) timeForPart(times map[string]time.Time, p *script.Part) time.Time {
	for _, name := range append([]string{p.Name}, slices.Sorted(maps.Keys(times))...) {
		if t, ok := times[name]; ok && a.namesPart(name, p) {
			return t
		}
	}
	return time.Time{}
}

// deadline returns a part's deadline without extensions, or zero if it has none.
func (a *assignment) deadline(p *script.Part) time.Time {
	return cmp.Or(a.timeForPart(a.course.deadlines, p), a.course.Due.Time)
}

// withoutParts returns the lab without the named parts. It does not modify lab.
func withoutParts(lab *grader.Lab, parts []string) *grader.Lab {
	if len(parts) == 0 {
		return lab
	}
	l := *lab
	s := *lab.Lab
	s.Parts = slices.DeleteFunc(slices.Clone(s.Parts), func(p *script.Part) bool { return slices.Contains(parts, p.Name) })
	l.Lab = &s
	return &l
}

// wantedSpec is like NewSpec, but can reuse the secret seed of the results folder. The parameter `old` is the folder's
// current Spec, or nil.
func (a *assignment) wantedSpec(goRelease string, old *Spec) (Spec, error) {
	c := a.course
	lab := a.lab
	lim, err := c.limits()
	if err != nil {
		return Spec{}, err
	}
	if err := a.names.ambiguous; err != nil {
		return Spec{}, err
	}

	s := Spec{
		Grader: Version(), Go: goRelease, Lab: lab.Name, Hash: lab.Hash, Edition: c.Edition,
		Modules: c.Modules, Seeds: c.Seeds.Count, Limits: lim, Folder: c.Folder, Rules: score.Rules,
	}
	if c.Edition == "" {
		s.Year = a.year.ofNames
	}
	if c.Raft.IsReference() {
		s.Raft = c.Raft
	}

	// The secret seed normally comes from an environment variable. If the course file is the results folder's stored
	// copy, or belongs to a course, that variable may be unset, because the gradings also store the seed.
	seeds := c.Seeds
	secretUnset := seeds.FirstEnv != "" && os.Getenv(seeds.FirstEnv) == ""
	if (c.stored != nil || c.ofSemester) && old != nil && secretUnset {
		seeds = SeedRules{First: old.Seed}
	}
	s.Seed, err = seeds.FirstSeed(os.Getenv)
	if err != nil {
		return Spec{}, err
	}

	// Use the lab's names and order of parts, so that equivalent course files yield the same Spec.Key.
	for _, p := range lab.Parts {
		if len(c.Parts) > 0 && a.gradesPart(p) {
			s.Parts = append(s.Parts, p.Name)
		}
	}
	return s, nil
}

// evidence returns the settings that tell the lab and the year.
func (c *Course) evidence() courselabs.Class {
	return courselabs.Class{Edition: c.Edition, Parts: c.Parts, Names: c.PartNames()}
}

// labTests returns the tests of all parts of a lab.
func labTests(lab *grader.Lab) (all []*script.Test) {
	for _, p := range lab.Parts {
		all = append(all, p.Tests...)
	}
	return all
}
