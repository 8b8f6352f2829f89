package script

// This file resolves the names of tests that clash with a built-in test, or that another test replaces. A replaced
// test's name stands for its successor, in labs and in course files alike. For example, shards/rejoin replaces
// shards/join_leave from 2025 on, so dropping shards/join_leave drops shards/rejoin too.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// inheritedFrom returns the built-in lab whose file declares t, or "" if t is one of the lab's own tests.
func (ld *loader) inheritedFrom(t *Test) string {
	file, _, _ := strings.Cut(t.Pos, ":")
	return ld.labOfFile[file]
}

// addTest adds t to a part. If an inherited test and one of the lab's own tests have the same name, the lab's test keeps
// it. The inherited test is renamed instead of removed, because it may replace tests that the lab relies on.
func (ld *loader) addTest(p *Part, t *Test) error {
	find := func(name string) int {
		return slices.IndexFunc(p.Tests, func(other *Test) bool { return other.Name == name })
	}

	if i := find(t.Name); i >= 0 {
		own, inherited := t, p.Tests[i]
		if ld.inheritedFrom(own) != "" {
			own, inherited = inherited, own
		}
		newName := ld.inheritedFrom(inherited) + "_" + inherited.Name
		if ld.inheritedFrom(own) != "" || ld.inheritedFrom(inherited) == "" || find(newName) >= 0 {
			return fmt.Errorf("part %s has two tests named %s", p.Name, t.Name)
		}

		inherited.Name = newName
		ld.lab.NameNotes = append(ld.lab.NameNotes, i18n.Sprintf(
			"%s: %s/%s is this lab's own test, so the built-in test of that name is called %[2]s/%[4]s here",
			"%s：%s/%s 是本实验自己的测试，所以同名的内置测试在这里叫作 %[2]s/%[4]s", own.Pos, p.Name, own.Name, newName))
	}

	t.Part = p
	p.Tests = append(p.Tests, t)
	return nil
}

// resolveReplacedNames prepares Test.Replaces for lab(drop = ..., points = ...), and adds a note for each replaced test
// that these arguments name. `existing` maps "part/test" to the tests of all course years.
func (ld *loader) resolveReplacedNames(existing map[string]*Test) {
	hasPoints := func(name string) bool {
		_, set := ld.points[name]
		return set
	}

	for _, p := range ld.lab.Parts {
		for _, t := range p.Tests {
			// A lab may bring a replaced test back, or happen to use its name. The name then means only the lab's test.
			isOwnTest := func(old string) bool { return existing[old] != nil && ld.inheritedFrom(existing[old]) == "" }
			if ld.inheritedFrom(t) != "" && slices.ContainsFunc(t.Replaces, isOwnTest) {
				t.Replaces = slices.DeleteFunc(t.Replaces, isOwnTest)
				ld.namesReplacedTest = true
			}

			for i, old := range t.Replaces {
				// A test that other course years still have needs a note only if its points are added to another's.
				isAdded := hasPoints(old) && slices.ContainsFunc(t.Replaces[:i], hasPoints)
				if isAdded || (existing[old] == nil && (hasPoints(old) || ld.isDropped(old))) {
					setting := "lab.star: points"
					if ld.isDropped(old) {
						setting = "lab.star: drop"
					}
					ld.lab.NameNotes = append(ld.lab.NameNotes, ReplacedNote(setting, old, t.Names()[0]))
					ld.namesReplacedTest = true
				}
			}
		}
	}
}

// override returns the effect of lab(drop = ..., points = ...) on t. `set` is false if t keeps its declared points.
func (ld *loader) override(t *Test, existing map[string]*Test) (points float64, set, dropped bool) {
	if ld.addsReplacedPoints() {
		return ld.overrideByAdding(t, existing)
	}
	points, set = ReplacedPoints(ld.points, t.Names(), t.Replaces)
	return points, set, slices.ContainsFunc(slices.Concat(t.Names(), t.Replaces), ld.isDropped)
}

// ReplacedPoints returns the points that an instructor's overrides give to a test, and whether they name the test at
// all. Points under one of the test's own names take precedence. Otherwise the replaced tests' points are added up.
func ReplacedPoints(overrides map[string]float64, own, replaced []string) (points float64, ok bool) {
	for _, name := range own {
		if n, set := overrides[name]; set {
			return n, true
		}
	}

	for _, name := range replaced {
		n, set := overrides[name]
		points += n
		ok = ok || set
	}
	return points, ok
}

// ReplacedNote tells an instructor that a setting, such as "tests.drop", names the replaced test `old`.
func ReplacedNote(setting, old, successor string) i18n.Text {
	note := i18n.Sprintf("%s: %s was replaced by %s, and now stands for that test",
		"%s：%s 已被 %s 取代，现在指后者", setting, old, successor)
	if strings.HasSuffix(setting, "points") || strings.HasSuffix(setting, "drop") {
		note = note.Add(i18n.New(". Check that the total is still right", "。请检查总分是否仍然正确"))
	}
	return note
}
