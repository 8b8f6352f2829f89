//go:build !raftlabdebug
// +build !raftlabdebug

package guest

// ownStacks filters a dump of all stacks down to this server's goroutines. There is nothing to remove, because only
// the debugger's build runs several servers in one process.
func ownStacks(b []byte) []byte { return b }
