package schema

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Schema says what the messages of one program mean. A nil *Vocabulary relies on the usual names.
type Schema struct {
	rpcs           map[string]*rpc // by method: those whose purpose an experiment has shown
	entryTermField string          // the field of an entry that has its term, if an experiment has shown it
	namesMislead   bool            // an experiment has contradicted a name, so no name counts
	voteHidden     bool            // the vote may be saved in another form than a plain number
	trusting       bool            // see Trusting
	limitations    []i18n.Text
	err            error
}

// An rpc is what is known about a method.
type rpc struct {
	kind           Kind
	request, reply meanings // from experiments

	// verified means that experiments have seen requests do their job. Those had the values in when. Their other
	// fields don't change the meaning.
	verified       bool
	requiredValues []Field
	// leadersOnly means that the term of each request in the experiments was one that its sender led.
	leadersOnly bool

	yesValues     []Field  // a reply says yes if it has all these values
	ignoredFields []string // fields of a reply that don't limit a yes
}

// A meaning is the role of a field.
type meaning uint8

const (
	unexplained meaning = iota
	termField
	senderField
	indexField
	logTermField
	commitField
	numMeanings
)

// meanings has the name of the field for each meaning, or "".
type meanings [numMeanings]string

// fill gives the remaining meanings to the remaining fields, as guess suggests.
func (m meanings) fill(fields []Field, guess func(Field) meaning) meanings {
	for _, f := range fields {
		if m.explains(f) { // guessing takes longer than this
			continue
		}
		if x := guess(f); x != unexplained && m[x] == "" {
			m[x] = f.Name
		}
	}
	return m
}

func (m *meanings) explains(f Field) bool { return f.Name != "" && slices.Contains(m[:], f.Name) }

// split returns the number for each meaning, and the fields that the paper's terms don't cover. The sender is
// among those.
func (m *meanings) split(fields []Field) (numbers [numMeanings]Number, others []Field) {
	for _, f := range fields {
		x := slices.Index(m[:], f.Name)
		if x > 0 && meaning(x) != senderField && !numbers[x].Known() {
			numbers[x] = Number{f.Name, f.Value}
		} else {
			others = append(others, f)
		}
	}
	return numbers, others
}

// namesOnly replaces a nil *Vocabulary.
var namesOnly Schema

func (v *Schema) orDefault() *Schema {
	if v == nil {
		return &namesOnly
	}
	return v
}

// Trusting relies on the usual names, and ignores strange fields in an AppendEntries and in replies. Release
// 47a1d1d5 read messages in that way. It serves only to repeat that release's runs.
var Trusting = &Schema{trusting: true}

// Err returns why the engine could not finish the experiments, or nil. With an error, tests may aim other faults,
// so there must be no verdict.
func (v *Schema) Err() error { return v.orDefault().err }

// Watch does nothing. It lets a Vocabulary travel to a run among the run's watchers, where Among finds it.
func (*Schema) Watch(*sim.Record) {}

// Among returns the first Vocabulary among the watchers, or nil.
func Among(watchers []sim.Watcher) *Schema {
	for _, w := range watchers {
		if v, ok := w.(*Schema); ok {
			return v
		}
	}
	return nil
}

// Gaps returns a sentence for each thing that can't be read. It names the checks that are therefore off.
func (v *Schema) Gaps() []i18n.Text { return v.orDefault().limitations }

// EntryTerm returns the name of the field that has the term of a log entry, or "" if no experiment has shown it.
func (v *Schema) EntryTerm() string { return v.orDefault().entryTermField }

// KindOf returns what the requests of a method, such as "Raft.RequestVote", are for. It returns Vote for a method
// that serves both votes and polls.
func (v *Schema) KindOf(method string) Kind {
	if r := v.orDefault().lookupRPC(method); r != nil {
		return r.kind
	}
	return Unknown
}

// lookupRPC returns nil if the method's purpose is unknown. A name counts only if no other method does that job.
func (v *Schema) lookupRPC(method string) *rpc {
	r, learned := v.rpcs[method]
	if learned {
		return r
	}
	kind := guessKind(method)
	if kind == Unknown || v.namesMislead || v.hasLearned(kind) {
		return nil
	}
	return &rpc{kind: kind, verified: v.trusting && kind == Append}
}

func (v *Schema) hasLearned(kind Kind) bool {
	for _, r := range v.rpcs {
		if r != nil && r.kind == kind {
			return true
		}
	}
	return false
}

// fillFromNames adds what names suggest to the learned meanings.
func (v *Schema) fillFromNames(learned meanings, fields []Field, guess func(Field) meaning) meanings {
	if v.namesMislead {
		return learned
	}
	return learned.fill(fields, guess)
}

// maxData limits the size in bytes of the messages and saves that are read. Reading the largest ones would slow
// down the tests with long commands.
const maxData = 1 << 18

// scan returns nil if data is too long or has another format.
func (v *Schema) scan(data []byte) *payload.Flat {
	switch {
	case len(data) > maxData:
		return nil
	case v.entryTermField != "" || v.namesMislead:
		return payload.ScanTerms(data, v.entryTermField)
	}
	return payload.Scan(data)
}

// LeaderTerm returns the term of an AppendEntries, which only the leader of that term may send. ok is false for
// other calls, and if there is no such field. It decides verdicts, so it accepts fewer names than Request.
func (v *Schema) LeaderTerm(method string, body []byte) (term uint64, ok bool) {
	v = v.orDefault()
	r, learned := v.rpcs[method]
	switch {
	case r != nil && r.leadersOnly:
		n, known := v.Request(method, body).Term.Get()
		if known {
			return uint64(max(n, 0)), n >= 0
		}
	case learned && v.KindOf(method) != Append, !learned && v.hasLearned(Append):
		return 0, false
	}
	if v.namesMislead || !strings.Contains(method, ".AppendEntr") {
		return 0, false
	}
	return decodeTermField(body)
}

// decodeTermField returns the field Term of a message of any size.
func decodeTermField(body []byte) (term uint64, ok bool) {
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
