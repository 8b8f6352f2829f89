package diagnosis

// This file finds the places of Raft's rules: the statement that a rule's sentence is about. Methods named placeX return
// nil unless package place finds the proof in the trace. Unlike the searches in lines*.go, they never settle for a
// statement nearby. If a wrong value is stored first and used later, the place is the statement that stored it.

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/roles"
)

// placeChange returns the statement that last changed v, or the given element of v, up to a position.
func (r *replay) placeChange(server int, v variable, element, at int) *place.Place {
	return place.ChangesVariable(r.Trace, r.findChange(server, v, element, at), v)
}

// markChange returns a function that finds the statement that last changed v on server s. `element` selects one element
// of v, such as one server's matchIndex, or is allElements.
func (r *replay) markChange(s *server, v variable, element int) placeFinder {
	at := s.at
	return func() *place.Place { return r.placeChange(s.id, v, element, at) }
}

// markAssignmentInMake returns a placeFinder for the statement that gave v its value in the restart that s has just
// finished. The trace has no changes until Make returns.
func (r *replay) markAssignmentInMake(s *server, v variable) placeFinder {
	boot, at := s.boot, s.at
	return func() *place.Place { return place.Assigns(r.Trace, r.Last(s.id, boot, at, r.setting(v)), nameOf(v)) }
}

// placeRecentChange is like placeChange for a mistake that shows in a save or a message. An older change of v belongs
// to another event.
func (r *replay) placeRecentChange(server int, v variable, at int) *place.Place {
	if changed := r.findChange(server, v, allElements, at); changed < 0 || r.afterPause(changed) < at {
		return nil
	}
	return r.placeChange(server, v, allElements, at)
}

// markLogWrite returns a placeFinder for the change of the log that s is saving.
func (r *replay) markLogWrite(s *server) placeFinder {
	at := r.now
	return func() *place.Place { return r.placeRecentChange(s.id, r.Named.Log, at) }
}

// markLogChange returns a placeFinder for the first change since the state `old` after which the log of s is wrong.
// For example, a follower may cut its log correctly, and then append the wrong entries.
func (r *replay) markLogChange(s *server, old state, isWrong func(roles.Log) bool) placeFinder {
	at, log := s.at, r.Named.Log
	return func() *place.Place {
		for _, v := range r.Versions(s.id, log, at)[len(r.Versions(s.id, log, old.at)):] {
			end := r.BlockEnd(v.At)
			now := r.stateAt(s.id, end).log
			if len(r.Version(s.id, log, end).Value) == 0 && !now.Known {
				// If entries store their own indexes, an empty log has no element that tells where it begins.
				now = roles.Log{Known: true, Base: old.log.Base}
			}

			switch {
			case !now.Known:
				return nil // this change may be the wrong one, so a later one proves nothing
			case isWrong(now):
				return place.ChangesVariable(r.Trace, v.At, log)
			}
		}
		return nil
	}
}

// markPromotion returns a placeFinder for the statement with which s made itself the leader of a term.
func (r *replay) markPromotion(s *server, term int64) placeFinder {
	at := r.now
	return func() *place.Place {
		changed := r.findChange(s.id, r.Role, allElements, at)
		if now := r.stateAt(s.id, changed); changed < 0 || !now.leads || now.term != term {
			return nil
		}
		return place.ChangesVariable(r.Trace, changed, r.Role)
	}
}

// placeAcceptance returns the statement with which the handler of c said yes.
func (r *replay) placeAcceptance(c *call) *place.Place {
	field := c.Reply().AnswerName
	at := r.findInHandler(c, r.settingField(field))
	// The trace may lack the assignment that replaced an initial "false".
	if at < 0 || r.assignsFalse(r.Statement(at), field) {
		return nil
	}
	return place.Assigns(r.Trace, at, field)
}

func (r *replay) markAcceptance(c *call) placeFinder {
	return func() *place.Place { return r.placeAcceptance(c) }
}

func (r *replay) assignsFalse(s *statement, field string) bool {
	return exectrace.Name(r.fieldValue(s, field)) == "false"
}

// placeVote returns the statement with which a server gave its vote in c. A candidate's vote for itself is represented
// by its first request.
func (r *replay) placeVote(voter *server, c *call) *place.Place {
	if c.From == voter.id {
		return r.placeChange(voter.id, r.Named.Term, allElements, c.Sent)
	}
	return r.placeAcceptance(c)
}

// placeRequestField returns the statement that set a field of request c, or else the one that sent the request. It
// considers only the sending goroutine and its ancestors, because the trace doesn't link other code to this request.
func (r *replay) placeRequestField(c *call, field string) *place.Place {
	// A log entry and a reply have a field named Term too.
	sets := r.settingField(field)
	if field == c.request.Term.Name() {
		sets = func(s *statement) bool { return r.buildsMessage(s, field, c.request.Index.Name()) }
	}

	var assigns *place.Place
	if _, omits := r.omitsField(c, field); !omits {
		assigns = place.Assigns(r.Trace, r.findInAncestors(c.Sent, sets), field)
	}
	return cmp.Or(assigns, place.SendsRPC(r.Trace, c.Sent))
}

func (r *replay) markRequestField(c *call, field string) placeFinder {
	return func() *place.Place { return r.placeRequestField(c, field) }
}

// markOverstatedLog returns a placeFinder for a request for a vote that names an entry after the last one of its sender.
func (r *replay) markOverstatedLog(c *call, last int64) placeFinder {
	return func() *place.Place {
		field := c.request.Index.Name()
		return r.placeRequestField(c, field).Noting(i18n.Sprintf(
			"the request says %d, but the log ends with entry %d", "请求里是 %d，但日志的最后一个条目是 %d", c.index(), last))
	}
}

// findWrongSnapshotTerm looks for another term than `want` that a server has stored for the last entry of its snapshot.
// Programs keep that term in a separate variable, in the log's first element, or in both. v is "" if neither is wrong.
func (r *replay) findWrongSnapshotTerm(server, at int, want int64) (v variable, term int64) {
	if want <= 0 {
		return "", 0
	}
	if v := r.Named.SnapshotTerm; v != "" && r.Number(server, v, at) != want {
		return v, r.Number(server, v, at)
	}

	log, elements := r.stateAt(server, at).log, r.Version(server, r.Named.Log, at).Value
	hasDummy := log.Known && len(elements) == len(log.Terms)+1
	if hasDummy && elements[0] != want {
		return r.Named.Log, elements[0]
	}
	return "", 0
}

// placeSnapshotTerm returns the statement that stored a snapshot's term in v when the server's log was last cut. The
// result is nil if that step didn't assign v.
func (r *replay) placeSnapshotTerm(server int, v variable, at int) *place.Place {
	moved := r.findChange(server, r.Layout.Base, allElements, at)
	if moved < 0 {
		return nil
	}

	assigns := r.LastInGoroutine(moved, min(at, r.StepEnd(moved)), r.setting(v))
	if assigns < 0 || r.afterPause(assigns) < moved {
		return nil
	}
	return place.Assigns(r.Trace, assigns, nameOf(v))
}

// markLogTerm returns a placeFinder for a wrong entry term in request c. The parameters are those of blameLogTerm.
func (r *replay) markLogTerm(c *call, want int64, inSnapshot bool) placeFinder {
	return func() *place.Place {
		v, stored := r.findWrongSnapshotTerm(c.From, c.Sent, want)
		if onlyPassesItOn := inSnapshot && v != "" && stored == c.logTerm(); onlyPassesItOn {
			return r.placeSnapshotTerm(c.From, v, c.Sent)
		}
		return r.placeRequestField(c, c.request.LogTerm.Name())
	}
}

// markStartResult returns a placeFinder for the statement at which a call of Start returned that it accepts a command.
func (r *replay) markStartResult(c *start) placeFinder {
	return func() *place.Place {
		at := r.findStartReturn(c)
		if at < 0 {
			return nil
		}
		// The compiler can merge two return statements, and the trace then lists the wrong one.
		isFalse := func(e ast.Expr) bool { return exectrace.Name(e) == "false" }
		if slices.ContainsFunc(r.Statement(at).Node.(*ast.ReturnStmt).Results, isFalse) {
			return nil
		}
		return place.Returns(r.Trace, at)
	}
}

// markApply returns a placeFinder for the send of the message that s is handing to its service.
func (r *replay) markApply(s *server) placeFinder {
	previousAt, at := s.appliedAt, r.now
	return func() *place.Place { return place.SendsOnChannel(r.Trace, r.findApply(previousAt, at)) }
}

// markCommand is like markApply for a message with a wrong command. It prefers the statement that filled in the command.
func (r *replay) markCommand(s *server) placeFinder {
	findSend := r.markApply(s)
	return func() *place.Place {
		sends := findSend()
		fills := r.LastInGoroutine(sends.At(), sends.At(), r.settingField("Command"))
		return cmp.Or(place.Assigns(r.Trace, fills, "Command"), sends)
	}
}

// markEarlyApply returns a placeFinder for a server that applies an entry too early. That is the statement that
// committed the entry, or the send if the server had not even committed it.
func (r *replay) markEarlyApply(s *server, index int64) placeFinder {
	at := r.now
	if v := r.Named.Commit; v != "" && r.Number(s.id, v, at) >= index {
		return func() *place.Place { return r.placeChange(s.id, v, allElements, at) }
	}
	return r.markApply(s)
}

// markTimerReset returns a placeFinder for the statement that stored the current time while c was handled.
func (r *replay) markTimerReset(c *call) placeFinder {
	return func() *place.Place {
		at := r.findInHandler(c, func(s *statement) bool { return s.WritesField() && s.Call("Now") != nil })
		if at < 0 {
			return nil
		}
		s := r.Statement(at)
		i := slices.IndexFunc(s.Names, func(name string) bool { return name[0] == '.' && s.Assigns(name) != nil })
		return place.Assigns(r.Trace, at, s.Names[i][1:])
	}
}
