package cli

import (
	"strings"
	"testing"
)

// Students' repositories pass these inputs to our GitHub action, so none of them may disappear.
func TestActionInputs(t *testing.T) {
	declared := lookup(readYAML(t, ".github/actions/grade/action.yml")[0], "inputs")
	for input := range strings.FieldsSeq("directory parts lab course seeds lang hints junit fail-on-error") {
		if lookup(declared, input) == nil {
			t.Errorf("the action has no input %s", input)
		}
	}
}
