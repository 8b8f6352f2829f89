package schema

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
)

// This file finds a field by its effect: a server repeats its life with one field of some replies changed.

// maxTrialFields limits the cost for a program with huge replies. Real ones have at most half as many fields.
const maxTrialFields = 16

// learnAnswer finds the fields without which a reply leads to no success. A bool or a constant says yes. A number
// that varies may say how much the reply confirms.
func (l *learner) learnAnswer(r *rpc, method string) {
	var replayed *success
	var replies [][]Field
	winners := map[int]bool{}
	for _, s := range l.successes {
		for _, e := range s.exchanges(method, r.kind) {
			if replayed == nil {
				replayed = &s // the earliest one is the cheapest to repeat
			}
			replies = append(replies, e.reply.Numbers)
			winners[s.server.node] = true
		}
	}
	// With a single winner, its number would look like a constant.
	if len(winners) < 2 || len(replies[0]) > maxTrialFields {
		return
	}
	m := l.fillFromNames(r.reply, replies[0], guessReplyField)
	candidates := slices.DeleteFunc(slices.Clone(replies[0]), m.explains)
	calls := replayed.exchanges(method, r.kind)

	var yes []Field
	ignored := []string{}
	for _, f := range candidates {
		// Both values are below the index of any success.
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
	case !l.replaySucceeds(replayed, nil): // then the trials prove nothing
	case len(ignored) < len(candidates):
		r.yesValues, r.ignoredFields = yes, ignored
		if named := guessYesValues(candidates); named != nil && yes != nil && !hasAll(yes, named) {
			l.namesMislead = true
		}
	default:
		r.yesValues, r.ignoredFields = guessIgnoredAnswer(candidates, replies)
	}
}

// guessIgnoredAnswer serves a program that succeeds whatever the replies say. If the only field that is ever set in the
// replies to good requests is a bool that is always true, it is the answer.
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

// exchanges returns the calls of a method that began and ended on the way to a success of this kind.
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

// preventsSuccess reports whether the success fails to happen if a field has this value in all replies.
func (l *learner) preventsSuccess(s *success, calls []*exchange, f Field) bool {
	changed := map[*step][]byte{}
	for _, e := range calls {
		if !slices.Contains(e.reply.Numbers, f) {
			changed[e.returned] = payload.ReplaceField(e.replyBody, f)
		}
	}
	return len(changed) > 0 && !l.replaySucceeds(s, changed)
}

// replaySucceeds reports whether the success happens again if some steps get other messages.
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
