package cli

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

func repositoryFile(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// The workflows that run hostile submissions must give their jobs only read permission by default. The workflow that
// publishes the website has write permission, so it must never start automatically. All of them may use only GitHub's
// own actions, pinned to commits.
func TestWorkflowPermissions(t *testing.T) {
	pinned := regexp.MustCompile(`^actions/[\w-]+@[0-9a-f]{40}$`)
	for _, c := range []struct {
		file, job   string
		permissions map[string]any
		onlyByHand  bool
	}{
		{"nightly.yml", "soak", map[string]any{"contents": "read"}, false},
		{"test-all.yml", "step", map[string]any{"contents": "read"}, false},
		{"release.yml", "test", map[string]any{"contents": "read"}, false},
		{"release.yml", "publish", map[string]any{"contents": "read"}, false},
		{"pages.yml", "publish", map[string]any{"contents": "read", "pages": "write", "id-token": "write"}, true},
	} {
		doc := readYAML(t, ".github/workflows/"+c.file)[0]
		if got, _ := doc["permissions"].(map[string]any); !maps.Equal(got, c.permissions) {
			t.Errorf("%s has the permissions %v, expected %v", c.file, got, c.permissions)
		}
		on, _ := doc["on"].(map[string]any)
		if events := slices.Sorted(maps.Keys(on)); c.onlyByHand && !slices.Equal(events, []string{"workflow_dispatch"}) {
			t.Errorf("%s starts on %v, expected only workflow_dispatch", c.file, events)
		}

		steps := lookup(doc, "jobs", c.job, "steps").([]any)
		checkExpressions(t, c.file, doc, nil, steps)
		for _, step := range steps {
			if uses, ok := lookup(step, "uses").(string); ok && !pinned.MatchString(uses) {
				t.Errorf("%s uses %s, expected actions/NAME@COMMIT", c.file, uses)
			}
		}
	}
}
