// Package kit embeds the source code that the grader compiles together with a student's code. The result is a
// WebAssembly module, and each server or client of a simulation is one instance of that module.
//
// The framework packages are the ones that the student's code imports:
//
//   - labrpc, labgob, raftapi and tester replace the MIT course's packages.
//   - kvapi defines the interfaces of raftlab's own key/value and lock labs.
//
// The runtime packages turn a Go program with goroutines into one deterministic node of the simulation:
//
//   - guest delivers events to the student's code and reports its effects. Start reading there.
//   - wire defines the messages between guest and the grader.
//   - sched interleaves goroutines, depending on the seed of the run.
//   - sync and rand replace the standard packages sync and math/rand.
//
// Package coreraft provides a correct Raft, for grading a service without the student's Raft.
//
// The kit does not build or run modules. grader/submission copies it next to the student's code, grader/build compiles
// the module, and internal/sandbox/host runs it.
//
// # Changing the kit
//
// The student's go.mod selects the language version, so a file can use only the language features of Go 1.13, unless
// its build constraint names a later version.
//
// The kit shares the heap, the scheduler and the runtime's random numbers with the student's code. Any changed
// statement can therefore change how a run unfolds, so that a stored seed no longer reproduces its failure. The grader
// also looks up some private functions and fields by name, so search the repository before you rename one.
//
// Even moving a line of code changes run hashes, in the kit and in the labs' adapters. Line numbers are compiled into
// the module's tables, and those affect how much fuel (the measure of computation) a server uses. So when you edit a
// comment, keep every function and variable on its line, and put longer explanations into the package's doc.go. Tests,
// and files that are never compiled for wasip1, are exempt. To check an edit, compare the field "module" in the output
// of grade --json before and after it.
package kit
