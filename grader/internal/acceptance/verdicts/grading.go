package verdicts

// The file verdicts.txt has a row with the expected result for each test program. This file handles the rows of
// correct and of unfinished programs. It computes a row from a full grading, and checks a partial grading against an
// existing row. "Advice" is a remark in a report that costs no points.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Grading is the outcome of running some or all of a lab's tests on a program that has no planted bug.
type Grading struct {
	Points   map[string]float64 // by part; contains only the parts that ran
	Failures []string           // each as "part/test seed property"
	Advice   []string           // the tests that made a remark without deducting points, as "part/test"
}

// A Run is one seed of one test.
type Run struct {
	Part, Test string
	Seed       uint64
}

// adviceMark separates two lists in Row.Detail: the points of each part, and the tests that gave advice. An example is
// "30 70 with advice in election/initial".
const adviceMark = " with advice in "

func formatPoints(points float64) string { return fmt.Sprintf("%.4g", points) }

// partsOf returns the names of the lab parts to which the runs belong, in the order of the runs.
func partsOf(runs []Run) (parts []string) {
	for _, run := range runs {
		parts = append(parts, run.Part)
	}
	return slices.Compact(parts)
}

// Row returns the program's row for verdicts.txt. `all` lists all runs of the lab, in order, and g must cover all of
// them.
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

// Fits returns an error if g contradicts `row`, the program's expected result from verdicts.txt. g may be incomplete:
// `done` lists the runs that were executed, and `all` lists all runs of the lab.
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
		return errors.New("the program has no row. Run make verdicts BUGS=NAME, without TESTS")
	}

	if err != nil {
		return fmt.Errorf("%w\nThe row is\n%v\nIf it should change, run make verdicts BUGS=%s, without TESTS",
			err, row, row.Program)
	}
	return nil
}

// checkFailures checks that the grading has exactly the listed failures. A listed failure is expected only if its run
// was executed, that is, if the run is in the slice `done`.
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

// checkAdvice checks that exactly the listed tests gave advice (a remark that costs no points). A listed test may give
// none if some of its runs were skipped.
func (g Grading) checkAdvice(listed []string, skipped []Run) error {
	for _, test := range g.Advice {
		if !slices.Contains(listed, test) {
			return fmt.Errorf("%s gives new advice", test)
		}
	}

	for _, test := range listed {
		// verdicts.txt doesn't say which of the test's seeds produces the advice. If a seed was skipped, missing
		// advice is therefore not an error.
		unsure := slices.ContainsFunc(skipped, func(run Run) bool { return run.Part+"/"+run.Test == test })
		if !unsure && !slices.Contains(g.Advice, test) {
			return fmt.Errorf("%s gives no advice any more", test)
		}
	}
	return nil
}

// checkPoints checks that each lab part parts[i] got the points in listed[i]. `incomplete` names the parts in which
// some runs were skipped. These parts may have fewer points.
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
