package facts

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/payload"
)

// A Vocabulary says what the messages of one program mean. A nil *Vocabulary relies on the usual names.
type Vocabulary struct {
	gaps []i18n.Text
}

// Gaps returns a sentence for each thing that can't be read. It names the checks that are therefore off.
func (v *Vocabulary) Gaps() []i18n.Text {
	if v == nil {
		return nil
	}
	return v.gaps
}

// KindOf returns what the requests of a method, such as "Raft.RequestVote", are for. It returns Vote for a method
// that serves both votes and polls.
func (v *Vocabulary) KindOf(method string) Kind { return kindNamed(method) }

// Request reads a request. It never returns nil.
func (v *Vocabulary) Request(method string, body []byte) *Request {
	flat := scan(body)
	if flat == nil {
		return new(Request)
	}
	q := &Request{purpose: v.KindOf(method), Empty: len(flat.Items) == 0 && len(flat.Blobs) == 0 && !flat.Other}
	if q.purpose == Unknown {
		return q
	}
	for _, f := range flat.Numbers {
		if place := q.placeOf(f); place != nil && !place.Known() {
			*place = Number{f.Name, f.Value}
		} else {
			q.Others = append(q.Others, f)
		}
	}
	q.Entries, q.Blobs = flat.Items, flat.Blobs
	packed := len(flat.Blobs) > 0 || flat.Other && len(flat.Items) == 0
	switch {
	case !q.Term.Known(), q.purpose == Append && packed:
	case q.purpose == Vote && (packed || slices.ContainsFunc(q.Others, suggestsPoll)):
		q.Kind = Poll
	default:
		q.Kind = q.purpose
	}
	q.Chunk = q.Kind == Snapshot && slices.ContainsFunc(q.Others, func(f Field) bool { return f.Bool && f.Value == 0 })
	return q
}

// Reply reads the reply to q. It never returns nil.
func (v *Vocabulary) Reply(q *Request, body []byte) *Reply {
	r, flat := new(Reply), scan(body)
	if flat == nil || q.purpose == Unknown {
		return r
	}
	for _, f := range flat.Numbers {
		switch {
		case meansYes(f, flat) && r.AnswerName == "":
			r.AnswerName, r.Answer = f.Name, answerOf(f.Value != 0)
		case meansTerm(f) && !r.Term.Known():
			r.Term = Number{f.Name, f.Value}
		default:
			r.Others = append(r.Others, f)
		}
	}
	if q.Kind == Snapshot && r.AnswerName == "" {
		r.Answer = answerOf(!r.Term.Above(q.Term.value))
	}
	r.Qualified = !r.Term.Known() || slices.ContainsFunc(r.Others, limitsAnswer)
	return r
}

func answerOf(yes bool) Answer {
	if yes {
		return Yes
	}
	return No
}

// LeaderTerm returns the term of an AppendEntries, which only the leader of that term may send. ok is false for
// other calls, and if there is no such field. It decides verdicts, so it accepts fewer names than Request.
func (v *Vocabulary) LeaderTerm(method string, body []byte) (term uint64, ok bool) {
	if !strings.Contains(method, ".AppendEntr") {
		return 0, false
	}
	values, err := (*payload.Types)(nil).Values(body)
	if err != nil || len(values) != 1 {
		return 0, false
	}
	for _, f := range values[0].Fields {
		if strings.EqualFold(f.Name, "Term") {
			term, err := strconv.ParseUint(f.Value.Text, 10, 64)
			return term, err == nil
		}
	}
	return 0, false
}
