// Package grader runs a lab's tests against a student's server and returns the verdict.
//
// A Program and a Spec determine a Result. The same code, lab, seeds, Go release and version
// of the grader give the same Result on every machine, down to the hash of every run.
//
//	lab, err := grader.OpenLab("raft")
//	program, err := grader.Build(ctx, lab, submission.Source{Dir: "."}, build.Options{})
//	defer program.Close()
//	result, err := grader.Grade(ctx, program, grader.Spec{}, grader.Options{})
//
// [Hunt] searches for failures that the tests don't find, [Soak] measures how often tests
// fail, [Replay] repeats a failure from its [Reproducer], and [Shrink] makes it small.
// Package report shows the results.
package grader
