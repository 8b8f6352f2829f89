package verdicts

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Grading is the outcome of all or some runs of a program without bugs.
type Grading struct {
	Points   map[string]float64 // for each part that ran
	Failures []string           // as Caught returns them
	Advice   []string           // the tests with advice, as "part/test"
}

// A Run is one seed of one test.
type Run struct {
	Part, Test string
	Seed       uint64
}

const adviceMark = " with advice in "

func formatPoints(points float64) string { return fmt.Sprintf("%.4g", points) }

// partsOf returns the parts to which the runs belong, in their order.
func partsOf(runs []Run) (parts []string) {
	for _, run := range runs {
		parts = append(parts, run.Part)
	}
	return slices.Compact(parts)
}

// Row returns the verdict on a grading that did all runs of the program's lab.
func (g Grading) Row(program string, all []Run) Row {
	if len(g.Failures) > 0 {
		return Row{Program: program, Result: Fails, Detail: strings.Join(g.Failures, ", ")}
	}
	var points []string
	for _, part := range partsOf(all) {
		points = append(points, formatPoints(g.Points[part]))
	}
	detail := strings.Join(points, " ")
	if len(g.Advice) > 0 {
		detail += adviceMark + strings.Join(g.Advice, " ")
	}
	return Row{Program: program, Result: Passes, Detail: detail}
}

// Fits returns an error if a grading that did only some of all runs contradicts the program's row.
func (g Grading) Fits(row Row, done, all []Run) error {
	skipped := slices.DeleteFunc(slices.Clone(all), func(run Run) bool { return slices.Contains(done, run) })
	var err error
	switch row.Result {
	case Passes:
		points, advice, _ := strings.Cut(row.Detail, adviceMark)
		err = errors.Join(
			g.checkFailures(nil, done),
			g.checkAdvice(strings.Fields(advice), skipped),
			g.checkPoints(strings.Fields(points), partsOf(all), partsOf(skipped)))
	case Fails:
		err = g.checkFailures(strings.Split(row.Detail, ", "), done)
	default:
		return errors.New("the program has no row. Run make verdicts BUGS=NAME, without TESTS or QUICK")
	}
	if err != nil {
		return fmt.Errorf("%w\nThe row is\n%v\nIf it should change, run make verdicts BUGS=%s, without TESTS or QUICK",
			err, row, row.Program)
	}
	return nil
}

func (g Grading) checkFailures(listed []string, done []Run) error {
	want := slices.DeleteFunc(listed, func(caught string) bool {
		part, test, seed, _ := Row{Detail: caught}.Run()
		return !slices.Contains(done, Run{part, test, seed})
	})
	if !slices.Equal(g.Failures, want) {
		return fmt.Errorf("expected the failures %q, found %q", want, g.Failures)
	}
	return nil
}

func (g Grading) checkAdvice(listed []string, skipped []Run) error {
	for _, test := range g.Advice {
		if !slices.Contains(listed, test) {
			return fmt.Errorf("%s gives new advice", test)
		}
	}
	for _, test := range listed {
		// The row doesn't say which seed gives the advice, so it may be one that didn't run.
		unsure := slices.ContainsFunc(skipped, func(run Run) bool { return run.Part+"/"+run.Test == test })
		if !unsure && !slices.Contains(g.Advice, test) {
			return fmt.Errorf("%s gives no advice any more", test)
		}
	}
	return nil
}

// checkPoints expects the listed points for each part that ran whole, and at most those for an incomplete one.
func (g Grading) checkPoints(listed, parts, incomplete []string) error {
	if len(listed) != len(parts) {
		return fmt.Errorf("the program has the parts %v", parts)
	}
	for i, part := range parts {
		points, ran := g.Points[part]
		if !ran {
			continue
		}
		got, _ := strconv.ParseFloat(formatPoints(points), 64) // rounded as in the row
		want, err := strconv.ParseFloat(listed[i], 64)
		if err != nil || got > want || (got < want && !slices.Contains(incomplete, part)) {
			return fmt.Errorf("%s gets %v points instead of %s", part, got, listed[i])
		}
	}
	return nil
}
