package session

// This file parses and applies a cluster's settings, such as "electionMs 150 300". They come from a script's initial
// "set" lines and from "set" actions during the run. Section 3 of labs/lessons/FORMAT.md explains each setting.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/action"
	"github.com/raftlab/raftlab/wasm/internal/toys"
)

// executeSet changes a setting of the running cluster. If it returns an error, the settings are unchanged.
func (s *Session) executeSet(a action.Action) error {
	old := s.settings
	oldLink := s.link

	leader := -1
	if a.Name == "members" {
		var err error
		leader, err = s.resolve("leader")
		if err != nil {
			return err // only a leader can change the members
		}
	}

	err := s.changeSetting(settingWords(a))
	if err == nil {
		err = s.validateSettings()
	}
	if err != nil {
		s.settings = old
		s.link = oldLink
		return err
	}

	// Record the change in the trace, and notify the network or the servers that it affects.
	s.cluster.Emit(sim.Record{Kind: sim.RecPhase, Node: -1, Peer: -1, Name: a.String()})
	if s.link != oldLink {
		s.applyLinks(true)
	} else if leader >= 0 {
		s.cluster.Request(leader, toys.OpMembers, uint64(s.voters()), nil, nil)
	} else if s.script.Kind == toys.KindRaft {
		for n := range s.script.Servers {
			s.cluster.Request(n, toys.OpTune, 0, nil, nil)
		}
	}
	return nil
}

// settingWords returns the name and the values of the setting in a "set" action.
func settingWords(a action.Action) []string { return append([]string{a.Name}, a.Args...) }

// voters returns the number of voting servers that the settings ask for. The membership change may still be pending.
func (s *Session) voters() int { return cmp.Or(s.settings.Members, s.script.Servers) }

// applyLinks configures the network so that only links between servers lose messages. If the parameter `all` is true,
// it first applies s.link to every link. In any case, it then turns off message loss on the clients' links.
func (s *Session) applyLinks(all bool) {
	clean := s.link
	clean.Loss = 0
	if all {
		s.cluster.SetLink(-1, -1, s.link)
	}
	for c := s.script.Servers; c < s.cluster.Nodes(); c++ {
		if s.link.Loss > 0 {
			s.cluster.SetLink(c, -1, clean)
			s.cluster.SetLink(-1, c, clean)
		}
	}
}

// validateSettings checks the constraints that involve several values, such as a heartbeat interval below the election
// timeout.
func (s *Session) validateSettings() error {
	switch {
	case s.settings.ElectionMin <= 0 || s.settings.ElectionMax < s.settings.ElectionMin:
		return refuse(BadSetting, "electionMs: expected two numbers above 0, the smaller first")
	case s.settings.Members > s.script.Servers:
		return refuse(BadSetting,
			fmt.Sprintf("members: %d, but there are only %d servers", s.settings.Members, s.script.Servers))
	case s.settings.Heartbeat <= 0:
		return refuse(BadSetting, "heartbeatMs: expected a number above 0")
	case s.settings.Heartbeat >= s.settings.ElectionMin:
		return refuse(SlowHeartbeat, "heartbeatMs: expected a number below electionMs")
	}
	return nil
}

// changeSetting parses a setting, such as {"electionMs", "150", "300"}, into s.settings or s.link. After an error, the
// setting may have an invalid value.
func (s *Session) changeSetting(words []string) error {
	if len(words) < 2 {
		return action.ErrTooFewWords
	}

	ms := func(i int) (time.Duration, error) {
		if i >= len(words) {
			return 0, action.ErrTooFewWords
		}
		// Lessons use an election timeout of one day, so that only the action "timeOut" starts elections. That value
		// needs a special case, because action.ParseMillis rejects it as too large.
		if words[0] == "electionMs" && words[i] == "86400000" {
			return 24 * time.Hour, nil
		}
		n, err := action.ParseMillis(words[i])
		return time.Duration(millis(n)), err
	}
	flag := func(to *bool) error {
		v, err := strconv.ParseBool(words[1])
		*to = v
		return err
	}
	// The setting is true if the rule is on, but a field of raft.Rules is true if the rule is off.
	rule := func(off *bool) error {
		on, err := strconv.ParseBool(words[1])
		*off = !on
		return err
	}
	choice := func(options ...string) error {
		if !slices.Contains(options, words[1]) {
			return fmt.Errorf("%s: expected one of %s", words[0], strings.Join(options, ", "))
		}
		return nil
	}

	var err, err2 error
	switch words[0] {
	case "electionMs":
		s.settings.ElectionMin, err = ms(1)
		s.settings.ElectionMax, err2 = ms(2)
		err = cmp.Or(err, err2)
	case "heartbeatMs":
		s.settings.Heartbeat, err = ms(1)
	case "latencyMs":
		var lo, hi time.Duration
		lo, err = ms(1)
		hi, err2 = ms(2)
		err = cmp.Or(err, err2)
		if err == nil && hi < lo {
			err = errors.New("latencyMs: expected the smaller number first")
		}
		s.link.Min = sim.Time(lo)
		s.link.Max = sim.Time(hi)
	case "loss":
		s.link.Loss, err = strconv.ParseFloat(words[1], 64)
		if err == nil && !(s.link.Loss >= 0 && s.link.Loss <= 1) {
			err = errors.New("loss: expected a probability")
		}
	case "preVote":
		return flag(&s.settings.PreVote)
	case "checkQuorum":
		return flag(&s.settings.CheckQuorum)
	case "persistence":
		return flag(&s.settings.Persistence)
	case "commitRule":
		return flag(&s.settings.CommitRule)
	case "randomTimeouts":
		return flag(&s.settings.RandomTimeouts)
	case "majority":
		return rule(&s.settings.Unsafe.MajorityQuorum)
	case "oneVote":
		return rule(&s.settings.Unsafe.OneVotePerTerm)
	case "logCheck":
		return rule(&s.settings.Unsafe.ConsistencyCheck)
	case "electionRestriction":
		return rule(&s.settings.Unsafe.ElectionRestriction)
	case "maxPending":
		return parseNumber(words[1], 0, 1e6, &s.settings.MaxPending)
	case "reads":
		s.settings.Reads = words[1]
		return choice(toys.ReadsLog, toys.ReadsIndex, toys.ReadsLeader, toys.ReadsAny)
	case "snapshotEvery":
		return parseNumber(words[1], 0, 1e6, &s.settings.SnapshotEvery)
	case "sessions":
		s.settings.Sessions = words[1]
		return choice(toys.SessionsSaved, toys.SessionsMemory, toys.SessionsNone)
	case "leaseMs":
		s.settings.Lease, err = ms(1)
	case "fencing":
		return flag(&s.settings.Fencing)
	case "members":
		return parseNumber(words[1], 0, maxServers, &s.settings.Members)
	case "jointConsensus":
		return flag(&s.settings.JointConsensus)
	case "policy":
		s.settings.GoOnAlone = words[1] == "goOnAlone"
		return choice("waitForBoth", "goOnAlone")
	case "variant":
		s.settings.Variant = words[1]
		return choice(toys.VariantMapReduce, toys.VariantGFS, toys.VariantVMFT)
	default:
		return fmt.Errorf("unknown setting %q", words[0])
	}
	return err
}
