package schema

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Schema describes the meaning of the RPCs and message fields of one student's program. [Learn] creates it by
// running experiments on the program. A nil *Schema guesses from the usual names, such as "PrevLogIndex".
type Schema struct {
	// rpcs maps a method name to what the experiments revealed about the method. The value is nil for a method that
	// serves several purposes.
	rpcs map[string]*rpc

	entryTermField string // name of the term field of a log entry, or "" if no experiment found it
	namesMislead   bool   // a method or field doesn't do what its name suggests, so all names are ignored
	voteHidden     bool   // the saved state may encode the vote as something other than a plain number
	trusting       bool   // true only in the schema Trusting
	savedLog       logFormat
	limitations    []i18n.Text
	err            error
}

// An rpc describes one RPC method of the program.
type rpc struct {
	kind           Kind
	request, reply meanings // the field meanings that experiments found
	// offsets holds, for indexField and commitField, the number to add to the field to get an index as Start returns it.
	// A field is absent unless the experiments found a fixed offset.
	offsets map[meaning]int64

	// verified is true if the experiments saw requests of this method take effect, for example by replicating a
	// command. Request fields with an unknown meaning are then ignored, except for the fields in requiredValues.
	verified bool
	// requiredValues are the field values that a request needs to take effect, such as PreVote = false.
	requiredValues []Field
	// leadersOnly is true if each request in the experiments carried a term in which its sender was leader.
	leadersOnly bool

	// yesValues are the field values that together make a reply positive, such as Success = true.
	yesValues []Field
	// ignoredFields names the fields that the program ignores when it receives a positive reply. It is nil if the
	// experiments were inconclusive, and empty if every field matters.
	ignoredFields []string
}

// A meaning is the role of a message field in the Raft protocol.
type meaning uint8

const (
	unexplained  meaning = iota
	termField            // the sender's current term
	senderField          // the sender's ID
	indexField           // lastLogIndex, prevLogIndex or lastIncludedIndex
	logTermField         // the term of the log entry at that index
	commitField          // leaderCommit
	numMeanings
)

// meanings maps each meaning to the name of the field that has it, or to "" if the field is unknown.
type meanings [numMeanings]string

// fill returns a copy of m with guessed meanings added. Each field f without a meaning gets guess(f), unless another
// field already has that meaning.
func (m meanings) fill(fields []Field, guess func(Field) meaning) meanings {
	for _, f := range fields {
		if m.explains(f) { // checked first, because guessing is slow
			continue
		}
		if x := guess(f); x != unexplained && m[x] == "" {
			m[x] = f.Name
		}
	}
	return m
}

// explains reports whether m assigns a meaning to f.
func (m *meanings) explains(f Field) bool { return f.Name != "" && slices.Contains(m[:], f.Name) }

// split separates the fields that are terms or log indexes from all other fields. The first result is indexed by
// meaning. The sender's ID goes into the second result.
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

// namesOnly is the schema that a nil *Schema stands for. It knows only the usual names.
var namesOnly Schema

func (v *Schema) orDefault() *Schema {
	if v == nil {
		return &namesOnly
	}
	return v
}

// Trusting is a schema that relies on the usual names, and ignores most unrecognized fields in AppendEntries requests
// and in replies. Some saved failures repeat only with it, because the schema affects which faults a test injects.
var Trusting = &Schema{trusting: true}

// Err returns an error if the WebAssembly engine failed while the schema was being learned. The schema may then be
// incomplete, and tests might inject different faults than usual, so the caller must not give a verdict.
func (v *Schema) Err() error { return v.orDefault().err }

// Watch implements sim.Watcher and does nothing. It exists so that a Schema can be passed to a run in the run's list
// of watchers.
func (*Schema) Watch(*sim.Record) {}

// FromWatchers returns the first Schema in a list of watchers, or nil.
func FromWatchers(watchers []sim.Watcher) *Schema {
	for _, w := range watchers {
		if v, ok := w.(*Schema); ok {
			return v
		}
	}
	return nil
}

// Limitations returns a message for the student about each RPC or saved state that the schema can't fully interpret.
// The message names the checks that are skipped as a result.
func (v *Schema) Limitations() []i18n.Text { return v.orDefault().limitations }

// EntryTerm returns the name of the term field of a log entry, or "" if no experiment found it.
func (v *Schema) EntryTerm() string { return v.orDefault().entryTermField }

// KindOf returns the purpose of a method, such as "Raft.RequestVote". It returns Vote for a method that serves both
// votes and pre-votes.
func (v *Schema) KindOf(method string) Kind {
	if r := v.orDefault().lookupRPC(method); r != nil {
		return r.kind
	}
	return Unknown
}

// lookupRPC returns the description of a method, or nil if its purpose is unknown. If the experiments revealed nothing
// about the method, the purpose is guessed from the method's name. The guess is rejected if the experiments found
// another method with that purpose.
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

// hasLearned reports whether the experiments found a method of the given kind.
func (v *Schema) hasLearned(kind Kind) bool {
	for _, r := range v.rpcs {
		if r != nil && r.kind == kind {
			return true
		}
	}
	return false
}

// fillFromNames completes the learned meanings with guesses from field names, unless the names are misleading.
func (v *Schema) fillFromNames(learned meanings, fields []Field, guess func(Field) meaning) meanings {
	if v.namesMislead {
		return learned
	}
	return learned.fill(fields, guess)
}

// maxData limits the size in bytes of the messages and saves that are read. Reading the largest ones would slow
// down the tests with long commands.
const maxData = 1 << 18

// scan decodes a message or saved state. It returns nil if data exceeds maxData or is not in labgob's format.
func (v *Schema) scan(data []byte) *payload.Flat {
	switch {
	case len(data) > maxData:
		return nil
	case v.entryTermField != "" || v.namesMislead:
		return payload.ScanTerms(data, v.entryTermField)
	}
	return payload.Scan(data)
}

// LeaderTerm returns the term of an AppendEntries request, which only the leader of that term may send. ok is false
// for other requests, and if the term field is not found. A wrong guess here could fail a correct program, so
// LeaderTerm accepts fewer method and field names than Schema.Request does.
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
		// The experiments showed that this method is not AppendEntries, or that another method is.
		return 0, false
	}

	if v.namesMislead || !strings.Contains(method, ".AppendEntr") {
		return 0, false
	}
	return decodeTermField(body)
}

// decodeTermField returns the value of the field named Term, ignoring case. Unlike Schema.scan, it also reads messages
// that exceed maxData.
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
