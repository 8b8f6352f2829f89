package student

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestOpenInBrowser(t *testing.T) {
	const (
		linuxPath   = "/home/ada/run.html"
		windowsPath = `\\wsl.localhost\Ubuntu\home\ada\run.html`

		succeeds = `printf '%s' "$*" >"$LOG"`
		explorer = succeeds + "; exit 1"
		fails    = "exit 3"
	)
	type outcome struct {
		Arguments, Shown string
		Opened           bool
	}

	for _, c := range []struct {
		name     string
		wsl      bool
		browser  string            // the value of BROWSER, in which BIN stands for the programs' folder
		programs map[string]string // shell scripts by name
		want     outcome
	}{
		{"a desktop", false, "", map[string]string{"xdg-open": succeeds}, outcome{linuxPath, linuxPath, true}},
		{"a desktop without a browser", false, "", map[string]string{"xdg-open": fails}, outcome{"", linuxPath, false}},
		{"BROWSER with a flag", false, "fox --new:other", map[string]string{"fox": succeeds},
			outcome{"--new " + linuxPath, linuxPath, true}},
		{"WSL", true, "", map[string]string{"explorer.exe": explorer, "xdg-open": fails},
			outcome{windowsPath, windowsPath, true}},
		{"WSL without the programs of Windows", true, "", nil, outcome{"", windowsPath, false}},
		{"WSL with a browser of Windows", true, "BIN/My Chrome.exe", map[string]string{"My Chrome.exe": succeeds},
			outcome{windowsPath, windowsPath, true}},
		{"WSL with a browser of Linux", true, "fox", map[string]string{"fox": succeeds},
			outcome{linuxPath, linuxPath, true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			bin := t.TempDir()
			install := func(name, script string) {
				if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script), 0o777); err != nil {
					t.Fatal(err)
				}
			}
			for name, script := range c.programs {
				install(name, script)
			}
			t.Setenv("WSL_DISTRO_NAME", "")
			if c.wsl {
				t.Setenv("WSL_DISTRO_NAME", "Ubuntu")
				install("wslpath", `[ "$*" = "-w `+linuxPath+`" ] && printf '%s\n' '`+windowsPath+`'`)
			}
			log := filepath.Join(bin, "log")
			t.Setenv("LOG", log)
			t.Setenv("PATH", bin)
			t.Setenv("DISPLAY", ":0")
			t.Setenv("BROWSER", strings.Replace(c.browser, "BIN", bin, 1))

			var got outcome
			got.Shown, got.Opened = openInBrowser(linuxPath)
			arguments, _ := os.ReadFile(log) // the file is missing if no browser ran
			got.Arguments = string(arguments)
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
