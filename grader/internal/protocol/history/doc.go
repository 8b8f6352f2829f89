// Package history judges the results that clients of a service got. Simple rules detect some
// violations immediately. At the end, a search checks whether the history is linearizable.
//
// It supports the operations of the key/value and lock labs.
// It does not know how the service runs. It is separate from grader/check because the page's
// cluster links that package and does not need the search.
package history
