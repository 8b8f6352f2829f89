// Package exectrace records a run statement by statement: what each goroutine ran, how the server's variables
// changed, and the records of the simulation in between.
//
// It needs no second build. Probes in the compiled module name its blocks, [Code] maps them to the student's
// statements, and Go's own descriptions of types lead to the variables. The package knows nothing about Raft.
package exectrace
