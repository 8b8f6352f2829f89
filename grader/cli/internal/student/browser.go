package student

// This file opens a file in the user's browser.

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// browserStartTime is how long to wait for a command that opens a browser. Most of them exit at once, and tell whether
// they succeeded. A command that is still running after this time is the browser itself.
const browserStartTime = 2 * time.Second

// openInBrowser opens a file with $BROWSER or the system's default browser, and reports whether that worked. It also
// returns the path under which the user's browser finds the file.
func openInBrowser(file string) (path string, opened bool) {
	path, err := filepath.Abs(file)
	if err != nil {
		return file, false
	}

	// In WSL, the browser usually runs in Windows, which has another name for the file.
	browserPath := path
	if inWSL() {
		out, err := exec.Command("wslpath", "-w", path).Output()
		if err != nil {
			return path, false
		}
		browserPath = strings.TrimSpace(string(out))
	}

	command := browserCommand()
	if len(command) == 0 {
		return browserPath, false
	}
	if strings.EqualFold(filepath.Ext(command[0]), ".exe") {
		path = browserPath
	}
	if !startBrowser(exec.Command(command[0], append(command[1:], path)...)) {
		return browserPath, false
	}
	return path, true
}

func inWSL() bool { return os.Getenv("WSL_DISTRO_NAME") != "" }

// browserCommand returns a command with its arguments, to which the caller appends a path. It returns nil if there is no
// graphical session.
func browserCommand() []string {
	chosen, _, _ := strings.Cut(os.Getenv("BROWSER"), string(os.PathListSeparator))
	switch {
	case isProgram(chosen): // its path may contain spaces
		return []string{chosen}
	case chosen != "":
		return strings.Fields(chosen)
	case inWSL() && isProgram("explorer.exe"):
		return []string{"explorer.exe"}
	case runtime.GOOS == "darwin":
		return []string{"open"}
	case runtime.GOOS == "windows":
		return []string{"rundll32", "url.dll,FileProtocolHandler"}
	case os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != "":
		return []string{"xdg-open"}
	}
	return nil
}

func isProgram(name string) bool {
	_, err := exec.LookPath(name)
	return err == nil
}

// startBrowser starts cmd, and reports whether it opened a browser.
func startBrowser(cmd *exec.Cmd) bool {
	if cmd.Start() != nil {
		return false
	}

	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	select {
	case err := <-exited:
		// Windows' Explorer exits with code 1 even if it has opened the file.
		isExplorer := strings.EqualFold(filepath.Base(cmd.Path), "explorer.exe")
		return err == nil || (isExplorer && cmd.ProcessState.ExitCode() == 1)
	case <-time.After(browserStartTime):
		return true
	}
}
