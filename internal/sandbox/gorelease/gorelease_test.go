package gorelease

import "testing"

func TestSelectNamesOnlyARelease(t *testing.T) {
	for given, want := range map[string]string{
		"go1.27.3":       "go1.27.3",
		"go1.27":         "go1.27.0",
		"go1.28rc1":      "go1.28rc1",
		"go1.99-$(date)": "go1.99.0",
	} {
		if got := Select(given); got != setToolchain(want)+"; go version" {
			t.Errorf("%s: %s", given, got)
		}
	}
}
