package schema

import (
	"cmp"
	"slices"
)

// This file finds a field by its values: in an experiment, it agrees with what GetState and Start have said.

const (
	// minValues is the number of different values in which a field must agree. Two may be a coincidence among
	// small terms and the numbers of servers.
	minValues = 3
	// minAgreement is below 1 so that the field is still found if a bug sometimes fills it wrongly.
	minAgreement = 2.0 / 3
)

// A sample has the fields of a message, and the value that one of them should have. Programs differ in how they
// count, so there is a value for each convention.
type sample struct {
	fields []Field
	want   []int64
}

// evidence has the samples for each meaning.
type evidence [numMeanings][]sample

func (ev *evidence) add(m meaning, fields []Field, want ...int64) {
	ev[m] = append(ev[m], sample{fields, want})
}

// addIndex adds the index of an entry, counted from 1, from 0, and with a hidden entry from each leader.
func (ev *evidence) addIndex(m meaning, fields []Field, a *logPosition, offset int64) {
	index := a.index + offset
	ev.add(m, fields, index, index-1, index+a.round)
}

// addServer adds the number of a server, counted from 0 and from 1.
func (ev *evidence) addServer(fields []Field, l *recordedServer) {
	ev.add(senderField, fields, int64(l.node), int64(l.node+1))
}

// agreement returns the share of the samples in which a field is right, under the best convention. Repeated
// values count once.
func agreement(samples []sample, name string) (best float64) {
	for convention := range samples[0].want {
		pairs := map[[2]int64]bool{}
		right := 0
		for _, s := range samples {
			i := slices.IndexFunc(s.fields, func(f Field) bool { return f.Name == name })
			if i < 0 {
				return 0
			}
			pairs[[2]int64{s.fields[i].Value, s.want[convention]}] = true
		}
		for pair := range pairs {
			if pair[0] == pair[1] {
				right++
			}
		}
		if right >= minValues {
			best = max(best, float64(right)/float64(len(pairs)))
		}
	}
	return best
}

// A match is a field that may have a meaning.
type match struct {
	meaning   meaning
	field     Field
	agreement float64
}

// matches returns the matches, the best one first.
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

// assignMeanings gives each meaning to the field that agrees best. A tie leaves the choice to the names. It notes if the
// result contradicts them.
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

// contradict reports whether the names give the field another meaning, or the meaning to another field. The names
// of senders are too vague for that: ID may identify anything.
func (named meanings) contradict(m match) bool {
	named[senderField] = ""
	return named[m.meaning] != "" || named.explains(m.field)
}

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

// claimsOwnTerm reports whether a field of the request has a term that the sender leads at some time.
func (e *exchange) claimsOwnTerm(name string) bool {
	return e.from.firstStep(func(s status) bool {
		return s.leads && slices.Contains(e.request.Numbers, Field{Name: name, Value: s.term})
	}) >= 0
}

// addLast adds a request that should name an entry, unless that is nil.
func (ev *evidence) addLast(fields []Field, last *logPosition) {
	if last != nil {
		ev.addIndex(indexField, fields, last, 0)
		ev.add(logTermField, fields, last.term)
	}
}

// addEntries adds what an AppendEntries should say about the log.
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
		// A hidden entry before the first command of a term has that term.
		ev.add(logTermField, fields, first.previous.term, first.term)
	}
}

func (l *learner) learnReply(r *rpc, all []*exchange) {
	var ev evidence
	for _, e := range all {
		if e.reply != nil {
			ev.addServer(e.reply.Numbers, e.to)
			// Some handlers fill in the term before they adopt that of the request.
			ev.add(termField, e.reply.Numbers, e.answered.after.term, e.answered.before.term)
		}
	}
	r.reply = l.assignMeanings(&ev, guessReplyField)
}
