//go:build js && wasm

package main

import (
	"encoding/json"
	"fmt"
	"syscall/js"

	"github.com/raftlab/raftlab/internal/blame"
)

// blameExercise implements the JavaScript function blame(question). After a failed check, it determines which of the
// learner's exercises contains the mistake. The question includes the exercises, so this program needs to contain no
// solutions. No module needs to be open.
func blameExercise(args []js.Value) (any, error) {
	var q blame.Question
	if err := json.Unmarshal([]byte(args[0].String()), &q); err != nil {
		return nil, fmt.Errorf("the failed check: %w", err)
	}
	answer, err := q.Answer()
	if err != nil {
		return nil, err
	}
	return toJSON(answer), nil
}
