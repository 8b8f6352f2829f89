package diagnosis

import (
	"slices"
	"testing"
)

func TestEveryMistakeHasASummary(t *testing.T) {
	onlyShowLines := []*rule{stopped, lockTaken, answerSource, handlerLoops, clientWaits}
	for _, r := range allRules() {
		if id, _ := TitleOf(r.name); (id == "") != slices.Contains(onlyShowLines, r) {
			t.Errorf("the rule %s has the summary %q", r.name, id)
		}
	}
}
