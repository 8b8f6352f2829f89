package student

// This file interprets positional arguments. In any order, they can name parts of a lab (election or 3A), single tests
// (election/initial or TestInitialElection3A), and the folder to grade.

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/shell"
)

// testNamed returns the test with a full name such as election/initial or 3A/initial, or nil if there is none.
func testNamed(lab *grader.Lab, word string) *script.Test {
	part, name, _ := strings.Cut(word, "/")

	// A test can replace another test, and is then also found under the replaced test's name. Prefer the test that has
	// this exact name, because the replacement may apply only in some years of the MIT course. The grader decides that
	// later, when it knows the year.
	var successor *script.Test
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			inPart := p.HasName(part) || (t.MovedFrom != nil && t.MovedFrom.HasName(part))
			if inPart && strings.EqualFold(name, t.Name) {
				return t
			}
			isWord := func(old string) bool {
				return old == word || (p.HasName(part) && strings.EqualFold(old, p.Name+"/"+name))
			}
			if successor == nil && slices.ContainsFunc(t.Replaces, isWord) {
				successor = t
			}
		}
	}
	return successor
}

// goTestName matches the name of a function that "go test" runs. Such a name needs no quoting in a pattern.
var goTestName = regexp.MustCompile(`^Test\w+$`)

// isCourseTest reports whether word is a name that some year of the MIT course has for a test of the lab.
func isCourseTest(lab *grader.Lab, word string) bool {
	return goTestName.MatchString(word) && grader.Spec{Match: regexp.MustCompile("(?i)^" + word + "$")}.Check(lab) == nil
}

// matchesGoTest reports whether "--run word" selects a test of the lab by a part of its name in the MIT course.
func matchesGoTest(lab *grader.Lab, word string) bool {
	return goTestName.MatchString(word) && grader.Spec{Match: regexp.MustCompile("(?i)" + word)}.Check(lab) == nil
}

// exactPattern returns a value for --run that matches a single test of the part p. The parameter `typed` is the part's
// name as the user typed it. The pattern normally uses p.Name instead. But it keeps an alias such as 5A if the alias
// means different parts in different years of the MIT course.
func exactPattern(p *script.Part, typed, test string) string {
	part := p.Name
	for _, alias := range p.Aliases {
		if p.Editions[alias] != nil && strings.EqualFold(alias, typed) {
			part = alias
		}
	}
	return "^" + regexp.QuoteMeta(part+"/"+test) + "$"
}

// isPattern reports whether a word looks like PART/TEST, and is not a folder or an archive.
func isPattern(word string) bool {
	return strings.Contains(word, "/") && !isDir(word) && !namesArchive(word)
}

// takeTests converts the names of tests and parts in args to a regular expression for --run. It returns the expression
// and the remaining arguments. If args names no single test, takeTests returns "" and all of args.
func takeTests(lab *grader.Lab, args []string) (run string, rest []string) {
	var tests, parts []string
	for i, arg := range args {
		switch t := testNamed(lab, arg); {
		case isDir(arg) && (partNamed(lab, arg) == nil || folderOfPart(args, i) == ""):
			rest = append(rest, arg)
		case t != nil:
			part, _, _ := strings.Cut(arg, "/")
			tests = append(tests, exactPattern(t.Part, part, t.Name))
		case partNamed(lab, arg) != nil:
			parts = append(parts, "^"+regexp.QuoteMeta(arg)+"/")
		case isCourseTest(lab, arg):
			tests = append(tests, "^"+arg+"$")
		default:
			rest = append(rest, arg)
		}
	}

	if len(tests) == 0 {
		return "", args
	}
	return strings.Join(append(tests, parts...), "|"), rest
}

// withoutPackagePatterns replaces Go's patterns for all packages in a folder, such as ./..., with that folder.
func withoutPackagePatterns(args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		if dir, ok := strings.CutSuffix(arg, "/..."); ok && isDir(dir) {
			args[i] = dir
		}
	}
	return args
}

// withoutWordTest lets "grade test 3A" mean "grade 3A", unless the word names a part or a folder.
func withoutWordTest(lab *grader.Lab, args []string) []string {
	if len(args) > 0 && args[0] == "test" && partNamed(lab, "test") == nil && !isDir("test") {
		return args[1:]
	}
	return args
}

// folderOfPart decides about args[i], which names a folder, and may also name a part. It returns the folder to grade if
// the word is taken for the part, or "" if the word is ambiguous.
//
// The lab lock has a part and a package named lock, and a learner may add a package such as snapshots. Such a package
// must not break the commands that grade prints, which are "grade PART" in the lab's folder, and "grade PART DIR".
func folderOfPart(args []string, i int) string {
	later := args[i+1:]
	if j := slices.IndexFunc(later, isDir); j >= 0 {
		return later[j]
	}
	if isModuleRoot(".") && !isModuleRoot(args[i]) {
		return "."
	}
	return ""
}

// splitArgs separates the arguments into names of parts and at most one folder.
func (c *Commands) splitArgs(g *grading, args []string) (parts []string, dir string, err error) {
	for i, arg := range args {
		part := partNamed(g.lab, arg)
		info, statErr := os.Stat(arg)
		switch {
		case part != nil && isDir(arg) && folderOfPart(args, i) == "":
			return nil, "", i18n.Errorf("%s is a part of the lab and a folder: write %s for the folder, or --run %s for the part",
				"%s 既是实验的部分，又是文件夹：指文件夹请写 %s，指部分请写 --run %s",
				arg, shell.Quote("."+string(filepath.Separator)+arg), shell.Quote("^"+part.Name+"/"))
		case part != nil:
			// Keep the name as typed instead of part.Name, because the meaning of an alias such as 3A can depend on
			// the year of the MIT course.
			parts = append(parts, arg)
		case arg == "":
			return nil, "", i18n.Errorf("expected a part or a folder, found an empty argument",
				"应为部分或文件夹，实为空参数")
		case statErr == nil && !info.IsDir():
			return nil, "", i18n.Errorf("%s is a file: name its folder, %s",
				"%s 是文件：请给出它所在的文件夹 %s", arg, filepath.Dir(arg))
		case statErr != nil:
			return nil, "", c.errUnknownWord(g, arg)
		case dir != "":
			return nil, "", i18n.Errorf("expected one folder, found %s and %s",
				"一次只能评一个文件夹，却给了 %s 和 %s", dir, arg)
		default:
			dir = arg
		}
	}
	return parts, dir, nil
}

// errUnknownWord returns the error for an argument that is neither a part nor a folder. The error suggests a
// correction or, if there is none, lists the labs in the student's checkout.
func (c *Commands) errUnknownWord(g *grading, word string) error {
	suggestion := c.suggest(g.lab, word)
	why := i18n.Sprintf("%s is neither a part of the lab (%s) nor a folder%s",
		"%s 既不是实验的部分（%s），也不是文件夹%s", word, partNames(g.lab), suggestion)
	if suggestion != "" || g.choice == nil {
		return i18n.Errorf("%v", "%v", why)
	}
	return g.choice.checkout.errWithLabs(why)
}

func partNamed(lab *grader.Lab, name string) *script.Part {
	for _, p := range lab.Parts {
		if p.HasName(name) {
			return p
		}
	}
	return nil
}

// folderArg returns the argument that names the folder dir on a command line. It puts "./" before a name that would be
// taken for a part of the lab, such as A, or for a flag.
func folderArg(lab *grader.Lab, dir string) string {
	if partNamed(lab, dir) != nil || strings.HasPrefix(dir, "-") {
		return "." + string(filepath.Separator) + dir
	}
	return dir
}

func partNames(lab *grader.Lab) string {
	var names []string
	for _, p := range lab.Parts {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ")
}

// suggest returns a "did you mean" suffix for an unknown argument, or "" if no command, part or test is similar.
func (c *Commands) suggest(lab *grader.Lab, word string) string {
	switch {
	case word == "hint" || word == "hints":
		return c.DidYouMean("--hints 3")
	case matchesGoTest(lab, word):
		return c.DidYouMean("--run " + shell.Quote(word))
	case strings.EqualFold(strings.TrimRight(word, "0123456789"), "lab"):
		// A word such as lab3 refers to an assignment. It is not a typo of the command "grade lab".
		return ""
	}

	words := slices.Clone(c.CommandNames)
	for _, p := range lab.Parts {
		words = append(words, p.Name)
	}
	for _, w := range words {
		if session.IsTypo(strings.ToLower(word), w) {
			return c.DidYouMean(shell.Quote(w))
		}
	}

	if t := testMeantBy(lab, word); t != nil {
		return c.DidYouMean("--run " + shell.Quote(t.Part.Name+"/"+t.Name))
	}
	return ""
}

// testMeantBy returns the test that a word names without its part, with a typo, or with the wrong part. It returns nil
// if there is none.
func testMeantBy(lab *grader.Lab, word string) *script.Test {
	part, name, _ := strings.Cut(word, "/")
	var inOtherPart *script.Test
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			if strings.EqualFold(word, t.Name) || session.IsTypo(word, p.Name+"/"+t.Name) {
				return t
			}
			// Without a part's name, the word may as well be a missing folder, such as labs/basic.
			if inOtherPart == nil && strings.EqualFold(name, t.Name) && partNamed(lab, part) != nil {
				inOtherPart = t
			}
		}
	}
	return inOtherPart
}

// compileRunPattern compiles the value of --run, and returns nil for "". The value is a case-insensitive regular
// expression, except that a test's full name selects only that test. Thanks to this exception, reports can suggest
// commands such as "grade --run compaction/install" without ^, $ or shell quotes.
func compileRunPattern(lab *grader.Lab, run string) (*regexp.Regexp, error) {
	if run == "" {
		return nil, nil
	}

	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			part, name, _ := strings.Cut(run, "/")
			for _, in := range []*script.Part{p, t.MovedFrom} {
				if in != nil && in.HasName(part) && strings.EqualFold(name, t.Name) {
					return regexp.MustCompile(exactPattern(in, part, t.Name)), nil
				}
			}
		}
	}

	re, err := regexp.Compile("(?i)" + run)
	if err != nil {
		return nil, i18n.Errorf("--run: %q is not a regular expression: %v",
			"--run：%q 不是正则表达式：%v", run, err)
	}
	return re, nil
}

func isDir(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}
