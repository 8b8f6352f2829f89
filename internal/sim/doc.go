// Package sim is a deterministic simulator for a cluster of servers and clients. It provides a virtual clock, a network
// with separate faults for each direction of a link, disks, crashes and freezes.
//
// # Servers, steps and records
//
// A [Server] is a deterministic state machine. In one step, it takes the current time and an [Event], and returns a
// list of effects and its next deadline. An [Effect] is an action such as sending a message or saving to disk. The
// reference Raft, students' programs compiled to WebAssembly, and the toy servers of the lessons all implement Server.
//
// A [Cluster] delivers the events and carries out the effects in order. It can crash a server between any two effects,
// for example between a reply and the save that should have preceded it. A test with real processes would need luck
// for that. The time from a node's boot to its next crash is an incarnation.
//
// Each event and effect becomes a [Record], which the cluster passes to every [Watcher]. A [Recorder] is the watcher
// that hashes the records and writes them to a trace file. This package does not judge the servers' behavior. That is
// the job of another watcher, in internal/check.
//
// # Determinism
//
// Nothing here depends on wall time, map order, goroutine scheduling or the machine. The same configuration and seed
// always give the same trace hash.
//
// Servers, links, clients and faults share one event queue and one goroutine. Times are integers, and sequence numbers
// break ties. Only whole runs execute in parallel, so results cannot depend on the number of workers.
//
// The network, the timers, each server and the test draw from separate streams of random numbers ([RNG]), so an extra
// draw in one stream does not shift the others.
//
// Each server has a random clock offset and boot delay, and by default its timers fire up to 1 ms late. Otherwise,
// servers that seed math/rand with time.Now would all choose the same timeouts, and never elect a leader.
//
// # Limits
//
// The simulator is not a model checker: each seed explores only one execution. Its disks never corrupt data.
package sim
