// Package corpus reads planted bugs, with which raftlab tests its grader.
//
// A planted bug is one realistic mistake, written as edits to a correct solution of a lab. It lists the properties
// that the mistake can violate, and the grader must report one of them. [Load] and [Parse] read bugs, and [Bug.Apply]
// plants one in a solution. This package grades nothing.
//
// The bugs are in the folders grader/testdata/bugs*. A language model wrote them. Many reproduce a known mistake
// from the bug trackers of Raft libraries, from papers or from guides. The rest vary those mistakes, or are typical
// mistakes with goroutines, locks, timers and slices.
package corpus
