package gradescope

import (
	"archive/zip"
	"cmp"
	"debug/elf"
	_ "embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
	"github.com/raftlab/raftlab/labs"
)

var (
	//go:embed setup.sh
	setup string
	//go:embed run_autograder
	runAutograder string
)

// Contents describes the files in an autograder's zip.
type Contents struct {
	Command string // the path of the grade executable, built for linux/amd64
	Course  string // the path of the course file, or "" for none
	Lab     string // a built-in lab's name, or a lab's folder; "" is the Raft lab
	Go      string // the Go release that the autograder installs, such as "go1.27.5"
	GoSum   string // the SHA-256 of that release's linux-amd64 archive; "" skips the check
	// Getenv looks up an environment variable. It is needed if the course file takes the tests' random seed from a
	// variable (seeds.first_env), to keep the seed secret.
	Getenv func(string) string
}

// Warnings describes the settings that may have no effect in an autograder. Pack refuses those that would certainly lose
// their effect on a grade.
func (c Contents) Warnings() (warnings []i18n.Text, err error) {
	if c.Course == "" {
		return nil, nil
	}
	settings, err := readSettings(c.Course)
	if err != nil {
		return nil, err
	}
	for _, f := range append(settings.Check(), settings.GradescopeNames()) {
		if len(f.Keys) > 0 {
			warnings = append(warnings, f.Message())
		}
	}
	return warnings, nil
}

var (
	isRelease = regexp.MustCompile(`^go1\.[0-9]+(\.[0-9]+)?(rc[0-9]+)?$`).MatchString
	isSum     = regexp.MustCompile(`^([0-9a-f]{64})?$`).MatchString
)

// Pack writes the autograder's zip to w. The zip has no enclosing folder, as Gradescope requires.
func Pack(w io.Writer, c *Contents) error {
	switch {
	case !isRelease(c.Go):
		return i18n.Errorf("--go: expected a Go release such as go1.27.5, found %q",
			"--go：应为 go1.27.5 这样的 Go 版本，实为 %q", c.Go)
	case !gorelease.IsSupported(c.Go):
		return i18n.Errorf("--go: grade compiles with %s or newer, found %q", "--go：grade 需要 %s 或更新的版本，实为 %q",
			gorelease.Oldest, c.Go)
	case !isSum(c.GoSum):
		return i18n.Errorf("--go-sum: expected a SHA-256 with 64 hex digits, found %q",
			"--go-sum：应为 64 位十六进制的 SHA-256，实为 %q", c.GoSum)
	}
	if err := checkLinuxBinary(c.Command); err != nil {
		return err
	}

	z := zip.NewWriter(w)
	put := func(name string, mode fs.FileMode, b []byte) error {
		// A fixed modification time makes the zip reproducible.
		h := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)}
		h.SetMode(mode)
		f, err := z.CreateHeader(h)
		if err == nil {
			_, err = f.Write(b)
		}
		return err
	}

	command, err := os.ReadFile(c.Command)
	if err != nil {
		return err
	}
	script := strings.NewReplacer("@GO@", c.Go, "@SUM@", c.GoSum).Replace(setup)
	err = cmp.Or(
		put("setup.sh", 0o755, []byte(script)),
		put("run_autograder", 0o755, []byte(runAutograder)),
		put("grade", 0o755, command))
	if err != nil {
		return err
	}

	if c.Course != "" {
		if err := packCourse(c, put); err != nil {
			return err
		}
	}

	if c.Lab != "" {
		lab, ok := labs.Named(c.Lab)
		if !ok {
			lab = os.DirFS(c.Lab)
		}
		err := fs.WalkDir(lab, ".", func(p string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() {
				return err
			}
			b, err := fs.ReadFile(lab, p)
			if err != nil {
				return err
			}
			return put(path.Join("lab", p), 0o644, b)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", c.Lab, err)
		}
	}
	return z.Close()
}

// unknownDue stands in for Gradescope's deadline until a submission's metadata has it.
var unknownDue = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// ReadCourse reads a course file for an autograder. Unlike other course files, it may have a late policy or hidden
// tests without a deadline, because Gradescope supplies one. For "", ReadCourse returns the default settings.
func ReadCourse(name string) (*batch.Course, error) {
	if name == "" {
		return &batch.Course{}, nil
	}
	return batch.ReadCourseWithDue(name, unknownDue)
}

// These empty files in the zip tell the autograder never to show a secret. Another lab of the course has it too, and the
// autograder can't know when that lab closes.
const (
	sharedSeedFile  = "shared-seed"
	sharedTestsFile = "shared-tests"
)

// packCourse calls put for the course file, and for the files about its secrets.
func packCourse(c *Contents, put func(name string, mode fs.FileMode, b []byte) error) error {
	text, err := semester.CourseText(c.Course)
	if err != nil {
		return err
	}
	course, err := ReadCourse(c.Course)
	if err != nil {
		return err
	}
	if err := cmp.Or(checkFreeDays(c.Course, course), checkIgnored(c.Course, course)); err != nil {
		return err
	}
	if err := put("grade.toml", 0o644, text); err != nil {
		return err
	}

	if name := course.Seeds.FirstEnv; name != "" {
		if !isVariable(name) {
			return i18n.Errorf("%s: seeds.first_env: expected the name of a variable, found %q",
				"%s：seeds.first_env：应为变量名，实为 %q", c.Course, name)
		}
		seed, err := course.Seeds.FirstSeed(c.Getenv)
		if err != nil {
			return i18n.Errorf("%s: %v", "%s：%v", c.Course, err)
		}
		// Store the numeric seed instead of the variable's text, so that nothing needs quoting for the shell.
		if err := put("secret.env", 0o600, fmt.Appendf(nil, "%s=%d\n", name, seed)); err != nil {
			return err
		}
	}

	lab, err := batch.OpenLab(c.Lab)
	if err != nil {
		return err
	}
	sharesSeed, sharesTests, err := course.SharedSecrets(lab, c.Getenv)
	if err == nil && sharesSeed {
		err = put(sharedSeedFile, 0o644, nil)
	}
	if err == nil && sharesTests {
		err = put(sharedTestsFile, 0o644, nil)
	}
	return err
}

var isVariable = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`).MatchString

// errNotLinux means that a file is not a program for Gradescope's machines.
var errNotLinux = i18n.Errorf("expected a program for linux/amd64, because Gradescope runs that",
	"应为 linux/amd64 的程序，因为 Gradescope 使用这种系统")

// checkLinuxBinary returns an error unless the file is an executable for linux/amd64. It doesn't check for missing
// shared libraries. Those are noticed early anyway, because setup.sh runs the executable when Gradescope builds the
// image.
func checkLinuxBinary(name string) error {
	f, err := elf.Open(name)
	if err != nil {
		return i18n.Errorf("%s: %v", "%s：%v", name, errNotLinux)
	}
	defer f.Close()
	executable := f.Type == elf.ET_EXEC || f.Type == elf.ET_DYN // ET_DYN is a position-independent executable
	if f.Machine != elf.EM_X86_64 || !executable {
		return i18n.Errorf("%s: %v", "%s：%v", name, errNotLinux)
	}
	return nil
}
