package coursefile

import (
	"slices"
	"testing"
)

func TestGradescopeNamesListsExceptionsWithoutAnEmail(t *testing.T) {
	s, err := Decode(`[students]
ada = {due = 2026-10-08T23:59:00Z}
"Bob Smith" = {deadlines.election = 2026-10-08T23:59:00Z}
17 = {points = 0}
"cy@example.org" = {adjust = 5}
dan = {attempt = "4f2a91c0"}
`)
	want := []string{"students.17", "students.Bob Smith", "students.ada"}
	if got := s.GradescopeNames().Keys; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
