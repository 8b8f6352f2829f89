//go:build !js

package host

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/tier"
)

// This test runs the package's other tests on the JavaScript engine, in Node. Faults, output,
// clocks and fuel must be the same.
func TestJavaScriptEngineBehavesTheSame(t *testing.T) {
	tier.Long(t)
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("there is no node")
	}

	dir := t.TempDir()
	for _, name := range []string{"probe", "raft", "badinit"} {
		if err := os.WriteFile(filepath.Join(dir, name+".wasm"), buildGuest(t, name), 0o666); err != nil {
			t.Fatal(err)
		}
	}

	tests := filepath.Join(dir, "host.test")
	c := exec.Command("go", "test", "-c", "-o", tests, ".")
	c.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "GOFLAGS=-trimpath", "GOWORK=off")
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}

	// Browsers have a smaller stack than Node, so make the stack a little smaller than Node's default.
	c = exec.Command(node, "--stack-size=900", "node_js.mjs", strings.TrimSpace(string(goroot)), tests,
		"-test.v", "-test.short", "-test.run=^Test", "-guests="+dir)
	out, err := c.CombinedOutput()
	passed := strings.Count(string(out), "--- PASS")
	if err != nil || passed < 40 {
		t.Fatalf("%d passed: %v\n%s", passed, err, out)
	}

	// TestFuelIsDeterministic logs this line in Node. Its number must equal the fuel that wazero uses.
	want := fmt.Sprintf("fuel for boot and seven requests: %d\n", fuelUsed(t))
	if !strings.Contains(string(out), want) {
		t.Errorf("want %s, got\n%s", want, out)
	}
	t.Logf("%d tests passed on JavaScript", passed)
}

func TestJavaScriptFileEdgeCases(t *testing.T) {
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("there is no node")
	}

	out, err := exec.Command(node, "testdata/files.mjs").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
