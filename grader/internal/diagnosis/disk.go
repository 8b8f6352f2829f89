package diagnosis

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// saved notes a save. A leader may crash right after it, with an entry that it has just added.
func (r *replay) saved(s *server, rec *sim.Record) {
	digest, _ := wire.ParseDigest(rec.More)
	s.saves, s.snapshot = append(s.saves, r.now), int64(digest.Index)
	if !s.made {
		return
	}
	at, now := r.now, r.stateAt(s.id, r.now)
	if now.term == s.term {
		r.takeOffice(s, now)
	}
	if _, err := wire.ParseDigest(rec.More); r.sameIndexes && now.log.base > s.snapshot+min(1, s.snapshot) &&
		(err == nil || len(rec.More) == 0) {
		r.note(logGap, s, at, func() []Line {
			return r.savedSnapshot(s, at)
		}, "Server %d saves a log that begins after index %d, with %v as its snapshot.",
			"服务器 %d 保存的日志从索引 %d 之后开始，一起保存的快照却是%v。", now.log.base, snapshotText(rec.More),
		).healed = func() bool { return !s.crashesUnsaved(at) }
	}
}

// checkRestart checks that a server still has what others rely on. old is its state before the crash.
func (r *replay) checkRestart(s *server, old state) {
	if len(s.crashes) == 0 || r.term == "" {
		return
	}
	saved := state{at: -1}
	if n, _ := slices.BinarySearch(s.saves, s.boot); n > 0 {
		saved = r.stateAt(s.id, s.saves[n-1])
	}
	lose := func(rule *rule, v variable, hadIt bool, what i18n.Text) *finding {
		at, promised := s.at, s.promised
		if hadIt {
			return r.note(rule, s, at, func() []Line {
				return append(top(2, r.restored(s, v, at)), r.encoded(v, saved.at)...)
			},
				"Server %d restarts without %v, which it had when it last saved its state.",
				"服务器 %d 重启后丢失了%v，而它最后一次保存状态时还有。", what)
		}
		return r.note(rule, s, max(0, r.Version(s.id, v, old.at).At), func() []Line {
			if rule == entryLost && promised != nil && promised.term() == old.term {
				return append(top(2, r.unsaved(s, v, old.at)), r.replied(promised)...)
			}
			return r.unsaved(s, v, old.at)
		},
			"Server %d doesn't save %v, and loses it in a crash at %.3f s.",
			"服务器 %d 没有保存%v，在 %.3f s 崩溃时把它丢失了。", what, float64(r.Time(r.bootOf(at)))/1e9)
	}
	term, votes := s.term, s.votes[s.term]
	if term < s.told {
		lose(termLost, r.term, saved.term >= s.told, i18n.Sprintf("term %d", "任期 %d", s.told))
	} else if r.vote != "" && len(votes) > 0 && old.vote == int64(votes[0].from) && s.vote != old.vote && old.term == term {
		what := i18n.Sprintf("its vote for server %d in term %d", "任期 %[2]d 投给服务器 %[1]d 的一票", old.vote, term)
		lose(voteLost, r.vote, saved.term == term && saved.vote == old.vote, what).healed = func() bool {
			return !s.votedTwice(term)
		}
	}
	s.told = 0

	i := old.commit // the last entry that others rely on
	if p := s.promised; p != nil && p.term() == old.term && saved.term <= old.term && !p.reply.Qualified {
		i = max(i, p.request.End())
	}
	i = min(i, old.log.last())
	want := r.termAt(old.log, i)
	needed := i > old.commit || !r.majority(nil, func(p *server) bool {
		return !p.log.lacks(i, want)
	}) || s.promised != nil && s.promised.request.End() >= i
	switch {
	case !old.log.known || saved.at >= 0 && !saved.log.known || !s.log.lacks(i, want) || !needed:
	case s.log.base < old.log.base && (saved.log.base > s.log.base || i == old.log.base):
		lose(wrongSnapshot, r.layout.base, saved.log.base > s.log.base, i18n.Sprintf("its snapshot's index %d",
			"快照的索引 %d", old.log.base)).healed = r.regains(s, i, want)
	default:
		hadIt := saved.log.known && !saved.log.lacks(i, want)
		lose(entryLost, r.named.log, hadIt, i18n.Sprintf("entry %d", "条目 %d", i)).healed = r.regains(s, i, want)
	}
	if s.log.has(s.commit) && s.commit > max(old.commit, saved.commit) && r.committed[s.commit] != s.log.term(s.commit) {
		r.note(followerCommit, s, s.at, r.wrote(s, r.commit, whole),
			"Server %d restarts with %s at %d, but no leader has committed that entry.",
			"服务器 %d 重启后 %s 为 %d，但没有领导者提交过该条目。", nameOf(r.commit), s.commit)
	}
}

// unsaved shows a change of v that isn't on the disk at a position.
func (r *replay) unsaved(s *server, v variable, at int) []Line {
	w := r.writer(s.id, v, whole, at)
	lines := slices.Concat(r.showWrite(v, r.outside(w), w), r.show(roleCaller, r.caller(r.outside(w))))
	n, _ := slices.BinarySearch(s.saves, at)
	if n > 0 && s.saves[n-1] > w {
		return append(r.encoded(v, s.saves[n-1]), lines...)
	}
	if late := r.Last(s.id, w, r.StepEnd(at), saves); w >= 0 && late >= 0 {
		return slices.Concat(top(1, lines), r.show(roleSaves, r.caller(late)), lines)
	}
	return lines
}

// encoded shows how the save at a position has dealt with v.
func (r *replay) encoded(v variable, at int) []Line {
	w := r.own(at, func(s *statement) bool { return s.Call("Encode") != nil && s.Uses(nameOf(v)) })
	if w < 0 {
		w = r.own(at, calling("Encode"))
	}
	return r.show(roleSaves, w)
}

// restored shows how a server has read v when it last started before a position.
func (r *replay) restored(s *server, v variable, at int) []Line {
	reads := r.Last(s.id, r.bootOf(at), at, calling("Decode"))
	if reads < 0 {
		return r.show(roleReads, r.Last(s.id, r.bootOf(at), at, calling("ReadRaftState")))
	}
	end := r.latest(reads, at)
	if w := r.Last(s.id, reads, end, setting(v)); w >= 0 {
		return append(r.showWrite(v, w), r.show(roleReads, reads)...)
	}
	last := r.Last(s.id, reads, end, in(r.Statement(reads).Function.Name.Name))
	return append(r.show(roleReads, reads), r.show(i18n.New("restoring ends here", "恢复到这里结束"), last)...)
}

// savedSnapshot shows why the save at a position has another snapshot than its log needs.
func (r *replay) savedSnapshot(s *server, at int) []Line {
	w := r.own(at, saves)
	return slices.Concat(r.show(roleSaves, w), top(1, r.keptSnapshot(s, at)), r.show(roleCaller, r.caller(w)))
}

// keptSnapshot shows where a server has last moved the start of its log, and so has had to keep a snapshot.
func (r *replay) keptSnapshot(s *server, at int) []Line {
	w := r.Last(s.id, r.bootOf(at), at, func(st *statement) bool {
		persister := strings.HasPrefix(st.Function.Name.Name, "Save")
		return !in("Make")(st) && !persister &&
			(setting(r.named.snapshot)(st) || setting(r.named.base)(st) && !r.named.base.IsList())
	})
	if moved := r.writer(s.id, r.named.base, whole, at); moved > w && !saves(r.Statement(moved)) {
		w = moved
	}
	if read := r.Last(s.id, r.bootOf(at), at, calling("Decode")); read >= 0 &&
		(w < read || r.Marks[w].Goroutine == r.Marks[read].Goroutine) {
		restored := r.restored(s, r.named.snapshot, at)
		return restored[len(restored)-1:]
	}
	return r.show(i18n.New("takes over a snapshot", "采用快照"), r.outside(w))
}

// keptTerm shows where a server has noted the term of the last entry in its snapshot.
func (r *replay) keptTerm(server, at int) []Line {
	if v := r.named.snapshotTerm; v != "" {
		return r.assigned(v, r.Last(server, 0, at, setting(v)))
	}
	moved := r.Version(server, r.layout.base, at).At
	return r.assigned(r.named.log, r.writer(server, r.named.log, whole, moved+len(r.Variables)))
}

// checkSentSnapshot compares the data of a snapshot with its index.
func (r *replay) checkSentSnapshot(s *server, c *call) {
	q, data := c.request, slices.Concat(c.request.Blobs...)
	digest, err := wire.ParseDigest(data)
	chunked := slices.ContainsFunc(q.Others, func(f field) bool { return f.Bool })
	if chunked || !r.sameIndexes || q.Index.Value <= 0 ||
		len(data) > 0 && (err != nil || int64(digest.Index) == q.Index.Value) {
		return
	}
	var restarted i18n.Text
	if len(s.crashes) > 0 {
		restarted = i18n.Sprintf(" It has restarted at %.3f s.", "它在 %.3f s 重启过。", float64(r.Time(s.boot))/1e9)
	}
	r.note(wrongSnapshot, s, r.now, func() []Line { return append(r.keptSnapshot(s, c.sent), r.requested(c, "Data")...) },
		"Server %d sends %v as the snapshot up to index %d.%v",
		"服务器 %d 把%v当作截至索引 %d 的快照发了出去。%v", snapshotText(data), q.Index.Value, restarted)
}
