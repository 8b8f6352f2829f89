package batch

// This file translates the names in a course file to the lab's own names for its parts and tests. MIT's names depend on
// the course year: in the lab kvraft, 4A is the part "service" in 2024, but "rsm" in 2025. Course.resolve decides the
// meaning of each name, and all other code looks it up with namesPart, matchesTest or testPoints.

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/replaced"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/courselabs"
)

// resolvedNames holds the meaning of a course file's names in one lab and course year.
type resolvedNames struct {
	// own maps a name as written to the lab's own names, such as "3C" to "persistence" and "partition", or "3B/back*"
	// to "agreement/back*". A pattern also maps to the replaced tests that it matches.
	own map[string][]string
	// points is Course.Points with the lab's own names as keys.
	points map[string]float64
	// legacy is set for a class that was graded with release 0.9 or earlier, and keeps its grades until a regrade. One
	// of MIT's names then selects the parts of all years at once, and only an exact name selects a replaced test.
	legacy bool

	notes     []i18n.Text  // explanations of the names of replaced tests and of other course years
	ambiguous *CourseError // the first name whose meaning is unknown, or nil
}

// A nameUse is a name or a pattern together with the setting that contains it, such as "tests.drop".
type nameUse struct{ setting, name string }

// part returns the name up to its slash, such as "3B" for "3B/backup".
func (u nameUse) part() string {
	part, _, _ := strings.Cut(u.name, "/")
	return part
}

// nameUses lists all names of parts and tests in the course file.
func (c *Course) nameUses() (all []nameUse) {
	add := func(setting string, names []string) {
		for _, name := range names {
			all = append(all, nameUse{setting, name})
		}
	}

	add("parts", c.Parts)
	add("points", slices.Sorted(maps.Keys(c.Points)))
	add("deadlines", slices.Sorted(maps.Keys(c.deadlines)))
	add("feedback.hidden", c.Feedback.Hidden)
	add("tests.drop", c.Tests.Drop)
	add("tests.full_marks", c.Tests.FullMarks)
	add("tests.enforce_advice", c.Tests.EnforceAdvice)
	for _, id := range slices.Sorted(maps.Keys(c.Students)) {
		add("students."+id+".deadlines", slices.Sorted(maps.Keys(c.Students[id].deadlines)))
		add("students."+id+".attempts", slices.Sorted(maps.Keys(c.Students[id].Attempts)))
	}
	return all
}

// PartNames returns the names of parts in all settings, as they are written, such as "3B" for "3B/backup".
func (c *Course) PartNames() (names []string) {
	for _, use := range c.nameUses() {
		if name := use.part(); !slices.Contains(names, name) && !strings.ContainsAny(name, "*?[") {
			names = append(names, name)
		}
	}
	return names
}

// year returns the class's course year, configured or detected, or "" if it has none.
func (c *Course) year() string { return cmp.Or(c.Profile, c.detectedYear) }

// inYear returns a copy of c for a class with the given Spec.Year. Its names must be resolved again.
func (c Course) inYear(detected string) *Course {
	c.detectedYear = detected
	return &c
}

// resolve returns a copy of c that knows the meaning of its names in the lab. For `legacy`, see resolvedNames.
func (c *Course) resolve(lab *grader.Lab, legacy bool) *Course {
	resolved := *c
	resolved.names = resolvedNames{own: make(map[string][]string), legacy: legacy}
	for _, use := range c.nameUses() {
		var own []string
		for _, part := range resolved.resolvePart(lab, use) {
			own = append(own, part+strings.TrimPrefix(use.name, use.part()))
		}
		resolved.names.own[use.name] = append(own, resolved.resolveReplaced(lab, use, own)...)
	}

	resolved.names.points = make(map[string]float64)
	for _, name := range slices.Sorted(maps.Keys(c.Points)) {
		for _, own := range resolved.ownNames(name) {
			resolved.names.points[own] = c.Points[name]
		}
	}
	return &resolved
}

// resolvePart returns the lab's own names for use.part(). It returns a wildcard or an unknown name unchanged.
func (c *Course) resolvePart(lab *grader.Lab, use nameUse) []string {
	name := use.part()
	inAnyYear := courselabs.PartsInYear(lab, name, "")
	switch {
	case inAnyYear == nil:
		return []string{name}
	case c.names.legacy:
		return inAnyYear
	}

	parts, years := c.evidence().PartsNamed(lab, name, c.year())
	if parts == nil {
		c.names.ambiguous = cmp.Or(c.names.ambiguous, c.ambiguousNameError(lab, use, years))
	}
	if c.Profile != "" && !slices.Contains(years, c.Profile) {
		c.names.notes = append(c.names.notes, i18n.Sprintf(
			"%s: %s has no part %s, so the name selects %s, as in other years. Check the name and the setting edition",
			"%s：%s 没有 %s 部分，所以这个名称按其他年份的含义选择 %s。请检查这个名称和 edition 设置",
			use.setting, c.Profile, name, strings.Join(parts, ", ")))
	}
	return parts
}

// ambiguousNameError returns the error for a name that selects different parts in the given course years.
func (c *Course) ambiguousNameError(lab *grader.Lab, use nameUse, years []string) *CourseError {
	var meanings []i18n.Text
	for _, year := range years {
		parts := strings.Join(courselabs.PartsInYear(lab, use.part(), year), " + ")
		meanings = append(meanings, i18n.Sprintf("%s in %s", "在 %[2]s 指 %[1]s", parts, year))
	}

	remedy := i18n.New(`Write edition = "YEAR" at the top of the file, with one of these years`,
		`请在文件开头写上 edition = "YEAR"，YEAR 是上述年份之一`)
	if c.Profile != "" {
		remedy = i18n.Sprintf("Your edition %s has no such part, so write the part's name as in grade list",
			"你设置的 edition（%s）没有这个部分，请改用 grade list 里的名称", c.Profile)
	}
	return &CourseError{Key: use.setting, Msg: i18n.Sprintf(
		"%s is ambiguous: it means %v. %v", "%s 有歧义：%v。%v", use.part(), i18n.Join(meanings, comma), remedy)}
}

// resolveReplaced returns the replaced tests that match one of the patterns, and adds a note for each. A pattern for a
// whole part, such as "election/*", matches none, because a successor may be in another part.
func (c *Course) resolveReplaced(lab *grader.Lab, use nameUse, patterns []string) (names []string) {
	if c.names.legacy || strings.HasSuffix(use.name, "/*") {
		return nil
	}

	var tests []*script.Test
	for _, p := range lab.ForEdition(c.year()).Parts {
		tests = append(tests, p.Tests...)
	}
	for _, t := range tests {
		for _, old := range t.Replaces {
			stillExists := func(other *script.Test) bool { return slices.Contains(other.Names(), old) }
			if matchesAny(patterns, old) && !matchesAny(patterns, t.Names()...) && !slices.ContainsFunc(tests, stillExists) {
				names = append(names, old)
				c.names.notes = append(c.names.notes, replaced.Note(use.setting, old, t.Names()[0]))
			}
		}
	}
	return names
}

func matchesAny(patterns []string, names ...string) bool {
	for _, pattern := range patterns {
		for _, name := range names {
			if ok, _ := path.Match(pattern, name); ok {
				return true
			}
		}
	}
	return false
}

// ownNames returns the lab's own names for a name in the course file. c must be a result of resolve.
func (c *Course) ownNames(name string) []string {
	own, ok := c.names.own[name]
	if !ok {
		panic("batch: the course's name " + name + " was not resolved") // a guess could yield a wrong grade
	}
	return own
}

// namesPart reports whether a name in the course file stands for p.
func (c *Course) namesPart(name string, p *script.Part) bool {
	return slices.Contains(c.ownNames(name), p.Name)
}

// namesTest reports whether a name in the course file stands for t. A pattern doesn't count.
func (c *Course) namesTest(name string, t *script.Test) bool {
	return !strings.ContainsAny(name, "*?[") && slices.ContainsFunc(c.ownNames(name), func(own string) bool {
		return slices.Contains(t.Names(), own) || slices.Contains(t.Replaces, own)
	})
}

// matchesTest reports whether one of the course file's patterns matches a test or its part. If the test "a/x" was moved
// to "b/x", it still matches the pattern "a/x", but not "a" or "a/*".
func (c *Course) matchesTest(patterns []string, t *script.Test) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		names := t.Names()
		if strings.HasSuffix(pattern, "/*") {
			names = names[:1] // only the test's current name
		}
		own := c.ownNames(pattern)
		isNamed := func(old string) bool { return slices.Contains(own, old) }
		return matchesAny(own, append(names, t.Part.Name)...) || slices.ContainsFunc(t.Replaces, isNamed)
	})
}

// testPoints returns the points that the course file gives to the single test t, and whether it gives any.
func (c *Course) testPoints(t *script.Test) (points float64, ok bool) {
	return replaced.Points(c.names.points, t.Names(), t.Replaces)
}
