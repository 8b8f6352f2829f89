// Package session runs the interactive, simulated cluster of the website's lessons and playground.
//
// A [Script] describes a run: the kind of cluster, its seed and settings, and actions such as "crash S1" with their
// virtual times. A [Session] executes a script in the simulator (internal/sim), with the servers and clients of
// wasm/internal/toys. The caller then advances time and performs more actions, which the session appends to its script.
// The session checks Raft's safety properties and the freshness of reads. A violation becomes a record in the trace,
// and doesn't stop the run.
//
// A script always produces the same run. So the website goes back in time by executing a prefix of the script, shares
// a run by sharing its script, and verifies a shared run by comparing hashes. The package doesn't depend on the
// browser, and also runs natively.
//
// The simulation explores only the one run that the script describes: it is not a model checker. Its disks never
// corrupt data.
package session
