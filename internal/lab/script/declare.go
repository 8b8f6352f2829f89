package script

// This file implements lab(...), part(...) and test(...), the Starlark functions with which a lab declares its
// contents. docs/lab-authors/reference.md describes their arguments.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// constants returns the names that are predefined in every file.
func constants() starlark.StringDict {
	d := starlark.StringDict{
		"us": starlark.MakeInt64(int64(sim.Microsecond)),
		"ms": starlark.MakeInt64(int64(sim.Millisecond)),
		"s":  starlark.MakeInt64(int64(sim.Second)),

		"reliable":          linkValue{sim.Reliable},
		"unreliable":        linkValue{sim.Unreliable},
		"long_reordering":   linkValue{sim.LongReordering},
		"course_unreliable": linkValue{sim.CourseUnreliable},
		"course_reordering": linkValue{sim.CourseReordering},
		"link":              starlark.NewBuiltin("link", makeLink),
		"struct":            starlark.NewBuiltin("struct", starlarkstruct.Make),
		"text":              starlark.NewBuiltin("text", makeText),
	}
	return d
}

// predeclared returns the constants and functions that are available in the file being loaded.
func (ld *loader) predeclared() starlark.StringDict {
	d := constants()
	if ld.scenario {
		d["scenario"] = starlark.NewBuiltin("scenario", ld.declareScenario)
		d[oldScenarioFunction] = d["scenario"]
		return d
	}
	d["lab"] = starlark.NewBuiltin("lab", ld.declareLab)
	d["part"] = starlark.NewBuiltin("part", ld.declarePart)
	d["test"] = starlark.NewBuiltin("test", ld.declareTest)
	d["on_wrong_step"] = starlark.NewBuiltin("on_wrong_step", ld.declareTargetedFault)
	return d
}

// extend implements lab(extends = name): the lab being loaded inherits settings from that built-in lab. If the name is
// "", the lab extends the default lab, unless it declares its own packages.
func (ld *loader) extend(name string) error {
	l := ld.lab
	if err := l.Service.validate(); err != nil {
		return err
	}
	if len(l.Packages) > 0 && name == "" {
		return nil
	}

	files, ok := ld.findLab(name)
	if !ok {
		return fmt.Errorf("extends: no lab is named %q", name)
	}
	declared := newLoader(files, ld.findLab, ld.stored)
	declared.isBase = true
	if err := declared.loadDeclaration(); err != nil {
		return err
	}

	base := declared.lab
	l.Extends = append(base.Extends, name)
	l.Needs = append(l.Needs, append(base.Needs, name)...)
	if slices.Equal(l.Packages, base.Packages) && l.Service.Model == "" && base.Service.Model != "" {
		l.Service = base.Service
	}
	if len(l.Packages) == 0 {
		l.Packages = base.Packages
		l.Service = base.Service
		l.Adapters = base.Adapters
		l.First = append(l.First, base.First...)
		l.Races = append(l.Races, base.Races...)
		l.workPerFollower = l.workPerFollower || base.workPerFollower
	}
	return nil
}

// declareLab implements lab(...).
func (ld *loader) declareLab(
	_ *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	kw, err := ld.translateLab(b, kw)
	if err != nil {
		return nil, err
	}

	var title textValue
	var parts, packages, drop, first, races starlark.Value
	var points *starlark.Dict
	extends := ""
	l := ld.lab
	if err := starlark.UnpackArgs(b.Name(), args, kw, "name", &l.Name, "parts", &parts, "title?", &title,
		"hints?", &l.Hints, "max_log?", &l.MaxLog, "packages?", &packages, "model?", &l.Service.Model,
		"extends?", &extends, "course_network?", &l.Service.CourseNetwork,
		"drop?", &drop, "points?", &points, "first?", &first,
		"work_per_follower?", &l.workPerFollower, "no_usurper?", &l.NoUsurper, "strikes?", &l.StrikeFile,
		"only_harm?", &l.OnlyHarm, "course_tester?", &l.CourseTester, "races?", &races); err != nil {
		return nil, err
	}

	ld.drop, err = stringList("drop", drop)
	if err != nil {
		return nil, err
	}
	l.First, err = stringList("first", first)
	if err != nil {
		return nil, err
	}
	l.Races, err = stringList("races", races)
	if err != nil {
		return nil, err
	}
	ld.points, err = pointsByName(points)
	if err != nil {
		return nil, err
	}
	l.Packages, err = stringList("packages", packages)
	if err != nil {
		return nil, err
	}

	if l.Service.Model != "" {
		l.Service.Lab = l.Name
	}
	if err := ld.extend(extends); err != nil {
		return nil, err
	}

	if ld.lab.Hints < -1 {
		return nil, fmt.Errorf("hints is the number of hints that a failure reveals, or -1 for all, found %d",
			ld.lab.Hints)
	}
	if ld.lab.MaxLog < 0 {
		return nil, fmt.Errorf("max_log is a number of bytes, found %d", ld.lab.MaxLog)
	}

	if len(ld.partFiles) > 0 {
		return nil, errors.New("lab was called before")
	}
	ld.partFiles, err = stringList("parts", parts)
	if err != nil {
		return nil, err
	}
	if len(ld.partFiles) == 0 || ld.lab.Name == "" {
		return nil, errors.New("a lab needs a name and at least one part")
	}
	ld.lab.Title = title.orDefault(ld.lab.Name)
	return starlark.None, err
}

// declarePart implements part(...).
func (ld *loader) declarePart(
	th *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	if err := ld.refuseOldArguments(b, kw); err != nil {
		return nil, err
	}

	p := &Part{File: th.Name}
	var title textValue
	var also, requires, uses, points starlark.Value
	if err := starlark.UnpackArgs(b.Name(), args, kw, "name", &p.Name, "title?", &title, "also?", &also,
		"points?", &points, "requires?", &requires, "uses?", &uses); err != nil {
		return nil, err
	}
	if p.Name == "" || strings.ContainsAny(p.Name, "/ \t\n") {
		return nil, fmt.Errorf("a part's name must not contain spaces or slashes, found %q", p.Name)
	}

	names, err := stringList("also", also)
	if err != nil {
		return nil, err
	}
	for _, n := range names {
		// An alias can be followed by the course years in which it is valid, as in "4A 6.5840-2024".
		words := strings.Fields(n)
		if len(words) == 0 {
			return nil, errors.New("also: expected a name, found none")
		}
		p.Aliases = append(p.Aliases, words[0])
		if len(words) > 1 {
			if p.Editions == nil {
				p.Editions = map[string][]string{}
			}
			p.Editions[words[0]] = words[1:]
		}
	}

	p.Requires, err = stringList("requires", requires)
	if err != nil {
		return nil, err
	}
	p.uses, err = featureList(uses)
	if err != nil {
		return nil, err
	}
	p.pointsOmitted = points == nil
	if !p.pointsOmitted {
		p.Points, err = parsePoints(points)
		if err != nil {
			return nil, err
		}
	}

	p.Title = title.orDefault(p.Name)
	ld.part = p
	ld.lab.Parts = append(ld.lab.Parts, p)
	return starlark.None, nil
}

// declareTest implements test(...).
func (ld *loader) declareTest(
	th *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	t := &Test{Servers: 3, Seeds: 2, TimeLimit: 300 * sim.Second, Link: sim.Reliable}
	t.Config.Preempt = -1 // derive the level of preemption from the seed
	t.workPerFollower = ld.lab.workPerFollower
	t.OnlyHarm = ld.lab.OnlyHarm
	kw, err := ld.translateTest(b, kw, t)
	if err != nil {
		return nil, err
	}

	var title textValue
	var points starlark.Value = starlark.MakeInt(0)
	net := linkValue{t.Link}
	within := int64(t.TimeLimit)
	var replaces *starlark.List
	countsIn := ""
	shortLog := true
	if err := starlark.UnpackArgs(b.Name(), args, kw, "run", &t.fn, "title?", &title, "name?", &t.Name,
		"points?", &points, "servers?", &t.Servers, "seeds?", &t.Seeds, "net?", &net,
		"clients?", &t.Clients, "max_state?", &t.Config.MaxRaftState, "component?", &t.Config.Component,
		"group_size?", &t.Config.GroupSize,
		"snapshot_every?", &t.Config.SnapshotEvery, "preempt?", &t.Config.Preempt, "within?", &within,
		"like?", &t.CourseTest, "replaces?", &replaces,
		"counts_in?", &countsIn, "short_log?", &shortLog, "hold_every?", &t.pauseEvery,
		"since?", &t.years.since, "until?", &t.years.until); err != nil {
		return nil, err
	}

	t.skipMaxLog = t.OnlyHarm && !shortLog
	if replaces != nil {
		t.Replaces, err = stringList("replaces", replaces)
		if err != nil {
			return nil, err
		}
	}

	if ld.part == nil || len(ld.lab.Parts) == 0 {
		return nil, errors.New("test(...) is called before part(...). " + howToJoin("PART"))
	}
	if t.Name == "" {
		t.Name = t.fn.Name()
	}
	t.Part = ld.part
	pos := th.CallFrame(1).Pos
	t.Pos = fmt.Sprintf("%s:%d", pos.Filename(), pos.Line)

	switch {
	case strings.ContainsAny(t.Name, "/ \t\n") || t.Name == "lambda":
		return nil, fmt.Errorf("a test needs a name without spaces or slashes, found %q", t.Name)
	case t.Seeds < 1 || t.Seeds > maxSeeds:
		return nil, fmt.Errorf("test %s: expected 1 to %d seeds, found %d", t.Name, maxSeeds, t.Seeds)
	case t.Config.Preempt < -1 || t.Config.Preempt > 4:
		return nil, fmt.Errorf("test %s: preempt is 0 to 4, or -1 to derive it from the seed, found %d",
			t.Name, t.Config.Preempt)
	case t.Config.Component != "" && (!slices.Contains(ld.lab.Packages, t.Config.Component) || t.Clients > 0):
		return nil, fmt.Errorf("test %s: component is one of the lab's packages, for a test without clients, "+
			"found %q", t.Name, t.Config.Component)
	case t.CourseTest != "" && ld.part.Editions != nil && !strings.HasPrefix(t.CourseTest, "Test"):
		return nil, fmt.Errorf("test %s: like must name an MIT test without its part, such as TestBasic, found %q",
			t.Name, t.CourseTest)
	case t.CourseTest != "" && ld.part.Editions == nil && !courseTestPattern.MatchString(t.CourseTest):
		return nil, fmt.Errorf("test %s: like must name an MIT test without the lab's number, such as "+
			"TestBackupB, found %q", t.Name, t.CourseTest)
	case t.pauseEvery < 0:
		return nil, fmt.Errorf("test %s: hold_every is a number of seeds, found %d", t.Name, t.pauseEvery)
	case within < 1:
		return nil, fmt.Errorf("test %s: within is a virtual time above 0", t.Name)
	}
	if err := cmp.Or(t.validate(ld.lab.Service.Model), t.years.validate()); err != nil {
		return nil, fmt.Errorf("test %s: %w", t.Name, err)
	}

	t.Points, err = parsePoints(points)
	if err != nil {
		return nil, err
	}
	t.Link = net.Link
	t.TimeLimit = sim.Time(within)
	t.Doc = t.fn.Doc()
	t.Title = title.orDefault(strings.ReplaceAll(t.Name, "_", " "))

	if countsIn != "" {
		ld.moves = append(ld.moves, move{t, countsIn})
		return starlark.None, nil
	}
	return starlark.None, ld.addTest(ld.part, t)
}

// validate checks the settings that test(...) and scenario(...) have in common. `model` is the kind of service that
// the lab tests, such as "kv", or "" in a lab without clients.
func (t *Test) validate(model string) error {
	every := t.Config.SnapshotEvery
	maxState := t.Config.MaxRaftState
	switch {
	case t.fn.NumParams() != 1 || t.fn.HasVarargs() || t.fn.HasKwargs():
		return fmt.Errorf("expected a function of one argument, the cluster; %s takes %d",
			t.fn.Name(), t.fn.NumParams())
	case t.Servers < 1 || (t.Servers > maxServers && t.Config.GroupSize == 0) || t.Servers > maxGrouped:
		return fmt.Errorf("expected 1 to %d servers, found %d; with group_size, up to %d",
			maxServers, t.Servers, maxGrouped)
	case t.Config.GroupSize < 0 || (t.Config.GroupSize > 0 && t.Servers%t.Config.GroupSize != 0):
		return fmt.Errorf("group_size divides the servers into groups, found %d for %d servers",
			t.Config.GroupSize, t.Servers)
	case t.Clients < 0 || t.Clients > maxClients || (t.Clients > 0 && model == ""):
		return fmt.Errorf("expected 0 to %d clients (0 if the lab has no model), found %d",
			maxClients, t.Clients)
	case maxState < 0 || (maxState > 0 && (every > 0 || model == "")):
		return fmt.Errorf("max_state is a number of bytes for a service (it replaces snapshot_every), found %d",
			maxState)
	case every < 0:
		return fmt.Errorf("snapshot_every is a number of commands, found %d", every)
	}
	return nil
}

var courseTestPattern = regexp.MustCompile(`^Test\w+$`)

func parsePoints(v starlark.Value) (float64, error) {
	f, ok := starlark.AsFloat(v)
	if !ok || f < 0 || f > 1e6 {
		return 0, fmt.Errorf("points: expected a number from 0 to 1000000, found %s", v)
	}
	return f, nil
}

// pointsByName converts the dictionary of lab(points = ...), whose keys are names of parts and tests. d may be nil.
func pointsByName(d *starlark.Dict) (map[string]float64, error) {
	points := map[string]float64{}
	if d == nil {
		return points, nil
	}

	for _, item := range d.Items() {
		name, ok := starlark.AsString(item[0])
		if !ok {
			return nil, fmt.Errorf("points: expected the name of a part or test, found %s", item[0])
		}
		var err error
		points[name], err = parsePoints(item[1])
		if err != nil {
			return nil, err
		}
	}
	return points, nil
}

// stringList converts a Starlark list of strings. It returns nil for None or an omitted argument. The parameter `what`
// names the argument in error messages.
func stringList(what string, v starlark.Value) ([]string, error) {
	if v == nil || v == starlark.None {
		return nil, nil
	}
	it, ok := v.(starlark.Iterable)
	if !ok {
		return nil, fmt.Errorf("%s: expected a list of strings, found %s", what, v.Type())
	}

	var out []string
	for x := range starlark.Elements(it) {
		s, ok := starlark.AsString(x)
		if !ok {
			return nil, fmt.Errorf("%s: expected strings, found %s", what, x.Type())
		}
		out = append(out, s)
	}
	return out, nil
}

// parseProperty parses the name of a property.
func parseProperty(name string) (check.Property, error) {
	p := check.Property(name)
	if !check.Known(p) {
		return "", fmt.Errorf("no property is named %q: see docs/lab-authors/properties.md", name)
	}
	return p, nil
}
