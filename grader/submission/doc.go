// Package submission turns a student's folder into a Go module that is ready to compile. It finds the lab's packages,
// checks that the code is allowed, and connects it to the grader's simulated network and disk. It runs no code,
// downloads nothing, and never writes to the student's folder.
//
// Start with [Prepare]. It takes a [Source], which names the folder and the [Lab], and returns a [Tree], which holds
// all files of the module. Package build compiles the tree, and [Tree.Explain] maps the compiler's errors back to the
// student's files. A [TypeChecker] finds type errors without a compiler. Failures are reported as an [*Error], which
// lists each problem with its position, its reason and a suggested fix.
//
// # Terms
//
// The "course" is MIT's 6.824, later called 6.5840, and a "checkout" is a student's copy of its repository. The
// course's API changes from year to year, so Prepare detects the course year and reports it in an [Edition].
//
// The "framework" is the set of support packages that come with a lab: labrpc, labgob, raftapi, kvapi, and tester or
// tester1. The "kit" (labs/kit) is the grader's replacement for them, plus the runtime that connects a server to the
// simulator.
//
// A lab's "adapter" is the source of package main. It calls the student's code in the same way as the course's tests.
// The compiler therefore decides whether a signature is acceptable: an extra variadic parameter, an ignored result, a
// type alias or another name for the server's type is fine as long as the calls compile.
//
// # Phases
//
// Prepare reads the files, recognizes their layout and course year, checks them against the rules, adapts them to the
// kit, and lays out the tree.
//
// # Finding the code
//
// Prepare looks for package raft in the student's folder and in its subfolders raft, raft1, src/raft1 and src/raft. If
// it is not there, Prepare searches deeper for a package raft that declares Make. Source.Folder narrows the search. A
// custom adapter may name a constructor other than Make. In a lab without Raft, Prepare looks for the lab's first
// package instead.
//
// The nearest go.mod above the package defines the module. A go.mod outside the student's folder counts only if the
// package imports from that module, and never if Source.Confine is set. Without a go.mod, the module path is inferred
// from the imports. The go line of go.mod is kept, because it selects the language version. Code without a go.mod gets
// the version of the installed Go, as it does from the go command.
//
// # Compiled files
//
// The tree contains the lab's packages and all packages that they import, directly or indirectly. It includes the
// regular .go files that the go command would select for GOOS=wasip1 GOARCH=wasm. Tests are skipped, and so is the
// course's test harness, such as config.go, test.go or server.go. If a student added helpers to these files, or to
// labrpc, labgob or tester, the helpers that the server uses are still compiled.
//
// The tree holds an edited copy of each file, with unchanged line numbers:
//
//   - Imports of the framework refer to the kit.
//   - Imports of sync refer to the kit's version. It behaves like the original, but also yields to other goroutines at
//     points that depend on the run's seed.
//   - In a file that calls rand.Seed, math/rand is replaced so that each server gets different random numbers from the
//     same seed. In the course, the numbers differ because all servers share one generator.
//   - Loops that may be endless let virtual time pass.
//   - Package variables that serve as counters are shared between nodes that the course runs in one process.
//   - Code that uses os.Args[0] or flag.Parse sees a program named "server" without arguments.
//   - A single file that is embedded as a string or as bytes becomes a literal.
//   - Code that reads files gets its small data files, and runs in the tested package's folder. Calls such as
//     os.ReadFile go through wrappers, which report what the sandbox lacks (see internal/sandbox/datafile).
//
// The course's "go test" compiles other files than the tree has, and may fail although the tree builds.
// [GoTestProblems] looks for such errors in a complete checkout.
//
// # Refused code
//
// Prepare refuses:
//
//   - standard packages that [Allowed] rejects;
//   - cgo, assembly and other sources that are not Go;
//   - calls of the real network and disk, which a folder from grade init has for "go run .";
//   - symbolic links;
//   - all directives that are not known to be harmless, such as go:linkname, go:wasmimport, go:debug and //line;
//   - code that exceeds the [Limits].
//
// # Course years
//
// Checkouts from 2016 to 2020 have no go.mod, and import "labrpc" or "../labrpc". Their folder src is treated as the
// module.
//
// In 2016 and 2017, ApplyMsg has the fields Index and UseSnapshot. A message counts as a command unless UseSnapshot is
// set.
//
// Code may mix encoding/gob and labgob, because the former is redirected to the latter. That doesn't work if a
// third-party module, or a helper that the student added to labgob, imports encoding/gob too.
//
// Through 2024, package raft declares Persister and ApplyMsg itself, and a generated file in that package connects
// them to the grader. The student's persister.go is compiled, and a call of any method that writes its fields counts
// as one save. If the student renamed ApplyMsg's field CommandIndex, the grader uses an int field whose name starts
// with Command, other than CommandTerm. SnapshotIndex is found in the same way.
//
// Since 2021, Raft has a method Snapshot. As in the course, it is called from the goroutine that reads applyCh. In
// 2021 and 2022, the service calls CondInstallSnapshot before it installs a snapshot, if the checkout's config.go does
// so. In 2021, Raft may deliver commands again that a snapshot already covers.
//
// Since 2025, Make takes a *tester.Persister and a chan raftapi.ApplyMsg, and may return raftapi.Raft or *Raft.
// PersistBytes is required, but the grader counts the saved bytes itself. Calls of the tester.Annotate functions
// appear in the report. If the student extended raftapi, the student's version is compiled. The student's
// tester1/persister.go is compiled if one of its functions was changed, or if the server calls a method that the kit's
// Persister lacks. If a changed file needs other files or a forbidden package, or keeps its data in files, the kit's
// Persister is used instead, and Edition.Why mentions this.
//
// The first release of 2025 has no package raftapi. Its package raft declares ApplyMsg, and needs no PersistBytes. Only
// the Raft lab supports that release.
//
// In all years, any exported method with two parameters and no result can be an RPC handler. A Persister may be copied
// with Copy or Checkpoint, but data that is saved to a copy is lost in a crash.
//
// Other habits of solutions need no changes here, because the sandbox handles them at run time. Log files go to a
// folder in memory, which holds up to 8 MiB in 1024 files and is reset at each start. The sandbox keeps 256 KiB
// of output per start, and stops a server that prints 64 MiB. log.Fatal, os.Exit, a panic, a deadlock or an endless
// loop stops only that server, and the report shows the line and the stack.
//
// The folder grader/testdata/years contains a fixture for each year.
//
// The table of years is in internal/lab/courseyear. A checkout from a year that is not in the table gets an error of
// the kind [Unsupported] if its tester or its Raft API has changed.
//
// # Other modules
//
// Packages of other modules come from the vendor folder, from another module in the student's repository, or from Go's
// module cache. Few modules were written for WebAssembly without an operating system, so Prepare adapts its copy of
// them:
//
//   - If a package's files for WebAssembly lack a name that is needed, the package's files for js or linux are
//     compiled instead (logrus, fatih/color, google/logger).
//   - A file that imports a forbidden package is omitted (zap's HTTP handler).
//   - A single file that is embedded as a string or as bytes becomes a literal, which counts toward the size limit
//     (protobuf).
//   - The directive go:nosplit is removed (glog).
//   - The mutexes of go-deadlock are replaced by the mutexes of sync.
//
// Other modules must follow the same rules as the student's code, but may also import net, syscall, go/token and
// log/syslog, which give no access to the machine from inside the sandbox. If Source.Modules lists the allowed
// modules, as it does in batch grading, the vendor folder is ignored. Otherwise, a student could put changed code
// there under the name of an allowed module.
//
// If a module still does not compile, the error names the student's import that leads to it.
//
// These versions are known to work with the grade command: logrus 1.8.1 and 1.9.3, zap 1.27.0, zerolog 1.33.0,
// google/logger 1.1.1, fatih/color 1.12.0 and 1.18.0, glog 1.2.4, klog 2.130.1, go-deadlock 0.3.5, and go.etcd.io/raft
// 3.6.0. The website cannot build modules that need net, syscall, unsafe, go/token or log/syslog.
package submission
