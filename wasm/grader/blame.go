//go:build js && wasm

package main

import (
	"encoding/json"
	"fmt"
	"syscall/js"

	"github.com/raftlab/raftlab/internal/blame"
)

// blameExercise(question) says which step has the mistake. It needs no open program.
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
