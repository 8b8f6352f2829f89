// Package racedetector finds data races in the sandbox.
//
// Probes in the compiled module report the loads and stores of the student's functions, and the calls that
// synchronize goroutines. They change no memory, so a run is the same as without them. A detector with vector
// clocks decides whether two accesses are ordered. If some are not, the run is repeated, and a witness notes the
// stacks, the locks and the variable at these accesses.
//
// A report must never be wrong. So every shortcut either forgets an access or orders too much. The server's memory
// is untrusted, and all work on it is limited. The package knows nothing of Raft or of the tests.
package racedetector
