// Package submission reads a student's folder and lays out the module to compile:
// it recognises the layout, checks every file against the rules, and puts the kit
// in the place of the lab's framework packages.
//
// It knows the labs' layouts and the rules for submitted code. It runs nothing,
// and it never writes into the student's folder.
//
// Start with [Prepare], which has five steps. Their files are:
//
//	read       folder, given
//	recognise  layout, search, editions, gomod, workspace, packages, adapter
//	check      check, rules, imports, syntax, braces, modules, harness
//	adapt      adapt, shape, persister, tester, additions, raftapi, core, loops
//	lay out    tree, kit
//
// Whatever goes wrong is an [*Error], whose problems name file, line, reason and
// what to do.
//
// # What is recognised
//
// The Raft package is the one called raft in the folder itself, or in raft/,
// raft1/, src/raft1/ or src/raft/ below it, or else the only one below it that
// declares Make. Its module is that of the nearest go.mod. When the folder lies
// below that go.mod, its parents are searched too, but only a go.mod counts
// whose module the Raft package imports from; with Source.Confine none does.
// Without a go.mod the module's path follows from the imports.
//
// Source.Folder narrows the search. A lab's own adapter may name another function than Make, and a
// lab without a Raft starts from its first package.
//
// # What is compiled
//
// The Raft package and the packages of the same module that it imports,
// directly or not: regular .go files that go itself would take for
// GOOS=wasip1 GOARCH=wasm, no tests. Files of the course's test harness in the
// Raft package are left out. Packages whose import path ends in labrpc,
// labgob, raftapi, kvapi, tester or tester1 are replaced by the kit's, to which the
// student's additions are added; a raftapi that declares more is compiled itself.
// The import of "sync" becomes one of the kit's sync, which behaves alike but
// yields when the run's seed says so; that of "math/rand", in a file that calls
// Seed, one whose Seed differs between servers. Lines stay what they are. The go
// line of the student's go.mod is kept, since it decides the language.
//
// Packages of other modules come from the folder vendor, or from Go's module cache
// in the versions that go.mod asks for. Nothing is downloaded.
//
// Generated code calls the server as the course's tests do, so the compiler decides
// whether a signature will do.
//
// # What is refused
//
// Standard packages that are not on an allow-list; cgo, assembly and
// other non-Go sources; symbolic links; every directive that is not known to be
// harmless, such as go:embed, go:linkname, go:wasmimport, go:debug or //line;
// too many, too large or unparsable files.
package submission
