// Package lessons embeds the website's lessons. It serves raftlab itself and is not meant for use by other modules.
//
// FORMAT.md in this folder specifies the lesson files, and explains the fields of the types below. The website reads
// and validates the files with site/src/lesson/schema.ts, not with this package. [Load] and the types remain only
// because they are released API.
package lessons

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// FS holds the folders of all lessons and FORMAT.md.
//
//go:embed FORMAT.md */en.md */zh.md */lesson.json
var FS embed.FS

type (
	// Lesson is the content of one lesson folder.
	Lesson struct {
		Name      string          `json:"-"` // the folder's name, such as "03-majority"
		Pages     map[string]Page `json:"-"` // by language: "en" and "zh"
		Scenario  Scenario
		Tasks     []Task
		Questions []Question
	}
	// Page is a lesson's text in one language. Body is Markdown with directives.
	Page struct {
		Title, Description string
		Minutes            int
		Body               string
	}
	// Text is a text in English and Chinese.
	Text struct{ EN, ZH string }

	// Scenario describes a lesson's initial cluster. The Scenario of a Task contains only the fields that differ from
	// the lesson's Scenario.
	Scenario struct {
		Kind             string
		Servers, Clients int
		Seed             uint64
		Exact            bool
		FromZero         bool // the first server is S0, not S1
		Speed            float64
		Config           Config
		Load             []ClientLoad
		Actions          []Action
	}
	// Config contains the settings of a cluster. A setting that the scenario doesn't mention is nil or zero.
	Config struct {
		LatencyMs, ElectionMs                      *Range
		Heartbeat                                  *float64 `json:"heartbeatMs"`
		Loss                                       *float64
		PreVote, CheckQuorum, Persistence          *bool
		CommitRule, RandomTimeouts, JointConsensus *bool
		MaxPending                                 *int
		SnapshotEvery, Members                     int
		Lease                                      float64 `json:"leaseMs"`
		Fencing                                    bool
		Reads, Sessions, Policy, Variant           string
	}
	// Range is a range of times in ms.
	Range [2]float64
	// ClientLoad is an operation that a client repeats.
	ClientLoad struct {
		Client, Op, Key, Value string
		EveryMs                float64
	}
	// Action is a fault or a request, such as a crash. The field At is its virtual time in ms. The field Do is its
	// verb, such as "crash", and determines which other fields are used.
	Action struct {
		At                                    *float64
		Do, Server, Between, From, To, Method string
		Client, Op, Key, Name                 string
		Groups                                [][]string
		Ms                                    float64
		Times                                 int
		Value                                 any
	}

	// Task is something for the learner to do.
	Task struct {
		ID                string
		Title, Text, Hint Text
		Expect            Expect
		Won               Won
		Scenario          *Scenario
		Goal              Goal
		Solution          []Action
	}
	// Expect asks the learner to predict the outcome of a task. Optional tasks (challenges) leave it empty.
	Expect struct {
		Prompt  Text
		Choices []Choice
	}
	// Won is the message that the website shows when a task is solved.
	Won struct{ Title, Text Text }
	// Goal is the condition for solving a task: all its subgoals must be reached, in order.
	Goal struct{ Steps []Step }
	// Step is a subgoal: a predicate with modifiers, such as a time limit. The field Say is its text for the learner.
	Step struct {
		Say Text
		Predicate
		Count           int
		ForMs, WithinMs float64
		Without, While  []Predicate
	}
	// Predicate matches either an event, such as a crash, or a state of the cluster, such as having no leader.
	Predicate struct {
		Event, State, Server, Client, Op, Value, Result string
		WasOn, Minority, Deaf, Mute, From, To, Name     string
		Servers                                         Servers
		Requests, Entries                               int
		Between, OldTerm, Conflict                      bool
		Term                                            uint64
		Property                                        Names
		AtLeast, AtMost                                 *float64
		Is                                              any
		Sizes                                           []int
	}
	// Servers is a number of servers, or the constant [All].
	Servers int
	// Names is a list of names. In JSON, it is an array of strings or a single string.
	Names []string

	// Question is a multiple-choice question.
	Question struct {
		ID      string
		Prompt  Text
		Choices []Choice
	}
	// Choice is an answer, and why it is right or wrong.
	Choice struct {
		Text    Text
		Correct bool
		Why     Text
	}
)

// All means every server of the scenario. Its JSON form is "all".
const All Servers = -1

// Load reads all lessons, in order.
func Load() ([]Lesson, error) { return LoadFS(FS) }

// LoadFS is like Load, but reads the lesson folders in fsys.
func LoadFS(fsys fs.FS) ([]Lesson, error) {
	files, err := fs.Glob(fsys, "*/lesson.json")
	if err != nil || len(files) == 0 {
		return nil, errors.Join(err, errors.New("lessons: no folder with a lesson.json here"))
	}

	all := make([]Lesson, len(files))
	for i, file := range files {
		l := &all[i]
		l.Name = path.Dir(file)
		l.Pages = map[string]Page{}

		data, err := fs.ReadFile(fsys, file)
		if err == nil {
			err = json.Unmarshal(data, l)
		}
		if err == nil {
			err = expandScripts(data, l.Tasks, l.Scenario.Actions)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}

		for _, lang := range []string{"en", "zh"} {
			text, err := fs.ReadFile(fsys, l.Name+"/"+lang+".md")
			if err != nil {
				return nil, err
			}
			l.Pages[lang] = parsePage(string(text))
		}
	}
	return all, nil
}

// parsePage splits a Markdown file into its front matter and its body.
func parsePage(text string) (p Page) {
	head, body, _ := strings.Cut(text, "\n---\n")
	p.Body = body
	for line := range strings.Lines(head) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		switch key {
		case "title":
			p.Title = value
		case "description":
			p.Description = value
		case "minutes":
			p.Minutes, _ = strconv.Atoi(value)
		}
	}
	return p
}

var directive = regexp.MustCompile(`(?m)^::.*$`)

// Directives returns the page's directives in order. A directive is a line such as "::task{id=some-id}".
func (p Page) Directives() []string { return directive.FindAllString(p.Body, -1) }

// Patched returns a copy of s in which the non-zero fields of p override those of s. If p changes the kind of cluster,
// the Config of s is discarded. p may be nil.
func (s Scenario) Patched(p *Scenario) (Scenario, error) {
	if p != nil {
		if p.Kind != "" && p.Kind != s.Kind {
			s.Config = Config{}
		}
		overlay(reflect.ValueOf(&s).Elem(), reflect.ValueOf(*p))
	}
	return s, nil
}

// overlay copies the non-zero fields of one struct to another, and descends into nested structs.
func overlay(to, from reflect.Value) {
	for i := range from.NumField() {
		if f := from.Field(i); f.Kind() == reflect.Struct {
			overlay(to.Field(i), f)
		} else if !f.IsZero() {
			to.Field(i).Set(f)
		}
	}
}

// UnmarshalJSON accepts a scenario in script form, such as {"script": ["servers 3"]}, or in the object form of earlier
// releases, such as {"servers": 3}.
func (s *Scenario) UnmarshalJSON(data []byte) error {
	type fields Scenario // has no UnmarshalJSON method, which avoids infinite recursion
	var lines struct{ Script []string }
	if err := json.Unmarshal(data, &lines); err != nil {
		return err
	}

	// Convert the script's lines to the object form.
	head := map[string]any{}
	config := map[string]any{}
	load := []any{}
	for _, line := range lines.Script {
		w := strings.Fields(line)
		switch w[0] {
		case "set":
			config[w[1]] = jsonValue(w[2:])
		case "load":
			load = append(load, map[string]any{
				"client": w[1], "op": w[2], "everyMs": jsonValue(w[3:4]), "value": strings.Join(w[4:], " ")})
		case "exact", "fromZero":
			head[w[0]] = true
		default:
			head[w[0]] = jsonValue(w[1:])
		}
	}
	head["config"] = config
	if len(load) > 0 || head["kind"] != nil {
		// A script that sets the kind of cluster must not inherit the lesson's client load. So store the list even if
		// it is empty, which makes Scenario.Patched replace the lesson's list.
		head["load"] = load
	}

	// Decode the converted script first, and then the other keys of the original, such as "actions".
	asObject, err := json.Marshal(head)
	return errors.Join(err, json.Unmarshal(asObject, (*fields)(s)), json.Unmarshal(data, (*fields)(s)))
}

// jsonValue converts the values of a setting to JSON. One word becomes a number, a boolean or a string, and two words
// become an array.
func jsonValue(words []string) any {
	if len(words) > 1 {
		return []any{jsonValue(words[:1]), jsonValue(words[1:])}
	}
	if json.Valid([]byte(words[0])) {
		return json.RawMessage(words[0])
	}
	return words[0]
}

// actionFields maps an action's verb to the JSON keys of its arguments, in the order in which they appear in a line.
var actionFields = map[string]string{
	"crash": "server between", "restart": "server", "timeOut": "server", "cut": "from to", "heal": "from to",
	"partition": "groups", "drop": "from to method", "delay": "from to ms method", "duplicate": "from to ms method",
	"propose": "server times value", "client": "client op server value", "set": "name value",
}

// UnmarshalJSON accepts a line such as "2000 crash leader", or the object form of earlier releases, such as {"at":
// 2000, "do": "crash", "server": "leader"}.
func (a *Action) UnmarshalJSON(data []byte) error {
	type fields Action // has no UnmarshalJSON method, which avoids infinite recursion
	var line string
	if json.Unmarshal(data, &line) != nil {
		return json.Unmarshal(data, (*fields)(a))
	}

	// Convert the line to the object form.
	w := strings.Fields(line)
	if len(w) < 2 {
		return fmt.Errorf("action %q: expected a time and an action", line)
	}
	object := map[string]any{"at": json.RawMessage(w[0]), "do": w[1]}
	names := strings.Fields(actionFields[w[1]])
	for i, name := range names[:min(len(names), len(w)-2)] {
		switch word := w[i+2]; {
		case name == "groups":
			groups := [][]string{}
			for g := range strings.SplitSeq(word, "/") {
				groups = append(groups, strings.Split(g, ","))
			}
			object[name] = groups
		case name == "ms" || name == "times":
			object[name] = json.RawMessage(word)
		case name == "value" && w[1] == "set":
			object[name] = jsonValue(w[i+2:])
		case name == "value" && (w[3] == "put" || w[3] == "get" || w[3] == "add"):
			// The first argument of these client operations is a key, as in "50 client C1 put - x 1".
			object["key"] = word
			if len(w) > i+3 {
				object[name] = strings.Join(w[i+3:], " ")
			}
		case name == "value":
			object[name] = strings.Join(w[i+2:], " ")
		case word != "-": // "-" stands for an omitted argument
			object[name] = word
		}
	}

	asObject, err := json.Marshal(object)
	return errors.Join(err, json.Unmarshal(asObject, (*fields)(a)))
}

// UnmarshalJSON reads a number or "all".
func (s *Servers) UnmarshalJSON(data []byte) error {
	if string(data) == `"all"` {
		*s = All
		return nil
	}
	return json.Unmarshal(data, (*int)(s))
}

// MarshalJSON writes a number or "all".
func (s Servers) MarshalJSON() ([]byte, error) {
	if s == All {
		return []byte(`"all"`), nil
	}
	return json.Marshal(int(s))
}

// UnmarshalJSON reads a string or a list of strings.
func (n *Names) UnmarshalJSON(data []byte) error {
	var one string
	if json.Unmarshal(data, &one) == nil {
		*n = Names{one}
		return nil
	}
	return json.Unmarshal(data, (*[]string)(n))
}
