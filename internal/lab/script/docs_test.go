package script

import (
	"os"
	"regexp"
	"testing"
)

// docs/lab-authors/reference.md must mention every c.NAME that a lab's test can use, such as c.sleep, and no others.
func TestReferenceDescribesEveryMethod(t *testing.T) {
	page, err := os.ReadFile("../../../docs/lab-authors/reference.md")
	if err != nil {
		t.Fatal(err)
	}

	there := map[string]bool{}
	for _, m := range regexp.MustCompile(`\bc\.([a-z_]+)`).FindAllStringSubmatch(string(page), -1) {
		there[m[1]] = true
	}

	for _, name := range (*clusterValue)(nil).AttrNames() {
		if !there[name] {
			t.Errorf("c.%s is missing from docs/lab-authors/reference.md", name)
		}
		delete(there, name)
	}
	for name := range there {
		t.Errorf("docs/lab-authors/reference.md names c.%s: there is none", name)
	}
}
