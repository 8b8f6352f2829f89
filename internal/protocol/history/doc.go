// Package history checks the results that the clients of a key/value or lock service received. It sees only calls and
// returns, and knows nothing about the servers.
//
// A [History] collects each client [Operation]. Simple checks detect common violations, such as a stale read, as soon
// as an operation returns. At the end of a run, [History.Linearize] checks that the key/value operations are
// linearizable.
//
// The linearizability search is limited by a number of tries instead of a timeout, so that verdicts are the same on
// every machine. Tests compare its results with those of the linearizability checker Porcupine.
//
// This code is not part of internal/check, because the website's cluster simulator links internal/check and does not
// need the search.
package history
