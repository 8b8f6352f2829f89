package diagnosis

// This file interprets the requests and replies of a service, whose types the student defines.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// These patterns match the names of a reply's fields.
var (
	errorName   = regexp.MustCompile(`(?i)err|status|code$`)
	successName = regexp.MustCompile(`(?i)^(is)?(ok|success|done|leader)$`)
	refusalName = regexp.MustCompile(`(?i)wrong|not_?leader|timed?_?out$|retry|fail`)
)

// retryName matches the names of those refusals that can't be an operation's result. A TestAndSet may well end with
// ErrFailed or ErrWrongValue.
var retryName = regexp.MustCompile(`(?i)(wrong|not)_?(leader|group|shard)|timed?_?out$|retry`)

// scalarsIn returns the fields of a message and of its nested structs, apart from lists and maps.
func (r *serviceRun) scalarsIn(message *sim.Record) []payload.Field {
	list, known := r.scalars[string(message.Data)]
	if !known {
		list = scalarsOf(r.symptom.Decode(message.Data)...)
		r.scalars[string(message.Data)] = list
	}
	return list
}

func scalarsOf(values ...payload.Value) (list []payload.Field) {
	for _, v := range values {
		for _, f := range v.Fields {
			if f.Value.Text != "" {
				list = append(list, f)
			}
			list = append(list, scalarsOf(f.Value)...)
		}
	}
	return list
}

// scalarIn returns a field of a message in Go's syntax, or "".
func (r *serviceRun) scalarIn(message *sim.Record, name string) string {
	return payload.FieldNamed(r.scalarsIn(message), name).Text
}

// repeats reports whether two RPCs ask for the same thing. It ignores maps, which gob encodes in any order.
func (r *serviceRun) repeats(a, b *try) bool {
	if a.operation != nil || b.operation != nil {
		return a.operation == b.operation
	}
	equal := func(x, y payload.Field) bool { return x.Value.Text == y.Value.Text }
	return a.Name == b.Name && r.groupOf(a.Peer) == r.groupOf(b.Peer) &&
		slices.EqualFunc(r.scalarsIn(a.Record), r.scalarsIn(b.Record), equal)
}

// A replyStatus summarizes the fields with which a reply tells how its request went.
type replyStatus struct {
	text            string   // such as "WrongLeader:false Err:0 "
	fields          []string // the names in text
	grants, refuses bool     // both are false if the names and values don't tell
	asksAgain       bool     // a name such as ErrTimeout says that the refusal is no result of the operation
}

func (s replyStatus) String() string { return "{" + strings.TrimSpace(s.text) + "}" }

func (r *serviceRun) statusOf(c *try) replyStatus { return statusIn(r.scalarsIn(r.Record(c.Answered))) }

// Refuses reports whether a reply says that its request was not carried out.
func (s ServiceSymptom) Refuses(reply []byte) bool {
	status := statusIn(scalarsOf(s.Decode(reply)...))
	return status.asksAgain || (status.refuses && !status.grants)
}

func statusIn(fields []payload.Field) (s replyStatus) {
	isFollower := false
	for _, f := range fields {
		switch text, isBool := f.Value.Text, f.Value.Kind == "bool"; {
		case isBool && successName.MatchString(f.Name):
			s.grants = s.grants || (text == "true" && !strings.HasSuffix(f.Name, "Leader"))
			s.refuses = s.refuses || text != "true"
			isFollower = isFollower || (text != "true" && strings.HasSuffix(f.Name, "Leader"))
		case isBool && refusalName.MatchString(f.Name):
			s.refuses = s.refuses || text == "true"
			s.asksAgain = s.asksAgain || (text == "true" && retryName.MatchString(f.Name))
		case errorName.MatchString(f.Name):
			isResult := slices.Contains([]string{`"OK"`, `"ErrNoKey"`, `"ErrVersion"`}, text)
			s.grants = s.grants || isResult
			s.refuses = s.refuses || (!isResult && strings.HasPrefix(text, `"Err`))
			s.asksAgain = s.asksAgain || retryName.MatchString(strings.Trim(text, `"`))
		default:
			continue
		}
		s.text += f.Name + ":" + f.Value.Text + " "
		s.fields = append(s.fields, f.Name)
	}
	s.asksAgain = s.asksAgain || (isFollower && !s.grants) // a follower may have the result of a duplicate
	return s
}

// findUsualStatus returns the status of the replies that end most operations, or "". It reveals how a service with its
// own codes, such as Err:0, says OK.
func (r *serviceRun) findUsualStatus() string {
	counts, all := map[string]int{}, 0
	for _, p := range r.proposals {
		if c := r.answers[p.answered]; c != nil && c.isAccepted() && p.committed >= 0 {
			counts[r.statusOf(c).text]++
			all++
		}
	}
	for text, n := range counts {
		if 2*n > all {
			return text
		}
	}
	return ""
}

// hasResult reports whether the reply to an RPC says that the request was carried out.
func (r *serviceRun) hasResult(c *try) bool {
	s := r.statusOf(c)
	isUsual := s.text != "" && s.text == r.usualStatus // a service may have its own code for OK
	return !s.refuses && (s.grants || isUsual)
}

// isAccepted reports whether a clerk returned after the reply to c.
func (c *try) isAccepted() bool { return c.operation != nil && c.operation.answeredTry() == c }
