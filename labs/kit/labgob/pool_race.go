//go:build raftlabrace
// +build raftlabrace

package labgob

// pool is a substitute for sync.Pool that never reuses anything. Go's race detector would treat reuse as
// synchronization between messages, and miss races in the student's code.
type pool struct{ New func() interface{} }

// Get returns new memory.
func (p *pool) Get() interface{} { return p.New() }

// Put discards x.
func (p *pool) Put(x interface{}) {}
