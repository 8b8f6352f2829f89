package safewrite

// This file removes the temporary files that killed processes have left behind. A file's name tells which process
// writes it, so no lock is needed, and nothing else is stored.

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const tempPrefix = ".writing-"

// tempPattern matches the whole name of a temporary file, because a user's file may have the prefix too, as in
// ".writing-style.md". Earlier releases wrote only the random text, or a number.
var tempPattern = regexp.MustCompile(`^` + regexp.QuoteMeta(tempPrefix) + `(([0-9a-f]{12}-\d+-)?[A-Z2-7]{26,}|\d+)$`)

// maxAge is the age at which a temporary file counts as abandoned, if it doesn't come from this machine.
const maxAge = time.Hour

// machinePrefix begins the names of the temporary files of all processes whose IDs this process can check. A folder may
// be shared with other computers, and with containers, which have their own IDs.
var machinePrefix = sync.OnceValue(func() string {
	host, _ := os.Hostname()
	namespace, _ := os.Readlink("/proc/self/ns/pid") // only Linux has it
	hash := sha256.Sum256([]byte(host + " " + namespace))
	return fmt.Sprintf("%s%x-", tempPrefix, hash[:6])
})

// tempName returns a new name for a temporary file of the process pid.
func tempName(pid int) string { return fmt.Sprintf("%s%d-%s", machinePrefix(), pid, rand.Text()) }

// Sweep removes the abandoned temporary files in dir and its direct subfolders. It keeps those that a process may still
// be writing.
func Sweep(dir string) {
	for _, folder := range withSubfolders(dir) {
		removeTempFiles(folder, isAbandoned)
	}
}

// Purge is like Sweep, but removes all temporary files. The caller must know that no process writes to dir.
func Purge(dir string) {
	for _, folder := range withSubfolders(dir) {
		removeTempFiles(folder, func(fs.DirEntry) bool { return true })
	}
}

func withSubfolders(dir string) []string {
	folders := []string{dir}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() || e.Type() == fs.ModeSymlink {
			folders = append(folders, filepath.Join(dir, e.Name()))
		}
	}
	return folders
}

// removeTempFiles ignores errors, because a leftover file is no reason to fail a command.
func removeTempFiles(dir string, mayRemove func(fs.DirEntry) bool) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if tempPattern.MatchString(e.Name()) && e.Type().IsRegular() && mayRemove(e) {
			os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}

func isAbandoned(temp fs.DirEntry) bool {
	rest, isLocal := strings.CutPrefix(temp.Name(), machinePrefix())
	number, _, _ := strings.Cut(rest, "-")
	if pid, err := strconv.Atoi(number); isLocal && err == nil {
		return hasEnded(pid)
	}

	info, err := temp.Info()
	return err == nil && time.Since(info.ModTime()) > maxAge
}

// hasEnded reports whether no process has this ID.
func hasEnded(pid int) bool {
	p, err := os.FindProcess(pid)
	if err != nil { // only on Windows
		return !errors.Is(err, fs.ErrPermission)
	}
	defer p.Release()
	return errors.Is(p.Signal(syscall.Signal(0)), os.ErrProcessDone) // the signal 0 has no effect
}
