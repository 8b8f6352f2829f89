package limits

// IsRunaway reports whether a run used more than a quarter of its limit of loop iterations (fuel). Even the most
// wasteful correct solutions stay below that. A grading ends early for such runs, and the explanations then skip their
// slowest analyses.
func IsRunaway(used uint64, limit int64) bool { return int64(used) > limit/4 }
