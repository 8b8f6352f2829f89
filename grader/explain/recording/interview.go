package recording

// This file generates questions for an oral exam from a run of the student's own program, such as "Why did server 1
// refuse to vote for server 2?". It walks through the run's steps. A step is one server's handling of one event. RPCs
// and variables are recognized by words in their names, such as "vote" or "term".

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/scan"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Question asks a student about an event in a run of their own program. The answer is for the examiner. It only
// lists observations from the run, so it is valid whether or not the program is correct.
type Question struct {
	Kind   int         `json:"kind"`   // identifies the topic, such as a refused vote
	Time   sim.Time    `json:"time"`   // virtual time of the event
	Record int         `json:"record"` // index of the event in the run's trace
	Ask    i18n.Text   `json:"ask"`
	Answer []i18n.Text `json:"answer"`
}

// Questions is the number of questions in an interview.
const Questions = 5

// Interview prepares an oral exam. It repeats a run, and returns its recording and possible questions about it, from
// which [ChooseQuestions] selects.
func Interview(ctx context.Context, p *grader.Program, r grader.Run) (*Recording, []Question, error) {
	rec, err := record(ctx, p, r, &recorder{keepDetails: true})
	if err != nil {
		return nil, nil, err
	}

	x := &interviewer{
		Recording:   rec,
		lines:       scan.Assignments(p.Sources()),
		names:       NamesIn(p),
		state:       rec.State(0),
		voteCalls:   make([]map[uint64]bool, rec.Servers()),
		voteRequest: make([]string, rec.Servers()),
		isLeader:    make([]bool, rec.Servers()),
	}
	for i := range rec.Steps {
		x.visitStep(i)
	}

	// Take an evenly spaced sample of each kind.
	var all []Question
	for _, list := range x.questions {
		for i := range min(maxQuestionsPerKind, len(list)) {
			all = append(all, list[i*len(list)/min(maxQuestionsPerKind, len(list))])
		}
	}
	return rec, all, nil
}

// maxQuestionsPerKind limits how many questions Interview returns about one topic, such as refused votes.
const maxQuestionsPerKind = 10

// ChooseQuestions chooses up to [Questions] questions, of different kinds where possible, and returns them in the
// order of the run. The parameter `pick` is the seed for the random choice.
func ChooseQuestions(all []Question, pick uint64) []Question {
	random := rand.New(rand.NewPCG(pick, 0))
	all = slices.Clone(all)
	random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })

	var out []Question
	asked := make(map[int]int)
	// The first pass takes one question of each kind, the next pass a second one, and so on.
	for most := 1; most <= Questions; most++ {
		for _, q := range all {
			again := slices.ContainsFunc(out, func(o Question) bool { return o.Record == q.Record })
			if len(out) < Questions && asked[q.Kind] < most && !again {
				asked[q.Kind]++
				out = append(out, q)
			}
		}
	}

	slices.SortFunc(out, func(a, b Question) int { return a.Record - b.Record })
	return out
}

// interviewer goes through a run and collects questions.
type interviewer struct {
	*Recording
	lines     map[string][]string // source lines that assign to each field, by field name
	names     Names
	questions [numQuestionKinds][]Question
	state     [][]host.Field // each server's variables before the current step

	// These slices are indexed by server.
	voteCalls   []map[uint64]bool // call IDs of the vote requests in the server's latest election
	voteRequest []string          // the method and the fields of the server's latest vote request
	isLeader    []bool
}

// Kinds of questions. Results folders store these numbers, and may contain the missing ones too. So a new kind needs a
// higher number.
const (
	refusesVote      = 0
	rejectsEntries   = 2
	becomesLeader    = 4
	changesVariable  = 7
	numQuestionKinds = 8
)

// visitStep collects the questions about step i. It must be called for all steps in order.
func (x *interviewer) visitStep(i int) {
	s := &x.Steps[i]
	n := s.Server
	defer func() { x.state = x.Apply(x.state, i) }()
	if s.Down {
		x.isLeader[n] = false
		x.voteCalls[n] = nil
		return
	}

	x.askAboutElection(i, s)

	// Messages from clients and from other groups belong to the service, whatever their fields are called.
	ev := &s.details.event
	if ev.Kind != sim.Receive || !x.arePeers(n, ev.From) {
		return
	}
	name := func(server int) i18n.Text { return check.NodeName(server, x.Servers()) }

	if ev.Msg.Kind == sim.MsgCall {
		if reply := s.reply(); x.hasField(reply, "grant", "false") {
			x.ask(refusesVote, i, i18n.Sprintf("Why did %v refuse to vote for %v?", "%v 为什么拒绝投票给%v？", name(n), name(ev.From)),
				x.describeEvent(s), x.describeVariables(n, "vote", "term", "log", "entries"), x.describeReply(reply))
		} else if x.hasField(reply, "success", "false") {
			x.ask(rejectsEntries, i, i18n.Sprintf("Why did %v reject %s from %v?",
				"%v 为什么拒绝%[3]v 的 %[2]s？", name(n), ev.Msg.Method, name(ev.From)),
				x.describeEvent(s), x.describeVariables(n, "term", "log", "entries", "snapshot", "last"),
				x.describeReply(reply))
		}
	}

	if ev.Msg.Kind == sim.MsgReply {
		for _, c := range s.Changes {
			if c.isQuotable(60) && isNumericOrBool(c.Before) {
				x.ask(changesVariable, i, i18n.Sprintf("Why did %v change %s from %s to %s?", "%v 为什么把 %s 从 %s 改成 %s？",
					name(n), c.Field, x.names.Of(c.Field, c.Before), x.names.Of(c.Field, c.After)),
					x.describeEvent(s), x.describeChanges(s), x.describeAssignments(c.Field))
				break
			}
		}
	}
}

// arePeers reports whether two nodes are servers of the same Raft group.
func (x *interviewer) arePeers(a, b int) bool {
	size := x.Servers() / x.test.Groups()
	return max(a, b) < x.Servers() && a/size == b/size
}

// askAboutElection adds a question if the server wins an election in step i, and keeps track of its vote requests.
func (x *interviewer) askAboutElection(i int, s *Step) {
	n := s.Server
	name := check.NodeName(s.Server, x.Servers())
	for _, e := range s.details.effects {
		if e.Kind != sim.Observe || x.isLeader[n] == (e.Status.Role == sim.Leader) {
			continue
		}
		x.isLeader[n] = !x.isLeader[n]
		term := fmt.Sprint(e.Status.Term)
		if x.isLeader[n] {
			if last, votes := x.votesFor(i); last >= 0 {
				x.ask(becomesLeader, last, i18n.Sprintf("%v becomes leader of term %s. Which votes allow that?",
					"%v 成为任期 %s 的领导者。它凭借的是哪些选票？", capitalize(name), term), votes)
			}
		}
	}

	asked := make(map[uint64]bool)
	request := ""
	for _, e := range s.details.effects {
		if sends(e, sim.MsgCall) && strings.Contains(strings.ToLower(e.Msg.Method), "vote") {
			asked[e.Msg.Call] = true
			request = e.Msg.Method + " " + x.decoder.Fields(e.Msg.Body)
		}
	}
	if len(asked) == 0 {
		return
	}
	// If goroutines are preempted, the requests of one election leave in several steps.
	if request == x.voteRequest[n] {
		maps.Copy(asked, x.voteCalls[n])
	}
	x.voteCalls[n] = asked
	x.voteRequest[n] = request
}

// votesFor takes the server that acts in x.Steps[i], and describes the votes that it has received so far in its latest
// election. It also returns the index of the step in which the last vote arrived, or -1 without a majority.
func (x *interviewer) votesFor(i int) (last int, votes i18n.Text) {
	n := x.Steps[i].Server
	last = -1
	var from []i18n.Text
	for k := i; k >= 0; k-- {
		s := &x.Steps[k]
		if s.Server != n {
			continue
		}
		if s.Down {
			break
		}
		ev := &s.details.event
		answersElection := receives(ev, sim.MsgReply) && x.voteCalls[n][ev.Msg.Call]
		if answersElection && ev.From != n && x.hasField(ev.Msg.Body, "grant", "true") {
			if voter := check.NodeName(ev.From, x.Servers()); !slices.Contains(from, voter) {
				from = append(from, voter)
			}
			last = max(last, k)
		}
	}

	slices.Reverse(from)
	servers := x.test.Servers / x.test.Groups()
	if len(from)+1 <= servers/2 {
		// The votes that we found are not a majority. Either the server miscounted, or we missed a vote, for example in
		// a reply to an earlier retry. We can't tell which, so we give no answer.
		return -1, i18n.Text{}
	}
	return last, i18n.Sprintf("It got votes from %v. Counting its own vote, that makes %d. A majority of %d servers is %d.",
		"它得到了%v 的投票，算上自己的一票，共 %d 票。%d 台服务器的多数派是 %d 台。",
		i18n.Join(from, i18n.New(", ", "、")), len(from)+1, servers, servers/2+1)
}

// ask adds a question about step i. It omits empty sentences from the answer.
func (x *interviewer) ask(kind, i int, ask i18n.Text, answer ...i18n.Text) {
	s := &x.Steps[i]
	if s.Code != "" {
		answer = append(answer, i18n.Sprintf("The handler is in %s.", "处理函数在 %s。", s.Code))
	}
	answer = slices.DeleteFunc(answer, i18n.Text.IsZero)
	x.questions[kind] = append(x.questions[kind], Question{
		Kind: kind, Time: s.Time, Record: s.record, Ask: ask, Answer: answer,
	})
}

// reply returns the body of the reply to the request that this step handled, or nil if the step sent no such reply.
func (s *Step) reply() []byte {
	for _, e := range s.details.effects {
		if sends(e, sim.MsgReply) && e.Msg.Call == s.details.event.Msg.Call {
			return e.Msg.Body
		}
	}
	return nil
}

// hasField reports whether a message has a field with the given value. Only fields whose lowercased names contain
// `word` count. For example, the word "grant" finds the field VoteGranted. A nil body has no fields.
func (x *interviewer) hasField(body []byte, word, value string) bool {
	for _, v := range x.decoder.Values(body) {
		for _, f := range v.Fields {
			if strings.Contains(strings.ToLower(f.Name), word) && f.Value.Text == value {
				return true
			}
		}
	}
	return false
}

// describeEvent returns a sentence about the event that the server handled in s.
func (x *interviewer) describeEvent(s *Step) i18n.Text {
	text := i18n.Sprintf("At this moment, %v %v", "这时，%v %v", check.NodeName(s.Server, x.Servers()), s.Cause)
	if s.Detail != "" {
		text = text.Add(i18n.Verbatim(": " + s.Detail))
	}
	return text.Add(i18n.New(".", "。"))
}

func (x *interviewer) describeReply(reply []byte) i18n.Text {
	return i18n.Sprintf("The reply: %s.", "回复：%s。", x.decoder.Fields(reply))
}

// describeVariables lists a server's variables as they were before the current step. It includes a variable only if
// its name contains one of the words, and its value is short. It always includes the log, which often decides.
func (x *interviewer) describeVariables(server int, words ...string) i18n.Text {
	var list []string
	for _, f := range x.state[server] {
		about := func(word string) bool { return strings.Contains(strings.ToLower(f.Name), word) }
		fits := len(f.Value) <= 60 && len(list) < 6
		if holdsLog(f) || (fits && slices.ContainsFunc(words, about)) {
			list = append(list, f.Name+" = "+x.names.Of(f.Name, f.Value))
		}
	}
	if list == nil {
		return i18n.Text{}
	}
	return i18n.Sprintf("Its variables before: %s.", "它之前的变量：%s。", strings.Join(list, ", "))
}

// describeChanges lists the variables that a step changed.
func (x *interviewer) describeChanges(s *Step) i18n.Text {
	var list []string
	for _, c := range s.Changes {
		if c.isQuotable(80) && len(list) < 6 {
			list = append(list, fmt.Sprintf("%s: %s → %s", c.Field, x.names.Of(c.Field, c.Before), x.names.Of(c.Field, c.After)))
		}
	}
	if list == nil {
		return i18n.Text{}
	}
	return i18n.Sprintf("Changed variables: %s.", "改变的变量：%s。", strings.Join(list, ", "))
}

// isQuotable reports whether a change has an old and a new value, which together take at most maxBytes.
func (c Change) isQuotable(maxBytes int) bool {
	return c.Before != "" && c.After != "" && len(c.Before)+len(c.After) <= maxBytes
}

// describeAssignments returns a sentence with the source lines that assign to field, or an empty text.
func (x *interviewer) describeAssignments(field string) i18n.Text {
	lines := x.lines[field]
	if len(lines) == 0 {
		return i18n.Text{}
	}
	return i18n.Sprintf("The code sets %s in %s.", "代码在 %[2]s 设置 %[1]s。", field, strings.Join(lines[:min(6, len(lines))], ", "))
}

// holdsLog reports whether a variable is a list or map that is named like a log. The text of a long list already omits
// the entries in the middle.
func holdsLog(f host.Field) bool {
	name := strings.ReplaceAll(strings.ToLower(f.Name), "logger", "")
	isCollection := strings.HasPrefix(f.Value, "[") || strings.HasPrefix(f.Value, "{")
	return isCollection && (strings.Contains(name, "log") || strings.Contains(name, "entries"))
}

// isNumericOrBool reports whether the formatted value v is a bool, an integer or a list of integers.
func isNumericOrBool(v string) bool {
	return isBool(v) || (v != "" && strings.Trim(v, "-0123456789[] ") == "")
}

func isBool(v string) bool { return v == "true" || v == "false" }

// capitalize starts an English text with a capital letter.
func capitalize(t i18n.Text) i18n.Text {
	t.En = strings.ToUpper(t.En[:1]) + t.En[1:]
	return t
}
