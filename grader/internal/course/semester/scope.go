package semester

// This file decides to which labs the values of --confirm and --replace-grades apply.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// Scope splits a value of --confirm or --replace-grades, such as "lab3/ada", "lab3" or "ada". The part that the value
// lacks is "".
func (c *Course) Scope(value string) (lab, student string) {
	lab, student, _ = strings.Cut(value, "/")
	if slices.ContainsFunc(c.Labs, func(l *Lab) bool { return l.Name == lab }) {
		return lab, student
	}
	return "", value
}

// ScopedNames returns a value of --confirm for some students of a lab, as it is typed into a shell. Without students, it
// stands for the whole lab.
func ScopedNames(lab string, students []string) string {
	if slices.ContainsFunc(students, IsSplitByFlags) {
		students = []string{"STUDENT"}
	}
	value := lab
	if students != nil {
		value += "/" + strings.Join(students, ","+lab+"/")
	}
	return shell.Quote(value)
}

// IsSplitByFlags reports whether a flag that takes a list, such as --confirm, would misread a name. Such flags parse their
// value as a line of CSV.
func IsSplitByFlags(name string) bool { return strings.ContainsAny(name, `,"`) }

// CheckReplacements returns an error if --replace-grades names a student without a lab. Naming a student replaces even a
// grade that was entered by hand, such as a 0 for copying, which must not happen in other labs as a side effect.
func (c *Course) CheckReplacements(values []string) error {
	for _, value := range values {
		if lab, _ := c.Scope(value); lab == "" {
			return i18n.Errorf("in a course, --replace-grades=%s must begin with a lab, as in --replace-grades=%s",
				"在课程里，--replace-grades=%s 必须以实验开头，例如 --replace-grades=%s",
				shell.Quote(value), ScopedNames(c.Labs[0].Name, []string{value}))
		}
	}
	return nil
}
