package lms

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A new field of Identity must be read from a roster, merged, written to the tables of grades, and erased.
func TestEveryFieldOfIdentityIsHandled(t *testing.T) {
	var want Identity
	var values []string
	for field, value := range reflect.ValueOf(&want).Elem().Fields() {
		value.SetString("my" + field.Name)
		values = append(values, value.String())
	}

	if diff := cmp.Diff(values, want.Cells()); diff != "" {
		t.Fatalf("Cells must return every field (-want +got):\n%s", diff)
	}
	if columns := IdentityColumns(); len(columns) != len(values) {
		t.Fatalf("IdentityColumns returns %q, want a header for each of %q", columns, values)
	}

	merged := Identity{ID: want.ID}
	merged.Update(want)
	if diff := cmp.Diff(want, merged); diff != "" {
		t.Errorf("Update must copy every field (-want +got):\n%s", diff)
	}

	_, roster, err := ReadTable([]byte(strings.Join(IdentityColumns(), ",") + "\n" + strings.Join(values, ",") + "\n"))
	if err != nil {
		t.Fatal(err)
	}
	read := ReadIdentity(roster, roster.Rows[0])
	read.ID = want.ID
	if diff := cmp.Diff(want, read); diff != "" {
		t.Errorf("ClassList and ReadIdentity must know every column (-want +got):\n%s", diff)
	}
}
