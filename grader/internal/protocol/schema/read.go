package schema

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
)

// Request reads a request. It never returns nil.
func (v *Schema) Request(method string, body []byte) *Request {
	v = v.orNames()
	flat := v.scan(body)
	if flat == nil {
		return new(Request)
	}
	q := &Request{rpc: v.rpc(method), Empty: len(flat.Items) == 0 && !hasData(flat)}
	if q.rpc == nil {
		return q
	}
	m := v.withNames(q.rpc.request, flat.Numbers, meaningInRequest)
	numbers, others := m.split(flat.Numbers)
	q.Term = numbers[theTerm]
	q.Index = numbers[theIndex]
	q.LogTerm = numbers[theLogTerm]
	q.Commit = numbers[theCommit]
	q.Entries = flat.Items
	q.Blobs = flat.Blobs
	q.Others = others
	if !q.Term.Known() {
		return q
	}

	strange := slices.ContainsFunc(others, func(f Field) bool { return !m.explains(f) && !switchedOff(f) })
	// Commands that aren't ints or strings also set Other.
	packed := len(flat.Blobs) > 0 || (flat.Other && len(flat.Items) == 0)
	doubtful := packed || (strange && !q.rpc.seen) || !hasAll(flat.Numbers, q.rpc.when)
	switch kind := q.rpc.kind; {
	case kind == Snapshot:
		q.Kind, q.Chunk = Snapshot, mayBeChunk(others, strange)
	case !doubtful:
		q.Kind = kind
	case kind == Vote:
		q.Kind = Poll
	}
	return q
}

// mayBeChunk takes a bool for the field done of Figure 13. Without one, any strange number may be an offset.
func mayBeChunk(others []Field, strange bool) bool {
	if !slices.ContainsFunc(others, isBool) {
		return strange
	}
	return slices.ContainsFunc(others, func(f Field) bool { return f.Bool && f.Value == 0 })
}

// Reply reads the reply to q. It never returns nil.
func (v *Schema) Reply(q *Request, body []byte) *Reply {
	v = v.orNames()
	flat := v.scan(body)
	if flat == nil || q.rpc == nil {
		return new(Reply)
	}
	m := v.withNames(q.rpc.reply, flat.Numbers, meaningInReply)
	numbers, others := m.split(flat.Numbers)
	r := &Reply{Term: numbers[theTerm]}

	yes := q.rpc.yes
	if yes == nil && q.rpc.idle == nil && !v.misleading {
		yes = yesNamed(others)
	}
	r.Answer, r.AnswerName = answer(others, yes)
	r.Others = slices.DeleteFunc(others, func(f Field) bool { return hasName(yes, f.Name) })

	mayLimit := func(f Field) bool {
		if v.trusting {
			return f.Value > 0 && (f.Bool || mentions(f.Name, "match", "next", "last"))
		}
		if q.rpc.idle != nil {
			return !slices.Contains(q.rpc.idle, f.Name)
		}
		return v.misleading || !isHint(f)
	}
	limited := slices.ContainsFunc(r.Others, func(f Field) bool { return !m.explains(f) && mayLimit(f) })
	r.Qualified = limited || hasData(flat) || !r.Term.Known()

	// Nobody gives a part of a vote. If experiments show that another field counts, the vote may be somebody else's.
	alsoDecides := limited && q.rpc.idle != nil
	if alsoDecides && q.Kind.AsksForVotes() && r.Answer == Yes {
		r.Answer = Unclear
		r.AnswerName = ""
	}
	if q.Kind == Snapshot && yes == nil {
		r.Answer = Yes
		if r.Term.Above(q.Term.value) {
			r.Answer = No
		}
	}
	return r
}

// answer compares a reply with the values that say yes. It also returns the name of the field that decides.
func answer(fields, yes []Field) (Answer, string) {
	// A reply says no only if all these bools do. Another number may be another way to say yes, and so may a flag
	// that is set next to the answer.
	var against []Field
	for _, want := range yes {
		if want.Bool && (want.Value != 0 || len(yes) == 1) {
			against = append(against, Field{Name: want.Name, Value: 1 - want.Value, Bool: true})
		}
	}
	switch {
	case len(against) > 0 && hasAll(fields, against):
		return No, against[0].Name
	case len(yes) == 0 || !hasAll(fields, yes):
		return Unclear, ""
	case len(against) > 0:
		return Yes, against[0].Name
	}
	return Yes, yes[0].Name
}

func isBool(f Field) bool { return f.Bool }

// hasData reports whether there is a value that is neither a number nor an entry with a known command.
func hasData(flat *payload.Flat) bool { return flat.Other || len(flat.Blobs) > 0 }

func hasAll(fields, wanted []Field) bool {
	return !slices.ContainsFunc(wanted, func(f Field) bool { return !slices.Contains(fields, f) })
}

func hasName(fields []Field, name string) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return f.Name == name })
}
