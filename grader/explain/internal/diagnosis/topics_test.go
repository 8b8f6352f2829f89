package diagnosis

import (
	"testing"

	"github.com/raftlab/raftlab/internal/check"
)

// Without rules for its subject, a failure would get neither a cause nor source lines.
func TestEverySubjectHasRules(t *testing.T) {
	for _, d := range check.Definitions {
		if d.Subject != check.AboutOther && !Explains(d.Property, false) && !ExplainsService(d.Property) {
			t.Errorf("no rule explains the subject of %s: add the subject to topicsOf or to isAboutOperations", d.Property)
		}
	}
}
