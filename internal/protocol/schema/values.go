package schema

import (
	"cmp"
	"slices"
)

// This file identifies the fields for terms, indexes and server IDs by their values. In an experiment (experiment.go),
// GetState and Start reveal the true values. For example, a field that keeps agreeing with the sender's current term
// must be the term field.

const (
	// minValues is the number of distinct expected values that a field must match. Two matches may be a coincidence,
	// because terms and server IDs are both small numbers.
	minValues = 3
	// minAgreement is the fraction of samples that a field must match. It is below 1 so that the field is still found
	// if a bug sometimes fills it wrongly.
	minAgreement = 2.0 / 3
)

// A sample contains the fields of one message, and the value that one of these fields should have. Programs follow
// different conventions, such as counting from 0 or from 1, so there is one wanted value for each convention.
type sample struct {
	fields []Field
	want   []int64
}

// evidence collects the samples of one message type. For example, ev[termField] holds messages together with the term
// that each should contain.
type evidence [numMeanings][]sample

func (ev *evidence) add(m meaning, fields []Field, want ...int64) {
	ev[m] = append(ev[m], sample{fields, want})
}

// addIndex adds a sample in which a field should hold the log index of the given entry, plus offset. It accepts three
// ways of counting: from 1, from 0, and with a no-op entry for each leader that Start doesn't count.
func (ev *evidence) addIndex(m meaning, fields []Field, entry *logPosition, offset int64) {
	index := entry.index + offset
	ev.add(m, fields, index, index-1, index+entry.round)
}

// addServer adds a sample in which a field should hold the given server's ID, counted from 0 or from 1.
func (ev *evidence) addServer(fields []Field, server *recordedServer) {
	ev.add(senderField, fields, int64(server.node), int64(server.node+1))
}

// agreement returns the fraction of samples in which the named field has the expected value. It tries each convention,
// such as counting from 0 or from 1, and returns the best result. Samples with the same actual and expected values
// count only once. The result is 0 if fewer than minValues distinct values match.
func agreement(samples []sample, name string) (best float64) {
	for convention := range samples[0].want {
		best = max(best, agreementUnder(convention, samples, name))
	}
	return best
}

// agreementUnder is like agreement, for a single convention.
func agreementUnder(convention int, samples []sample, name string) float64 {
	pairs := map[[2]int64]bool{} // the set of {actual, expected}
	for _, s := range samples {
		i := slices.IndexFunc(s.fields, func(f Field) bool { return f.Name == name })
		if i < 0 {
			return 0
		}
		pairs[[2]int64{s.fields[i].Value, s.want[convention]}] = true
	}

	right := 0
	for pair := range pairs {
		if pair[0] == pair[1] {
			right++
		}
	}
	if right < minValues {
		return 0
	}
	return float64(right) / float64(len(pairs))
}

// learnOffsets sets the offsets of each method. The first two conventions of addIndex have the offsets 0 and 1.
func (l *learner) learnOffsets() {
	countsLikeStart := false
	for r, ev := range l.requestEvidence {
		r.offsets = map[meaning]int64{}
		for _, m := range []meaning{indexField, commitField} {
			for offset := range 2 {
				if agreementUnder(offset, ev[m], r.request[m]) >= minAgreement {
					r.offsets[m] = int64(offset)
					countsLikeStart = countsLikeStart || (r.kind == Append && m == indexField && offset == 0)
				}
			}
		}
	}
	if !countsLikeStart {
		return
	}

	// A field that a bug usually fills wrongly is known only by its name. It counts like prevLogIndex, unless its values
	// suggest another convention, such as the log's length instead of its last index.
	for r, ev := range l.requestEvidence {
		named := l.fillFromNames(r.request, ev[senderField][0].fields, guessRequestField)
		if r.request[commitField] == "" && agreementUnder(0, ev[commitField], named[commitField]) > 0 {
			r.offsets[commitField] = 0
		}
		if name := named[indexField]; r.request[indexField] == "" && containsAny(name, "last") && isErratic(ev[indexField], name) {
			r.offsets[indexField] = 0
		}
	}
}

// isErratic reports whether the named field differs from its expected value in a way that no convention explains: by
// varying amounts, or by being more than one too low.
func isErratic(samples []sample, name string) bool {
	differences := map[int64]bool{}
	for _, s := range samples {
		if i := slices.IndexFunc(s.fields, func(f Field) bool { return f.Name == name }); i >= 0 {
			differences[s.fields[i].Value-s.want[0]] = true
		}
	}
	for d := range differences {
		if d < -1 {
			return true
		}
	}
	return len(differences) >= minValues
}

// A match says that a field's values fit a meaning, such as "the sender's term".
type match struct {
	meaning   meaning
	field     Field
	agreement float64
}

// matches returns all matches that reach minAgreement, the best one first.
func (ev *evidence) matches() (all []match) {
	for m, samples := range ev {
		if len(samples) == 0 {
			continue
		}
		for _, f := range samples[0].fields {
			if a := agreement(samples, f.Name); a >= minAgreement && !f.Bool {
				all = append(all, match{meaning(m), f, a})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b match) int { return cmp.Compare(b.agreement, a.agreement) })
	return all
}

// assignMeanings decides which field holds the term, which holds the log index, and so on, by how well their values
// fit. Ties are broken by the function `guess`, which goes by a field's name. If the values contradict the names,
// assignMeanings sets l.namesMislead.
func (l *learner) assignMeanings(ev *evidence, guess func(Field) meaning) (learned meanings) {
	var named meanings
	if senders := ev[senderField]; len(senders) > 0 {
		named = named.fill(senders[0].fields, guess)
	}

	var decided [numMeanings]bool
	all := ev.matches()
	for _, m := range all {
		if decided[m.meaning] || learned.explains(m.field) {
			continue
		}
		decided[m.meaning] = true

		var tied []string
		for _, other := range all {
			equal := other.meaning == m.meaning && other.agreement == m.agreement
			if equal && !learned.explains(other.field) && !slices.Contains(tied, other.field.Name) {
				tied = append(tied, other.field.Name)
			}
		}

		switch {
		case slices.Contains(tied, named[m.meaning]):
			learned[m.meaning] = named[m.meaning]
		case len(tied) == 1:
			learned[m.meaning] = m.field.Name
			l.namesMislead = l.namesMislead || named.contradict(m)
		}
	}
	return learned
}

// contradict reports whether the field names suggest something other than m, which was found from the values. For
// example, m says that the field X holds the term, but another field is named Term, or X is named LeaderCommit. Names
// that suggest the sender's ID are ignored, because a field named ID could identify anything.
func (named meanings) contradict(m match) bool {
	named[senderField] = ""
	return named[m.meaning] != "" || named.explains(m.field)
}

// learnRequest identifies the request fields of the method r from all of its calls. For AppendEntries, it also finds
// the term field of a log entry, and sets r.leadersOnly.
func (l *learner) learnRequest(r *rpc, all []*exchange) {
	var ev, ofEntry evidence
	for _, e := range all {
		fields := e.request.Numbers
		sender := e.sent.after
		ev.addServer(fields, e.from)
		switch {
		case r.kind == Vote && e.kind == Vote:
			ev.add(termField, fields, sender.term)
			ev.addLast(fields, e.last)
		case r.kind == Snapshot && e.kind == Snapshot:
			ev.add(termField, fields, sender.term)
			ev.addLast(fields, e.log[e.snapshotIndex()])
		case r.kind == Append && sender.leads && e.kind != Snapshot:
			ev.add(termField, fields, sender.term)
			ev.addEntries(e, &ofEntry)
		}
	}

	r.request = l.assignMeanings(&ev, guessRequestField)
	l.requestEvidence[r] = &ev
	if r.kind != Append {
		return
	}

	if matches := ofEntry.matches(); len(matches) == 1 {
		l.entryTermField = matches[0].field.Name
	}
	r.leadersOnly = r.request[termField] != "" && !slices.ContainsFunc(all, func(e *exchange) bool {
		return !e.claimsOwnTerm(r.request[termField])
	})
}

// claimsOwnTerm reports whether the named request field contains a term in which the sender is leader at some point.
func (e *exchange) claimsOwnTerm(name string) bool {
	return e.from.firstStep(func(s status) bool {
		return s.leads && slices.Contains(e.request.Numbers, Field{Name: name, Value: s.term})
	}) >= 0
}

// addLast adds samples for a request that should contain the index and the term of the given last entry. It does
// nothing if that entry is nil.
func (ev *evidence) addLast(fields []Field, last *logPosition) {
	if last != nil {
		ev.addIndex(indexField, fields, last, 0)
		ev.add(logTermField, fields, last.term)
	}
}

// addEntries adds samples with the expected leaderCommit, prevLogIndex and prevLogTerm of an AppendEntries request. It
// also adds the request's first log entry to `ofEntry`, which serves to find an entry's term field.
func (ev *evidence) addEntries(e *exchange, ofEntry *evidence) {
	fields := e.request.Numbers
	if applied := e.log[e.sent.after.applied]; applied != nil {
		ev.addIndex(commitField, fields, applied, 0)
	}

	if len(e.request.Items) == 0 {
		return
	}
	first := e.commands[e.request.Items[0].Command]
	if first == nil {
		return
	}

	ofEntry.add(termField, e.request.First, first.term)
	ev.addIndex(indexField, fields, first, -1)
	if first.previous != nil {
		// If the leader inserts a no-op entry before its first command, prevLogTerm is the command's own term.
		ev.add(logTermField, fields, first.previous.term, first.term)
	}
}

// learnReply identifies the reply fields for the term and the sender's ID, from all calls of the method r.
func (l *learner) learnReply(r *rpc, all []*exchange) {
	var ev evidence
	for _, e := range all {
		if e.reply != nil {
			ev.addServer(e.reply.Numbers, e.to)
			// Some handlers set the reply's term before they adopt the request's term.
			ev.add(termField, e.reply.Numbers, e.answered.after.term, e.answered.before.term)
		}
	}
	r.reply = l.assignMeanings(&ev, guessReplyField)
}
