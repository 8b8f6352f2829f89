//go:build js && wasm

package main

import (
	"encoding/json"
	"fmt"
	"syscall/js"

	"github.com/raftlab/raftlab/internal/blame"
)

// blameStep(question) says which step has the mistake. It needs no open program.
func blameStep(args []js.Value) (any, error) {
	var q blame.Question
	if err := json.Unmarshal([]byte(args[0].String()), &q); err != nil {
		return nil, fmt.Errorf("the failed check: %w", err)
	}
	answer, err := q.Answer()
	if err != nil {
		return nil, err
	}
	return text(answer), nil
}
