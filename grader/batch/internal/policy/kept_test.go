package policy

import "testing"

// Kept returns the fraction of the points that a late submission keeps. PerDay is the daily penalty in percent.
func TestKept(t *testing.T) {
	for _, c := range []struct {
		name string
		late Late
		days int
		want float64
	}{
		{"on time", Late{PerDay: 25, MaxDays: 2}, 0, 1},
		{"the last day", Late{PerDay: 25, MaxDays: 2}, 2, 0.5},
		{"after the last day", Late{PerDay: 25, MaxDays: 2}, 3, 0},
		{"no last day", Late{PerDay: 25}, 3, 0.25},
		{"never below 0", Late{PerDay: 25}, 5, 0},
	} {
		if got := c.late.Kept(c.days); got != c.want {
			t.Errorf("%s: keeps %g, expected %g", c.name, got, c.want)
		}
	}
}
