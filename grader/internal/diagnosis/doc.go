// Package cause finds the first wrong step of a failing run, and the student's lines behind it.
//
// It plays a tape to package observer, which judges messages and saves, and adds rules about variables. Those
// apply only to variables whose [Roles] agree with the messages of several runs. If no step is forbidden, it
// looks for the place where the run gets stuck. Every sentence states what the tape shows, but the choice of
// lines is a heuristic. No verdict may depend on this package.
package diagnosis
