// Package gradescope implements a Gradescope autograder. It serves raftlab itself, and is not meant for use by other
// modules.
//
// [Pack] builds the zip that an instructor uploads to Gradescope. [Run] runs inside Gradescope's container: it reads
// one submission and its metadata from /autograder, grades it as a batch with a single team, and writes results.json.
// An autograder has no storage, so the outcomes of a student's earlier attempts travel in results.json too
// (attempts.go).
//
// The package deals with Gradescope's folders, scripts and metadata, and adapts the course file to them. Grading is
// left to package batch, and the format of the results to package export.
//
// The specification is at https://gradescope-autograders.readthedocs.io/en/latest/specs/.
package gradescope
