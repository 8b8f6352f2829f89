package activity

// This file reads the activities in stored results. They have no version, and have only gained fields.
//
//   - A missing Wait.Kind is derived from the wait's text.
//   - A missing Wait.Idle depends on the node's other waits, and grader.Result.Upgrade derives it.
//   - SourceLine.Function is missing up to release 0.10, and stays empty.

import "encoding/json"

// waitKindsByState maps the English Wait.State of an old stored result to its kind. The keys are the old wording, so
// they must not change when the messages are reworded.
var waitKindsByState = map[string]WaitKind{
	"sends on a nil channel":      OnNilChannel,
	"receives from a nil channel": OnNilChannel,
	"waits in Cond.Wait":          OnCond,
}

// UnmarshalJSON decodes a Wait, and fills in the Kind, which the results of earlier releases lack.
func (w *Wait) UnmarshalJSON(data []byte) error {
	type fields Wait // has no UnmarshalJSON method, which avoids infinite recursion
	if err := json.Unmarshal(data, (*fields)(w)); err != nil {
		return err
	}
	if w.Kind == "" {
		w.Kind = waitKindsByState[w.State.En]
	}
	return nil
}
