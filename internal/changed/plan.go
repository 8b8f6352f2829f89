package main

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// A plan lists the make targets that test a change, without duplicates.
type plan struct {
	whole          []string          // targets that run all of their tests
	narrowed       []*narrowedTarget // targets that run only some of their tests
	unmatchedFiles []string          // changed files that can affect any test
}

// A narrowedTarget is a make target with settings (make variables) that select some of its tests, such as
// "test-verdicts BUGS=a,b". The last setting collects the values for all changed files.
type narrowedTarget struct {
	target  string
	fixed   []string // the settings before the last one, such as "BUGS=correct/"
	setting string   // the name of the last setting, such as "TESTS"
	values  []string
}

// separators maps each make variable to the separator between its values.
var separators = map[string]string{
	"ATTACKS": "|", "BUGS": ",", "FILES": " ", "PACKAGES": " ", "QUICK": " ", "RUN": "|", "TESTS": "|",
}

// partOf maps a make target to a larger target that includes all of its tests.
var partOf = map[string]string{"test-tour": "test-site", "test-browser": "test-site"}

// makePlan looks up each changed file in the table, and merges the targets.
func makePlan(c *change) (*plan, error) {
	p := new(plan)
	for _, file := range c.files {
		targets := targetsFor(file)
		if targets == fallbackTarget {
			p.unmatchedFiles = append(p.unmatchedFiles, file)
			continue
		}

		targets = commonTargets + "; " + targets
		if ext := path.Ext(file); ext == ".go" || ext == ".yml" {
			targets = "lint-go; " + targets
		}
		for target := range strings.SplitSeq(targets, ";") {
			if err := p.add(strings.Fields(target), c, file); err != nil {
				return nil, err
			}
		}
	}
	return p, nil
}

// targetsFor returns the targets of the first row of the table that matches a file.
func targetsFor(file string) string {
	for _, r := range table {
		if matchesAny(r.paths, file) {
			return r.targets
		}
	}
	return fallbackTarget
}

// matchesAny reports whether a file matches one of the patterns, which are separated by spaces.
func matchesAny(patterns, file string) bool {
	return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool { return matches(pattern, file) })
}

// matches reports whether a file matches a pattern. The comment on tableRow.paths describes the syntax.
func matches(pattern, file string) bool {
	if name, anywhere := strings.CutPrefix(pattern, "**/"); anywhere {
		pattern = name
		file = path.Base(file)
	}
	for ; file != "."; file = path.Dir(file) {
		if ok, _ := path.Match(pattern, file); ok {
			return true
		}
	}
	return false
}

// add adds one make target for a changed file. The first word is the target, and the other words are its variables, as
// written in table.go.
func (p *plan) add(words []string, c *change, file string) error {
	target := words[0]
	settings := words[1:]
	if len(settings) == 0 {
		p.whole = union(p.whole, target)
		return nil
	}

	fixed := settings[:len(settings)-1]
	setting, value, _ := strings.Cut(settings[len(fixed)], "=")
	values, err := c.expand(value, separators[setting], file)
	if len(values) == 0 {
		return err
	}

	for _, n := range p.narrowed {
		if n.target == target && n.setting == setting && slices.Equal(n.fixed, fixed) {
			n.values = union(n.values, values...)
			return nil
		}
	}
	p.narrowed = append(p.narrowed, &narrowedTarget{target: target, fixed: fixed, setting: setting, values: values})
	return nil
}

func union(list []string, more ...string) []string {
	for _, s := range more {
		if !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	return list
}

// commands returns the plan as shell commands. All targets in p.whole share one make command, which runs two of them
// at a time.
func (p *plan) commands() []string {
	if len(p.unmatchedFiles) > 0 {
		return []string{"make " + fallbackTarget}
	}

	included := func(target string) bool { return slices.Contains(p.whole, partOf[target]) }
	whole := slices.DeleteFunc(slices.Clone(p.whole), included)
	lines := []string{"make -j2 -k " + strings.Join(whole, " ")}
	for _, n := range p.narrowed {
		if slices.Contains(p.whole, n.target) || included(n.target) {
			continue
		}
		last := n.setting + "=" + quote(strings.Join(n.values, separators[n.setting]))
		lines = append(lines, strings.Join(slices.Concat([]string{"make", n.target}, n.fixed, []string{last}), " "))
	}
	return lines
}

var plainWord = regexp.MustCompile(`^[\w.,/-]+$`)

// quote protects a value from the shell.
func quote(value string) string {
	if plainWord.MatchString(value) {
		return value
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}
