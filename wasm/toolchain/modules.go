//go:build !js

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	_ "github.com/google/uuid" // keeps the module in go.mod, which sets its version and checksum
)

// bundledModule is the one third-party module that many students import. The website includes its source code, because
// a browser can't download modules, and a student without Go can't vendor them.
const bundledModule = "github.com/google/uuid"

// A module is a third-party module in Go's module cache.
type module struct{ Path, Version, Dir string }

// files returns the files of a module that has only one package, in the layout of submission.Source.ModCache.
func (m module) files() (map[string]string, error) {
	entries, err := os.ReadDir(m.Dir)
	if err != nil {
		return nil, err
	}

	files := map[string]string{"go.mod": fmt.Sprintf("module bundle\n\nrequire %s %s\n", m.Path, m.Version)}
	for _, e := range entries {
		name := m.Path + "@" + m.Version + "/" + e.Name()
		if e.Name() == "go.mod" {
			name = "cache/download/" + m.Path + "/@v/" + m.Version + ".mod"
		} else if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(filepath.Join(m.Dir, e.Name()))
		if err != nil {
			return nil, err
		}
		files[name] = string(text)
	}
	return files, nil
}

// findBundledModule returns the version of bundledModule that raftlab's go.mod requires.
func findBundledModule() (m module, err error) {
	// Unlike collector.runGo, this respects the user's settings, which may move the module cache.
	cmd := exec.Command("go", "list", "-m", "-json", bundledModule)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return m, fmt.Errorf("%s: %w", cmd, err)
	}
	err = json.Unmarshal(out, &m)
	return m, err
}
