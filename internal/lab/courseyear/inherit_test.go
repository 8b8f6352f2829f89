package courseyear

import "testing"

func TestOnlyLaterYearsInherit(t *testing.T) {
	for _, c := range []struct {
		listed, edition string
		want            bool
	}{
		{Newest, Newest, true},
		{Newest, "6.5840-2099", true},
		{"6.5840-2098", "6.5840-2099", true},
		{"6.5840-2099", "6.5840-2098", false},
		{"6.5840-2024", "6.5840-2025", false},
		{"6.5840-2024", "6.5840-2099", false},
		{Newest, "raftlab", false},
		{"no-disk", "no-disk", true},
	} {
		if got := Listed([]string{c.listed}, c.edition); got != c.want {
			t.Errorf("a list with %s applies to %s: %v", c.listed, c.edition, got)
		}
	}
}

func TestOnlyTheCourseUntil2025CallsKill(t *testing.T) {
	for edition, want := range map[string]bool{
		"no-disk": true, "6.824-2016": true, "6.5840-2025": true, "6.5840-2026": false, "6.5840-2099": false, "raftlab": false,
	} {
		if got := CallsKill(edition); got != want {
			t.Errorf("%s: got %v, want %v", edition, got, want)
		}
	}
}
