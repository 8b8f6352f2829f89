// Package policy applies a course's late policy. It counts late days, and chooses the attempts that earn a student the
// most points after penalties. It works only with numbers and times, and knows nothing about students or files.
package policy

import (
	"math"
	"time"
)

// Late is a late policy.
type Late struct {
	Grace   time.Duration // subtracted from each submission time
	PerDay  float64       // the penalty for each late day, in percent of the points
	MaxDays int           // work with more late days than this earns nothing; 0 means no limit
	// If Zone is not nil, each late day ends at the deadline's local time of day, even across a change of daylight
	// saving time. Otherwise each day lasts 24 hours.
	Zone *time.Location
}

// End returns the time that is the given number of days after a deadline.
func (l Late) End(due time.Time, days int) time.Time {
	if l.Zone == nil || days == 0 {
		return due.UTC().AddDate(0, 0, days)
	}
	return due.In(l.Zone).AddDate(0, 0, days)
}

// Days returns the number of late days after the grace period, rounded up. It returns 0 if either time is zero.
func (l Late) Days(due, submitted time.Time) int {
	if due.IsZero() || submitted.IsZero() {
		return 0
	}

	submitted = submitted.Add(-l.Grace)
	// Start one day short and count up, because a day on which the clocks change doesn't have 24 hours.
	days := max(0, int(submitted.Sub(due).Hours()/24)-1)
	for submitted.After(l.End(due, days)) {
		days++
	}
	return days
}

// Kept returns the fraction of the points, from 0 to 1, that remains after the given number of late days.
func (l Late) Kept(days int) float64 {
	if l.MaxDays > 0 && days > l.MaxDays {
		return 0
	}
	return max(0, 1-float64(days)*l.PerDay/100)
}

// IsTooLate reports whether work that is submitted at the given time earns nothing, even after the free days. It
// returns false if there is no deadline.
func (l Late) IsTooLate(due, submitted time.Time, freeDays int) bool {
	return l.Kept(max(0, l.Days(due, submitted)-freeDays)) == 0
}

// An Option is an attempt that could count for a deadline.
type Option struct {
	Attempt int     // identifies the attempt for the caller
	Points  float64 // before the penalty
	Days    int     // the number of late days
}

// A Choice is the option that Choose selected for one deadline.
type Choice struct {
	Option
	Free  int     // the free late days spent on this deadline
	Final float64 // Points after the penalty
}

// Choose selects one option for each deadline, and distributes the free late days so that the total is as high as
// possible. In a tie, it prefers fewer free days, then fewer late days, then the later attempt. Each deadline must
// have at least one option.
func (l Late) Choose(deadlines [][]Option, freeDays int) []Choice {
	type plan struct {
		choices    []Choice
		sum        float64
		free, days int
	}
	worse := func(a, b plan) bool {
		if math.Abs(a.sum-b.sum) > 1e-9 {
			return a.sum < b.sum
		}
		if a.free != b.free {
			return a.free > b.free
		}
		return a.days > b.days
	}

	// This is dynamic programming: best[n] is the best plan for the deadlines so far that spends at most n free days.
	best := make([]plan, freeDays+1)
	for i, options := range deadlines {
		next := make([]plan, len(best))
		for budget := range next {
			for _, o := range options {
				for free := min(budget, o.Days); free >= 0; free-- {
					c := Choice{Option: o, Free: free, Final: o.Points * l.Kept(o.Days-free)}
					p := best[budget-free]
					p = plan{
						choices: append(p.choices[:i:i], c),
						sum:     p.sum + c.Final,
						free:    p.free + free,
						days:    p.days + o.Days,
					}
					if next[budget].choices == nil || !worse(p, next[budget]) {
						next[budget] = p
					}
				}
			}
		}
		best = next
	}
	return best[freeDays].choices
}
