// Package goenv finds Go's folders on this machine. The environment alone doesn't tell where they are, because
// "go env -w" or a version manager's wrapper can move them.
package goenv

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// ModCache returns the folder of the module cache, or "" if there is none.
func ModCache() string {
	if dir := lookUp("GOMODCACHE"); dir != "" {
		return dir
	}
	if all := workspaces(); len(all) > 0 {
		return filepath.Join(all[0], "pkg", "mod")
	}
	return ""
}

// BuildCache returns the folder of the build cache, or "" if there is none.
func BuildCache() string {
	if dir := lookUp("GOCACHE"); dir != "" {
		return dir
	}
	if dir, err := os.UserCacheDir(); err == nil {
		return filepath.Join(dir, "go-build")
	}
	return ""
}

// BinDirs returns the folders to which "go install" may have written a command.
func BinDirs() (dirs []string) {
	if dir := lookUp("GOBIN"); dir != "" {
		dirs = append(dirs, dir)
	}
	for _, dir := range workspaces() {
		dirs = append(dirs, filepath.Join(dir, "bin"))
	}
	return dirs
}

// workspaces returns the folders in GOPATH.
func workspaces() []string {
	if list := lookUp("GOPATH"); list != "" {
		return filepath.SplitList(list)
	}
	if home, err := os.UserHomeDir(); err == nil {
		return []string{filepath.Join(home, "go")}
	}
	return nil
}

// lookUp returns the value of one of Go's variables, or "" unless that is an absolute path.
func lookUp(name string) string {
	value := os.Getenv(name)
	if value == "" {
		value = askGo(name)
	}
	if !filepath.IsAbs(value) {
		return ""
	}
	return value
}

// askGo runs "go env". It returns "" if PATH has no working Go, because grade also finds a Go elsewhere.
func askGo(name string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	// Neither a student's go.mod nor GOTOOLCHAIN may start the download of another release.
	c := exec.CommandContext(ctx, "go", "env", name)
	c.Dir = os.TempDir()
	c.Env = append(os.Environ(), "GOTOOLCHAIN=local", "GOWORK=off", "GOROOT=")
	c.WaitDelay = time.Second
	out, err := c.Output()
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(out))
}
