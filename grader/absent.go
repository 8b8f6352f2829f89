package grader

import (
	"slices"

	"github.com/raftlab/raftlab/grader/script"
)

// lacks reports whether the student's course doesn't ask for a function or a type.
func (p *Program) lacks(name string) bool { return slices.Contains(p.edition.Lacks, name) }

// isAbsent reports whether a part needs something that the student's course doesn't ask for.
func (p *Program) isAbsent(part *script.Part) bool {
	return slices.ContainsFunc(part.Requires, p.lacks) || part.UsesDisk() && p.lacks("Persister")
}

// hasNoDisk reports whether the course's servers can't survive a crash.
func (p *Program) hasNoDisk() bool {
	return p.lacks("Persister") || exists(p.lab.files, mainAdapter) && !slices.ContainsFunc(p.lab.Parts, (*script.Part).UsesDisk)
}
