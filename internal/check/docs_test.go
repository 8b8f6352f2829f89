package check

import (
	"os"
	"strings"
	"testing"
)

// docs/lab-authors/properties.md explains every property.
func TestEveryPropertyIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/lab-authors/properties.md")
	if err != nil {
		t.Fatal(err)
	}
	for p := range kinds {
		if !strings.Contains(string(page), string(p)) {
			t.Errorf("docs/lab-authors/properties.md does not mention %s", p)
		}
	}
}
