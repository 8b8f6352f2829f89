// Package fuel defines when a run has used an unusual number of loop iterations (fuel). The grader and the explanations
// must agree on that, because one ends a grading early for such runs and the other then skips its slowest analyses.
package fuel

// IsRunaway reports whether a run used more than a quarter of its limit. Even the most wasteful correct solutions stay
// below that.
func IsRunaway(used uint64, limit int64) bool { return int64(used) > limit/4 }
