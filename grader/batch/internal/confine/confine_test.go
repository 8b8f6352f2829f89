package confine

import (
	"slices"
	"testing"
)

// The child process must inherit GOTOOLCHAIN, because grading fails if it uses a different Go release than its parent.
func TestChildUsesTheSameGo(t *testing.T) {
	t.Setenv("GOTOOLCHAIN", "go1.27.3")
	if env := Environment("", Limits{}); !slices.Contains(env, "GOTOOLCHAIN=go1.27.3") {
		t.Errorf("the environment is %q", env)
	}
}
