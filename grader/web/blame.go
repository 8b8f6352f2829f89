//go:build js && wasm

package web

import "github.com/raftlab/raftlab/grader/internal/learn/blame"

// blameExercise implements the JavaScript function blame(question). When the learner's code fails a check, it
// determines which exercise contains the mistake. The argument includes the exercises, so their solutions need not be
// built into this program. The function works without a previous call of open().
func blameExercise(question blame.Question) (blame.Answer, error) { return question.Answer() }
