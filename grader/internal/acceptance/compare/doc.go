// Package compare checks that the sandbox computes what native Go computes. It serves only tests.
//
// A [Program] prints its results. [Random] and [Conditions] generate programs, and [FromGo] reads them from
// the tests of the installed Go. [Submission] packs many programs into one student's folder, because a
// build costs more than a run. [RunNative] and [Run] return what each program has printed.
//
// The package knows how to drive a server. It must not know the labs' tests, or how an engine works.
package compare
