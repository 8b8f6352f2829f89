package diagnosis

// This file finds the positions for mistakes with terms and votes. lines.go explains the conventions.

// showPromotion returns the lines that explain why s calls itself leader. The parameter `vote` is the server's last
// vote request that got a reply, or nil.
func (r *replay) showPromotion(s *server, vote *call, at int) []Line {
	w := r.findWrite(s.id, r.Named.Role, allElements, at)
	if vote == nil || w < vote.Returned {
		return r.showAction(r.findOnServer(at, func(st *statement) bool { return inFunction("GetState")(st) && st.Tests }), w)
	}
	return r.showAction(firstFound(r.findGuard(w), w), r.findRequest(vote))
}

// showReplyCheck returns the line at which the sender of c checked its role, the answer or the term of the reply. The
// search ends at the position `to`.
func (r *replay) showReplyCheck(c *call, to int) []Line {
	last := func(ok filter) int { return r.Last(c.From, c.Returned, to, ok) }
	return r.showAction(firstFound(last(r.testsField(nameOf(r.Named.Role))), last(r.testsField(c.Reply().AnswerName)),
		last(r.testsField(c.request.Term.Name()))))
}

// blameLogComparison returns a lineFinder for the code that compared the two logs in vote request c. If the request
// misstates the candidate's last index, it also finds the line that set that index.
func (r *replay) blameLogComparison(c *call) lineFinder {
	return func() []Line {
		q := c.request
		lines := r.showAction(firstFound(r.findInHandler(c, r.testsField(q.Index.Name(), q.LogTerm.Name())), r.findAnswer(c)))
		if l := r.stateAt(c.From, c.Sent).log; l.Known && c.namesEntry() && c.index() != l.Last() {
			return append(lines, r.showField(c.Sent, q.Index.Name())...)
		}
		return lines
	}
}

// blameTermComparison returns a lineFinder for the code that first compared the term of request c with another one.
func (r *replay) blameTermComparison(c *call) lineFinder {
	return func() []Line {
		if compares := r.testsField(c.request.Term.Name()); r.findInHandler(c, compares) >= 0 {
			return r.showAction(min(r.findNext(c.To, c.Arrived, compares), r.findTermUse(c)))
		}
		return r.showAction(r.findTermUse(c))
	}
}

// findTermUse returns the last statement in which the handler of c used the current term, or else its answer.
func (r *replay) findTermUse(c *call) int {
	uses := func(s *statement) bool { return inFunction(c.Method)(s) && s.Uses(nameOf(r.Named.Term)) }
	return firstFound(r.findInHandler(c, uses), r.findAnswer(c))
}

// blameRequestTerm returns a lineFinder for the code that set the term in request c, and for the last check of the
// sender's role.
func (r *replay) blameRequestTerm(c *call) lineFinder {
	return func() []Line {
		// A check in an unrelated goroutine would hide that the sender lacks one.
		term, checksRole := c.request.Term.Name(), r.testsField(nameOf(r.Named.Role))
		built := r.findPreceding(c.Sent, r.settingField(term))
		checked := firstFound(r.findInAncestors(c.Sent, checksRole), r.findInAncestors(built, checksRole))
		return append(r.showRequestField(c, term), r.showAction(checked)...)
	}
}

// blameVoteCount returns a lineFinder for the code with which a candidate counted the vote in the reply to c, and for
// the code that started the election or waits for its end.
func (r *replay) blameVoteCount(c *call) lineFinder {
	return func() []Line {
		end := r.replyHandlingEnd(c)
		stands := r.findWrite(c.From, r.Named.Term, allElements, c.Sent)
		counts := r.Last(c.From, c.Returned, end, func(s *statement) bool { return s.Tests && r.isWork(s) })
		return r.showAction(counts, firstFound(r.Last(c.From, stands, end, calling("Wait")), stands))
	}
}

// showVoteRefusal returns the line at which a server refused vote request c, and the line that built the request.
func (r *replay) showVoteRefusal(c *call) []Line {
	refuses := r.findAnswer(c)
	if vote := r.Named.Vote; refuses >= 0 && r.Statement(refuses).Uses(nameOf(vote)) && r.Number(c.To, vote, c.Answered) >= 0 {
		// votedFor was still set, so start with the change of term that should have cleared it.
		return r.showAction(r.findWrite(c.To, r.Named.Term, allElements, c.Answered), refuses)
	}
	return r.showAction(refuses, r.findRequest(c))
}
