package raft

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"
)

var update = flag.Bool("update", false, "rewrite the output in testdata/*.txt")

// TestScripts runs the scripts in testdata. Each is a txtar archive that begins with a description of its scenario. In
// each section, lines that start with > are commands to the cluster, and the other lines are the expected output. The
// method scriptRun.do defines the commands.
func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			script, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			s := &scriptRun{servers: map[ID]*scriptServer{}, cut: map[[2]ID]bool{}}

			for i, scene := range script.Files {
				got := s.play(t, string(scene.Data))
				if !*update && got != string(scene.Data) {
					t.Errorf("scene %q: got\n%s\nwant\n%s\nTo accept the new output: go test ./raft -run TestScripts -update",
						scene.Name, got, scene.Data)
				}
				script.Files[i].Data = []byte(got)
			}

			if *update {
				if err := os.WriteFile(file, txtar.Format(script), 0o666); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// scriptRun holds the servers of a script and the messages in flight.
type scriptRun struct {
	t        *testing.T
	out      bytes.Buffer
	cfg      Config
	ids      []ID
	servers  map[ID]*scriptServer
	inFlight []Message
	cut      map[[2]ID]bool // the links that drop messages, as {sender, receiver}
	now      time.Duration
	quiet    bool // do not print messages
}

type scriptServer struct {
	*Server
	up    bool
	disk  Disk
	shown Status // the previous status, to print only changes of the role or term
}

func (s *scriptRun) print(format string, args ...any) { fmt.Fprintf(&s.out, format+"\n", args...) }

// play runs the commands in one section of a script, and returns them together with their output.
func (s *scriptRun) play(t *testing.T, scene string) string {
	s.t = t
	s.out.Reset()
	for _, line := range strings.Split(scene, "\n") {
		command, ok := strings.CutPrefix(line, "> ")
		if !ok {
			continue
		}
		s.print("%s", line)
		words := strings.Fields(command)
		s.do(words[0], words[1:])
	}
	s.print("")
	return s.out.String()
}

func id(word string) ID {
	n, err := strconv.ParseUint(word, 10, 8)
	if err != nil {
		panic(err)
	}
	return ID(n)
}

func ids(word string) (list []ID) {
	for _, w := range strings.Split(word, ",") {
		list = append(list, id(w))
	}
	return list
}

// The method do executes one command of a script. The comments on the cases give examples.
func (s *scriptRun) do(command string, args []string) {
	switch command {
	case "cluster": // cluster 1,2,3 [off=NoOp,PreVote] [unsafe=Persistence]: start these servers
		s.cfg.Members.Voters = ids(args[0])
		for _, a := range args[1:] {
			what, names, _ := strings.Cut(a, "=")
			for _, name := range strings.Split(names, ",") {
				of := reflect.ValueOf(&s.cfg.Off)
				if what == "unsafe" {
					of = reflect.ValueOf(&s.cfg.Unsafe)
				}
				of.Elem().FieldByName(name).SetBool(true)
			}
		}
		for _, id := range s.cfg.Members.Voters {
			s.boot(id)
		}
	case "boot": // boot 4: start a new server 4, or restart it after a crash
		s.boot(id(args[0]))
	case "crash": // crash 1: stop server 1, and drop the messages on their way to it
		s.servers[id(args[0])].up = false
		s.inFlight = slices.DeleteFunc(s.inFlight, func(m Message) bool { return m.To == id(args[0]) })
	case "timeout": // timeout 1: fire the timer of server 1
		a := s.servers[id(args[0])]
		s.now = max(s.now, a.Deadline())
		a.Tick(s.now)
		s.effects(a)
	case "wait": // wait 150ms: time passes, no timer fires
		d, err := time.ParseDuration(args[0])
		if err != nil {
			s.t.Fatal(err)
		}
		s.now += d
	case "propose": // propose 1 x=1: give server 1 the command x=1
		a := s.servers[id(args[0])]
		_, _, err := a.Propose(s.now, []byte(args[1]))
		s.refused(a, err)
		s.effects(a)
	case "read": // read 1: start a read on server 1
		a := s.servers[id(args[0])]
		s.refused(a, a.ReadIndex(s.now, 1))
		s.effects(a)
	case "transfer": // transfer 1 2: ask server 1 to transfer its leadership to server 2
		a := s.servers[id(args[0])]
		s.refused(a, a.TransferLeadership(s.now, id(args[1])))
		s.effects(a)
	case "members": // members 1 1,2,4 [5]: ask server 1 to change the voters to 1,2,4, with 5 as a learner
		a, learners := s.servers[id(args[0])], []ID(nil)
		if len(args) > 2 {
			learners = ids(args[2])
		}
		s.refused(a, a.ChangeMembership(s.now, ids(args[1]), learners))
		s.effects(a)
	case "compact": // compact 1 3 abc: give server 1 the snapshot "abc", which ends at index 3
		a := s.servers[id(args[0])]
		n, err := strconv.ParseUint(args[1], 10, 64)
		if err != nil {
			s.t.Fatal(err)
		}
		s.refused(a, a.Compact(n, []byte(args[2])))
		s.effects(a)
	case "connect": // connect 1,2: cut all links except between these servers; connect all: restore all links
		clear(s.cut)
		for _, a := range s.ids {
			for _, b := range s.ids {
				if args[0] != "all" && !(slices.Contains(ids(args[0]), a) && slices.Contains(ids(args[0]), b)) {
					s.cut[[2]ID{a, b}] = true
				}
			}
		}
	case "cut": // cut 1 2: drop the messages from server 1 to server 2
		s.cut[[2]ID{id(args[0]), id(args[1])}] = true
	case "step": // step [n]: the next n messages arrive
		n := 1
		if len(args) > 0 {
			n = int(id(args[0]))
		}
		for range n {
			s.step()
		}
	case "settle": // settle [quietly]: deliver messages until none are left; "quietly" doesn't print them
		s.quiet = len(args) > 0
		for len(s.inFlight) > 0 {
			s.step()
		}
		s.quiet = false
	case "logs": // logs: print the log of each server
		for _, id := range s.ids {
			s.log(s.servers[id])
		}
	default:
		s.t.Fatalf("unknown command %q", command)
	}
}

func (s *scriptRun) boot(id ID) {
	a := s.servers[id]
	if a == nil {
		a = &scriptServer{}
		s.servers[id] = a
		s.ids = append(s.ids, id)
	}

	cfg := s.cfg
	cfg.ID = id
	if !slices.Contains(cfg.Members.Voters, id) {
		cfg.Members = Membership{}
	}
	server, err := New(cfg, a.disk, s.now)
	if err != nil {
		s.t.Fatal(err)
	}
	a.Server, a.up, a.shown = server, true, server.Status()
	a.shown.Deadline = 0
}

func (s *scriptRun) refused(a *scriptServer, err error) {
	if err != nil {
		s.print("  %d rejects this: %v", a.id, err)
	}
}

// step delivers the oldest message in flight. The message is lost if its link is cut or its receiver is down.
func (s *scriptRun) step() {
	if len(s.inFlight) == 0 {
		return
	}
	m := s.inFlight[0]
	s.inFlight = s.inFlight[1:]
	to := s.servers[m.To]
	if to == nil || !to.up || s.cut[[2]ID{m.From, m.To}] {
		if !s.quiet {
			s.print("  %s is lost", describe(&m))
		}
		return
	}
	if err := to.Step(s.now, &m); err != nil {
		s.print("  %d: %v", to.id, err)
	}
	s.effects(to)
}

// effects carries out a server's pending effects, and prints them.
func (s *scriptRun) effects(a *scriptServer) {
	fx := a.Effects()
	st := a.Status()
	st.Deadline = 0
	if st.Role != a.shown.Role || st.Term != a.shown.Term {
		s.print("  %d is %v in term %d", a.id, st.Role, st.Term)
	}
	a.shown = st

	if fx.Snapshot != nil {
		a.disk = Disk{Snapshot: *fx.Snapshot}
		s.print("  %d saves the snapshot up to %d: %s", a.id, fx.Snapshot.Index, fx.Snapshot.Data)
	}
	if fx.Save {
		a.disk.State = fx.State
	}
	if len(fx.Append) > 0 {
		a.disk.Entries = append(a.disk.Entries[:fx.Append[0].Index-a.disk.Snapshot.Index-1], fx.Append...)
		s.print("  %d writes %s", a.id, entriesText(fx.Append))
	}

	for _, m := range fx.Messages {
		if !s.quiet {
			s.print("  %s", describe(&m))
		}
		s.inFlight = append(s.inFlight, m)
	}

	if fx.Restore {
		s.print("  %d restores %s", a.id, fx.Snapshot.Data)
	}
	if len(fx.Apply) > 0 {
		s.print("  %d applies %s", a.id, entriesText(fx.Apply))
	}
	for _, r := range fx.Reads {
		s.print("  %d answers the read at %d: %v", a.id, r.Index, r.OK)
	}
}

func (s *scriptRun) log(a *scriptServer) {
	state := ""
	if !a.up {
		state = ", down"
	}
	first := ""
	if st := a.Status(); st.First > 1 {
		first = fmt.Sprintf("snapshot to %d, ", st.First-1)
	}
	s.print("  %d (term %d, commit %d%s): %s%s", a.id, a.term, a.log.commit, state, first, entriesText(a.log.entries))
}

// entriesText formats each entry as its index, term and command, as in "3.1 x=1".
func entriesText(entries []Entry) string {
	if len(entries) == 0 {
		return "-"
	}
	var words []string
	for _, e := range entries {
		what := string(e.Data)
		switch e.Kind {
		case NoOp:
			what = "no-op"
		case MembershipChange:
			m, err := decodeMembership(e.Data)
			if err != nil {
				return err.Error()
			}
			what = fmt.Sprint(m.Voters)
			if m.Joint() {
				what = fmt.Sprint(m.Outgoing, "+", m.Voters)
			}
			if len(m.Learners) > 0 {
				what += fmt.Sprint(" learners ", m.Learners)
			}
		}
		words = append(words, fmt.Sprintf("%d.%d %s", e.Index, e.Term, what))
	}
	return strings.Join(words, ", ")
}

func describe(m *Message) string {
	text := fmt.Sprintf("%d -> %d %v of term %d", m.From, m.To, m.Kind, m.Term)
	switch m.Kind {
	case PreVote, RequestVote:
		text += fmt.Sprintf(", log ends at %d.%d", m.Index, m.LogTerm)
		if m.Force {
			text += ", requested by the leader"
		}
	case PreVoteReply, RequestVoteReply:
		text += map[bool]string{true: ": no", false: ": yes"}[m.Reject]
	case AppendEntries:
		text += fmt.Sprintf(" after %d.%d: %s; commit %d", m.Index, m.LogTerm, entriesText(m.Entries), m.Commit)
	case AppendEntriesReply:
		if m.Reject {
			text += fmt.Sprintf(": no match at %d, try %d.%d", m.Index, m.HintIndex, m.HintTerm)
		} else {
			text += fmt.Sprintf(": match to %d", m.Index)
		}
	case InstallSnapshot:
		text += fmt.Sprintf(" to %d.%d from byte %d: %s", m.Index, m.LogTerm, m.Offset, m.Data)
	case InstallSnapshotReply:
		text += fmt.Sprintf(": has %d bytes, done %v", m.Offset, m.Done)
	}
	return text
}
