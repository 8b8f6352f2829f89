package grader

// This file defines the errors that a grading returns instead of a result.

import "errors"

// ErrNoTests is wrapped by errors that mean there is nothing to run, for example because a Spec selects no test.
var ErrNoTests = errors.New("no test matches")

// ErrEngine is wrapped by errors that are the grader's own failure, not the student's.
var ErrEngine = errors.New("the grader failed")
