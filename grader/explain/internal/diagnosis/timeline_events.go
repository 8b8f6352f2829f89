package diagnosis

// This file annotates the timeline of a failure report. An event such as "S1 replies to S2" gets the source line
// behind it, and the variables that it changed, such as "S1.votedFor -1→2".
//
// The information comes from the execution trace (r.Marks), which lists the executed statements and the simulator's
// events ("records") in order. A trace position, often named `at`, is an index into r.Marks. The find methods return
// such positions, or -1 if they find nothing.

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

// AddCode returns a copy of a timeline's events, annotated with their source lines and the variables that they
// changed. Events after the end of the execution trace are left unchanged.
func AddCode(t *exectrace.Trace, events []grader.TimelineEvent) []grader.TimelineEvent {
	r := newReplay(t, new(roles.Roles), nil, nil)
	events = slices.Clone(events)
	for i, event := range events {
		if at := t.PositionOfRecord(event.Record); event.Record > 0 && at >= 0 && t.Time(at) == event.Time {
			r.addCode(&events[i], at)
		}
	}
	return events
}

// addCode fills in the source line and the changed variables of one timeline event. The parameter `at` is the event's
// index in the execution trace.
func (r *replay) addCode(event *grader.TimelineEvent, at int) {
	rec := r.Record(at)
	code := -1
	changes := []string(nil)

	switch rec.Kind {
	case sim.RecRespond:
		changes = r.formatChanges(at, r.findRecord(sim.RecRequest, rec.ID), at)
	case sim.RecSend:
		if !exectrace.IsReply(rec) {
			code = r.skipHelpers(r.findInGoroutine(at, calling("Call")))
			if built := r.findArgsLiteral(at); built != code {
				event.Built = r.placeOf(built)
			}
			break
		}

		began := r.findRecord(sim.RecReceive, rec.Call)
		code = r.findHandlerEnd(at)
		changes = slices.Concat(r.formatChanges(at, began, at), r.formatReplyChanges(rec))
	case sim.RecReceive:
		if q := r.RPC(rec.ID); q == nil {
			if reply := r.Record(r.findRecord(sim.RecSend, rec.ID)); exectrace.IsReply(reply) {
				changes = r.formatReplyChanges(reply)
			}
		} else if handler := r.Goroutine(q.HandlerOf(at)); handler.Answered >= 0 {
			changes = r.formatChanges(handler.Answered, at, handler.Answered)
		} else if handler.Request != nil && !r.Full {
			// The trace covers the whole run and contains no reply. So the handler never replied: show how far it got.
			code = handler.Last
		}
	}

	event.Code = r.placeOf(code)
	event.Changes = strings.Join(changes, ", ")
}

// inHandlerOf returns a filter for the statements in the RPC handler that a message belongs to.
func inHandlerOf(send *sim.Record) filter {
	return inFunction(send.Name[strings.LastIndexByte(send.Name, '.')+1:])
}

func (r *replay) findRecord(kind sim.RecordKind, id uint64) int {
	return r.First(0, func(rec *sim.Record, _ int) bool { return rec.Kind == kind && rec.ID == id })
}

// findArgsLiteral takes the trace position at which a request was sent. It returns the position of the statement that
// built the request, such as "args := RequestVoteArgs{...}", or -1. It searches the sending goroutine, and then the
// goroutine that started it.
func (r *replay) findArgsLiteral(sent int) int {
	i := slices.IndexFunc(r.Statements, inHandlerOf(r.Record(sent)))
	if i < 0 || r.Statements[i].Function.Type.Params.NumFields() != 2 {
		return -1
	}

	arguments := strings.TrimPrefix(types.ExprString(r.Statements[i].Function.Type.Params.List[0].Type), "*")
	isRequest := func(l *ast.CompositeLit) bool { return l.Type != nil && types.ExprString(l.Type) == arguments }
	builds := func(s *statement) bool { return exectrace.Has(s, isRequest) }

	if at := r.findInGoroutine(sent, builds); at >= 0 {
		return at
	}
	return r.findInGoroutine(r.GoroutineAt(sent).Started, builds)
}

// formatReplyChanges describes the variables that the calling goroutine changed after it received a reply, and before
// it sent its next request.
func (r *replay) formatReplyChanges(reply *sim.Record) []string {
	sent := r.findRecord(sim.RecSend, reply.Call)
	back := r.findRecord(sim.RecReceive, reply.ID)
	if sent < 0 || back < 0 {
		return nil
	}

	end := r.afterPause(back)
	again := r.First(back, func(rec *sim.Record, at int) bool {
		return rec.Kind == sim.RecSend && r.Marks[at].Goroutine == r.Marks[sent].Goroutine
	})
	if again >= 0 {
		end = min(end, again)
	}
	return r.formatChanges(sent, back, end)
}

func (r *replay) placeOf(at int) string {
	if lines := r.show(i18n.Text{}, at); lines != nil {
		return lines[0].Place()
	}
	return ""
}

// findHandlerEnd looks at the RPC handler that replied at a trace position. It returns the position of the
// handler's last return statement or write to a non-local variable, or -1 if there is none.
func (r *replay) findHandlerEnd(replied int) int {
	inHandler := inHandlerOf(r.Record(replied))
	ends := func(s *statement) bool { return inHandler(s) && (is[*ast.ReturnStmt](s) || s.Stores()) }
	at := r.findInGoroutine(replied, ends)
	for at >= 0 && r.MayBeSkipped(at) {
		at = r.findInGoroutine(at, ends)
	}
	return at
}

// formatChanges takes the goroutine that runs at the trace position `member`. It describes the variables that this
// goroutine changed in the range of positions [from, to], as in "S1.votedFor -1→2".
func (r *replay) formatChanges(member, from, to int) (texts []string) {
	const maxChanges = 4
	server := int(r.Marks[member].Server)
	shown := map[variable]bool{}

	for _, v := range r.Variables {
		versions := r.Versions(server, v, to)
		first, last := -1, -1
		for i := len(versions) - 1; i > 0 && versions[i].At >= from; i-- {
			if r.Marks[versions[i].At].Goroutine == r.Marks[member].Goroutine {
				first = i
				last = max(last, i)
			} else if last >= 0 {
				break // going further back would include another goroutine's change
			}
		}
		if first < 0 || shown[v.List()] || len(texts) == maxChanges {
			continue
		}

		name, before, after := r.Difference(v, versions[first-1], versions[last])
		if name == "" {
			continue
		}
		// A constant names the variable's own value, but not a part of it such as its length.
		if name == string(v) {
			before = r.constants().NameOf(v.Field(), before)
			after = r.constants().NameOf(v.Field(), after)
		}
		text := fmt.Sprintf("S%d.%s %s→%s", server, name, before, after)
		if w := r.findWriteOfPart(v, name, versions[first-1:last+1]); w >= 0 && r.setting(v)(r.Statement(w)) {
			text += " (" + r.placeOf(w) + ")"
		}
		texts = append(texts, text)
		shown[v.List()] = true
	}
	return texts
}

// findWriteOfPart returns the last statement that changed the named part of v, such as "next.len" or "next[2]", between
// the given versions. Later statements may have changed other parts.
func (r *replay) findWriteOfPart(v variable, part string, versions []version) int {
	for i := len(versions) - 1; i > 0; i-- {
		if name, _, _ := r.Difference(v, versions[i-1], versions[i]); name == part {
			return r.findWriteOfChange(v, versions[i].At)
		}
	}
	return -1
}
