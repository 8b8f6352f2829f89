//go:build !js

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLicencesAreCompleteAndReproducible(t *testing.T) {
	// The package net is not in commonPackages, and it imports a module from the top-level vendor folder.
	c := collector{dir: t.TempDir(), allowed: []string{"net"}}
	goroot, err := c.runGo("", "env", "GOROOT")
	if err != nil {
		t.Fatal(err)
	}
	c.goroot = strings.TrimSpace(string(goroot))
	c.bundled, err = findBundledModule()
	if err != nil {
		t.Fatal(err)
	}

	generate := func() string {
		if err := c.writeLicences(); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(c.dir, "licences.txt"))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	first := generate()
	if !strings.Contains(first, " vendor/golang.org/x/net\n") {
		t.Error("the licence of golang.org/x/net is missing")
	}
	if !strings.Contains(first, "==== "+bundledModule) {
		t.Errorf("the licence of %s is missing", bundledModule)
	}
	if generate() != first {
		t.Error("two runs wrote different files")
	}
}
