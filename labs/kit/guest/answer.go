//go:build raftlabdebug
// +build raftlabdebug

package guest

// This file encodes the response that the debugger's native server process sends to the grader after each event. The
// response is a list of effects, each preceded by its length, and an end marker.

import "encoding/binary"

// These are the two end markers. A marker appears where the length of the next effect would otherwise be.
const (
	stepDone = 1<<32 - 1 // all goroutines are blocked; the time of the next timer follows
	stepStop = 1<<32 - 2 // the server stopped; a reason such as wire.StopExit, a length and a text follow
)

func appendNumbers(b []byte, numbers ...uint32) []byte {
	for _, n := range numbers {
		b = binary.LittleEndian.AppendUint32(b, n)
	}
	return b
}

func appendEffect(b, effect []byte) []byte {
	return append(appendNumbers(b, uint32(len(effect))), effect...)
}

func appendStop(b []byte, reason int32, text []byte) []byte {
	return append(appendNumbers(b, stepStop, uint32(reason), uint32(len(text))), text...)
}

func appendDone(b []byte, deadline int64) []byte {
	return binary.LittleEndian.AppendUint64(appendNumbers(b, stepDone), uint64(deadline))
}
