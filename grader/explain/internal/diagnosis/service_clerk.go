package diagnosis

// This file compares the result of a clerk's Get or Put with the replies that the clerk received. If the replies don't
// support the result, the mistake is in the clerk, however the server computed them. A try is one RPC of an operation.

import (
	"cmp"
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

var clerkResult = &rule{
	name:  "clerk-result",
	title: title{en: "A clerk doesn't return the server's result", zh: "clerk 没有返回服务器给出的结果"},
	hint: i18n.New(
		"A clerk retries until a server answers, and then returns that answer unchanged. Follow the reply from the call to "+
			"the return statement.",
		"clerk 要不断重试，直到有服务器回复，然后原样返回这个回复。请从调用处开始跟踪它，直到 return 语句。"),
}

var missingMaybe = &rule{
	name:  "missing-maybe",
	title: title{en: "A retried Put returns ErrVersion instead of ErrMaybe", zh: "重试过的 Put 返回了 ErrVersion 而不是 ErrMaybe"},
	hint: i18n.New(
		"ErrVersion promises that the Put has not happened. Once the clerk has sent a Put more than once, to whichever server, "+
			"it can't promise that. It must then return ErrMaybe instead of ErrVersion.",
		"ErrVersion 保证这次 Put 没有执行。只要 clerk 把同一个 Put 发送过不止一次（无论发给哪台服务器），它就无法作此保证，必须返回 ErrMaybe 而不是 ErrVersion。"),
}

// courseErrors lists the errors whose meaning MIT's handouts define. A clerk may translate any other error freely.
var courseErrors = []string{"OK", "ErrNoKey", "ErrVersion", "ErrWrongLeader", "ErrWrongGroup"}

// A mismatch is a result of an operation that its replies don't support.
type mismatch struct {
	rule     *rule // nil stands for clerkResult
	what     sentence.Sentence
	hint     i18n.Text       // an empty hint stands for the rule's hint
	tries    []*timeline.Try // the RPCs that prove it, in order
	invented bool            // no reply contains the returned error
}

// findClerkResult looks for an operation of the failure whose result doesn't follow from its replies. A run may have
// further such operations, but a report is about one incident.
func (r *FailedRun) findClerkResult(x timeline.Explanation) *Cause {
	failed := cmp.Or(r.loneOperation(), r.failedOperation(), r.abandonedOperation())
	named := slices.DeleteFunc(slices.Clone(r.Operations), func(o *operation) bool {
		return o != failed && !slices.ContainsFunc(r.Violation.History, func(h check.Operation) bool { return h.ID == o.ID })
	})
	// The Puts that the failure names come last, and so are examined first.
	puts := slices.DeleteFunc(r.operationsNamed("Put"), func(o *operation) bool { return !r.mayMislead(o, named) })

	visible := r.visiblePuts()
	for _, o := range slices.Backward(append(puts, named...)) {
		// Only a Put with a definite result can make another operation look wrong.
		affectsOthers := r.hasWrongAnswer() && o.Name == "Put" && o.Err != "ErrMaybe"
		isRelevant := affectsOthers || (o == failed && (o.Name == "Get" || o.Name == "Put"))
		if !o.Returned() || !isRelevant {
			continue
		}
		if m := r.compareWithReplies(o, visible[o]); m != nil {
			return r.blameClerk(x, o, m)
		}
	}
	return nil
}

// mayMislead reports whether a wrong result of a Put can make one of the named operations look wrong. If the failure lists
// operations, one of them must have seen the version before the Put, or the one after it. Otherwise the test may have
// counted all Puts.
func (r *FailedRun) mayMislead(put *operation, named []*operation) bool {
	return len(named) == 0 || slices.ContainsFunc(named, func(o *operation) bool {
		seesVersion := o.Version == put.Version || o.Version == put.Version+1
		return o.Key == put.Key && put.Begin <= o.End && (seesVersion || len(r.Violation.History) == 0)
	})
}

// loneOperation returns the only operation that the violation names, or nil. A test may check it long after its return.
func (r *FailedRun) loneOperation() *operation {
	for _, o := range r.Operations {
		if named := r.Violation.History; len(named) == 1 && named[0].ID == o.ID {
			return o
		}
	}
	return nil
}

// abandonedOperation returns the run's last operation if it has returned without any reply, and otherwise nil. A test
// reports that only some time after the return. A sharded service may give up, so it has no such operation.
func (r *FailedRun) abandonedOperation() *operation {
	if len(r.Operations) == 0 || r.controller != nil || !r.allReturned() {
		return nil
	}
	last := r.Operations[len(r.Operations)-1]
	if len(last.Tries) == 0 || slices.ContainsFunc(last.Tries, func(t *timeline.Try) bool { return t.Heard }) {
		return nil
	}
	return last
}

// compareWithReplies returns the mismatch between o's result and its replies, or nil. tookEffect reports whether a Get
// has seen the value that o wrote.
func (r *FailedRun) compareWithReplies(o *operation, tookEffect bool) *mismatch {
	tries := r.triesForKey(o)
	// A clerk that sends different kinds of requests may combine their replies. For example, it may read the key to
	// learn whether its Put took effect.
	if len(tries) == 0 || slices.ContainsFunc(tries, func(t *timeline.Try) bool { return t.Method != tries[0].Method }) {
		return nil
	}
	heard := slices.DeleteFunc(slices.Clone(tries), func(t *timeline.Try) bool { return !t.Heard })
	client := o.Node - r.Servers

	switch {
	case o.Err == "ErrMaybe" && len(heard) == 0:
		return &mismatch{hint: hintWhenMaybe, tries: tries[len(tries)-1:], invented: true, what: sentence.New(
			"gives-up-without-reply",
			"Client %d gives up and returns ErrMaybe from Put, without any reply. Requests sent: %d.",
			"客户端 %d 没有收到任何回复就放弃了，从 Put 返回 ErrMaybe。已发送的请求数：%d。", client, len(tries))}
	case len(heard) == 0 || !r.hasWrongAnswer():
		return nil
	}

	last := heard[len(heard)-1]
	if r.hasErrMaybe() && changesError(o, tries, heard) {
		m := &mismatch{tries: []*timeline.Try{last}, invented: true, what: sentence.New("changes-error",
			"Client %d returns %s from %s, but the last reply that it received was %s.",
			"客户端 %[1]d 从 %[3]s 返回了 %[2]s，但它收到的最后一个回复是 %[4]s。", client, o.Err, o.Name, last.Err())}
		if o.Err == "ErrMaybe" {
			m.hint = hintWhenMaybe
		}
		return m
	}
	if changesValue(o, heard) {
		return &mismatch{tries: []*timeline.Try{last}, what: sentence.New("changes-value",
			"Client %d returns a value or version from Get that none of its replies contains.",
			"客户端 %d 从 Get 返回的值或版本，不在它收到的任何回复里。", client)}
	}
	if done := effectiveTry(tries, tookEffect); r.hasErrMaybe() && o.Err == "ErrVersion" && done != nil {
		return &mismatch{rule: missingMaybe, tries: []*timeline.Try{done, tries[len(tries)-1]}, what: sentence.New(
			"hides-maybe",
			"Client %d sends a Put more than once. It takes effect, but the clerk returns ErrVersion instead of ErrMaybe.",
			"客户端 %d 把一个 Put 发送了不止一次。它已经生效，clerk 却返回 ErrVersion 而不是 ErrMaybe。", client)}
	}
	return nil
}

// changesError reports whether o returned an error that none of the received replies supports. Any reply counts, and
// not just the last, because a clerk may ask several servers at once.
func changesError(o *operation, tries, heard []*timeline.Try) bool {
	supports := func(t *timeline.Try) bool {
		err := t.Err()
		// After such a refusal of a retry, an earlier try may still have taken effect.
		inDoubt := len(tries) > 1 && (err == "ErrVersion" || err == "ErrWrongGroup")
		admitsDoubt := inDoubt && o.Err == "ErrMaybe"
		hasOwnMeaning := !slices.Contains(courseErrors, err) || hasOwnFields(t)
		return err == o.Err || admitsDoubt || hasOwnMeaning
	}
	return o.Err != "" && !slices.ContainsFunc(heard, supports)
}

// hasOwnFields reports whether a reply has a field that the student added, other than a hint about the leader. A clerk
// may derive its result from such a field. For example, it may turn {Err: OK, Found: false} into ErrNoKey.
func hasOwnFields(t *timeline.Try) bool {
	return slices.ContainsFunc(t.FieldNames(), func(name string) bool {
		return !slices.Contains([]string{"Err", "Value", "Version"}, name) && !strings.Contains(name, "Leader")
	})
}

// changesValue reports whether o is a Get that returned a value or a version that none of the received replies has.
func changesValue(o *operation, heard []*timeline.Try) bool {
	supports := func(t *timeline.Try) bool {
		// A reply may use other names for its fields, and a long value is shortened. Such a reply may support anything.
		value, err := strconv.Unquote(t.Field("Value"))
		if err != nil || strings.Contains(t.Field("Value"), "…") || strings.Contains(value, "...") {
			return true
		}
		version, err := strconv.ParseUint(t.Field("Version"), 10, 64)
		unversioned := err != nil || o.Err == ""
		return value == o.Value && (unversioned || version == o.Version)
	}
	returnsValue := o.Name == "Get" && (o.Err == "OK" || o.Err == "")
	return returnsValue && !slices.ContainsFunc(heard, supports)
}

// effectiveTry returns the RPC, other than the last, with which a Put took effect, or nil.
func effectiveTry(tries []*timeline.Try, tookEffect bool) *timeline.Try {
	earlier := tries[:len(tries)-1]
	done := slices.IndexFunc(earlier, func(t *timeline.Try) bool { return t.Err() == "OK" })
	if done < 0 && tookEffect {
		// No server replied OK. That happens if the leader was deposed before it could reply.
		done = slices.IndexFunc(earlier, func(t *timeline.Try) bool { return t.AtLeader && t.Err() != "ErrVersion" })
	}
	if done < 0 {
		return nil
	}
	return earlier[done]
}

// blameClerk returns the cause for a mismatch, with the RPCs that prove it.
func (r *FailedRun) blameClerk(x timeline.Explanation, o *operation, m *mismatch) *Cause {
	cause := newCause(cmp.Or(m.rule, clerkResult), grader.CauseWrong, o.End, o.Node)
	cause.steps = r.Timeline.Follow(r.Violation, r.Messages, o, m.tries...)
	cause.say(m.what)
	cause.hint = m.hint
	if m.hint.IsZero() && m.rule == nil {
		cause.hint = x.First // labgob may have warned that a reused variable kept a field of an earlier reply
	}

	// In a sharded service, an outer clerk calls one inner clerk per group. An inner clerk doesn't know about requests
	// to other groups, so it can be at fault only if all the RPCs involved went to the same group.
	if !leftGroup(o, m.tries[0]) {
		cause.addLines(r.showReturns(r.group, o, m.invented))
	}
	cause.addLines(r.showReturns(r.clerk, o, m.invented))
	return cause
}

// leftGroup reports whether the clerk asked another group, or the controller, after the given RPC of o.
func leftGroup(o *operation, try *timeline.Try) bool {
	later := o.Tries[slices.Index(o.Tries, try):]
	return slices.ContainsFunc(later, func(t *timeline.Try) bool { return t.Group != try.Group })
}

// showReturns finds the method of pkg's Clerk that ran the operation o, such as Put. It lists the method's return
// statements that could have returned o.Err. If the error came from no reply (`invented`), and some of these statements
// spell it out, it lists only those.
func (r *FailedRun) showReturns(pkg decls, o *operation, invented bool) []Line {
	isOwnError := func(e ast.Expr) bool { return callgraph.Name(e) == o.Err }
	isOtherError := func(e ast.Expr) bool {
		name := callgraph.Name(e)
		isConstant := name == "OK" || (name != "Err" && strings.HasPrefix(name, "Err")) // Err itself is a reply's field
		return isConstant && name != o.Err
	}

	var possible, explicit []Line
	for _, method := range pkg.Of("Clerk").Named(o.Name) {
		ast.Inspect(method.Func.Body, func(n ast.Node) bool {
			if ret, ok := n.(*ast.ReturnStmt); ok && !slices.ContainsFunc(ret.Results, isOtherError) {
				l := r.showNode(method, ret, i18n.Sprintf("in the clerk's %s", "在 clerk 的 %s 中", o.Name))
				l.Server, l.Time = o.Node, o.End
				possible = append(possible, l)
				if slices.ContainsFunc(ret.Results, isOwnError) {
					explicit = append(explicit, l)
				}
			}
			_, nested := n.(*ast.FuncLit)
			return !nested
		})
	}
	if invented && explicit != nil {
		return explicit
	}
	return possible
}

// visiblePuts returns the Puts that certainly took effect: a Get returned their value and version, and no other Put
// could have written that pair.
func (r *FailedRun) visiblePuts() map[*operation]bool {
	type state struct {
		key, value string
		version    uint64
	}
	writers := map[state][]*operation{}
	for _, o := range r.operationsNamed("Put") {
		after := state{o.Key, o.Value, o.Version + 1}
		writers[after] = append(writers[after], o)
	}

	visible := map[*operation]bool{}
	for _, o := range r.operationsNamed("Get") {
		if puts := writers[state{o.Key, o.Value, o.Version}]; len(puts) == 1 {
			visible[puts[0]] = true
		}
	}
	return visible
}
