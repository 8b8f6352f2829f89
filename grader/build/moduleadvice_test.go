package build

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// The commands that an error suggests must work in MIT's repository, whose package main imports a missing package.
func TestAdviceForModulesWorks(t *testing.T) {
	tier.Long(t)
	const uuid = "github.com/google/uuid"
	const required = "\nrequire " + uuid + " v1.6.0\n"

	runGo := func(t *testing.T, dir string, env []string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir = dir
		cmd.Env = append(append(cmd.Environ(), "GOWORK=off"), env...)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	runGo(t, ".", nil, "mod", "download", uuid)
	proxy := "file://" + filepath.ToSlash(runGo(t, ".", nil, "env", "GOMODCACHE")) + "/cache/download"
	sums, err := os.ReadFile("../../go.sum")
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name, goMod     string
		website, vendor bool
		commands        []string // the suggestions, in order
		hopeless        bool     // the last error suggests no command
	}{
		{name: "not downloaded", goMod: "go 1.22" + required, commands: []string{"go mod download"}},
		{name: "not downloaded in 2021", goMod: "go 1.15" + required, commands: []string{"go mod download"}},
		{name: "not required", goMod: "go 1.15", commands: []string{"go get " + uuid}},
		{name: "not vendored", goMod: "go 1.22", vendor: true, commands: []string{"go get " + uuid, "go mod vendor -e"}},
		{name: "not on the website", goMod: "go 1.22" + required, website: true, commands: []string{"go mod vendor -e"}},
		{name: "not on the website in 2021", goMod: "go 1.15" + required, website: true, hopeless: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, cache := t.TempDir(), t.TempDir()
			files := map[string]string{
				"go.mod":          "module example.com/lab\n\n" + c.goMod + "\n",
				"go.sum":          string(sums),
				"main/retired.go": "package main\n\nimport _ \"example.com/lab/retired\"\n",
				"id/id.go":        "package id\n\nimport \"" + uuid + "\"\n\nvar New = uuid.NewString\n",
				"raft/name.go":    "package raft\n\nimport _ \"example.com/lab/id\"\n",
			}
			if c.vendor {
				files["vendor/modules.txt"] = "\n"
			}
			if err := os.CopyFS(dir, labFiles(t, files)); err != nil {
				t.Fatal(err)
			}

			src := submission.Source{Lab: selfTestLab(), Files: os.DirFS(dir), ModCache: cache}
			if c.website {
				src.ModCache = ".bundled"
			}
			suggestion := func() (string, error) {
				_, err := submission.Prepare(src)
				if e, ok := errors.AsType[*submission.Error](err); ok {
					return regexp.MustCompile(`\bgo (get|mod) .*`).FindString(e.Problems[0].Advice.En), err
				}
				return "", err
			}

			env := []string{"GOPROXY=" + proxy, "GOSUMDB=off", "GOMODCACHE=" + cache, "GOFLAGS=-modcacherw -trimpath"}
			for _, want := range c.commands {
				command, err := suggestion()
				if command != want {
					t.Fatalf("want the advice %q, got: %v", want, err)
				}
				runGo(t, dir, env, strings.Fields(command)[1:]...)
			}
			if command, err := suggestion(); command != "" || (err != nil) != c.hopeless {
				t.Errorf("after all commands: %v", err)
			}
			runGo(t, dir, env, "build", "./id")
		})
	}
}

func TestABundledModuleStandsInForOlderVersions(t *testing.T) {
	for version, works := range map[string]bool{"v1.1.0": true, "v1.2.0": true, "v1.3.0": false} {
		files := labFiles(t, map[string]string{
			"go.mod":                                 "module example.com/lab\n\ngo 1.15\n\nrequire example.org/log " + version,
			"raft/log.go":                            usesLog,
			".bundled/go.mod":                        "module bundle\n" + requireLog,
			".bundled/example.org/log@v1.2.0/log.go": "package log\n\nfunc Print(string) {}\n",
		})
		_, err := submission.Prepare(submission.Source{Lab: selfTestLab(), Files: files, ModCache: ".bundled"})
		if (err == nil) != works {
			t.Errorf("%s: got the error %v", version, err)
		}
	}
}
