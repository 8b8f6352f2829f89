package kit

import "embed"

// FS contains the source of the kit's packages, with one folder for each package. Their import paths start with the
// constant Import.
//
//go:embed guest kvapi labgob labrpc raftapi rand sched sync tester wire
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
