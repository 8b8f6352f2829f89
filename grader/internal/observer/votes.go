package observer

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
)

type vote struct {
	candidate int
	saves     int // of the voter when the request arrived
}

// asked notes that a candidate has voted for itself. A request for a term that it had not begun yet
// is for a pre-vote.
func (o *Observer) asked(candidate int, m *message, q *content) {
	if s := &o.servers[candidate]; s.term == q.term && s.termSince <= m.sent {
		m.election = true
		o.cast(candidate, q.term, vote{candidate, -1})
	}
}

// cast notes a vote of server n, and returns its first one in the term.
func (o *Observer) cast(n int, term int64, v vote) vote {
	first, again := o.servers[n].votes[term]
	if !again {
		o.servers[n].votes[term] = v
		return v
	}
	if first.candidate != v.candidate {
		o.wrong(SecondVote, n, nil, i18n.Sprintf(
			"Server %d votes twice in term %d: for server %d and for server %d.",
			"服务器 %d 在任期 %d 投了两次票：分别投给服务器 %d 和服务器 %d。", n, term, first.candidate, v.candidate))
	}
	return first
}

// voted checks a reply in which server n grants its vote.
func (o *Observer) voted(n, candidate int, request *message, q *content) {
	if !request.election || n == candidate {
		return
	}
	d := &o.servers[n].disk
	first := o.cast(n, q.term, vote{candidate, request.saves})
	if !o.inTerm(n, q.term) {
		return
	}
	if o.saves && first.saves == d.saves || d.plain() && !d.holdsVote(q.term, candidate) && !d.holds(q.term+1) {
		o.wrong(VoteUnsaved, n, nil, i18n.Sprintf(
			"Server %d votes for server %d in term %d, but it has not saved this vote.",
			"服务器 %d 在任期 %[3]d 投票给服务器 %[2]d，却还没有保存这一票。", n, candidate, q.term))
	}

	// Programs number their entries in different ways, so the candidate's disk must agree with its request.
	e := request.newest
	if !o.lacks(candidate, e) || e != d.newest() || e.term >= q.term || q.logTerm == absent || q.index == absent {
		return
	}
	if o.inTerm(candidate, q.term) && (q.logTerm < e.term || q.logTerm == e.term && q.index < e.index) {
		o.wrong(VoteForOldLog, n, nil, i18n.Sprintf(
			"Server %d has saved entry %d of term %d, but it votes for server %d, whose log is older.",
			"服务器 %d 保存了任期 %[3]d 的条目 %[2]d，却投票给日志更旧的服务器 %[4]d。", n, e.index, e.term, candidate))
	}
}

// checkVoteKept looks for a save in which only the vote has changed, to -1.
func (o *Observer) checkVoteKept(n int, old *disk) {
	s := &o.servers[n]
	v, voted := s.votes[s.term]
	if !voted || !s.disk.plain() || len(old.Numbers) != len(s.disk.Numbers) || s.disk.holds(s.term, int64(v.candidate)) {
		return
	}
	cleared := false
	for i, was := range old.Numbers {
		if now := s.disk.Numbers[i].Value; was.Value == int64(v.candidate) && now == -1 {
			cleared = true
		} else if now != was.Value {
			return
		}
	}
	if cleared && s.disk.holds(s.term) && !s.disk.holds(s.term+1) && o.inTerm(n, s.term+1) {
		o.wrong(VoteForgotten, n, nil, i18n.Sprintf(
			"Server %d has voted for server %d in term %d, but now it saves that term without the vote.",
			"服务器 %d 在任期 %[3]d 投票给了服务器 %[2]d，现在保存该任期时却去掉了这一票。", n, v.candidate, s.term))
	}
}

// plain reports whether the term and the vote can only be among the disk's integers.
func (d *disk) plain() bool {
	for _, n := range d.Numbers {
		if n.Bool {
			return false
		}
	}
	return !d.opaque && len(d.Numbers) >= 2
}

// holdsVote reports whether a vote may be on the disk. Some programs count servers from 1.
func (d *disk) holdsVote(term int64, candidate int) bool {
	return d.holds(term, int64(candidate)) || d.holds(term, int64(candidate+1))
}

// holds reports whether the disk has all these numbers, in different places.
func (d *disk) holds(numbers ...int64) bool {
	for _, n := range d.Numbers {
		if i := slices.Index(numbers, n.Value); i >= 0 {
			numbers = slices.Delete(numbers, i, i+1)
		}
	}
	return len(numbers) == 0
}
