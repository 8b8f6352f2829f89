// Package gorelease tells users how to get a Go release and a grade command that work together.
//
// Two releases matter. The installed one compiles the student's code. The one that built grade supplies the parser and
// the type checker inside grade, which reject the language features of later releases.
package gorelease

import (
	"go/version"
	"regexp"
	"runtime"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Tested is a release with which every command of grade works. grade prefers any release of its language version.
const Tested = "go1.27.5"

// Oldest is the oldest version of Go that can compile servers. It serves courses that began with it, so grade uses it
// only on request.
const Oldest = "go1.26"

// IsSupported reports whether grade can compile servers with a release, such as "go1.26.8".
func IsSupported(release string) bool { return version.Compare(Name(release), Oldest) >= 0 }

// CompareToTested returns -1, 0 or +1 if the language version of a release is before, equal to or after that of Tested.
func CompareToTested(release string) int {
	return version.Compare(version.Lang(Name(release)), version.Lang(Tested))
}

var releaseName = regexp.MustCompile(`^[a-z0-9.]*`)

// Name returns the official release that a Go is built from, which is the name that GOTOOLCHAIN and go.dev accept. A
// distribution's Go may call itself "go1.26.8-X:nodwarf5". Stored results may have a space instead of the "-".
func Name(goVersion string) string { return releaseName.FindString(goVersion) }

// Select returns the shell command that downloads a release, such as "go1.27.3", and makes grade use it. For a language
// version such as "go1.27", the command selects the first release.
//
// The release may come from a submission, and an instructor may run the command. So Select drops any text after the
// version.
func Select(release string) string {
	release = Name(release)
	if version.Lang(release) == release {
		release += ".0"
	}
	return setToolchain(release) + "; go version"
}

func setToolchain(release string) string {
	if runtime.GOOS == "windows" {
		return `$env:GOTOOLCHAIN="` + release + `"`
	}
	return "export GOTOOLCHAIN=" + release
}

// UseTested returns the advice for an installed release that the grader can't work with.
func UseTested() i18n.Text { return useCommand(Select(Tested)) }

// UseTestedNatively is like [UseTested] for native builds. These patch the standard library, which Go forbids in the
// module cache, so the command downloads the release to ~/sdk.
func UseTestedNatively() i18n.Text {
	return useCommand("go run golang.org/dl/" + Tested + "@latest download\n" + setToolchain(Tested))
}

func useCommand(command string) i18n.Text {
	return i18n.Sprintf(
		"Please report this. To select a Go release that works, run:\n%s",
		"请报告此事。要选用可用的 Go 版本，请运行：\n%s", command)
}

// Outdated returns the reason and the advice for code that the installed release accepts, but that grade can't read.
func Outdated(installed string) (reason, advice i18n.Text) {
	reason = i18n.Sprintf(
		"this code needs %s, but grade was built with %s and can't read it",
		"这段代码需要 %s，而 grade 是用 %s 构建的，无法读懂它", installed, runtime.Version())
	advice = i18n.New(
		"Rebuild grade with the installed Go. In your clone of raftlab, run:\ngo run ./cmd/install",
		"请用已安装的 Go 重新构建 grade。在 raftlab 的克隆里运行：\ngo run ./cmd/install")
	return reason, advice
}
