package similar

// This file finds the submissions that are equal byte for byte. Two students don't write those independently, however
// short the lab is, and however many students have them.

import (
	"cmp"
	"slices"
	"strings"
)

// Identical is a group of students from several teams who submitted the same files.
type Identical struct {
	Students   []string `json:"students"`
	Submission string   `json:"submission"` // the hash of the files
}

// FindIdentical returns the submissions that unrelated teams have in common, except for the starter code.
func FindIdentical(all []Work, starter Starter) (groups []Identical) {
	bySubmission := make(map[string][]*Work)
	for i, w := range all {
		bySubmission[w.Submission] = append(bySubmission[w.Submission], &all[i])
	}

	for submission, works := range bySubmission {
		if works[0].isStarterCode(starter) || !hasStrangers(works) {
			continue
		}
		var students []string
		for _, w := range works {
			students = append(students, w.Authors...)
		}
		slices.Sort(students)
		groups = append(groups, Identical{slices.Compact(students), submission})
	}
	slices.SortFunc(groups, func(a, b Identical) int {
		return cmp.Or(slices.Compare(a.Students, b.Students), strings.Compare(a.Submission, b.Submission))
	})
	return groups
}

// isStarterCode reports whether the authors seem to have added nothing to the code that they were given.
func (w *Work) isStarterCode(starter Starter) bool {
	switch {
	case !w.Code.HasOwnFile:
		return true
	case w.EarnsPoints:
		return false
	case starter == Unknown:
		return len(w.Code.windows) < minWindows // as small as MIT's stubs, which we don't have
	}
	return len(w.Code.windows) == 0 // the skeleton of another release may have other comments
}

// hasStrangers reports whether two of the works, which have the same files, don't owe them to a common team.
func hasStrangers(works []*Work) bool {
	for i, a := range works {
		if slices.ContainsFunc(works[:i], func(b *Work) bool { return !a.sharesFilesWith(b) }) {
			return true
		}
	}
	return false
}

// sharesFilesWith reports whether two works with the same files have a common author, or both come from a team that
// submitted these very files.
func (w *Work) sharesFilesWith(other *Work) bool {
	for key := range w.Inherited {
		if strings.HasPrefix(key, w.Submission) && other.Inherited[key] != nil {
			return true
		}
	}
	return slices.ContainsFunc(w.Authors, func(id string) bool { return slices.Contains(other.Authors, id) })
}
