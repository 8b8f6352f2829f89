// Package action parses the actions that a learner can perform on a simulated cluster on the website, such as crashing
// a server. The scripts of lessons and the scenarios of the coding pages store one action per line.
//
// Below, S is a server, C is a client, and N is either. A GROUP is a list N,N..., and MS is in milliseconds.
//
//	crash S [[before] EFFECT]              crash now, or at the next save, send, reply or apply
//	restart S
//	timeOut S
//	cut GROUP GROUP; heal GROUP GROUP      cut or restore the links from the first group to the second
//	partition GROUP/GROUP...
//	healAll
//	drop N N [METHOD]                      drop the messages in flight from the first node to the second
//	delay N N MS [METHOD]; duplicate N N MS [METHOD]
//	drop N N #K                            drop only the K-th oldest of these messages
//	delay N N #K MS; duplicate N N #K MS
//	dropMessage ID; delayMessage ID MS; duplicateMessage ID MS
//	propose S TIMES [VALUE]                submit TIMES commands to S
//	client C OPERATION S|- [ARGUMENTS]     start an operation; C tries S first, and "-" means no preference
//	work C MS                              repeat random puts and gets with pauses of MS; 0 stops them
//	set NAME VALUE...                      change a setting
//	wait
//
// This package checks only the syntax. Each kind of cluster has its own names for nodes, and rejects the actions that
// it doesn't support.
//
// # Adding an action
//
// Parse the action here, and execute it in wasm/internal/session/act.go. If the simulator can't inject the fault yet,
// extend internal/sim first. Then add a button to site/src/interactive/ActionMenu.svelte, the button's texts to
// messages.ts in the same folder, and a row to the table of actions in labs/lessons/FORMAT.md. If the action can fail,
// extend refusals.ts in that folder. Lessons can use the action without further changes.
package action

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// An Action is a parsed line. The fields that its verb doesn't use are zero.
type Action struct {
	Verb   string
	Nodes  []string   // the names of the nodes, in the order in which they appear
	Groups [][]string // the groups of nodes, for cut, heal and partition

	Effect string // for crash: "save", "send", "reply" or "apply", or "" to crash immediately
	Before bool   // crash before the effect instead of after it

	Method  string // selects the messages of one RPC method on a link
	Nth     int    // selects the n-th oldest message on a link, counted from 1
	Message uint64 // selects a message by its ID
	Millis  float64

	Times int      // for propose: the number of commands
	Value string   // for propose: the first command
	Name  string   // the name of a client's operation, or of a setting
	Args  []string // the operation's arguments, or the setting's values
}

// ErrTooFewWords means that a line ends too early.
var ErrTooFewWords = errors.New("too few words")

// maxNumber is the upper limit for Action.Millis and Action.Nth.
const maxNumber = 1e6

// Parse parses a line. It ignores words after the last one that the verb takes.
func Parse(line string) (Action, error) {
	r := &reader{rest: line}
	a := Action{Verb: r.word()}

	switch a.Verb {
	case "wait", "healAll":
	case "restart", "timeOut":
		a.Nodes = []string{r.word()}
	case "crash":
		a.Nodes = []string{r.word()}
		a.Effect, a.Before = r.crashPoint()
	case "cut", "heal":
		a.Groups = parseGroups(r.word(), r.word())
	case "partition":
		a.Groups = parseGroups(strings.Split(r.word(), "/")...)
	case "drop", "delay", "duplicate":
		a.Nodes = []string{r.word(), r.word()}
		if strings.HasPrefix(r.peek(), "#") {
			a.Nth = r.number(r.word()[1:], 1, maxNumber)
		}
		if a.Verb != "drop" {
			a.Millis = r.millis()
		}
		a.Method = r.peek()
	case "dropMessage":
		a.Message = r.id()
	case "delayMessage", "duplicateMessage":
		a.Message = r.id()
		a.Millis = r.millis()
	case "propose":
		a.Nodes = []string{r.word()}
		a.Times = r.number(r.word(), 1, 1000)
		a.Value = strings.TrimPrefix(r.rest, " ")
	case "client":
		a.Nodes = []string{r.word()}
		a.Name = r.word()
		if server := r.word(); server != "-" {
			a.Nodes = append(a.Nodes, server)
		}
		a.Args = strings.Fields(r.rest)
	case "work":
		a.Nodes = []string{r.word()}
		a.Millis = float64(r.number(r.word(), 0, maxNumber))
	case "set":
		a.Name = r.word()
		a.Args = append([]string{r.word()}, strings.Fields(r.rest)...)
	default:
		return Action{}, errors.New("unknown action")
	}
	return a, r.err
}

func parseGroups(texts ...string) (all [][]string) {
	for _, text := range texts {
		all = append(all, strings.Split(text, ","))
	}
	return all
}

// String returns a line that parses to the same action.
func (a Action) String() string {
	var groups []string
	for _, g := range a.Groups {
		groups = append(groups, strings.Join(g, ","))
	}
	millis := strconv.FormatFloat(a.Millis, 'f', -1, 64)
	id := strconv.FormatUint(a.Message, 10)

	words := append([]string{a.Verb}, a.Nodes...)
	add := func(applies bool, more ...string) {
		if applies {
			words = append(words, more...)
		}
	}

	switch a.Verb {
	case "crash":
		add(a.Before, "before")
		add(a.Effect != "", a.Effect)
	case "cut", "heal":
		words = append(words, groups...)
	case "partition":
		words = append(words, strings.Join(groups, "/"))
	case "drop", "delay", "duplicate":
		add(a.Nth > 0, "#"+strconv.Itoa(a.Nth))
		add(a.Verb != "drop", millis)
		add(a.Method != "", a.Method)
	case "dropMessage":
		words = append(words, id)
	case "delayMessage", "duplicateMessage":
		words = append(words, id, millis)
	case "propose":
		words = append(words, strconv.Itoa(a.Times), a.Value)
	case "client":
		words = append([]string{a.Verb, a.Nodes[0], a.Name}, a.Nodes[1:]...)
		add(len(a.Nodes) == 1, "-")
	case "work":
		words = append(words, millis)
	case "set":
		words = append(words, a.Name)
	}
	return strings.Join(append(words, a.Args...), " ")
}

// Values returns the commands of a propose action. For "propose S1 3 v", they are v, v2 and v3.
func (a Action) Values() []string {
	values := []string{a.Value}
	for i := 2; i <= a.Times; i++ {
		values = append(values, a.Value+strconv.Itoa(i))
	}
	return values
}

// ParseMillis parses a number of milliseconds, which may have a fraction.
func ParseMillis(text string) (float64, error) {
	ms, err := strconv.ParseFloat(text, 64)
	if err != nil || !(ms >= 0 && ms <= maxNumber) {
		return 0, fmt.Errorf("%q: expected milliseconds", text)
	}
	return ms, nil
}

// A reader reads a line from left to right, and keeps the first error.
type reader struct {
	rest string
	err  error
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// peek returns the next word, or "" at the end of the line.
func (r *reader) peek() string {
	for word := range strings.FieldsSeq(r.rest) {
		return word
	}
	return ""
}

func (r *reader) word() string {
	word := r.peek()
	if word == "" {
		r.fail(ErrTooFewWords)
	}
	r.rest = strings.TrimLeftFunc(r.rest, unicode.IsSpace)[len(word):]
	return word
}

func (r *reader) number(text string, least, most int) int {
	n, err := strconv.Atoi(text)
	if err != nil || n < least || n > most {
		r.fail(fmt.Errorf("%q: expected a whole number from %d to %d", text, least, most))
	}
	return n
}

func (r *reader) millis() float64 {
	ms, err := ParseMillis(r.word())
	r.fail(err)
	return ms
}

func (r *reader) id() uint64 {
	id, err := strconv.ParseUint(r.word(), 10, 64)
	r.fail(err)
	return id
}

// crashPoint reads the optional "[before] EFFECT" of a crash action.
func (r *reader) crashPoint() (effect string, before bool) {
	if r.peek() == "" {
		return "", false
	}
	point := strings.Join(strings.Fields(r.rest), " ")
	effect, before = strings.CutPrefix(point, "before ")
	if !slices.Contains([]string{"save", "send", "reply", "apply"}, effect) {
		r.fail(fmt.Errorf("%q: expected save, send, reply or apply, with or without before", point))
	}
	return effect, before
}
