package script

// This file loads scenario files. A scenario file is a single self-contained test with a fixed seed. "grade hunt" and
// "grade replay --shrink" write such files to reproduce a failure.

import (
	"fmt"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

// Scenario holds the additional settings of a test that was loaded by LoadScenario.
type Scenario struct {
	Seed   uint64         // seed of the simulation
	Breaks check.Property // the property that a server violated in this scenario, or ""
}

// MaxScenarioSize is the maximum size of a scenario file in bytes.
const MaxScenarioSize = 1 << 20

// LoadScenario loads a scenario file. It contains a function that takes the cluster, and a call
// of scenario(function, seed = N, ...). The seed determines everything random, so the scenario is
// the same on every machine. Errors are of type *Error.
func LoadScenario(name string, src []byte) (*Lab, *Test, error) {
	if len(src) > MaxScenarioSize {
		return nil, nil, &Error{name, fmt.Sprintf("expected a scenario file of at most %d bytes, found %d",
			MaxScenarioSize, len(src))}
	}

	l := &Lab{Name: "scenario", Hints: -1, Title: i18n.Verbatim(name), sources: map[string][]string{}}
	ld := &loader{lab: l, scenario: true}
	if _, err := ld.run("scenario.star", src); err != nil {
		return nil, nil, err
	}
	if len(l.Parts) != 1 {
		return nil, nil, &Error{name, "expected a call of scenario(function, seed = N, servers = 3, ...), found " +
			"none: is this a file that grade hunt wrote?"}
	}
	return l, l.Parts[0].Tests[0], nil
}

// declareScenario implements the Starlark function scenario(function, seed, ...). It fills ld.lab with one part that
// contains one test.
func (ld *loader) declareScenario(
	th *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	if len(ld.lab.Parts) > 0 {
		return nil, fmt.Errorf("expected one call of scenario(...), found a second")
	}

	kw, err := translateScenario(b, kw)
	if err != nil {
		return nil, err
	}

	t := &Test{Servers: 3, Seeds: 1, TimeLimit: 600 * sim.Second, Link: sim.Reliable, Scenario: &Scenario{}}
	var seed starlark.Int
	net := linkValue{t.Link}
	breaks, habits := "", ""
	if err := starlark.UnpackArgs(b.Name(), args, kw, "run", &t.fn, "seed", &seed, "servers?", &t.Servers,
		"net?", &net,
		"snapshot_every?", &t.Config.SnapshotEvery, "preempt?", &t.Config.Preempt, "breaks?", &breaks,
		"lab?", &ld.lab.Service.Lab, "model?", &ld.lab.Service.Model,
		"course_network?", &ld.lab.Service.CourseNetwork,
		"clients?", &t.Clients, "max_state?", &t.Config.MaxRaftState, "component?", &t.Config.Component,
		"group_size?", &t.Config.GroupSize, "only_harm?", &t.OnlyHarm, "habits?", &habits,
		"work_per_follower?", &t.workPerFollower, "allow_index_0?", &t.allowsIndex0); err != nil {
		return nil, err
	}

	if err := ld.lab.Service.validate(); err != nil {
		return nil, err
	}

	t.Config.Habits, err = tester.ParseHabits(strings.Fields(habits))
	if err != nil {
		return nil, err
	}

	n, ok := seed.Uint64()
	switch {
	case !ok:
		return nil, fmt.Errorf("expected a seed of 64 bits, found %s", seed)
	case t.Config.Preempt < 0 || t.Config.Preempt > 4:
		return nil, fmt.Errorf("preempt is 0, 1, 2, 3 or 4, found %d", t.Config.Preempt)
	case breaks != "" && !check.Known(check.Property(breaks)):
		return nil, fmt.Errorf("no property is named %q: see docs/lab-authors/properties.md", breaks)
	}
	if err := t.validate(ld.lab.Service.Model); err != nil {
		return nil, err
	}

	pos := th.CallFrame(1).Pos
	t.Name = strings.ReplaceAll(t.fn.Name(), "/", "_")
	t.Title = i18n.Verbatim(t.fn.Name())
	t.Pos = fmt.Sprintf("%s:%d", pos.Filename(), pos.Line)
	t.Doc = t.fn.Doc()
	t.Link = net.Link
	t.Scenario.Seed = n
	t.Scenario.Breaks = check.Property(breaks)
	t.Part = &Part{Name: "scenario", Title: i18n.Verbatim("scenario"), Tests: []*Test{t}}
	ld.lab.Parts = []*Part{t.Part}
	return starlark.None, nil
}
