package submission

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// goOutput runs the installed go command for the sandbox's platform.
func goOutput(t *testing.T, args ...string) string {
	t.Helper()
	c := exec.Command("go", args...)
	c.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=", "CGO_ENABLED=0")
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// Someone must decide whether servers may use a new standard package. .ci/other-go runs this test with the next Go.
func TestEveryStandardPackageIsClassified(t *testing.T) {
	installed := &folder{goVersion: strings.TrimSpace(goOutput(t, "env", "GOVERSION"))}
	for path := range strings.FieldsSeq(goOutput(t, "list", "std")) {
		isPrivate := strings.HasPrefix(path, "vendor/") || slices.Contains(strings.Split(path, "/"), "internal")
		allowed, _, _ := installed.allowed(path)
		if _, refused := refusedPackages[path]; !isPrivate && !allowed && !refused && !reviewedPackages[path] {
			t.Errorf("%s has the package %s. Add it to allowedPackages and addedInGo, or to reviewedPackages",
				installed.goVersion, path)
		}
	}
}

// Every allowed package is in the standard library, and none depends on a package such as net or os/exec.
func TestAllowedPackages(t *testing.T) {
	installed := &folder{goVersion: goOutput(t, "env", "GOVERSION")}
	args := []string{"list", "-deps", "-f", "{{.ImportPath}} {{.Standard}}"}
	for path := range allowedPackages {
		if ok, _, _ := installed.allowed(path); ok {
			args = append(args, path)
		}
	}

	for line := range strings.Lines(goOutput(t, args...)) {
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
