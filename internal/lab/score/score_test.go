package score

import (
	"fmt"
	"math"
	"testing"
)

// part returns a test of one point for each letter. C and E are a course test and an extra test that pass, c and e
// fail, and - is skipped. A digit is an extra test with a latent mistake of that kind.
func part(letters string) (tests []Test) {
	for i, letter := range letters {
		t := Test{Name: fmt.Sprint("p/", i), Max: 1, InCourse: letter == 'C' || letter == 'c'}
		switch letter {
		case 'C', 'E':
			t.Outcome = Passed
		case 'c', 'e':
			t.Outcome = Failed
		case '-':
		default:
			t.Outcome, t.Mistake = Latent, string(letter)
		}
		tests = append(tests, t)
	}
	return tests
}

// The properties of the rules are tested in package batch, together with the course file's settings.
func TestTheDefaultRules(t *testing.T) {
	for letters, want := range map[string]float64{
		"":                     0,
		"CEEE":                 4,
		"CCcc":                 2,
		"Eeee":                 1,
		"1E111":                4,
		"12121":                3,
		"e11":                  1,
		"CCCcEEeeeeeeeeeeeeee": 11.25,
		"Ceee":                 3,
		"CEEe":                 3, // exactly at the floor
		"ceee":                 0,
		"cEee":                 1,
		"Cee-":                 1,
	} {
		if got := total(Part(part(letters), Policy{})); math.Abs(got-want) > epsilon {
			t.Errorf("%q earns %g points, want %g", letters, got, want)
		}
	}
}

func TestALatentMistakeFailsTheFirstTestWithTheMostPoints(t *testing.T) {
	tests := part("111")
	tests[0].Max = 0.5
	got := Part(tests, Policy{})
	if got[1].Passed {
		t.Error("test 1: Passed = true, want false")
	}
	for _, i := range []int{0, 2} {
		if got[i].SameMistakeAs != "p/1" {
			t.Errorf("test %d: SameMistakeAs = %q, want p/1", i, got[i].SameMistakeAs)
		}
	}
}
