package floor

import (
	"math"
	"math/rand/v2"
	"testing"
)

// part returns a test of one point for each letter: C is a course test that passed and c one that failed, and E and e
// are the same for extra tests.
func part(letters string) (tests []Test) {
	for _, letter := range letters {
		t := Test{Max: 1, InCourse: letter == 'C' || letter == 'c'}
		if letter == 'C' || letter == 'E' {
			t.Points = 1
		}
		tests = append(tests, t)
	}
	return tests
}

func total(tests []Test) (sum float64) {
	for i, raise := range Raises(tests) {
		sum += tests[i].Points + raise
	}
	return sum
}

func TestAPartEarnsThreeQuartersOfItsCourseTests(t *testing.T) {
	for letters, want := range map[string]float64{
		"CCCcEEeeeeeeeeeeeeee": 11.25,
		"Ceee":                 3,
		"CEEe":                 3, // exactly at the floor
		"CEEE":                 4,
		"ceee":                 0,
		"cEee":                 1,
		"CCcc":                 2,
		"Eeee":                 1,
		"":                     0,
	} {
		if got := total(part(letters)); math.Abs(got-want) > 1e-9 {
			t.Errorf("%q earns %g points, want %g", letters, got, want)
		}
	}
}

func TestOnlyFailedExtraTestsRiseAndStayBelowTheirMaximum(t *testing.T) {
	for seed := range uint64(1000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		tests := make([]Test, rng.IntN(12))
		for i := range tests {
			most := float64(rng.IntN(5))
			tests[i] = Test{Points: most * float64(rng.IntN(2)), Max: most, InCourse: rng.IntN(3) == 0}
		}

		for i, raise := range Raises(tests) {
			x := tests[i]
			if raise != 0 && !(raise > 0 && !x.InCourse && x.Points+raise < x.Max) {
				t.Fatalf("seed %d: test %d of %v rises by %g", seed, i, tests, raise)
			}
		}
	}
}
