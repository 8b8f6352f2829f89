package session

// This file executes actions, such as "crash leader" or "partition S0,S1/rest". Package action defines their syntax.
// An action refers to a node by its name (S0, C1) or by its current role (leader, follower1). The script stores only
// names.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/action"
	"github.com/raftlab/raftlab/wasm/internal/toys"
)

// Act executes an action at the current virtual time, and appends it to the script. It returns the line as stored,
// with roles replaced by node names: "crash leader" may become "crash S2".
//
// In the actions "cut" and "heal", the name "all" means every server. In "partition", the name "rest" means all
// servers that aren't named.
//
// After an error, the run is unchanged, and RefusalOf returns the reason. It is no error if a server rejects a request,
// as a follower does with "propose". That request and its response are part of the run.
func (s *Session) Act(line string) (string, error) {
	if len(s.script.Actions) >= maxActions {
		return "", refuse(RunFull, fmt.Sprintf("action: expected at most %d actions in a run", maxActions))
	}
	// Undo and links parse the script again, so it must not get a line that ParseScript rejects.
	if err := checkText(fmt.Sprintf("at %d %s", s.cluster.Now(), line)); err != nil {
		return "", refuse(BadText, "action: "+err.Error())
	}

	a, err := s.script.parseAction(line)
	if err == nil {
		err = s.execute(&a)
	}
	if err != nil {
		return "", fmt.Errorf("action %q: %w", line, err)
	}

	s.emitViolations()
	s.finishInstant()
	s.script.Actions = append(s.script.Actions, Action{s.cluster.Now(), a.String()})
	return a.String(), nil
}

// execute performs an action that parseAction accepted, and replaces the roles in *a with node names.
func (s *Session) execute(a *action.Action) error {
	nodes, err := s.resolveNames(a.Nodes)
	if err != nil {
		return err
	}

	switch a.Verb {
	case "set":
		return s.executeSet(*a)
	case "crash":
		s.crash(nodes[0], *a)
	case "restart":
		s.cluster.Boot(nodes[0])
	case "timeOut":
		s.cluster.Request(nodes[0], toys.OpTimeOut, 0, nil, nil)
	case "propose":
		for _, value := range a.Values() {
			s.cluster.Request(nodes[0], toys.OpStart, 0, []byte(value), nil)
		}
	case "healAll":
		s.cluster.Heal(-1, -1)
	case "cut", "heal":
		return s.cutOrHeal(*a)
	case "partition":
		return s.partition(a)
	case "drop", "delay", "duplicate":
		for _, f := range s.cluster.InFlight() {
			onLink := f.From == nodes[0] && f.To == nodes[1]
			if onLink && (a.Method == "" || a.Method == f.Msg.Method) {
				s.intercept(f.Msg.ID, *a)
			}
		}
	case "dropMessage", "delayMessage", "duplicateMessage":
		if !s.intercept(a.Message, *a) {
			return refuse(MessageGone, "this message is no longer in flight")
		}
	case "client":
		return s.startOperation(nodes, *a)
	case "work":
		s.startWork(nodes[0], millis(a.Millis))
	}
	return nil
}

// resolveNames returns the node IDs for a list of names and roles. It also overwrites each role in the list with the
// node's name. It skips "all" and "rest".
func (s *Session) resolveNames(names []string) (nodes []int, err error) {
	for i, name := range names {
		if name == "all" || name == "rest" {
			continue
		}
		n, err := s.resolve(name)
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, n)
		names[i] = s.script.nameOf(n)
	}
	return nodes, nil
}

// crash crashes server n. If a.Effect is set, the crash is deferred to the server's next send, apply or save.
func (s *Session) crash(n int, a action.Action) {
	if a.Effect == "" {
		s.cluster.Crash(n)
		return
	}

	p := &sim.CrashPoint{Before: a.Before}
	switch {
	case a.Effect == "send":
		p.Effect = sim.Send
	case a.Effect == "apply":
		p.Effect = sim.Apply
	case s.script.Kind == toys.KindRaft:
		// The effect is "save". The Raft servers save by appending to a write-ahead log.
		p.Effect = sim.WriteAhead
	default:
		p.Effect = sim.Save
	}
	if s.cluster.Up(n) {
		s.cluster.SetCrashPoint(n, p)
	}
}

// cutOrHeal cuts or heals the links from one group to another.
func (s *Session) cutOrHeal(a action.Action) error {
	var ends [2][]int // the node IDs of the senders and of the receivers
	for i, names := range a.Groups {
		var err error
		ends[i], err = s.resolveNames(names)
		if err != nil {
			return err
		}
		if slices.Contains(names, "all") {
			for n := range s.script.Servers {
				ends[i] = append(ends[i], n)
			}
		}
	}

	for _, from := range ends[0] {
		for _, to := range ends[1] {
			switch {
			case from == to:
			case a.Verb == "cut":
				s.cluster.Cut(from, to)
			default:
				s.cluster.Heal(from, to)
			}
		}
	}
	return nil
}

// partition cuts the links between the action's groups, and heals the links within each group. Clients that are in no
// group keep their links. In *a, it replaces "rest" with the names of the remaining servers.
func (s *Session) partition(a *action.Action) error {
	group := map[int]int{} // maps a node ID to the index of its group
	rest := -1             // the index of the group that contains "rest"
	for g, names := range a.Groups {
		nodes, err := s.resolveNames(names)
		if err != nil {
			return err
		}
		for _, n := range nodes {
			group[n] = g
		}
		if slices.Contains(names, "rest") {
			rest = g
			a.Groups[g] = slices.DeleteFunc(names, func(name string) bool { return name == "rest" })
		}
	}

	for n := range s.script.Servers {
		if _, named := group[n]; !named && rest >= 0 {
			group[n] = rest
			a.Groups[rest] = append(a.Groups[rest], s.script.nameOf(n))
		} else if !named {
			// Without "rest", each unnamed server is isolated, so it gets a unique group number.
			group[n] = -1 - n
		}
	}

	for from := range s.cluster.Nodes() {
		for to := range s.cluster.Nodes() {
			fromGroup, fromNamed := group[from]
			toGroup, toNamed := group[to]
			switch {
			case from == to || !fromNamed || !toNamed:
			case fromGroup == toGroup:
				s.cluster.Heal(from, to)
			default:
				s.cluster.Cut(from, to)
			}
		}
	}

	// If all servers were named, the group that contained "rest" may now be empty. Remove it, because an empty group
	// would make the action's line in the script invalid.
	a.Groups = slices.DeleteFunc(a.Groups, func(names []string) bool { return len(names) == 0 })
	return nil
}

// intercept drops, delays or duplicates a message, and reports whether it was in flight.
func (s *Session) intercept(id uint64, a action.Action) bool {
	switch strings.TrimSuffix(a.Verb, "Message") {
	case "drop":
		return s.cluster.DropMessage(id)
	case "delay":
		return s.cluster.DelayMessage(id, millis(a.Millis))
	default:
		return s.cluster.DuplicateMessage(id, millis(a.Millis))
	}
}

func millis(n float64) sim.Time { return sim.Time(n * float64(sim.Millisecond)) }

// resolve returns the node ID for a name, such as S0, or for one of these roles:
//
//	leader     the leader with the highest term
//	oldLeader  the leader with the lowest term, if there are several
//	followerN  the Nth running server other than the leader, counting from 1; requires a leader
//	downN      the Nth server that is down
//
// It returns errNoSuchServer if no server currently has the role.
func (s *Session) resolve(name string) (int, error) {
	for n := range s.script.Servers + s.script.Clients {
		if s.script.nameOf(n) == name {
			return n, nil
		}
	}

	oldest, newest := -1, -1 // the leaders with the lowest and the highest term
	var up, down []int
	for n := range s.script.Servers {
		if !s.cluster.Up(n) {
			down = append(down, n)
			continue
		}
		up = append(up, n)
		st := s.cluster.Status(n)
		if st.Role != sim.Leader {
			continue
		}
		if newest < 0 || st.Term > s.cluster.Status(newest).Term {
			newest = n
		}
		if oldest < 0 || st.Term < s.cluster.Status(oldest).Term {
			oldest = n
		}
	}

	pick := func(list []int, number string) (int, error) {
		i, err := strconv.Atoi(number)
		switch {
		case err != nil || i < 1:
			return 0, fmt.Errorf("unknown name %q", name)
		case i > len(list):
			return 0, errNoSuchServer
		}
		return list[i-1], nil
	}
	switch {
	case name == "leader" && newest >= 0:
		return newest, nil
	case name == "oldLeader" && oldest >= 0 && oldest != newest:
		return oldest, nil
	case name == "leader" || name == "oldLeader":
		return 0, errNoSuchServer
	case strings.HasPrefix(name, "follower"):
		if newest < 0 {
			return 0, errNoSuchServer
		}
		return pick(slices.DeleteFunc(up, func(n int) bool { return n == newest }), name[len("follower"):])
	case strings.HasPrefix(name, "down"):
		return pick(down, name[len("down"):])
	}
	return 0, fmt.Errorf("unknown name %q", name)
}
