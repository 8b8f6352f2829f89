package batch

// This file checks the names in a course file against the lab's parts and tests.

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// Validate checks that the parts and tests that the course file names exist in the lab, and that no name depends on an
// unknown course year. name is the course file's name, for error messages.
func (c *Course) Validate(name string, lab *grader.Lab) error {
	a := c.assignmentFor(lab)
	if err := a.validateNames(name); err != nil {
		return err
	}

	for _, note := range a.names.notes {
		if !slices.Contains(c.NameNotes, note) {
			c.NameNotes = append(slices.Clip(c.NameNotes), note)
		}
	}
	return nil
}

// validateNames implements Course.Validate.
func (a *assignment) validateNames(name string) error {
	lab := a.lab
	if err := a.names.ambiguous; err != nil {
		return &CourseError{File: name, Key: err.Key, Msg: err.Msg}
	}

	if err := a.validateParts(name, "parts", a.course.Parts); err != nil {
		return err
	}
	if err := a.validateDeadlines(name); err != nil {
		return err
	}
	for _, list := range coursefile.TestLists(a.course) {
		if err := a.validatePatterns(name, list.Key, *list.Patterns); err != nil {
			return err
		}
	}

	// Service.Model is "" in a lab that tests Raft itself, instead of a service on top of Raft.
	if a.course.Raft.IsReference() && lab.Service.Model == "" {
		return &CourseError{File: name, Key: "raft", Msg: i18n.Sprintf(
			"the lab %s grades the Raft itself. Only labs that build on Raft, such as kv, can use the reference Raft",
			"实验 %s 评的就是 Raft 本身。只有建立在 Raft 之上的实验（例如 kv）才能使用参考 Raft", lab.Name)}
	}
	for _, n := range slices.Sorted(maps.Keys(a.course.Points)) {
		isNamed := func(t *script.Test) bool { return a.namesTest(n, t) }
		if !a.hasPart(n) && !slices.ContainsFunc(labTests(lab), isNamed) {
			return &CourseError{File: name, Key: "points", Msg: i18n.Sprintf(
				"the lab %s has no part or test %q. Write a test as part/test",
				"实验 %s 没有部分或测试 %q。测试请写成“部分/测试”", lab.Name, n)}
		}
	}
	return a.validateExtraTests(name)
}

// hasPart reports whether a name in the course file stands for a part of the lab.
func (a *assignment) hasPart(name string) bool {
	return slices.ContainsFunc(a.lab.Parts, func(p *script.Part) bool { return a.namesPart(name, p) })
}

// validateParts checks that each name in the setting `key` stands for a part of the lab.
func (a *assignment) validateParts(file, key string, names []string) error {
	for _, name := range names {
		if !a.hasPart(name) {
			return &CourseError{File: file, Key: key, Msg: i18n.Sprintf(
				"the lab %s has no part %q",
				"实验 %s 没有部分 %q", a.lab.Name, name)}
		}
	}
	return nil
}

// validateDeadlines checks the part names in the course file's settings "deadlines" and "attempts": each must be a
// part of the lab. If any part has a separate deadline, it also checks that every graded part has a deadline.
func (a *assignment) validateDeadlines(file string) error {
	tables := map[string][]string{"deadlines": slices.Sorted(maps.Keys(a.course.deadlines))}
	for id, s := range a.course.Students {
		tables["students."+id+".deadlines"] = slices.Sorted(maps.Keys(s.deadlines))
		tables["students."+id+".attempts"] = slices.Sorted(maps.Keys(s.Attempts))
	}
	for _, key := range slices.Sorted(maps.Keys(tables)) {
		if err := a.validateParts(file, key, tables[key]); err != nil {
			return err
		}
	}

	for _, p := range withoutParts(a.lab, courselabs.AbsentParts(a.lab, a.year.ofNames)).Parts {
		if len(a.course.deadlines) > 0 && a.deadline(p).IsZero() && a.gradesPart(p) {
			return &CourseError{File: file, Key: "deadlines", Msg: i18n.Sprintf(
				"the part %s has no deadline. Add one, or set due", "部分 %s 没有截止时间。请加上，或设置 due", p.Name)}
		}
	}
	return nil
}

// validatePatterns checks that each pattern matches a test. Otherwise a typo would reveal a test that should be
// hidden, or count a test that should be dropped.
func (a *assignment) validatePatterns(file, key string, patterns []string) error {
	for _, pattern := range patterns {
		matches := func(t *script.Test) bool { return a.matchesTest([]string{pattern}, t) }
		if !slices.ContainsFunc(labTests(a.lab), matches) {
			return &CourseError{File: file, Key: key, Msg: i18n.Sprintf(
				"the lab %s has no part or test %q. Write a part's name as in grade list, and a test as part/test",
				"实验 %s 没有部分或测试 %q。部分请写 grade list 里的名称，测试请写成“部分/测试”", a.lab.Name, pattern)}
		}
	}
	return nil
}

// validateExtraTests checks a course file that counts only MIT's tests. It returns an error if no test of the lab
// would count, or if the setting "parts" or "points" names a part or test that would not count at all.
func (a *assignment) validateExtraTests(file string) error {
	if a.course.Tests.Further != extraAdvice {
		return nil
	}

	counted := slices.DeleteFunc(labTests(a.lab), func(t *script.Test) bool { return a.isAdvisory(a.lab, t) })
	if len(counted) == 0 {
		return &CourseError{File: file, Key: "tests.further", Msg: i18n.Sprintf(
			"%s has none of the tests of the lab %s, so nothing would count. Choose another lab or course year (edition), or remove this setting",
			"%s 没有实验 %s 的任何一项测试，所以没有测试可以计分。请换一个实验或课程年份（edition），或删除这项设置", a.course.Edition, a.lab.Name)}
	}

	for _, list := range []struct {
		key   string
		names []string
	}{{"parts", a.course.Parts}, {"points", slices.Sorted(maps.Keys(a.course.Points))}} {
		for _, name := range list.names {
			worthNothing := list.key == "points" && a.course.Points[name] == 0
			if worthNothing || slices.ContainsFunc(counted, func(t *script.Test) bool {
				// The test t may have replaced an MIT test that was in another part. The setting "parts" may still
				// name that old part.
				inPart := func(old string) bool { return strings.HasPrefix(old, name+"/") }
				if list.key == "parts" && slices.ContainsFunc(t.Replaces, inPart) {
					return true
				}
				return a.namesPart(name, t.Part) || a.namesTest(name, t)
			}) {
				continue
			}

			en := "%s has none of the tests of the part %s"
			zh := "%s 没有 %s 部分的任何一项测试"
			if strings.Contains(name, "/") {
				en = "%s has no test like %s"
				zh = "%s 没有与 %s 对应的测试"
			}
			return &CourseError{File: file, Key: list.key, Msg: i18n.Sprintf(en, zh, a.course.Edition, name).Add(i18n.New(
				", and extra tests cost no points. Remove it here, or remove tests.further",
				"，而额外测试不计分。请在这里删除它，或删除 tests.further"))}
		}
	}
	return nil
}
