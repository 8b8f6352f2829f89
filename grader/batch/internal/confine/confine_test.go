package confine

import (
	"slices"
	"testing"
)

// A grading fails if its process finds another Go release than the batch.
func TestChildUsesTheSameGo(t *testing.T) {
	t.Setenv("GOTOOLCHAIN", "go1.27.3")
	if env := Environment("", Limits{}); !slices.Contains(env, "GOTOOLCHAIN=go1.27.3") {
		t.Errorf("the environment is %q", env)
	}
}
