package session

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/safewrite"
)

// NoteSlowBuild tells the user how to get a faster command, if this one comes from a plain "go install".
func (c *Session) NoteSlowBuild() {
	// Omit the note in tests, so that their output is the same with and without the patched wazero.
	if info, ok := debug.ReadBuildInfo(); ok && !testing.Testing() {
		c.noteSlowBuild(info, CacheDir())
	}
}

// noteSlowBuild prints the note once for each version of grade. A file in dir remembers the version. If that file
// can't be written, there is no note, because it would appear every time.
func (c *Session) noteSlowBuild(info *debug.BuildInfo, dir string) {
	isUnpatched := func(m *debug.Module) bool { return m.Path == "github.com/tetratelabs/wazero" && m.Replace == nil }
	if c.JSON || dir == "" || !slices.ContainsFunc(info.Deps, isUnpatched) {
		return
	}

	file := filepath.Join(dir, "slow-build-noted")
	if noted, err := os.ReadFile(file); err == nil && string(noted) == info.Main.Version {
		return
	}
	if safewrite.Write(file, []byte(info.Main.Version)) != nil {
		return
	}
	c.Note("This build of grade is slow after each edit. For a faster one with the same\n"+
		"results, run this in a clone of raftlab:\n  go run ./cmd/install\n\n",
		"当前构建的 grade 在每次修改代码后都比较慢。要安装结果相同但更快的版本，\n"+
			"请在 raftlab 的克隆里运行：\n  go run ./cmd/install\n\n")
}
