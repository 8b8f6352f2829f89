// Package sentence keeps the ID and the arguments of a message next to its text.
//
// A cause makes a claim about a run, such as "Server 1 lowers its term from 3 to 2." Our tests verify each such claim
// against the run. They find its check by the ID "lowers-term", and pass it the arguments 1, 3 and 2, so no check
// depends on the wording.
//
// An ID is not a key into a catalog: both texts stay next to the condition that they describe. Results store only the
// text, so an ID can change at any time.
package sentence

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A Sentence is a text with the data from which it was formatted. It may also be a part of a sentence, such as
// "term 3". The zero Sentence is empty.
type Sentence struct {
	Text i18n.Text
	ID   string
	// Args holds numbers, names and other Sentences.
	Args []any
}

// New formats a sentence like [i18n.Sprintf]. An argument may be another Sentence, which takes the verb %v.
func New(id, en, zh string, args ...any) Sentence {
	printed := slices.Clone(args)
	for i, arg := range args {
		if part, ok := arg.(Sentence); ok {
			printed[i] = part.Text
		}
	}
	return Sentence{Text: i18n.Sprintf(en, zh, printed...), ID: id, Args: args}
}

// Add returns s followed by `more`, which becomes its last argument.
func (s Sentence) Add(more Sentence) Sentence {
	return Sentence{Text: s.Text.Add(more.Text), ID: s.ID, Args: append(slices.Clip(s.Args), more)}
}

// Data returns the ID and the arguments in the form of a call, such as "restarts-without(2, term(5))". A test that
// expects a certain sentence compares this form, which stays the same when the sentence is reworded.
func (s Sentence) Data() string {
	var args []string
	for _, arg := range s.Args {
		switch part, isPart := arg.(Sentence); {
		case !isPart:
			args = append(args, fmt.Sprint(arg))
		case part.ID != "":
			args = append(args, part.Data())
		}
	}
	return s.ID + "(" + strings.Join(args, ", ") + ")"
}
