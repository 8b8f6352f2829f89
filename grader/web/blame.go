//go:build js && wasm

package web

import (
	"encoding/json"
	"fmt"
	"syscall/js"

	"github.com/raftlab/raftlab/grader/internal/learn/blame"
)

// blameExercise implements the JavaScript function blame(question). When the learner's code fails a check, it
// determines which exercise contains the mistake. The argument includes the exercises, so their solutions need not be
// built into this program. The function works without a previous call of open().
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
