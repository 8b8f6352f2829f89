// Package check judges a cluster's behaviour. It watches the records of a simulation and
// reports the first property that is violated.
//
// Of a student's server it only uses what is visible from outside: its term and role after
// each step, the results of Start, the applied commands, the sent messages, the saved state,
// and faults. It reads RPCs only through Settings.LeaderTerm, and does not know which
// server or test it watches. docs/lab-authors/properties.md describes how each property is checked.
package check
