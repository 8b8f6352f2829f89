package lms

import (
	"cmp"

	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// An Identity holds the fields that identify a person. Every type that describes a student embeds it, so a new field
// reaches the stored files and the tables of grades, and is erased with the student.
type Identity struct {
	ID    string `json:"id"`
	Name  string `json:"name,omitempty"`
	Email string `json:"email,omitempty"`
}

// IdentityColumns returns the headers of the columns that [Identity.Cells] fills.
func IdentityColumns() []string { return []string{"student", "name", "email"} }

// Cells returns all fields, as the first cells of a row in a table of grades. An erasure removes each of them from the
// stored paths.
func (p Identity) Cells() []string { return []string{p.ID, p.Name, p.Email} }

// Update replaces the fields that `newer` has, except for the ID.
func (p *Identity) Update(newer Identity) {
	p.Name = cmp.Or(newer.Name, p.Name)
	p.Email = cmp.Or(newer.Email, p.Email)
}

// ReadIdentity returns the fields that a row of a roster has, except for the ID, which depends on the other columns.
// [ClassList] lists the accepted headers.
func ReadIdentity(t *table.Table, r table.Row) Identity {
	return Identity{
		Name:  cmp.Or(t.Get(r, "name"), table.Clean(t.Get(r, "first")+" "+t.Get(r, "last"))),
		Email: t.Get(r, "email"),
	}
}
