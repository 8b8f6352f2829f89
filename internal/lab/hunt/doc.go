// Package hunt runs random scenarios until a server violates a property, such as Election Safety, and then shrinks the
// failing scenario to a short script. It does not know whose server it tests, or how a result is displayed.
//
// A [Scenario] is a cluster configuration and a list of actions: faults, commands, and assertions such as "a leader is
// elected within 6 s". [Generate] derives a scenario from a seed, and [Search] runs such scenarios until one fails. A
// [CallLog] converts a failing run of a lab's test into scenarios. A [Shrinker] simplifies a failing scenario from
// either source.
//
// To run a scenario, the package prints it as a Starlark scenario file and passes that file to package script. So the
// file that a user replays is exactly what ran.
//
// # Searching
//
// Each random scenario uses only a few kinds of faults (swarm testing), because servers rarely make progress under all
// kinds at once. The search does not steer toward unvisited states, because a new state says little about how close a
// bug is.
//
// Half of the seeds yield a second scenario, which also pauses goroutines, freezes servers, or calls Start in bursts.
// It runs if the first one passes. Keeping the two apart lets a seed name the same faults in every release.
//
// A service on top of Raft, such as a key/value store, also faces lost replies, restarts of all servers, and a leader
// that only the clients can reach. After the faults end, each client must get its answers within 20 s.
//
// # Shrinking
//
// Removing an action shifts all later random numbers of the simulation, so the Shrinker tries a smaller scenario with
// three seeds. A smaller scenario may also demand something impossible, so it counts only if the reference Raft passes
// it (see Shrinker.Correct). Consecutive commands are merged before any action is removed, because removing them one
// by one would take too many runs.
//
// Some failures of a test depend on the exact times of its faults, and others on the states that the test waited for.
// A CallLog therefore offers the run for shrinking in both forms.
package hunt
