package report

// This file suggests commands. All of them have the same label. If a failure gets several, the label says what each one
// is for:
//
//	Next (log): grade persistence/two_candidates --prints
//	Next (debugger): grade debug --do "paths" persistence/two_candidates
//
// A command ends its line and is never wrapped, so that it can be copied.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A suggestion is a command that the student can run next.
type suggestion struct {
	purpose i18n.Text // zero for a command that is offered alone
	command string    // "" if there is none
}

// A Suggestion is a command that the caller offers. Its purpose is shown if the report has further commands.
type Suggestion struct {
	Purpose i18n.Text
	Command string
}

// The purposes of commands.
var (
	forDetails  = i18n.New("details", "详情")
	forRepeat   = i18n.New("repeat", "重现")
	forLog      = i18n.New("log", "日志")
	forDebugger = i18n.New("debugger", "调试器")
)

// Suggest writes the command that the student should run next, unless it is empty.
func (r *Report) Suggest(command string) { r.writeSuggestions(suggestion{command: command}) }

// writeSuggestions writes commands below an explanation.
func (r *Report) writeSuggestions(list ...suggestion) {
	for _, s := range r.offered(list) {
		r.writeSuggestion(s)
	}
}

func (r *Report) writeSuggestion(s suggestion) {
	if s.command != "" {
		r.printf("  %s %s\n", r.style.dim(r.labelFor(s.purpose)), r.style.command(sanitize(s.command)))
	}
}

// offered returns the suggestions that lead further. If only one remains, it needs no purpose.
func (r *Report) offered(list []suggestion) []suggestion {
	list = slices.DeleteFunc(slices.Clone(list), func(s suggestion) bool {
		isJustTyped := r.opts.Ending != nil && s.command == r.opts.Ending.Command
		return s.command == "" || isJustTyped
	})
	if len(list) == 1 {
		list[0].purpose = i18n.Text{}
	}
	return list
}

// labelFor returns the label of a command. The purpose may be zero.
func (r *Report) labelFor(purpose i18n.Text) string {
	if purpose.IsZero() {
		return r.tr("Next:", "下一步：")
	}
	return r.localize(i18n.Sprintf("Next (%v):", "下一步（%v）：", purpose))
}

// toolsFor returns the commands that show more of t's failing run than a detailed explanation does.
func (r *Report) toolsFor(t *grader.TestResult) []suggestion {
	return []suggestion{{forLog, r.logCommand(t)}, {forDebugger, r.debugCommand(t)}}
}
