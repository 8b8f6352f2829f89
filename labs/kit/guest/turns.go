//go:build raftlabrecord || raftlabdebug
// +build raftlabrecord raftlabdebug

package guest

import _ "unsafe" // for linkname

// turns holds the scheduling decisions that Go's runtime makes while a server handles one event. A patched runtime
// records them in the sandbox, and follows them in the native debugger.
//
// internal/sandbox/goruntime/patches/turns.txtar declares the same struct, so the two layouts must match.
type turns struct {
	follow  bool     // if true, the runtime replays the decisions instead of recording them
	created uint32   // the number of goroutines created since the server started
	next    int      // the current index in the field list
	list    []uint16 // the goroutines in the order in which they run; the n-th one created has the number n
	chosen  int      // the current index in the field choices
	choices []uint16 // the random numbers that choose among the cases of select statements
}

//go:linkname running runtime.raftlabTurns
var running *turns // the decisions that the runtime currently records or follows; may be nil

func (t *turns) replay(list, choices []uint16) { // makes the runtime follow these decisions in the next step
	t.follow, t.next, t.list, t.chosen, t.choices = true, 0, list, 0, choices
}
