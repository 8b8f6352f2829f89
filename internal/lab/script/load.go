package script

// This file loads a lab: it executes the lab's Starlark files and then assigns points to the tests. The functions that
// those files call, such as lab(...) and test(...), are in declare.go, and modules.go finds the files.

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"go.starlark.net/syntax"
)

// dialect is the dialect of Starlark in which labs are written.
var dialect = &syntax.FileOptions{Set: true, While: true, TopLevelControl: true}

// maxLoadSteps limits the Starlark steps for loading a file of a lab.
const maxLoadSteps = 5_000_000

// Limits for declarations in a lab.
const (
	maxServers = 9
	maxGrouped = 21 // replaces maxServers if a test divides its servers into groups
	maxClients = 21
	maxSeeds   = 10_000
)

// newLoader returns a loader for the lab in fsys. `stored` is nil for a maintained lab.
func newLoader(fsys fs.FS, named func(string) (fs.FS, bool), stored *storedLab) *loader {
	l := &Lab{Hints: -1, sources: map[string][]string{}, Adapters: fsys, files: fsys, stored: stored != nil}
	return &loader{
		lab: l, fsys: fsys, findLab: named, stored: stored,
		loaded: map[string]*module{}, labOfFile: map[string]string{},
	}
}

// loadDeclaration loads only lab.star, not the tests.
func (ld *loader) loadDeclaration() error {
	if _, err := ld.load("lab.star"); err != nil {
		return err
	}
	if ld.lab.Name == "" {
		return &Error{"lab.star", `expected a call of lab(name = "...", parts = ["part.star", ...]), found none`}
	}
	return nil
}

// Load loads and validates the lab in fsys. Mistakes in the lab are returned as *Error.
//
// A lab may extend built-in labs or load their files. The function `named` returns the folder of a built-in lab by its
// name. For "", it must return the default lab.
func Load(fsys fs.FS, named func(string) (fs.FS, bool)) (*Lab, error) { return load(fsys, named, nil) }

// load implements Load and LoadStored.
func load(fsys fs.FS, named func(string) (fs.FS, bool), stored *storedLab) (*Lab, error) {
	ld := newLoader(fsys, named, stored)
	if err := ld.loadDeclaration(); err != nil {
		return nil, err
	}

	l := ld.lab
	if files, ok := named(l.Name); ok {
		l.builtIn = files
	}
	for _, f := range ld.partFiles {
		before := len(l.Parts)
		if _, err := ld.load(f); err != nil {
			return nil, err
		}
		if found := len(l.Parts) - before; found != 1 {
			msg := fmt.Sprintf("expected one call of part(...) in a part's file, found %d", found)
			if found == 0 {
				msg += ". " + howToJoin("PART")
			}
			return nil, &Error{f, msg}
		}
	}
	if err := ld.loadTargetedFaults(); err != nil {
		return nil, err
	}

	if err := ld.moveTests(); err != nil {
		return nil, err
	}
	if err := ld.checkNames(); err != nil {
		return nil, &Error{"lab.star", err.Error()}
	}
	if err := ld.assignPoints(); err != nil {
		return nil, err
	}
	if err := l.checkPartNames(); err != nil {
		return nil, err
	}

	h := sha256.New()
	for _, f := range slices.Sorted(maps.Keys(l.sources)) {
		fmt.Fprintf(h, "%d %s\n%s\n", len(l.sources[f]), f, strings.Join(l.sources[f], "\n"))
	}
	// A results folder identifies its lab by the hash, so the same files with other points need another hash. See
	// AddsReplacedPoints.
	if ld.namesReplacedTest {
		fmt.Fprintln(h, "replaces 2")
	}
	l.Hash = hex.EncodeToString(h.Sum(nil))
	return l, nil
}

// checkPartNames checks that each part's own name selects only that part.
func (l *Lab) checkPartNames() error {
	for _, p := range l.Parts {
		for _, other := range l.Parts {
			if other == p || !other.HasName(p.Name) || other.Editions[p.Name] != nil {
				continue
			}
			if other.Name == p.Name {
				return &Error{other.File, fmt.Sprintf("%s already declares the part %s. %s",
					p.File, p.Name, howToJoin(p.Name))}
			}
			return &Error{"lab.star", fmt.Sprintf("parts %s and %s share the name %q", p.Name, other.Name, p.Name)}
		}
	}
	return nil
}

// howToJoin explains how a file adds a test to a part that another file declares.
func howToJoin(part string) string {
	return fmt.Sprintf(`To add a test to an existing part, start your file with a part of another name and without `+
		`points, such as part("extra"), and write test(..., counts_in = %q)`, part)
}

// A move assigns a test to another part, as requested by test(counts_in = "part"). The declaration stays in the file
// of the original part, so that other labs that load this file keep working.
type move struct {
	test *Test
	to   string
}

// moveTests adds each test that was declared with counts_in = "part" to that part.
func (ld *loader) moveTests() error {
	for _, m := range ld.moves {
		t := m.test
		i := slices.IndexFunc(ld.lab.Parts, func(p *Part) bool { return p.Name == m.to })
		if i < 0 {
			// The target part doesn't exist. That is a mistake if the test is in one of the lab's own files. But a lab
			// may load only some parts of another lab, so a test from another lab's file is just left out.
			if ld.inheritedFrom(t) == "" {
				return &Error{t.Pos, fmt.Sprintf("counts_in: the lab has no part %q. Add the part, or remove the test", m.to)}
			}
			continue
		}

		t.MovedFrom = t.Part
		if err := ld.addTest(ld.lab.Parts[i], t); err != nil {
			return &Error{t.Pos, err.Error()}
		}
	}
	return ld.removeEmptiedParts()
}

// removeEmptiedParts removes each part whose tests all moved to other parts.
func (ld *loader) removeEmptiedParts() error {
	for _, m := range ld.moves {
		p := m.test.MovedFrom
		if p == nil || len(p.Tests) > 0 {
			continue
		}
		if p.Points > 0 {
			return &Error{p.File, fmt.Sprintf("part %s has %g points, but all its tests count in other parts, and "+
				"share the points of those. Remove the points from part(...)", p.Name, p.Points)}
		}
		ld.lab.Parts = slices.DeleteFunc(ld.lab.Parts, func(other *Part) bool { return other == p })
	}
	return nil
}

// checkNames checks that lab(drop = ..., points = ...) names only parts and tests that exist.
func (ld *loader) checkNames() error {
	var known []string
	// A test with counts_in is left out if the lab lacks that part. Its name is still accepted here.
	for _, m := range ld.moves {
		known = append(known, m.test.Names()...)
	}
	for _, p := range ld.lab.Parts {
		known = append(known, p.Name)
		for _, t := range p.Tests {
			known = slices.Concat(known, t.Names(), t.Replaces)
		}
	}

	for _, name := range slices.Concat(ld.drop, slices.Sorted(maps.Keys(ld.points))) {
		if !slices.Contains(known, name) {
			return fmt.Errorf("drop and points: the lab has no part or test %q. Write a test as part/test", name)
		}
	}
	return nil
}

// assignPoints computes the points of each test and removes dropped tests. It does so for Lab.Parts, and separately
// for each range of course years.
func (ld *loader) assignPoints() error {
	l := ld.lab
	existing := make(map[string]*Test)
	for _, p := range l.Parts {
		for _, t := range p.Tests {
			existing[t.Names()[0]] = t
		}
	}
	if !ld.addsReplacedPoints() {
		ld.resolveReplacedNames(existing)
	}

	l.periods = splitIntoPeriods(l.Parts)
	lists := []*[]*Part{&l.Parts}
	for i := range l.periods {
		lists = append(lists, &l.periods[i].parts)
	}

	for _, parts := range lists {
		for _, p := range *parts {
			if err := p.distributePoints(); err != nil {
				return &Error{p.File, err.Error()}
			}
			ld.applyOverrides(p, existing)
		}
		*parts = slices.DeleteFunc(*parts, func(p *Part) bool { return ld.isDropped(p.Name) || len(p.Tests) == 0 })
	}
	if len(l.Parts) == 0 {
		return &Error{"lab.star", "drop: no test is left"}
	}
	return nil
}

func (ld *loader) isDropped(name string) bool { return slices.Contains(ld.drop, name) }

// applyOverrides applies lab(drop = ..., points = ...) to the tests of p. `existing` maps "part/test" to the tests of
// all course years.
func (ld *loader) applyOverrides(p *Part, existing map[string]*Test) {
	var kept []*Test
	changed := false
	sum := 0.0
	for _, t := range p.Tests {
		points, set, dropped := ld.override(t, existing)
		changed = changed || set || dropped
		if set {
			t.Points = points
		}
		if !dropped {
			kept = append(kept, t)
			sum += t.Points
		}
	}
	p.Tests = kept
	if changed {
		p.Points = sum
	}

	// An override for the whole part scales the points of its tests.
	if n, set := ld.points[p.Name]; set && sum > 0 {
		p.Points = n
		for _, t := range p.Tests {
			t.Points *= n / sum
		}
	}
}

// distributePoints divides the part's remaining points equally among the tests that declare no points.
func (p *Part) distributePoints() error {
	sum, testsWithoutPoints := 0.0, 0
	for _, t := range p.Tests {
		sum += t.Points
		if t.Points == 0 {
			testsWithoutPoints++
		}
	}

	switch {
	case len(p.Tests) == 0:
		return fmt.Errorf("part %s has no test: call test(function, ...)", p.Name)
	case p.Points == 0:
		p.Points = sum
	case testsWithoutPoints > 0:
		if sum >= p.Points {
			return fmt.Errorf("part %s has %g points, but its tests already declare %g, which leaves no points for %d of them",
				p.Name, p.Points, sum, testsWithoutPoints)
		}
		for _, t := range p.Tests {
			if t.Points == 0 {
				t.Points = (p.Points - sum) / float64(testsWithoutPoints)
			}
		}
	case sum != p.Points:
		return fmt.Errorf("part %s has %g points, but its tests add up to %g", p.Name, p.Points, sum)
	}
	return nil
}

// A loader builds a Lab from the declarations in Starlark files.
type loader struct {
	lab       *Lab
	fsys      fs.FS
	findLab   func(string) (fs.FS, bool) // returns the folder of a built-in lab
	loaded    map[string]*module         // by file name; the value is nil while the file is executing
	partFiles []string
	labOfFile map[string]string  // for files of other labs; maps "raft/election.star" to "raft"
	drop      []string           // parts and tests that are left out
	points    map[string]float64 // overridden points, by name of the part or test
	moves     []move
	part      *Part      // the most recently declared part, to which new tests are added
	scenario  bool       // loading a scenario file instead of a lab
	isBase    bool       // loading the declaration of a lab that another one extends
	stored    *storedLab // nil unless the lab is a stored copy

	namesReplacedTest bool // the lab's tests or points depend on the meaning of a replaced test's name
}
