package build

import (
	"path/filepath"
	"testing"
)

func TestDamageIsFoundBeforeAndAfterAPackageWasVerified(t *testing.T) {
	file := filepath.Join(t.TempDir(), "package")
	hash := hashOf([]byte("intact"))
	verified := make(verifiedPackages)
	for i, content := range []string{"broken", "broken", "intact", "intact", "broken", "", "intact"} {
		write(t, file, []byte(content))
		if got := verified.check(file, hash); got != (content == "intact") {
			t.Errorf("step %d: the check of %q returned %v", i, content, got)
		}
	}
}
