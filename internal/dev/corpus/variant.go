package corpus

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"testing/fstest"
)

// privateNames matches identifiers of the correct Raft solution that are not part of the lab's API, and so can be
// renamed.
var privateNames = regexp.MustCompile(`\b(lastIndex|entry|persist|resetElectionTimer|becomeFollower|backUp|sendTo|cutLog|acknowledge|advanceCommit|becomeLeader|` +
	`upToDate|startElection|sendSnapshot|sendEntries|heartbeats|conflictIndex|baseIndex|commitIndex|lastApplied|currentTerm|votedFor|matchIndex|nextIndex)\b`)

// maxElectionTimeout matches the line that sets the solution's longest election timeout.
var maxElectionTimeout = regexp.MustCompile(`(electionTimeoutMax = )800( \* time\.Millisecond)`)

// Variant returns the n-th variant of a Raft solution. files must be the correct solution, with or without a planted
// bug.
//
// Variants imitate the submissions of many different students. The number n is appended to the private identifiers,
// and the maximum election timeout grows by n%200 ms. This changes both the compiled module and its runs. Variant 0 is
// the unchanged solution.
func Variant(files fs.FS, n int) (fs.FS, error) {
	out := make(fstest.MapFS)
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		if n > 0 && path.Ext(name) == ".go" {
			data = privateNames.ReplaceAll(data, fmt.Appendf(nil, "${1}%d", n))
			data = maxElectionTimeout.ReplaceAll(data, fmt.Appendf(nil, "${1}%d${2}", 800+n%200))
		}
		out[name] = &fstest.MapFile{Data: data, Mode: 0o444}
		return err
	})
	return out, err
}
