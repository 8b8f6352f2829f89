// Package tester contains the part of MIT's test framework that servers use: the Persister,
// annotations on the timeline, and the Clnt of clerks.
//
// The tests themselves are in the grader, where servers can't reach them.
//
// annotate.go implements MIT's annotation functions, with which students add notes to the timeline of a run. As
// in MIT's tester, desp is a short description, and tag names its subject, such as "Server 1".
package tester
