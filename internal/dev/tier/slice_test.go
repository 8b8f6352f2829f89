package tier

import (
	"math"
	"testing"
)

func TestWrongSliceIsRefused(t *testing.T) {
	for _, value := range []string{"0/3", "4/3", "1", "/3", "1/0", "1/3x", "one/3"} {
		t.Setenv(SliceEnv, value)
		if s, err := CurrentSlice(); err == nil {
			t.Errorf("%s: want an error, got %+v", value, s)
		}
	}
}

func TestFailureSelectsItsCases(t *testing.T) {
	for _, c := range []struct {
		failed, name string
		want         bool
	}{
		{"TestA/1", "TestA/1", true},
		{"TestA/1", "TestA", true},
		{"TestA", "TestA/1", true},
		{"TestA/1", "TestA/2", false},
		{"TestA", "TestAB", false},
		{"tests/long/a.test.ts/a page opens", "tests/long/a.test.ts", true},
	} {
		// With so many slices, the hash selects none of these cases.
		s := Slice{Number: 1, Count: math.MaxInt32, Failures: []Failure{{"p", c.failed}}}
		if got := s.Has(c.name); got != c.want {
			t.Errorf("after a failure of %s, Has(%q) = %t, want %t", c.failed, c.name, got, c.want)
		}
	}
}
