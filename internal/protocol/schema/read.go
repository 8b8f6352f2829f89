package schema

// This file uses a Schema to translate a student's RPC messages into the fields of the Raft paper. A field is
// unexplained if the Schema doesn't know its meaning.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/protocol/payload"
)

// Request decodes a request of a method such as "Raft.AppendEntries". It never returns nil.
func (v *Schema) Request(method string, body []byte) *Request {
	v = v.orDefault()
	flat := v.scan(body)
	if flat == nil {
		return new(Request)
	}

	q := &Request{rpc: v.lookupRPC(method), Empty: len(flat.Items) == 0 && !hasData(flat)}
	if q.rpc == nil {
		return q
	}

	m := v.fillFromNames(q.rpc.request, flat.Numbers, guessRequestField)
	numbers, others := m.split(flat.Numbers)
	q.Term = numbers[termField]
	q.Index = numbers[indexField]
	q.LogTerm = numbers[logTermField]
	q.Commit = numbers[commitField]
	q.Entries = flat.Items
	q.Blobs = flat.Blobs
	q.Others = others
	if !q.Term.Known() {
		return q
	}

	hasUnexplained := slices.ContainsFunc(others, func(f Field) bool { return !m.explains(f) && !isDisabledExtension(f) })
	// `packed` is true if the request may hide log entries in data that can't be decoded. flat.Other means that some
	// value was not decoded. If entries are visible, ignore it, because that value may just be an entry's command.
	packed := len(flat.Blobs) > 0 || (flat.Other && len(flat.Items) == 0)
	doubtful := packed || (hasUnexplained && !q.rpc.verified) || !hasAll(flat.Numbers, q.rpc.requiredValues)
	switch kind := q.rpc.kind; {
	case kind == Snapshot:
		q.Kind = Snapshot
		q.Chunk = mayBeChunk(others, hasUnexplained)
	case !doubtful:
		q.Kind = kind
	case kind == Vote:
		q.Kind = Poll // the request may be only a pre-vote
	}
	return q
}

// mayBeChunk reports whether an InstallSnapshot request may carry only a piece of the snapshot, with more to follow.
// It assumes that a bool is the field "done" of Figure 13. Without a bool, any number with an unknown meaning could be
// the offset of a piece.
func mayBeChunk(others []Field, hasUnexplained bool) bool {
	if !slices.ContainsFunc(others, isBool) {
		return hasUnexplained
	}
	return slices.ContainsFunc(others, func(f Field) bool { return f.Bool && f.Value == 0 })
}

// Reply decodes the reply to q. It never returns nil.
func (v *Schema) Reply(q *Request, body []byte) *Reply {
	v = v.orDefault()
	flat := v.scan(body)
	if flat == nil || q.rpc == nil {
		return new(Reply)
	}

	m := v.fillFromNames(q.rpc.reply, flat.Numbers, guessReplyField)
	numbers, others := m.split(flat.Numbers)
	r := &Reply{Term: numbers[termField]}

	yes := q.rpc.yesValues
	if yes == nil && q.rpc.ignoredFields == nil && !v.namesMislead {
		yes = guessYesValues(others)
	}
	r.Answer, r.AnswerName = readAnswer(others, yes)
	r.yesIsTrue = len(yes) > 0 && !slices.ContainsFunc(yes, func(f Field) bool { return !f.Bool || f.Value == 0 })
	r.Others = slices.DeleteFunc(others, func(f Field) bool { return hasName(yes, f.Name) })

	// mayLimit reports whether a field might mean that only a part of the request was accepted. An example is a count
	// of accepted entries.
	mayLimit := func(f Field) bool {
		if v.trusting {
			return f.Value > 0 && (f.Bool || containsAny(f.Name, "match", "next", "last"))
		}
		if q.rpc.ignoredFields != nil {
			return !slices.Contains(q.rpc.ignoredFields, f.Name)
		}
		return v.namesMislead || !isConflictHint(f)
	}
	limited := slices.ContainsFunc(r.Others, func(f Field) bool { return !m.explains(f) && mayLimit(f) })
	r.Qualified = limited || hasData(flat) || !r.Term.Known()

	// The reply may have a field that the program reacts to, but whose meaning is unknown. In a vote reply, that field
	// could name the server that got the vote, which need not be the caller. So don't count the vote as granted.
	alsoDecides := limited && q.rpc.ignoredFields != nil
	if alsoDecides && q.Kind.AsksForVotes() && r.Answer == Yes {
		r.Answer = Unclear
		r.AnswerName = ""
	}

	// The paper's InstallSnapshot reply contains only a term.
	if q.Kind == Snapshot && yes == nil {
		r.Answer = Yes
		if r.Term.Above(q.Term.value) {
			r.Answer = No
		}
	}
	return r
}

// readAnswer compares the fields of a reply with the values that mean yes. It returns the answer, and the name of the
// deciding field.
func readAnswer(fields, yes []Field) (Answer, string) {
	// Derive the values that mean No. For example, if Success = true means Yes, then Success = false means No. Skip
	// numbers, because several status codes might mean Yes. Also skip a bool that is false in a Yes, because true
	// might be another form of Yes, unless that bool is the only deciding field.
	var no []Field
	for _, want := range yes {
		if want.Bool && (want.Value != 0 || len(yes) == 1) {
			no = append(no, Field{Name: want.Name, Value: 1 - want.Value, Bool: true})
		}
	}

	switch {
	case len(no) > 0 && hasAll(fields, no):
		return No, no[0].Name
	case len(yes) == 0 || !hasAll(fields, yes):
		return Unclear, ""
	case len(no) > 0:
		return Yes, no[0].Name
	}
	return Yes, yes[0].Name
}

func isBool(f Field) bool { return f.Bool }

// hasData reports whether flat contains anything besides numbers and log entries with int or string commands.
func hasData(flat *payload.Flat) bool { return flat.Other || len(flat.Blobs) > 0 }

func hasAll(fields, wanted []Field) bool {
	return !slices.ContainsFunc(wanted, func(f Field) bool { return !slices.Contains(fields, f) })
}

func hasName(fields []Field, name string) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return f.Name == name })
}
