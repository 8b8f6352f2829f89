package main

import (
	"os"
	"testing"
)

func TestModuleFlagsAreDropped(t *testing.T) {
	for flags, want := range map[string]string{
		"-mod=mod":                 "-trimpath",
		"--mod=vendor -modcacherw": "-modcacherw -trimpath",
	} {
		t.Setenv("GOFLAGS", flags)
		if err := dropModuleFlags(); err != nil || os.Getenv("GOFLAGS") != want {
			t.Errorf("%s: got %q, %v; want %q", flags, os.Getenv("GOFLAGS"), err, want)
		}
	}
}
