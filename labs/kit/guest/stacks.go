//go:build !raftlabdebug
// +build !raftlabdebug

package guest

// ownStacks filters a dump of all stacks down to this server's goroutines. In this build, there are no others.
func ownStacks(b []byte) []byte { return b }
