package keyhistory

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A historyCase is a scripted run that fails. Its whole history is in testdata/NAME.txt.
type historyCase struct {
	name string
	want MistakeKind
	play func(s *script)
}

func (c historyCase) check(t *testing.T, s *script) {
	c.play(s)
	found := Build(s.Trace(), s.failure)
	h, m := found.History, found.Mistake

	got := Unknown
	if m != nil {
		got = m.Kind
	}
	if got != c.want || h == nil {
		t.Fatalf("got the mistake %d, want %d, with the history %+v", got, c.want, h)
	}
	golden.Check(t, "testdata/"+c.name+".txt", formatHistory(found, "en")+"\n"+formatHistory(found, "zh")+formatCode(s, m))
}

// formatHistory prints all texts of a history. A row begins with "!" if it has a mark, or with "." if it is minor.
// The line that is read first has a "▶".
func formatHistory(found Finding, lang string) string {
	h := found.History
	var b strings.Builder
	line := func(prefix string, texts ...i18n.Text) {
		for _, text := range texts {
			if !text.IsZero() {
				fmt.Fprintln(&b, prefix+text.In(lang))
			}
		}
	}

	line("", h.Title)
	line("heading: ", h.Heading)
	line("fact: ", found.Fact)
	for _, r := range h.Rows {
		sign := " "
		if !r.Mark.IsZero() {
			sign = "!"
		} else if r.Minor {
			sign = "."
		}
		if r.Omitted > 0 {
			fmt.Fprintf(&b, "  (%d omitted)\n", r.Omitted)
		}
		line(fmt.Sprintf("%s %s  %s  ", sign, seconds(r.Time), r.Who.In(lang)), r.What)
		line("      mark: ", r.Mark)
		line("      ", r.Details...)
		for _, l := range r.Lines {
			text := fmt.Sprintf("      %s %s | %s  %s", l.Place(), l.Function, l.Text, l.Values.In(lang))
			if l.Rank == 1 {
				text = "    ▶" + text[5:]
			}
			fmt.Fprintln(&b, strings.TrimRight(text, " |"))
		}
	}
	line("note: ", h.Notes...)
	return b.String()
}

// formatCode prints the statements that a mistake blames. m may be nil.
func formatCode(s *script, m *Mistake) (text string) {
	if m == nil {
		return ""
	}
	text = fmt.Sprintf("\nThe mistake is on node %d:\n", m.Node)
	for _, at := range m.Code {
		_, line := s.Trace().Position(s.Trace().Statement(at).Node.Pos())
		text += fmt.Sprintf("  %d | %s\n", line, strings.TrimSpace(s.source[line-1]))
	}
	return text
}

func TestHistoriesOfOneGroup(t *testing.T) {
	// afterRestart writes a value, restarts the leader from its snapshot, and reads the value.
	afterRestart := func(s *script, restore func(g exectrace.Scripted, kv *service)) {
		put := s.put(0, "<a>")
		s.saveSnapshot(0)
		s.restart(0, restore)
		get := s.get(0)
		s.get(0) // the applier's turn for the first Get ends only now
		s.fail(check.StaleRead, put, get)
	}
	// appendTwice lets the clerk repeat an Append after `forget` has run.
	appendTwice := func(s *script, forget func()) {
		c := s.begin(clerk, "Append", key, "<a>")
		request := args{Op: "Append", Key: key, Value: "<a>", Client: clerk, Seq: 1}
		c.call(0, request, s.commit)
		forget()
		c.call(0, request, s.commit)
		s.fail(check.ExactlyOnce, c.end("OK"), s.get(0))
	}
	// manyClients fills the table of duplicates.
	manyClients := func(s *script) {
		s.put(0, "<a>")
		for id := range 40 {
			s.apply(0, args{Op: "Put", Key: key, Value: "<a>", Client: 100 + id, Seq: 1})
		}
	}

	// stuckGet lets the clerk ask server n without success.
	stuckGet := func(s *script, n int, h handler) {
		s.put(0, "<a>")
		c := s.begin(clerk, "Get", key)
		c.repeat(n, args{Op: "Get", Key: key}, h)
		c.stall()
	}

	for _, c := range []historyCase{
		{"missing-key-is-found", Unknown, func(s *script) {
			s.restart(0, nil)
			get := s.get(0)
			s.put(0, "<a>")
			s.fail(check.Linearizability, get)
		}},
		{"operation-is-slow", Unknown, func(s *script) {
			s.failure.Judged = s.put(0, "<a>").ID
			s.fail(check.ClientProgress)
		}},
		{"raft-delivers-too-late", Unknown, func(s *script) {
			stuckGet(s, 0, func(g exectrace.Scripted, _ int, a args) reply {
				s.start(g, a)
				return reply{Err: "ErrWrongLeader"}
			})
		}},
		{"clerk-skips-the-leader", Unknown, func(s *script) {
			stuckGet(s, 1, func(exectrace.Scripted, int, args) reply { return reply{Err: "ErrWrongLeader"} })
		}},
		{"clerk-ignores-the-result", Unknown, func(s *script) { stuckGet(s, 0, s.commit) }},
		{"leader-refuses-without-raft", Unknown, func(s *script) {
			stuckGet(s, 0, func(g exectrace.Scripted, _ int, _ args) reply {
				s.run(g, "if args.Seq <=", "reply.Err = OK")
				return reply{Err: "ErrWrongLeader"}
			})
		}},
		{"snapshot-not-restored", NotRestored, func(s *script) {
			afterRestart(s, func(exectrace.Scripted, *service) {})
		}},
		{"snapshot-lacks-the-key", WrongRestore, func(s *script) {
			afterRestart(s, func(g exectrace.Scripted, kv *service) { kv.last = s.decode(g, 0).last })
		}},
		{"snapshot-overwritten", WrongRestore, func(s *script) {
			afterRestart(s, func(g exectrace.Scripted, _ *service) {
				s.decode(g, 0)
				s.run(g, "if startsEmpty", "kv.shards = [2]Shard{}")
			})
		}},
		{"snapshot-lacks-duplicates", WrongRestore, func(s *script) {
			appendTwice(s, func() {
				s.saveSnapshot(0)
				s.restart(0, func(g exectrace.Scripted, kv *service) { kv.shards = s.decode(g, 0).shards })
			})
		}},
		{"snapshot-installed-wrongly", WrongRestore, func(s *script) {
			s.put(0, "<a>")
			put := s.operate(0, "Put", "<b>", func(_ exectrace.Scripted, n int, a args) reply { return s.apply(n, a) })
			s.saveSnapshot(0)
			s.install(2, 0, func(kv *service) { clear(kv.shards[0].Data) })
			s.fail(check.StaleRead, put, s.get(2))
		}},
		{"append-applied-twice", AppliedTwice, func(s *script) {
			appendTwice(s, func() { s.corrupt(0, func(kv *service) { clear(kv.last) }) })
		}},
		{"write-bypasses-the-log", OneReplica, func(s *script) {
			s.put(0, "<a>")
			put := s.operate(0, "Put", "<b>", func(g exectrace.Scripted, n int, a args) reply {
				s.run(g, "[args.Key] = args.Value")
				s.nodes[n].shards[0].Data[key] = a.Value
				s.store(g, n)
				return reply{Err: "OK"}
			})
			s.wait(1500)
			s.fail(check.LostUpdate, put, s.get(1))
		}},
		{"write-only-acknowledged", Unknown, func(s *script) {
			s.put(0, "<a>")
			put := s.operate(0, "Put", "<b>", func(g exectrace.Scripted, _ int, _ args) reply {
				s.run(g, "if args.Seq <=", "reply.Err = OK")
				return reply{Err: "OK"}
			})
			s.fail(check.LostUpdate, put, s.get(0))
		}},
		{"write-taken-for-a-duplicate", Unknown, func(s *script) {
			s.put(0, "<a>")
			put := s.operate(0, "Put", "<b>", func(g exectrace.Scripted, n int, a args) reply {
				a.Seq = 1
				return s.commit(g, n, a)
			})
			s.fail(check.LostUpdate, put, s.get(0))
		}},
		{"read-bypasses-the-log", Unknown, func(s *script) {
			s.put(0, "<a>")
			put := s.operate(0, "Put", "<b>", func(_ exectrace.Scripted, n int, a args) reply { return s.apply(n, a) })
			get := s.operate(1, "Get", "", func(g exectrace.Scripted, n int, _ args) reply {
				s.run(g, `if args.Op == "Get"`, "reply.Value =")
				return reply{Err: "OK", Value: s.nodes[n].shards[0].Data[key]}
			})
			s.fail(check.StaleRead, put, get)
		}},
		{"correct-restart-and-lost-requests", Unknown, func(s *script) {
			for i := range 20 {
				s.put(0, fmt.Sprintf("<%d>", i))
			}
			s.saveSnapshot(0)
			s.restart(0, nil)
			c := s.begin(clerk, "Get", key)
			c.repeat(0, args{Op: "Get", Key: key}, nil)
			c.stall()
		}},
		{"memory-grows", Unknown, func(s *script) {
			manyClients(s)
			s.fail(check.Memory)
		}},
		{"snapshot-too-large", Unknown, func(s *script) {
			manyClients(s)
			s.saveSnapshot(0)
			s.fail(check.LogSize)
		}},
		{"controller-before-2025", Unknown, func(s *script) {
			for _, method := range []string{"Join", "Leave"} {
				c := s.begin(controller, method, "100")
				c.call(0, args{Op: method}, s.commit)
				s.failure.Judged = c.end("").ID
			}
			s.fail(check.ShardAssignment)
		}},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, newScript(t, 1)) })
	}
}

func TestAHistoryKnowsItsLaterWrongSteps(t *testing.T) {
	s := newScript(t, 3)
	s.begin(controller, "InitConfig").publish(1, 1)
	put := s.put(1, "<a>")
	s.move(2, 1, 2)
	s.begin(rival, "ChangeConfigTo").publish(1, 1)
	s.saveSnapshot(2)
	s.restart(2, func(g exectrace.Scripted, kv *service) { kv.last = s.decode(g, 2).last })
	get := s.get(2)
	s.get(2) // the applier's turn for the first Get ends only now
	s.fail(check.StaleRead, put, get)

	var got []MistakeKind
	for _, m := range Build(s.Trace(), s.failure).Mistake.WrongSteps() {
		got = append(got, m.Kind)
	}
	if want := []MistakeKind{OlderConfig, WrongRestore}; !slices.Equal(got, want) {
		t.Errorf("got the mistakes %v, want %v", got, want)
	}
}

// Each run begins with configuration 1, in which group 1 has the key with the value <a>.
func TestHistoriesOfShards(t *testing.T) {
	var put check.Operation
	stuckGet := func(s *script, group int) {
		c := s.begin(clerk, "Get", key)
		c.query()
		c.repeat(group, args{Op: "Get", Key: key}, s.commit)
		c.stall()
	}
	// moveWith moves the shard to group 2, but group 1 gives this answer to Freeze.
	moveWith := func(s *script, answer reply) {
		c := s.begin(controller, "ChangeConfigTo")
		c.call(1, args{Op: "Freeze", Num: 2}, func(g exectrace.Scripted, n int, a args) reply {
			s.commit(g, n, a)
			return answer
		})
		c.ask(2, "Install", 2, nil)
		c.ask(1, "Delete", 2, nil)
		c.publish(2, 2)
		c.end("")
		s.fail(check.StaleRead, put, s.get(2))
	}

	for _, c := range []historyCase{
		{"shard-arrives-empty", Unknown, func(s *script) {
			c := s.begin(controller, "ChangeConfigTo")
			c.ask(1, "Freeze", 2, nil)
			c.ask(2, "Install", 2, nil)
			c.ask(1, "Delete", 2, nil)
			c.publish(2, 2)
			c.end("")
			s.fail(check.StaleRead, put, s.get(2))
		}},
		{"shard-leaves-empty", Unknown, func(s *script) { moveWith(s, reply{Err: "OK"}) }},
		{"refusal-taken-for-the-shard", Unknown, func(s *script) { moveWith(s, reply{Err: "ErrNotReady"}) }},
		{"shard-leaves-empty-and-moves-on", Unknown, func(s *script) {
			moveWith(s, reply{Err: "OK"})
			s.move(3, 2, 1)
			s.fail(check.StaleRead, put, s.get(1))
		}},
		{"shard-arrives-but-is-not-stored", Unknown, func(s *script) {
			c := s.begin(controller, "ChangeConfigTo")
			install := args{Op: "Install", Num: 2, Data: c.ask(1, "Freeze", 2, nil)}
			c.call(2, install, func(g exectrace.Scripted, n int, a args) reply {
				a.Data = nil
				return s.commit(g, n, a)
			})
			c.ask(1, "Delete", 2, nil)
			c.publish(2, 2)
			c.end("")
			s.fail(check.StaleRead, put, s.get(2))
		}},
		{"shard-deleted-late", LastCopy, func(s *script) {
			s.move(2, 1, 2)
			s.move(3, 2, 1)
			s.begin(rival, "ChangeConfigTo").ask(1, "Delete", 2, nil)
			s.fail(check.StaleRead, put, s.get(1))
		}},
		{"shard-written-after-handover", LateWrite, func(s *script) {
			c := s.begin(controller, "ChangeConfigTo")
			data := c.ask(1, "Freeze", 2, nil)
			s.corrupt(1, func(kv *service) { kv.shards[0].Serves = true })
			late := s.put(1, "<b>")
			c.ask(2, "Install", 2, data)
			c.publish(2, 2)
			c.end("")
			s.fail(check.LostUpdate, late, s.get(2))
		}},
		{"shard-number-goes-back", NumberGoesBack, func(s *script) {
			s.move(2, 1, 2)
			s.move(3, 2, 1)
			s.begin(rival, "ChangeConfigTo").ask(1, "Freeze", 2, nil)
			stuckGet(s, 1)
		}},
		{"older-configuration-stored", OlderConfig, func(s *script) {
			s.move(2, 1, 2)
			s.begin(rival, "ChangeConfigTo").publish(1, 1)
			stuckGet(s, 1)
		}},
		{"configuration-published-early", Unknown, func(s *script) {
			c := s.begin(controller, "ChangeConfigTo")
			c.ask(1, "Freeze", 2, nil)
			c.publish(2, 2)
			c.end("")
			stuckGet(s, 2)
		}},
		{"two-configurations-with-one-number", Unknown, func(s *script) {
			s.move(2, 1, 2)
			c := s.begin(rival, "ChangeConfigTo")
			c.publish(2, 1)
			c.end("")
			stuckGet(s, 1)
		}},
		{"move-is-stuck", Unknown, func(s *script) {
			c := s.begin(controller, "ChangeConfigTo")
			c.repeat(2, args{Op: "Install", Num: 2, Data: c.ask(1, "Freeze", 2, nil)}, nil)
			c.stall()
		}},
		{"clerk-asks-the-old-group", Unknown, func(s *script) {
			s.move(2, 1, 2)
			stuckGet(s, 1)
		}},
		{"owner-refuses", Unknown, func(s *script) {
			s.begin(controller, "ChangeConfigTo").ask(1, "Freeze", 2, nil)
			stuckGet(s, 1)
		}},
		{"shard-arrives-unserved", Unknown, func(s *script) {
			s.move(2, 1, 2)
			s.corrupt(2, func(kv *service) { kv.shards[0].Serves = false })
			stuckGet(s, 2)
		}},
		{"busy-clerk-fills-the-trace", Unknown, func(s *script) {
			s.move(2, 1, 2)
			stuckGet(s, 1)
			s.Trace().Full = true
			s.failure.Time += 20 * sim.Second
		}},
		{"replaced-controller-still-runs", Unknown, func(s *script) {
			s.begin(controller, "ChangeConfigTo").ask(1, "Freeze", 2, nil)
			successor := s.begin(rival, "InitController")
			successor.query()
			successor.end("")
			query := s.begin(clerk, "Query")
			query.query()
			s.fail(check.ShardAssignment, query.end("1"))
		}},
		{"two-configurations-in-one-value", Unknown, func(s *script) {
			plan := `{"Now":` + s.stored + `,"Next":{"Num":2,"Shards":[2,1],"Groups":{}}}`
			c := s.begin(controller, "ChangeConfigTo")
			c.call(0, args{Op: "Put", Key: "plan", Value: plan},
				func(exectrace.Scripted, int, args) reply { return reply{Err: "OK"} })
			c.ask(1, "Freeze", 2, nil)
			stuckGet(s, 1)
		}},
		{"shard-never-deleted", Unknown, func(s *script) {
			s.put(1, strings.Repeat("<large>", 20))
			c := s.begin(controller, "ChangeConfigTo")
			c.ask(2, "Install", 2, c.ask(1, "Freeze", 2, nil))
			c.publish(2, 2)
			c.end("")
			s.get(2)
			s.saveSnapshot(1)
			s.fail(check.LogSize)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(t, 3)
			first := s.begin(controller, "InitConfig")
			first.publish(1, 1)
			first.end("")
			put = s.put(1, "<a>")
			c.check(t, s)
		})
	}
}
