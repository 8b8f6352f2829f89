package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/raftlab/raftlab/internal/shell"
)

// pathAdvice explains how to repair PATH if the command "grade" doesn't start the installed file. Otherwise it returns
// "". `system` is a value of GOOS, and `userShell` is the path of the user's shell.
func pathAdvice(installed, system, userShell string) string {
	dir := filepath.Dir(installed)
	found, err := exec.LookPath("grade")
	switch {
	case err != nil:
		return fmt.Sprintf("your shell won't find grade, because %s is not in PATH.\n%s", dir, howToAdd(dir, system, userShell))
	case !isSameFile(found, installed):
		return fmt.Sprintf("your shell finds another grade first: %s\nDelete that file if it is an older release.\n"+
			"Otherwise, put %s first in PATH.\n%s", found, dir, howToAdd(dir, system, userShell))
	}
	return ""
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// howToAdd explains how to put dir into PATH for all later terminals.
func howToAdd(dir, system, userShell string) string {
	if system == "windows" {
		return `Open "Edit environment variables for your account", add that folder to Path, and open a new terminal.`
	}

	quoted := shell.Quote(dir)
	file := "~/.profile"
	switch filepath.Base(userShell) {
	case "fish":
		return "Run this command:\n\n    fish_add_path " + quoted
	case "zsh":
		file = "~/.zshrc"
	case "bash":
		file = "~/.bashrc"
		if system == "darwin" { // its terminal starts login shells, which don't read .bashrc
			file = "~/.bash_profile"
		}
	}
	return fmt.Sprintf("Add this line to %s, and open a new terminal:\n\n    export PATH=%s:\"$PATH\"", file, quoted)
}
