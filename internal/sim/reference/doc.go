// Package reference runs the Raft implementation of package raft as a simulated server.
//
// [New] returns a factory for the simulator. Each server passes the simulator's events to a raft.Server, called the
// core, and translates the core's output into the simulator's effects. Disk writes come before the messages that
// depend on them, so a crash between any two effects is safe.
//
// Like a student's server, it handles the requests "start", "snapshot", "pause", "resume" and "dump". It also handles
// "read" (a linearizable read), "transfer" (a leadership transfer) and "members" (a membership change). The package
// knows nothing about tests or checks.
package reference
