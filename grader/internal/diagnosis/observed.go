package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/observer"
)

// observed adds lines to a wrong step that the observer has found, and notes when it does harm.
func (r *replay) observed(step observer.WrongStep, index int64) {
	if len(r.findings) >= maxFindings {
		return
	}
	s, at, term := r.servers[step.Server], r.now, r.servers[step.Server].term
	f := &finding{rule: ruleNamed(string(step.Rule)), server: s.id, at: at, what: step.What}
	c := r.calls.sent[r.Record(at).ID]
	if f.rule.onDisk {
		f.healed = func() bool { return !s.crashesUnsaved(at) }
	}
	switch f.rule {
	case entryDropped:
		if s.log.known {
			return // checkLog knows more
		}
		f.lines = func() []Line { return r.assigned(r.named.log, r.before(at, setting(r.named.log))) }
		f.healed = func() bool { return s.applied >= index }
	case logGap:
		f.lines = func() []Line { return r.savedSnapshot(s, at) }
	case entryUnsaved:
		f.lines = func() []Line { return append(top(2, r.unsaved(s, r.named.log, at)), r.replied(c)...) }
	case voteUnsaved:
		f.lines = func() []Line { return append(r.unsaved(s, r.named.vote, at), r.replied(c)...) }
		f.healed = func() bool { return !s.crashesUnsaved(at) || !s.votedTwice(c.term()) }
	case appliedEarly:
		if s.log.known && r.commit != "" && r.role != "" {
			return // checkCommit and checkRestart tell a wrong count from a missing save
		}
		f.lines = r.wrote(s, r.named.commit, whole)
		for peer := range r.Servers {
			o, counted := r.officeOf(s, term), r.Version(s.id, r.named.match, at).Element(peer)
			if o != nil && peer != s.id && o.confirmed[peer] < index && index <= counted {
				f.lines = r.wrote(s, r.named.match, peer)
			}
		}
	case voteForgotten:
		f.lines = func() []Line { return r.changed(s.id, r.named.vote, at) }
		f.healed = func() bool { return !s.votedTwice(term) }
	case secondVote:
		r.blameSecondVote(f, s, c)
	case voteForOldLog:
		f.lines, f.healed = r.comparedLogs(c), r.lost(c)
	default:
		return
	}
	r.findings = append(r.findings, f)
}

// crashesUnsaved reports whether the server crashes after a position, before it saves again.
func (s *server) crashesUnsaved(at int) bool {
	crash, _ := slices.BinarySearch(s.crashes, at)
	save, _ := slices.BinarySearch(s.saves, at+1)
	return crash < len(s.crashes) && (save == len(s.saves) || s.crashes[crash] < s.saves[save])
}
