//go:build !raftlabdebug
// +build !raftlabdebug

package guest

// ownStacks returns the stack dump b unchanged. Only the debugger's build must remove other servers' goroutines.
func ownStacks(b []byte) []byte { return b }
