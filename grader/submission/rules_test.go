package submission

import (
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// Every allowed package is in the standard library, and none depends on a package such as net or os/exec.
func TestAllowedPackages(t *testing.T) {
	args := []string{"list", "-deps", "-f", "{{.ImportPath}} {{.Standard}}"}
	c := exec.Command("go", append(args, slices.Sorted(maps.Keys(allowedPackages))...)...)
	c.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=", "CGO_ENABLED=0")
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(out)) {
		path, standard, _ := strings.Cut(strings.TrimSpace(line), " ")
		if standard != "true" {
			t.Errorf("%s is not in the standard library", path)
		}
		if banned := []string{"net", "os/exec", "plugin", "testing", "runtime/cgo"}; slices.Contains(banned, path) {
			t.Errorf("an allowed package needs %s, want none of %q", path, banned)
		}
	}
}

// No package is both allowed and refused, and a refused import comes with a reason and advice.
func TestRefusals(t *testing.T) {
	for path := range refusedPackages {
		if allowedPackages[path] {
			t.Errorf("%s is both allowed and refused", path)
		}
	}

	for _, path := range []string{"C", "net", "net/http", "syscall", "go/ast", "crypto/tls", "internal/abi", ""} {
		ok, reason, advice := Allowed(path)
		if ok {
			t.Errorf("Allowed(%q) = true, want false", path)
		}
		if reason.IsZero() || advice.IsZero() {
			t.Errorf("Allowed(%q) gives the reason %q and the advice %q, want both", path, reason, advice)
		}
	}
}
