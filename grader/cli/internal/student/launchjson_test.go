package student

import (
	"encoding/json"
	"strings"
	"testing"
)

// Adding our entry to VS Code's launch.json must preserve the rest, including comments and trailing commas.
func TestLaunchEntryKeepsTheRest(t *testing.T) {
	const own = `{
  // See https://go.microsoft.com/fwlink/?linkid=830387
  "version": "0.2.0", /* "configurations": [] */
  "configurations": [
    {"name": "mine // not a comment", "type": "go",}, // mine
  ],
}
`
	for _, c := range []struct{ name, text string }{
		{"no file", ""},
		{"no entries", `{"configurations": [ /* none */], /* x */"version": "0.2.0"}`},
		{"comments", own},
		{"byte order mark", "\ufeff" + own},
		{"comments", `{"configurations": [{"name": "grade debug", /* mine */ "port": 4000, "stopOnEntry": true}]}`},
	} {
		first, err := withLaunchEntry([]byte(c.text), 2345)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		second, err := withLaunchEntry(first, 4000)
		if err != nil {
			t.Errorf("%s, again: %v", c.name, err)
			continue
		}
		if want := strings.Replace(string(first), "2345", "4000", 1); string(second) != want {
			t.Errorf("%s: the second time changed more than the port:\n%s", c.name, second)
		}

		var got struct {
			Configurations []struct {
				Name string
				Port int
			}
		}
		plain, err := plainJSON(second)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(plain, &got); err != nil {
			t.Errorf("%s: %v\n%s", c.name, err, second)
		} else if e := got.Configurations[0]; e.Name != launchName || e.Port != 4000 {
			t.Errorf("%s: the first entry is %+v", c.name, e)
		}

		for line := range strings.Lines(c.text) {
			if !strings.Contains(string(second), strings.TrimSpace(line)) && c.name == "comments" {
				t.Errorf("%s: lost the line %q", c.name, line)
			}
		}
	}

	for _, text := range []string{`[]`, `{"configurations": 1}`, `{"version": "0.2.0"}`, `{"configurations": [`, `{"a": "`, "\\", `/*`} {
		if got, err := withLaunchEntry([]byte(text), 1); err == nil {
			t.Errorf("%q: want an error, got %s", text, got)
		}
	}
}

func TestMissingDelveIsExplained(t *testing.T) {
	for _, name := range []string{"PATH", "GOBIN", "GOPATH", "HOME"} {
		t.Setenv(name, t.TempDir())
	}
	if file, err := findDelve(); err == nil || !strings.Contains(err.Error(), "go install github.com/go-delve/delve") {
		t.Errorf("want how to install Delve, got %q, %v", file, err)
	}
}
