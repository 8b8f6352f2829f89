package batch

// This file translates the names in a course file to the lab's own names for its parts and tests. MIT's names depend on
// the course year: in the lab kvraft, 4A is the part "service" in 2024, but "rsm" in 2025. The meaning of each name
// is decided when the assignment is built. All other code looks it up with namesPart, matchesTest or testPoints.

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// resolvedNames holds the meaning of a course file's names in one lab and course year.
type resolvedNames struct {
	// own maps a name as written to the lab's own names, such as "3C" to "persistence" and "partition", or "3B/back*"
	// to "agreement/back*". A pattern also maps to the replaced tests that it matches.
	own map[string][]string
	// points is Course.Points with the lab's own names as keys.
	points map[string]float64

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

// inParts returns the name once for each of the lab's parts, such as "agreement/backup" for "3B/backup".
func (u nameUse) inParts(parts []string) (names []string) {
	for _, part := range parts {
		names = append(names, part+strings.TrimPrefix(u.name, u.part()))
	}
	return names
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
	for _, list := range coursefile.TestLists(c) {
		add(list.Key, *list.Patterns)
	}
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

// A nameResolver collects the meanings of a course file's names in one lab and course year.
type nameResolver struct {
	course *Course
	lab    *grader.Lab
	year   string
	names  resolvedNames
}

// resolve returns the meanings of all names in the course file.
func (r *nameResolver) resolve() resolvedNames {
	own := make(map[string][]string)
	for _, use := range r.course.nameUses() {
		names := use.inParts(r.resolvePart(use))
		own[use.name] = append(names, r.resolveReplaced(use, names)...)
	}
	r.names.own = own
	r.names.points = r.course.pointsByOwnName(own)
	return r.names
}

// pointsByOwnName returns c.Points with the lab's own names as keys. For `own`, see resolvedNames.
func (c *Course) pointsByOwnName(own map[string][]string) map[string]float64 {
	points := make(map[string]float64)
	for _, name := range slices.Sorted(maps.Keys(c.Points)) {
		for _, ownName := range own[name] {
			points[ownName] = c.Points[name]
		}
	}
	return points
}

// resolvePart returns the lab's own names for use.part(). It returns a wildcard or an unknown name unchanged.
func (r *nameResolver) resolvePart(use nameUse) []string {
	c := r.course
	name := use.part()
	if courselabs.PartsInYear(r.lab, name, "") == nil {
		return []string{name}
	}

	parts, years := c.evidence().PartsNamed(r.lab, name, r.year)
	if parts == nil {
		r.names.ambiguous = cmp.Or(r.names.ambiguous, c.ambiguousNameError(r.lab, use, years))
	}
	if c.Edition != "" && !slices.Contains(years, c.Edition) {
		r.names.notes = append(r.names.notes, i18n.Sprintf(
			"%s: %s has no part %s, so the name selects %s, as in other years. Check the name and the setting edition",
			"%s：%s 没有 %s 部分，所以这个名称按其他年份的含义选择 %s。请检查这个名称和 edition 设置",
			use.setting, c.Edition, name, strings.Join(parts, ", ")))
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
	if c.Edition != "" {
		remedy = i18n.Sprintf("Your edition %s has no such part, so write the part's name as in grade list",
			"你设置的 edition（%s）没有这个部分，请改用 grade list 里的名称", c.Edition)
	}
	return &CourseError{Key: use.setting, Msg: i18n.Sprintf(
		"%s is ambiguous: it means %v. %v", "%s 有歧义：%v。%v", use.part(), i18n.Join(meanings, comma), remedy)}
}

// resolveReplaced returns the replaced tests that match one of the patterns, and adds a note for each. A pattern for a
// whole part, such as "election/*", matches none, because a successor may be in another part.
func (r *nameResolver) resolveReplaced(use nameUse, patterns []string) (names []string) {
	if strings.HasSuffix(use.name, "/*") {
		return nil
	}

	tests := labTests(r.lab.ForEdition(r.year))
	for _, t := range tests {
		for _, old := range t.Replaces {
			stillExists := func(other *script.Test) bool { return slices.Contains(other.Names(), old) }
			if matchesAny(patterns, old) && !matchesAny(patterns, t.Names()...) && !slices.ContainsFunc(tests, stillExists) {
				names = append(names, old)
				r.names.notes = append(r.names.notes, script.ReplacedNote(use.setting, old, t.Names()[0]))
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

// ownNames returns the lab's own names for a name in the course file.
func (a *assignment) ownNames(name string) []string {
	own, ok := a.names.own[name]
	if !ok {
		panic("batch: the course's name " + name + " was not resolved") // a guess could yield a wrong grade
	}
	return own
}

// namesPart reports whether a name in the course file stands for p.
func (a *assignment) namesPart(name string, p *script.Part) bool {
	return slices.Contains(a.ownNames(name), p.Name)
}

// namesTest reports whether a name in the course file stands for t. A pattern doesn't count.
func (a *assignment) namesTest(name string, t *script.Test) bool {
	return !strings.ContainsAny(name, "*?[") && slices.ContainsFunc(a.ownNames(name), func(own string) bool {
		return slices.Contains(t.Names(), own) || slices.Contains(t.Replaces, own)
	})
}

// matchesTest reports whether one of the course file's patterns matches a test or its part. If the test "a/x" was moved
// to "b/x", it still matches the pattern "a/x", but not "a" or "a/*".
func (a *assignment) matchesTest(patterns []string, t *script.Test) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		names := t.Names()
		if strings.HasSuffix(pattern, "/*") {
			names = names[:1] // only the test's current name
		}
		own := a.ownNames(pattern)
		isNamed := func(old string) bool { return slices.Contains(own, old) }
		return matchesAny(own, append(names, t.Part.Name)...) || slices.ContainsFunc(t.Replaces, isNamed)
	})
}

// testPoints returns the points that the course file gives to the single test t, and whether it gives any.
func (a *assignment) testPoints(t *script.Test) (points float64, ok bool) {
	return script.ReplacedPoints(a.names.points, t.Names(), t.Replaces)
}
