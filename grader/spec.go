package grader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Spec selects tests and says how often to run them. A Program and a Spec determine
// the Result.
type Spec struct {
	Parts []string       // names of parts, also the course's such as "3A"; empty: all parts
	Match *regexp.Regexp // matches "part/test" or the course's name of the test; nil: all tests
	Seed  uint64         // first seed; 0 means 1
	Seeds int            // runs per test, with consecutive seeds; 0: each test's own number
	// Fuel limits the work of the servers, in loop iterations; 0 means DefaultFuel. A run may
	// use a tenth of it for each group of three servers, so a test's result never depends on what
	// else is run. See script.Test.WorkLimit for larger groups.
	Fuel int64
	// FailFast skips a test's remaining runs after its first failure. Otherwise only
	// slow failures do that, and only if Seeds is 0.
	FailFast bool
	// StopEarly skips the remaining tests as soon as a test has failed, and a few runs have together taken
	// much more work than a whole grading of a correct server. Such a Result has Skipped tests, so its
	// points are not the grade.
	StopEarly bool
}

// DefaultFuel lets each run use four times what the most wasteful solution that we know needs.
const DefaultFuel = 10 * host.RunFuel

// groupFuel returns the limit of a group of three servers in one run.
func (s Spec) groupFuel() int64 { return max(1, cmp.Or(s.Fuel, DefaultFuel)/10) }

// runFuel returns the limit of one run of a test.
func (s Spec) runFuel(t *script.Test) int64 { return t.WorkLimit(s.groupFuel()) }

// Check reports names that the lab does not have, before anything is built. Its error
// wraps ErrNoTests.
func (s Spec) Check(lab *Lab) error {
	for _, name := range s.Parts {
		if !slices.ContainsFunc(lab.Parts, func(p *script.Part) bool { return p.HasName(name) }) {
			return fmt.Errorf("%w: the lab %s has no part %q", ErrNoTests, lab.Name, name)
		}
	}
	for _, p := range lab.Parts {
		if slices.ContainsFunc(p.Tests, s.selects) {
			return nil
		}
	}
	return fmt.Errorf("%w %s", ErrNoTests, s.Match)
}

func (s Spec) wantsPart(p *script.Part) bool {
	return len(s.Parts) == 0 || slices.ContainsFunc(s.Parts, p.HasName)
}

func (s Spec) selects(t *script.Test) bool {
	return (s.wantsPart(t.Part) && s.matches(t)) || s.matchesMovedTest(t)
}

// matchesMovedTest reports whether Match asks for t by its name in the part that it has moved from. A pattern
// for that whole part, such as "election/", doesn't.
func (s Spec) matchesMovedTest(t *script.Test) bool {
	from := t.MovedFrom
	if from == nil || s.Match == nil || (!s.wantsPart(from) && !s.wantsPart(t.Part)) {
		return false
	}
	return slices.ContainsFunc(append([]string{from.Name}, from.Aliases...), func(part string) bool {
		misses := func(t *script.Test) bool { return !s.Match.MatchString(part + "/" + t.Name) }
		return !misses(t) && slices.ContainsFunc(from.Tests, misses)
	})
}

func (s Spec) matches(t *script.Test) bool {
	return s.matchesOwnName(t) || slices.ContainsFunc(t.Part.Aliases, func(also string) bool {
		return s.Match.MatchString(also + "/" + t.Name)
	}) || slices.ContainsFunc(t.CourseNames(), s.Match.MatchString) || s.matchesReplacedTest(t, t.Part.Aliases)
}

// matchesReplacedTest reports whether Match asks for a test that t replaces, as in "shards/static" or "5A/static".
// aliases are the names of t's part that count.
func (s Spec) matchesReplacedTest(t *script.Test, aliases []string) bool {
	return slices.ContainsFunc(t.Replaces, func(old string) bool {
		part, name, _ := strings.Cut(old, "/")
		byAlias := slices.ContainsFunc(aliases, func(also string) bool { return s.matchesOldName(also + "/" + name) })
		return s.matchesOldName(old) || (part == t.Part.Name && byAlias)
	})
}

// matchesOldName reports whether Match is about a test of an earlier release. A pattern like "election/" is not,
// although it matches the name.
func (s Spec) matchesOldName(old string) bool {
	_, name, _ := strings.Cut(old, "/")
	return s.Match.MatchString(old) && strings.Contains(s.Match.String(), name)
}

// matchesOwnName reports whether t is selected by our own name for it.
func (s Spec) matchesOwnName(t *script.Test) bool {
	return s.Match == nil || s.Match.MatchString(t.Part.Name+"/"+t.Name)
}

// slowFailure is the virtual time after which a failure skips the rest of its test's
// runs: most of it was waiting, and the other runs would wait as long.
const slowFailure = 8 * sim.Second

// skipsRest reports whether o makes its test's remaining runs pointless. A latent mistake doesn't, because the test
// may keep its points, and then the other runs decide.
func (s Spec) skipsRest(o *Outcome) bool { return o.Latent == nil && s.endsTest(o) }

// endsTest reports whether o is the last run in the result of a test that fails.
func (s Spec) endsTest(o *Outcome) bool {
	return o.Failure != nil && (s.FailFast || (s.Seeds == 0 && (o.Run.Virtual >= slowFailure || o.ranOutOfFuel())))
}

// A plan lists what a Spec selects for a Program, in the lab's order.
type plan struct {
	spec  Spec
	first []string     // see script.Lab.First
	parts []PartResult // still without tests
	tests []plannedTest
	runs  []plannedRun

	runawayLimit uint64 // see testsToRun
}

type plannedTest struct {
	*script.Test
	part  int // index in plan.parts
	first int // index of its first run in plan.runs
	seeds int // runs
}

type plannedRun struct {
	test int // index in plan.tests
	seed uint64
}

// plan selects the tests. In a checkout of the MIT course it takes the names of that
// year's lab, and leaves out what that lab does not ask for.
func (p *Program) plan(s Spec) (*plan, error) {
	if err := s.Check(p.lab); err != nil {
		return nil, err
	}
	s.Seed, s.Fuel = cmp.Or(s.Seed, 1), cmp.Or(s.Fuel, DefaultFuel)
	pl := &plan{spec: s, first: p.lab.First, runawayLimit: p.lab.runawayLimit()}
	otherYear := false // some names are those of another year
	var absent []string
	for _, part := range p.lab.Parts {
		if !slices.ContainsFunc(part.Tests, s.selects) {
			continue
		}
		if !s.wantsPartInYear(part, &p.edition) && !slices.ContainsFunc(part.Tests, s.matchesMovedTest) {
			otherYear = true
			continue
		}
		res := PartResult{Name: part.Name, Also: part.Aliases, Title: part.Title, Status: Skipped, Tests: []TestResult{}}
		if p.isAbsent(part) {
			absent = append(absent, part.Name)
			res.Status = Absent
			pl.parts = append(pl.parts, res)
			continue
		}

		res.Course = courseName(part, &p.edition)
		tests := len(pl.tests)
		for _, t := range part.Tests {
			switch {
			case s.matchesMovedTest(t):
				pl.add(t, len(pl.parts))
			case !s.selects(t):
			case !s.matchesInYear(t, &p.edition):
				otherYear = true
			case p.edition.Number != "" && s.needsUnselectedPart(t, p.lab):
				res.SkippedTests++
			default:
				pl.add(t, len(pl.parts))
			}
		}
		if len(pl.tests) > tests || res.SkippedTests > 0 {
			pl.parts = append(pl.parts, res)
		}
	}
	switch {
	case len(pl.tests) > 0:
		return pl, nil
	case len(absent) > 0:
		return nil, fmt.Errorf("%w: the lab of %s has no part %s", ErrNoTests, p.edition.Name, strings.Join(absent, ", "))
	case otherYear:
		return nil, fmt.Errorf("%w: the lab of %s uses other names for these parts or tests", ErrNoTests, p.edition.Name)
	}
	return pl, nil
}

func (pl *plan) add(t *script.Test, part int) {
	n := cmp.Or(pl.spec.Seeds, t.Seeds)
	pl.tests = append(pl.tests, plannedTest{t, part, len(pl.runs), n})
	for k := range n {
		pl.runs = append(pl.runs, plannedRun{len(pl.tests) - 1, pl.spec.Seed + uint64(k)})
	}
}

// order returns the indexes of the runs in the order in which they should start: one run of each
// test, beginning with the lab's first tests, then the second ones, and so on. Most mistakes show in the first
// run of some test. The verdict doesn't depend on this order.
func (pl *plan) order() []int {
	rank := func(r plannedRun) int {
		t := pl.tests[r.test]
		if i := slices.Index(pl.first, t.Part.Name+"/"+t.Name); i >= 0 {
			return i
		}
		return len(pl.first)
	}
	order := make([]int, len(pl.runs))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		a, b := pl.runs[i], pl.runs[j]
		return cmp.Or(cmp.Compare(a.seed, b.seed), cmp.Compare(rank(a), rank(b)))
	})
	return order
}

// Runs lists the runs that the spec asks for, in the lab's order.
func (p *Program) Runs(s Spec) ([]Run, error) {
	pl, err := p.plan(s)
	if err != nil {
		return nil, err
	}
	runs := make([]Run, len(pl.runs))
	for i, r := range pl.runs {
		t := pl.tests[r.test]
		runs[i] = Run{t.Part.Name, t.Name, r.seed}
	}
	return runs, nil
}

// RunOrder returns the indexes of all Runs in the order in which a host should start them to see
// failures soon. The verdict doesn't depend on it.
func (p *Program) RunOrder(s Spec) ([]int, error) {
	pl, err := p.plan(s)
	if err != nil {
		return nil, err
	}
	return pl.order(), nil
}
