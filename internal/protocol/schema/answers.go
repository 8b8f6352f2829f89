package schema

import (
	"slices"

	"github.com/raftlab/raftlab/internal/protocol/payload"
)

// This file finds the field of a reply that means yes, such as VoteGranted, without relying on its name. It picks a
// won election or a commit (a "success") from a short trial run of the program (experiment.go). It then replays the
// leader's events with one field of the replies changed. If the server no longer wins or commits, that field helps to
// tell yes from no.

// maxTrialFields is the most fields that a reply may have for learnAnswer to examine it. Each field costs up to two
// replays, which would be slow for huge replies. Real programs have at most half as many fields.
const maxTrialFields = 16

// learnAnswer finds out which field values make a reply mean yes. For each field whose meaning is still unknown, it
// replays a won election or a commit twice: with the field set to 0, and with the field set to 1.
//
// If the server still succeeds both times, the field goes into r.ignoredFields. Otherwise it goes into r.yesValues,
// provided that it is a bool or has the same value in all replies. A number that varies may count the accepted
// entries, so it goes into neither list.
func (l *learner) learnAnswer(r *rpc, method string) {
	var replayed *success
	var replies [][]Field
	winners := map[int]bool{}
	for _, s := range l.successes {
		for _, e := range s.exchanges(method, r.kind) {
			if replayed == nil {
				replayed = &s // the earliest success is the cheapest to replay
			}
			replies = append(replies, e.reply.Numbers)
			winners[s.server.node] = true
		}
	}

	// Require two different leaders. With only one, a field that holds the leader's ID would look like a constant.
	if len(winners) < 2 || len(replies[0]) > maxTrialFields {
		return
	}

	m := l.fillFromNames(r.reply, replies[0], guessReplyField)
	candidates := slices.DeleteFunc(slices.Clone(replies[0]), m.explains)
	calls := replayed.exchanges(method, r.kind)

	var yes []Field
	ignored := []string{}
	for _, f := range candidates {
		// Trying 0 and 1 also works for a field that holds a match index: every replayed commit has an index above 1,
		// so both values prevent the commit.
		zero := Field{Name: f.Name, Bool: f.Bool}
		one := Field{Name: f.Name, Value: 1, Bool: f.Bool}
		zeroStops := l.preventsSuccess(replayed, calls, zero)
		oneStops := l.preventsSuccess(replayed, calls, one)
		switch {
		case !zeroStops && !oneStops:
			ignored = append(ignored, f.Name)
		case f.Bool && !oneStops:
			yes = append(yes, one)
		case f.Bool && !zeroStops:
			yes = append(yes, zero)
		case inAll(replies, f):
			yes = append(yes, f)
		}
	}

	switch {
	case !l.replaySucceeds(replayed, nil):
		// Even the unchanged replay fails, so the changed replays prove nothing.
	case len(ignored) < len(candidates):
		r.yesValues, r.ignoredFields = yes, ignored
		if named := guessYesValues(candidates); named != nil && yes != nil && !hasAll(yes, named) {
			l.namesMislead = true
		}
	default:
		r.yesValues, r.ignoredFields = guessIgnoredAnswer(candidates, replies)
	}
}

// guessIgnoredAnswer finds the field that means yes in a buggy program that wins or commits regardless of the replies.
// `candidates` are the fields with an unknown meaning. All the given replies should have said yes. So it looks for one
// bool that is true in all of them, while no other such field is ever set. Without that bool, both results are nil.
func guessIgnoredAnswer(candidates []Field, replies [][]Field) (yes []Field, ignored []string) {
	ignored = []string{}
	for _, f := range candidates {
		switch {
		case !inAll(replies, f), f.Value > 0 && !f.Bool:
			return nil, nil
		case f.Value > 0:
			yes = append(yes, f)
		default:
			ignored = append(ignored, f.Name)
		}
	}
	if len(yes) != 1 {
		return nil, nil
	}
	return yes, ignored
}

// exchanges returns the calls of a method that s.server sent and completed between s.begin and s.end. It returns nil
// if s is not of the given kind.
func (s *success) exchanges(method string, kind Kind) (found []*exchange) {
	if s.kind != kind {
		return nil
	}
	for _, e := range s.experiment.exchanges {
		ours := e.method == method && e.from == s.server && e.returned != nil
		if ours && e.sent.number >= s.begin && e.returned.number <= s.end {
			found = append(found, e)
		}
	}
	return found
}

// preventsSuccess replays s, a won election or a commit. In the replies to the given calls, it sets the field f.Name
// to f.Value. It reports whether the server then fails to win or commit.
func (l *learner) preventsSuccess(s *success, calls []*exchange, f Field) bool {
	changed := map[*step][]byte{}
	for _, e := range calls {
		if !slices.Contains(e.reply.Numbers, f) {
			changed[e.returned] = payload.ReplaceField(e.replyBody, f)
		}
	}
	return len(changed) > 0 && !l.replaySucceeds(s, changed)
}

// replaySucceeds replays the events of s.server on a new server, and reports whether the server again wins the
// election or commits the entry. For each event in `changed`, the server receives the given message body instead of
// the original one.
func (l *learner) replaySucceeds(s *success, changed map[*step][]byte) bool {
	server := l.factory(s.server.node, 1, s.server.seed)
	defer server.Close()

	var now status
	for _, step := range s.server.steps[:s.end+1] {
		event := step.event
		if body, ok := changed[step]; ok {
			event.Msg.Body = body
		}
		effects, _ := server.Step(step.now, &event, nil)
		now.update(effects)
		if now.dead || s.reached(now) {
			break
		}
	}
	return s.reached(now)
}
