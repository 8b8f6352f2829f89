// Package policy counts late days, and chooses the attempts that are worth most under a late policy. It
// knows only numbers and times.
package policy

import (
	"math"
	"time"
)

// Late is a late policy.
type Late struct {
	Grace    time.Duration
	PerDay   float64 // percent
	MaxDays  int     // 0: no limit
	FreeDays int     // for all deadlines together
	// Zone, if not nil, lets each day end at the deadline's time of day, even if the clocks change.
	Zone *time.Location
}

// End returns the time at which a number of days after a deadline are over.
func (l Late) End(due time.Time, days int) time.Time {
	if l.Zone == nil || days == 0 {
		return due.UTC().AddDate(0, 0, days)
	}
	return due.In(l.Zone).AddDate(0, 0, days)
}

// Days returns how many days have begun after a deadline and the grace period.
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

// Kept returns the share of the points that is left after a number of late days.
func (l Late) Kept(days int) float64 {
	if l.MaxDays > 0 && days > l.MaxDays {
		return 0
	}
	return max(0, 1-float64(days)*l.PerDay/100)
}

// An Option is an attempt that could count for a deadline.
type Option struct {
	Attempt int
	Points  float64
	Days    int // late
}

// A Choice is the option that counts.
type Choice struct {
	Option
	Free  int     // late days that cost nothing
	Final float64 // Points after the penalty
}

// Choose returns a choice for each deadline, so that the sum is as high as possible. If that leaves a
// tie, it prefers fewer free days, then fewer late days, then the later attempt. Each deadline needs an option.
func (l Late) Choose(deadlines [][]Option) []Choice {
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
	best := make([]plan, l.FreeDays+1) // for the deadlines so far, by the free days that it may use
	for i, options := range deadlines {
		next := make([]plan, len(best))
		for budget := range next {
			for _, o := range options {
				for free := min(budget, o.Days); free >= 0; free-- {
					c := Choice{o, free, o.Points * l.Kept(o.Days-free)}
					p := best[budget-free]
					p = plan{append(p.choices[:i:i], c), p.sum + c.Final, p.free + free, p.days + o.Days}
					if next[budget].choices == nil || !worse(p, next[budget]) {
						next[budget] = p
					}
				}
			}
		}
		best = next
	}
	return best[l.FreeDays].choices
}
