package kit

import "embed"

// FS contains the source of the kit's packages, with one folder for each package. Their import paths start with the
// constant Import.
//
// It has no tests, which every browser would download. A pattern can't exclude "_test.go", so a folder with tests
// leaves out the names that end in "t.go", and lists its other files with that ending.
//
//go:embed kvapi labrpc raftapi sched tester
//go:embed guest/*[^t].go labgob/*[^t].go rand/*[^t].go sync/*[^t].go wire/*[^t].go
//go:embed guest/state_element.go wire/digest.go
var FS embed.FS

// Core contains the source of package coreraft. It is only compiled into modules in which the reference Raft replaces
// the student's Raft.
//
//go:embed coreraft
var Core embed.FS

// Import is the import path of this package. The grader replaces this prefix when it copies the kit into a student's
// Go module.
const Import = "github.com/raftlab/raftlab/labs/kit"

// Framework lists the packages that the student's code imports, such as the replacement for MIT's labrpc. The
// grader copies each of them to the import path that the student's code uses.
func Framework() []string { return []string{"kvapi", "labgob", "labrpc", "raftapi", "tester"} }

// Runtime lists the other packages of the kit, which the student's code does not import.
func Runtime() []string { return []string{"guest", "rand", "sched", "sync", "wire"} }
