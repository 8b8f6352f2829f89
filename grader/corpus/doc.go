// Package corpus reads planted bugs. Each is one realistic mistake in a correct solution of a lab, with
// the properties of which the grader must name one.
//
// It knows the format of a bug, and applies it to a solution. It grades nothing. The bugs are in
// ../testdata/bugs and the folders next to it.
package corpus
