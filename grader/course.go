package grader

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/newyear"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
)

// courseFile is the file of a lab that holds its courseTable.
const courseFile = "course.json"

// A courseTable says which editions of the course lack a part or a test, by "part" or "part/test". A test
// stands for one of the course's if it has an entry or a script.Test.CourseTest.
type courseTable map[string]struct {
	Except []string `json:"except"`
}

// readCourseTable reads the entries of the labs that a lab needs, and then its own over them.
func readCourseTable(files fs.FS, needs []string, named func(string) (fs.FS, bool)) (courseTable, error) {
	var labs []fs.FS
	for _, name := range needs {
		lab, _ := named(name) // the lab has loaded
		labs = append(labs, lab)
	}
	table := make(courseTable)
	for _, lab := range append(labs, files) {
		if err := table.add(lab); err != nil {
			return nil, &script.Error{Pos: courseFile, Msg: err.Error()}
		}
	}
	return table, nil
}

func (c courseTable) add(files fs.FS) error {
	b, err := fs.ReadFile(files, courseFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var own courseTable
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&own); err != nil {
		return fmt.Errorf(`expected an object with {"except": [editions]} for parts and tests: %v`, err)
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		for _, edition := range own[name].Except {
			if !slices.Contains(submission.Editions(), edition) {
				return fmt.Errorf("%s: expected editions such as %s, found %q", name, newyear.Newest, edition)
			}
		}
	}
	maps.Copy(c, own)
	return nil
}

// ForEdition returns the lab with the tests and points of an edition, such as "6.5840-2024". For "", it returns l,
// which has the tests of all years. A Program makes this choice itself.
func (l *Lab) ForEdition(edition string) *Lab {
	tests := l.Lab.ForEdition(edition)
	if tests == l.Lab {
		return l
	}
	narrowed := *l
	narrowed.Lab = tests
	return &narrowed
}

// InCourse reports whether an edition of the course, such as "6.5840-2024", has a test like t.
func (l *Lab) InCourse(t *script.Test, edition string) bool {
	if !slices.Contains(submission.Editions()[1:], edition) { // the first one is our own lab
		return false
	}
	if !t.ExistsIn(edition) {
		return false
	}
	p := t.Part
	if p.Editions != nil && !slices.ContainsFunc(p.Aliases, func(also string) bool { return p.AliasInEdition(also, edition) }) {
		return false
	}
	entry, listed := l.course[p.Name+"/"+t.Name]
	return (listed || t.CourseTest != "") && !newyear.Listed(entry.Except, edition) &&
		!newyear.Listed(l.course[p.Name].Except, edition)
}

// courseTests returns the tests of the lab that the student's course has too. It is empty outside a checkout.
//
// Several years and courses share an edition, and their Raft labs differ by a few tests. So the checkout's
// own test files decide, unless they lack half of the edition's tests: then they aren't the course's.
func (p *Program) courseTests() map[*script.Test]bool {
	byFiles := make(map[*script.Test]bool)
	byEdition := make(map[*script.Test]bool)
	var inFiles []string
	for _, name := range p.edition.Tests {
		inFiles = append(inFiles, partSuffix.ReplaceAllString(name, ""))
	}
	for _, part := range p.lab.Parts {
		for _, t := range part.Tests {
			if p.lab.InCourse(t, p.edition.Name) {
				byEdition[t] = true
			}
			if name := strings.TrimRight(t.CourseTest, "ABCD"); part.Editions == nil && slices.Contains(inFiles, name) {
				byFiles[t] = true
			}
		}
	}
	if len(byEdition) > 0 && 2*len(byFiles) > len(byEdition) {
		return byFiles
	}
	return byEdition
}

// partSuffix matches the end of a name like TestBackup3B.
var partSuffix = regexp.MustCompile(`\d[A-D]$`)

// lacks reports whether the student's course doesn't ask for a function or a type.
func (p *Program) lacks(name string) bool { return slices.Contains(p.edition.Lacks, name) }

// isAbsent reports whether a part needs something that the student's course doesn't ask for.
func (p *Program) isAbsent(part *script.Part) bool {
	return slices.ContainsFunc(part.Requires, p.lacks) || (part.UsesDisk() && p.lacks("Persister"))
}

// hasNoDisk reports whether the course's servers can't survive a crash.
func (p *Program) hasNoDisk() bool {
	return p.lacks("Persister") || (exists(p.lab.files, mainAdapter) && !slices.ContainsFunc(p.lab.Parts, (*script.Part).UsesDisk))
}

// wantsPartInYear is wantsPart for a checkout: "4A" is a different part in 2024 than in 2025.
func (s Spec) wantsPartInYear(p *script.Part, e *submission.Edition) bool {
	return len(s.Parts) == 0 || slices.ContainsFunc(s.Parts, func(name string) bool {
		return strings.EqualFold(name, p.Name) || slices.ContainsFunc(p.Aliases, func(also string) bool {
			return strings.EqualFold(name, also) && p.AliasInEdition(also, e.Name)
		})
	})
}

// matchesInYear is matches for a checkout.
func (s Spec) matchesInYear(t *script.Test, e *submission.Edition) bool {
	if t.Part.Editions == nil || s.matchesOwnName(t) {
		return true
	}
	aliases := slices.DeleteFunc(slices.Clone(t.Part.Aliases), func(also string) bool { return !t.Part.AliasInEdition(also, e.Name) })
	byAlias := slices.ContainsFunc(aliases, func(also string) bool { return s.Match.MatchString(also + "/" + t.Name) })
	return byAlias || s.matchesReplacedTest(t, aliases) || slices.ContainsFunc(t.CourseNamesIn(e.Name), s.Match.MatchString)
}

// needsUnselectedPart reports whether t needs the work of a later part, and was selected only by
// the course's name of its own part.
func (s Spec) needsUnselectedPart(t *script.Test, lab *Lab) bool {
	if t.RequiresPart == "" {
		return false
	}
	if !s.matchesOwnName(t) {
		return true
	}
	if len(s.Parts) == 0 || slices.ContainsFunc(s.Parts, func(name string) bool { return strings.EqualFold(name, t.Part.Name) }) {
		return false
	}
	return !slices.ContainsFunc(lab.Parts, func(p *script.Part) bool { return p.Name == t.RequiresPart && s.wantsPart(p) })
}

// courseName returns the part's name in a checkout: "2A" in 2020; "" if it has none.
func courseName(p *script.Part, e *submission.Edition) string {
	name := ""
	for _, alias := range p.Aliases {
		_, restricted := p.Editions[alias]
		if (restricted && p.AliasInEdition(alias, e.Name)) || (!restricted && e.Number != "" && strings.HasPrefix(alias, e.Number)) {
			name = alias
		}
	}
	return name
}
