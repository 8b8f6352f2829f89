package steps

// This file checks that the exercises' tests reject wrong solutions and accept correct ones. An exercise's gap is the
// range of lines that the learner writes. Its own check is the test "own/NAME", which calls only the exercise's
// function. A mutant is our solution with one change.

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"golang.org/x/tools/txtar"
)

// readTable returns the lines of a file in testdata, without comments, split at each " | ".
func readTable(file string) (rows [][]string) {
	for line := range strings.Lines(string(must(os.ReadFile("testdata/" + file)))) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' {
			row := strings.Split(line+" ", " | ")
			row[len(row)-1] = strings.TrimSpace(row[len(row)-1])
			rows = append(rows, row)
		}
	}
	return rows
}

// mutantFromRow returns the solution that a row of wrong.txt or right.txt describes. A row contains an exercise's
// name, a piece of our solution ("*" for all of it), and the replacement for that piece.
func mutantFromRow(t *testing.T, row []string) mutant {
	s := *findByName(All(), row[0])
	piece := strings.ReplaceAll(regexp.QuoteMeta(row[1]), " ", `\s+`)
	if row[1] == "*" {
		piece = `(?s).*`
	}
	at := regexp.MustCompile(piece).FindStringIndex(s.Solution)
	if at == nil {
		t.Fatalf("the solution of %s has no %q", row[0], row[1])
	}
	return mutant{s, row[1] + " → " + row[2], s.Solution[:at[0]] + row[2] + s.Solution[at[1]:]}
}

func solutionsIn(t *testing.T, file string) (all []mutant) {
	for _, row := range readTable(file) {
		all = append(all, mutantFromRow(t, row))
	}
	return all
}

// Each solution in right.txt must pass the tests of its exercise. In the finished program, it must also pass the
// checks of all other exercises. Each solution in wrong.txt must fail. If its row has a fourth column, the failure's
// message must contain that text.
func TestLearnersIdeasGetTheirVerdicts(t *testing.T) {
	right := solutionsIn(t, "right.txt")
	wrong := solutionsIn(t, "wrong.txt")
	v := compileVersions(t, func(s Exercise) []string {
		codes := []string{s.Solution, unsolved()[s.Name]}
		for _, m := range slices.Concat(right, wrong) {
			if m.step.Number == s.Number {
				codes = append(codes, m.code)
			}
		}
		return codes
	})

	// fresh returns the program of a learner who has just written m, so all later exercises are unsolved.
	fresh := func(m mutant) *grader.Program { return v.with(solvedUpTo(m.step.Number, withCode(m.step, m.code))) }
	for _, m := range right {
		for _, f := range check(t, fresh(m), m.step.Tests, 0) {
			t.Errorf("%v: %s", m, f)
		}
		for _, s := range All() {
			if f := ownFailure(t, v.with(withCode(m.step, m.code)), s); f != nil {
				t.Errorf("%v fails %s in the finished program: %s", m, s.Name, f.Message.En)
			}
		}
	}

	for i, row := range readTable("wrong.txt") {
		m := wrong[i]
		switch f := ownFailure(t, fresh(m), m.step); {
		case f == nil:
			t.Errorf("%v passes its step", m)
		case len(row) > 3 && !strings.Contains(f.Message.En, row[3]):
			t.Errorf("%v: %q doesn't say %q", m, f.Message.En, row[3])
		default:
			t.Logf("%v\n%s\n%s", m, f.Message.En, f.Message.Zh)
		}
	}
}

// ownFailure runs an exercise's own check and returns the failure, or nil if the check passes.
func ownFailure(t *testing.T, p *grader.Program, s Exercise) *grader.Failure {
	out, err := p.Run(t.Context(), grader.Run{Part: "own", Test: s.Name, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return out.Failure
}

// unsolved maps an exercise's name to the code that runs during the earlier exercises: its initial code, after any
// lines of its function that only raft/later.go contains.
var unsolved = sync.OnceValue(func() map[string]string {
	codes := map[string]string{}
	for _, s := range All() {
		before, _, _ := strings.Cut(readProgram()[s.File], "//gap "+s.Name+"\n")
		for _, m := range stubLine.FindAllStringSubmatch(before[strings.LastIndex(before, "\nfunc "):], -1) {
			codes[s.Name] += m[1] + m[2]
		}
		codes[s.Name] += s.Given
	}
	return codes
})

// solvedUpTo returns a function that chooses each exercise's code, for the method versions.with. The first n exercises
// get the given solution, and the rest keep their initial code.
func solvedUpTo(n int, solution func(Exercise) string) func(Exercise) string {
	return func(s Exercise) string {
		if s.Number > n {
			return unsolved()[s.Name]
		}
		return solution(s)
	}
}

// withCode returns a function that chooses each exercise's code, for the method versions.with. One exercise gets the
// given code, and the rest get our solutions.
func withCode(step Exercise, code string) func(Exercise) string {
	return func(s Exercise) string {
		if s.Number == step.Number {
			return code
		}
		return s.Solution
	}
}

// panickingCode crashes the server. Using it as an exercise's solution reveals which checks execute that exercise's
// code.
const panickingCode = `go func() { panic("reached") }(); select {}`

// sharesFunction lists the pairs of exercises that are in the same function, with the earlier exercise as the key. The
// later exercise's code comes first in the function. A mistake there can fail the checks of both exercises, so Blame
// names both.
var sharesFunction = map[string]string{"store": "conflict", "commit": "figure8"}

// A wrong solution must fail its exercise's own check. It must not fail the check of an earlier exercise in another
// function. This is tested twice: with all later exercises unsolved, and with all of them solved.
//
// "make check" runs every mutant against its exercise's check, and the other combinations on each exercise's first
// three mutants.
func TestEveryMutantFailsInItsOwnStep(t *testing.T) {
	mutants := solutionsIn(t, "wrong.txt")
	equivalent := map[string]bool{}
	written := len(mutants)
	for _, s := range All() {
		mutants = append(mutants, mutantsOf(s)...)
	}

	// equivalent.txt lists the mutants that are still correct solutions, and so must pass.
	for _, row := range readTable("equivalent.txt") {
		equivalent[row[0]] = true
		if len(row) != 2 || row[1] == "" {
			t.Errorf("%s has no reason", row[0])
		}
	}
	listed := len(equivalent)

	of := func(s Exercise) []mutant {
		return slices.DeleteFunc(slices.Clone(mutants), func(m mutant) bool { return m.step.Number != s.Number })
	}
	v := compileVersions(t, func(s Exercise) []string {
		codes := []string{s.Solution, unsolved()[s.Name], panickingCode}
		for _, m := range of(s) {
			codes = append(codes, m.code)
		}
		return codes
	})

	for _, s := range All() {
		if len(of(s)) == 0 {
			continue
		}
		// To save time, keep only the earlier exercises whose checks execute the code of s. A mutant of s can't affect
		// the other checks.
		earlier := slices.DeleteFunc(slices.Clone(All()[:s.Number-1]), func(e Exercise) bool {
			return sharesFunction[e.Name] == s.Name || ownFailure(t, v.with(withCode(s, panickingCode)), e) == nil
		})

		fullyChecked := len(tier.Cases(3, of(s)))
		for i, m := range of(s) {
			fresh := v.with(solvedUpTo(s.Number, withCode(s, m.code)))
			finished := v.with(withCode(s, m.code))
			failure := ownFailure(t, fresh, s)
			switch listed := equivalent[m.String()]; {
			case failure == nil && !listed:
				t.Errorf("%v | passes its step", m)
			case failure != nil && listed:
				t.Errorf("%v is listed as equivalent, but: %s", m, failure.Message.En)
			case failure != nil:
				t.Logf("%v\n%s\n%s", m, failure.Message.En, failure.Message.Zh)
				checkMessage(t, m, failure)
				if i < fullyChecked && ownFailure(t, finished, s) == nil {
					t.Errorf("%v passes in the finished program", m)
				}
			}
			delete(equivalent, m.String())
			if i >= fullyChecked {
				continue
			}

			for _, e := range earlier {
				for _, p := range []*grader.Program{fresh, finished} {
					if f := ownFailure(t, p, e); f != nil {
						t.Errorf("%v fails the earlier step %s: %s", m, e.Name, f.Message.En)
						break
					}
				}
			}
		}
	}

	// A mistake may also fail the checks of later exercises. But those checks must not abort with an error, because
	// the learner would then get no verdict at all. ownFailure fails the test in that case.
	tried := map[string]bool{}
	for _, m := range mutants[:written] {
		if tried[m.step.Name] && !tier.All() {
			continue
		}
		tried[m.step.Name] = true
		for _, later := range All()[m.step.Number:] {
			ownFailure(t, v.with(withCode(m.step, m.code)), later)
		}
	}
	for name := range equivalent {
		t.Errorf("equivalent.txt has %q, which is no mutant", name)
	}
	t.Logf("%d mistakes from wrong.txt, %d derived mutants, %d of them equivalent", written, len(mutants)-written, listed)
}

var jargon = regexp.MustCompile(`(?i)\.star\b|seed|virtual|submit|liveness|§|%!|\bNone\b|text\(`)

// checkMessage checks that a failure's message is translated, avoids jargon, and states the expected behavior.
func checkMessage(t *testing.T, m mutant, f *grader.Failure) {
	if jargon.MatchString(f.Message.En+f.Message.Zh) || f.Message.Zh == f.Message.En {
		t.Errorf("%v: %q, %q", m, f.Message.En, f.Message.Zh)
	}
	// The message for a crash need not state the expected behavior, because the grader shows the line that crashed
	// (f.Code).
	if !strings.Contains(f.Message.En, "should") && f.Code == "" {
		t.Errorf("%v: %q doesn't say what was expected", m, f.Message.En)
	}
}

// solutionStyles returns our solution and the two in other styles, by name. Each maps an exercise to its code.
func solutionStyles() map[string]func(Exercise) string {
	styles := map[string]func(Exercise) string{"ours": func(s Exercise) string { return s.Solution }}
	for _, name := range []string{"second", "third"} {
		files := must(txtar.FS(must(txtar.ParseFile(fmt.Sprintf("testdata/%s.txtar", name)))))
		styles[name] = func(s Exercise) string { return string(must(fs.ReadFile(files, s.Name))) }
	}
	return styles
}

// Each exercise's tests must pass with our solution and with two solutions in other styles. The exercise's own check
// must fail before the exercise is solved, and keep passing during later exercises.
func TestOtherStylesPassEachStep(t *testing.T) {
	styles := solutionStyles()

	// Raft's method persist is empty when the exercise "save" begins, and even before in the folders of an earlier
	// release. The exercises before "save" must pass in these folders too.
	released := func(s Exercise) string {
		if s.Name == "save" {
			return ""
		}
		return solvedUpTo(findByName(All(), "save").Number, styles["ours"])(s)
	}
	v := compileVersions(t, func(s Exercise) []string {
		return []string{unsolved()[s.Name], s.Solution, styles["second"](s), styles["third"](s), released(s)}
	})
	for _, s := range All()[:findByName(All(), "save").Number-1] {
		if f := ownFailure(t, v.with(released), s); f != nil {
			t.Errorf("%s fails with an empty persist: %s", s.Name, f.Message.En)
		}
	}

	// Run the own checks with several seeds, because the seed determines how late timers fire.
	var own []string
	for _, s := range All() {
		own = append(own, "own/"+s.Name)
	}
	for _, f := range check(t, v.with(styles["ours"]), own, tier.Pick(4, 12)) {
		t.Error(f)
	}

	for name, style := range styles {
		for _, s := range All() {
			if s.Tests[len(s.Tests)-1] != "own/"+s.Name {
				t.Fatalf("the tests of %s don't end with its own check", s.Name)
			}
			if ownFailure(t, v.with(solvedUpTo(s.Number-1, style)), s) == nil {
				t.Errorf("%s: %s passes without its solution", name, s.Name)
			}
			p := v.with(solvedUpTo(s.Number, style))
			for _, f := range check(t, p, s.Tests, 0) {
				t.Errorf("%s: %s", name, f)
			}
			for _, e := range All()[:s.Number-1] {
				if f := ownFailure(t, p, e); f != nil {
					t.Errorf("%s: %s fails after step %d: %s", name, e.Name, s.Number, f.Message.En)
				}
			}
		}
	}
}
