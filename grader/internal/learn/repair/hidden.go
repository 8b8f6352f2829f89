package repair

// This file explains a failure of a server of which the learner sees only one file.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// explainWithin returns a copy of a failure that shows only the learner's file. The other files are correct, and solve
// the lab.
func explainWithin(whole *grader.Failure, task Task) *grader.Failure {
	f := quotingOnly(whole, func(name string) bool { return name == task.File })
	f.Activity = nil
	if c := f.Cause; c != nil && c.Rule == "endless-loop" {
		// The test only sees goroutines that wait for a lock, but the learner's function may not use any lock.
		f.Message = i18n.Sprintf("server %d is stuck in an endless loop", "服务器 %d 陷入了死循环", c.Server)
	}

	isHiddenPanic := whole.Property == string(check.NoPanic) && whole.Code != "" && f.Code == ""
	if !isHiddenPanic {
		return f
	}

	if strings.Contains(whole.Stack, task.File+":") {
		markPanickingCall(f, whole)
		return f
	}

	// The learner's function has returned long ago. The cause only knows where the values of the last expression were
	// assigned, and such a line may well be correct.
	f.Cause, f.Also, f.Hints = nil, nil, nil
	notes := []i18n.Text{i18n.New(
		"The panic is in a part of the server that you can't see. That part is correct, but your function has left "+
			"the server in a state that it doesn't expect.",
		"panic 发生在你看不到的那部分服务器代码里。那部分代码是正确的，但你的函数让服务器处于它预料之外的状态。")}
	if !task.Needs.IsZero() {
		notes = append(notes, task.Needs)
	}
	f.Evidence, f.KeyEvidence = notes, notes
	return f
}

// markPanickingCall moves the mark of a panic from a hidden function to the learner's line that calls it.
func markPanickingCall(f, whole *grader.Failure) {
	if f.Cause == nil || whole.Cause.Place == nil || whole.Cause.Place.Verb != grader.Panics {
		return
	}

	frames := strings.Fields(whole.Stack)
	for _, l := range f.Cause.Lines {
		call := *whole.Cause.Place
		call.File, call.Line, call.Function = l.File, l.Line, l.Function
		if slices.Contains(frames, call.String()) {
			f.Cause.Place, f.Code = &call, call.String()
			return
		}
	}
}
