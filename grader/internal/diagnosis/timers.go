package diagnosis

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/tape"
)

// Times in ms.
const (
	sameMoment      = 30   // about as long as a message takes
	shortestTimeout = 150  // for an election, in the paper
	longSilence     = 300  // three heartbeats
	longestTimeout  = 2500 // half of the time that the lab allows for an election
)

var timerFunction = regexp.MustCompile(`(?i)^reset$|^(re)?(set|arm|fresh|new|update).*(time|deadline|elect|heard|beat)`)

// setsTimer reports whether a statement restarts a timer, or notes the time in a field.
func setsTimer(s *statement) bool {
	toField := slices.ContainsFunc(s.Names, func(n string) bool { return n[0] == '.' && s.Assigns(n) != nil })
	return toField && s.Call("Now") != nil ||
		slices.ContainsFunc(s.Calls, func(c *ast.CallExpr) bool { return timerFunction.MatchString(tape.Callee(c)) })
}

// timerReset returns the last statement between two positions that sets a timer, outside of helpers for that.
func (r *replay) timerReset(server, from, to int) int {
	return r.Last(server, from, to, func(s *statement) bool {
		return setsTimer(s) && !timerFunction.MatchString(s.Function.Name.Name)
	})
}

// timeout shows how a server has last computed a timeout, with its constants.
func (r *replay) timeout(server, at int) []Line {
	draws := calling("Intn",
		"Int63", "Int63n", "Int31", "Int31n", "Int", "IntN", "Int64N", "N", "Uint32", "Float32", "Float64")
	lines := r.show(i18n.New("draws a random number", "抽取随机数"), r.Last(server, 0, at, draws))
	if w := r.Last(server, 0, at, func(s *statement) bool {
		return setsTimer(s) && len(s.Calls[0].Args) > 0
	}); lines == nil && w >= 0 {
		lines = append(r.sources(w, r.Statement(w).Calls[0].Args[0]), r.show(roleTimer, w)...)
	}
	seeds := r.show(i18n.New("seeds the random numbers", "设置随机数种子"), r.Last(server, 0, at, calling("Seed", "NewSource")))
	return slices.Concat(top(1, lines), top(1, r.constants(lines)), seeds, lines)
}

// checkElection looks for the reason why a server starts an election with the request c.
func (r *replay) checkElection(s *server, c *call) {
	before := c.term() - 1
	if h := s.heartbeat; h != nil && h.term() == before && r.age(h.answered) < shortestTimeout && r.age(h.answered) > 0 {
		r.note(earlyElection, s, r.now, func() []Line {
			if reset := r.timerReset(s.id, h.arrived, h.answered); reset >= 0 {
				return append(top(2, r.timeout(s.id, c.sent)), r.show(roleTimer, reset)...)
			}
			handles := r.Last(s.id, h.arrived, h.answered, func(st *statement) bool {
				return in(h.method)(st) && st.Uses(nameOf(r.term))
			})
			return slices.Concat(r.show(i18n.Sprintf("handles %s", "处理 %s", h.method), handles),
				r.show(roleTimer, r.timerReset(s.id, 0, h.arrived)), r.show(roleDecides,
					r.guard(r.writer(s.id, r.term, whole, c.sent))))
		}, "Server %d starts an election %d ms after it has answered its leader's %s.",
			"服务器 %d 回复领导者的 %[3]s 之后仅 %[2]d ms 就发起了选举。", r.age(h.answered), h.method)
	}
	if o := r.offices[before]; o != nil && o.leader != s.id {
		r.checkSilence(r.servers[o.leader], s.id, longSilence)
	}
	own := s.candidacy(before)
	if own == nil || own.sent < s.boot || r.offices[before] != nil {
		return
	}
	for peer, l := range s.links {
		if peer != s.id && (l.sent == nil || l.sent.sent < own.sent) && r.age(own.sent) > shortestTimeout {
			r.note(notAsked, s, own.sent, func() []Line { return r.waitsForReply(own) },
				"Server %d asks server %d for its vote in term %d, but it doesn't ask server %d before the term ends.",
				"服务器 %d 在任期 %[3]d 向服务器 %[2]d 请求了投票，但直到任期结束都没有向服务器 %[4]d 请求。", own.to, before, peer)
			return
		}
	}
	for _, rival := range r.servers {
		if k := rival.candidacy(c.term()); rival != s && k != nil && rival.candidacy(before) != nil &&
			r.age(k.sent) < sameMoment {
			r.note(splitVotes, s, r.now, func() []Line { return r.timeout(s.id, c.sent) },
				"Servers %d and %d have both been candidates in term %d. They start the next election %d ms apart.",
				"服务器 %d 和 %d 在任期 %d 都是候选人，它们发起下一次选举的时间只差 %d ms。", rival.id, before, r.age(k.sent))
			return
		}
	}
}

// waitsForReply shows a call, and the loop in the same goroutine that has to wait for it.
func (r *replay) waitsForReply(c *call) []Line {
	inLoop := func(s *statement) bool {
		for p := s.Parent; p != nil; p = p.Parent {
			if isLoop(p.Node) {
				return true
			}
		}
		return false
	}
	return slices.Concat(r.show(roleCaller, r.own(r.sender(c), inLoop)), r.show(roleSends, r.sender(c)),
		r.show(roleStarts, r.starter(c.sent)))
}

// checkSilence checks that a leader has sent something to a peer within some milliseconds.
func (r *replay) checkSilence(s *server, peer, limit int) {
	o := r.officeOf(s, s.term)
	if o == nil || !s.running || !s.leads || peer == s.id {
		return
	}
	term := s.term
	at, since, c := r.now, o.since, s.links[peer].sent
	if c != nil {
		since = max(since, c.sent)
	}
	if r.age(since) < limit {
		return
	}
	r.note(silentLeader, s, at, func() []Line {
		if c == nil || c.request.Vote || c.term() != term {
			w := r.writer(s.id, r.role, whole, since)
			return append(r.showWrite(r.role, w), r.show(roleLast, r.latest(w, at))...)
		}
		last := r.latest(c.sent, at)
		if started := r.starter(c.sent); started >= 0 && r.own(c.sent, is[*ast.ForStmt]) < 0 {
			last = r.latest(started, at)
		}
		if r.Statement(last).Call("Call") != nil {
			return append(r.waitsForReply(c), r.show(roleLast, last)...)
		}
		waits := r.show(roleLast, last)
		return slices.Concat(waits, r.constants(waits), r.show(roleSends, r.sender(c)))
	}, "Server %d leads term %d, but it has sent nothing to server %d for %d ms.",
		"服务器 %d 是任期 %d 的领导者，却已有 %[4]d ms 没有向服务器 %[3]d 发送任何消息。", s.term, peer, r.age(since))
}

// checkTimeout checks at the end that a server without a leader has started an election.
func (r *replay) checkTimeout(s *server) {
	if s.leads || r.role == "" && s.led[s.observed] || r.age(s.calm) < longestTimeout {
		return
	}
	if c := s.rejected; c != nil && c.arrived > s.calm {
		if reset := r.timerReset(s.id, c.arrived, c.answered); reset >= 0 {
			r.note(noElection, s, c.answered, func() []Line {
				return append(r.show(roleTimer, reset), r.show(roleCaller, r.caller(reset))...)
			},
				"Server %d refuses server %d's %s, but it restarts its timer. It starts no election for %d ms.",
				"服务器 %d 拒绝了服务器 %d 的 %s，却重置了定时器。它在 %d ms 内没有发起选举。", c.from, c.method, r.age(s.calm))
			return
		}
	}
	r.note(noElection, s, r.now, func() []Line {
		decides := r.missed(s.id, r.StepEnd(s.calm), r.now, func(st *statement) bool {
			n, adds := st.Node.(*ast.AssignStmt)
			return setting(r.named.term)(st) &&
				(!adds || n.Tok == token.ADD_ASSIGN || slices.Contains(tape.Names(n.Rhs[0]), tape.Name(n.Lhs[0])))
		})
		lines := append(r.show(roleDecides, decides), r.show(roleTimer, r.timerReset(s.id, s.boot, r.now))...)
		if w := r.writer(s.id, r.role, whole, r.now); w >= 0 && r.stateAt(s.id, w).leads {
			lines = append(r.showWrite(r.role, w), lines...)
		}
		return append(lines, r.timeout(s.id, r.now)...)
	}, "Server %d has not heard from a current leader for %d ms, but it asks for no votes in a new term.",
		"服务器 %d 已有 %d ms 没有收到现任领导者的消息，却没有在新任期请求投票。", r.age(s.calm))
}
