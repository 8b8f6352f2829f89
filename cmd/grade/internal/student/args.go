package student

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// testNamed returns the test that a word names, such as election/initial or 3A/initial.
func testNamed(lab *grader.Lab, word string) *script.Test {
	part, name, _ := strings.Cut(word, "/")

	// The test with that name comes first, because it may be replaced only in some years. The grader knows the year.
	var successor *script.Test
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			inPart := p.HasName(part) || (t.MovedFrom != nil && t.MovedFrom.HasName(part))
			if inPart && strings.EqualFold(name, t.Name) {
				return t
			}
			if successor == nil && slices.Contains(t.Replaces, word) {
				successor = t
			}
		}
	}
	return successor
}

// exactPattern returns the value of --run for one test. typed is the part's name on the command line. A name such
// as 5A stays in the pattern, because it means another part in another year.
func exactPattern(p *script.Part, typed, test string) string {
	part := p.Name
	for _, alias := range p.Aliases {
		if p.Editions[alias] != nil && strings.EqualFold(alias, typed) {
			part = alias
		}
	}
	return "^" + regexp.QuoteMeta(part+"/"+test) + "$"
}

// isPattern reports whether a word looks like PART/TEST, and is not a folder.
func isPattern(word string) bool {
	return strings.Contains(word, "/") && !isDir(word)
}

// takeTests turns the tests among the arguments into a value for --run, and returns the other
// arguments. If there are tests, the value also selects the parts.
func takeTests(lab *grader.Lab, args []string) (run string, rest []string) {
	var tests, parts []string
	for _, arg := range args {
		switch t := testNamed(lab, arg); {
		case isDir(arg) || (t == nil && partNamed(lab, arg) == nil):
			rest = append(rest, arg)
		case t != nil:
			part, _, _ := strings.Cut(arg, "/")
			tests = append(tests, exactPattern(t.Part, part, t.Name))
		default:
			parts = append(parts, "^"+regexp.QuoteMeta(arg)+"/")
		}
	}
	if len(tests) == 0 {
		return "", args
	}
	return strings.Join(append(tests, parts...), "|"), rest
}

// splitArgs separates the lab's parts from the folder.
func (c *Commands) splitArgs(g *grading, args []string) (parts []string, dir string, err error) {
	for _, arg := range args {
		part := partNamed(g.lab, arg)
		info, statErr := os.Stat(arg)
		switch {
		case part != nil && statErr == nil && info.IsDir():
			return nil, "", i18n.Errorf("%s is a part of the lab and a folder: write %s for the folder, or --run ^%s/ for the part",
				"%s 既是实验的部分，又是文件夹：指文件夹请写 %s，指部分请写 --run ^%s/", arg, "."+string(filepath.Separator)+arg, part.Name)
		case part != nil:
			parts = append(parts, arg) // a name of the course's says more than the part's own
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

// errUnknownWord suggests what an argument may mean, or else lists the checkout's labs.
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

func partNames(lab *grader.Lab) string {
	var names []string
	for _, p := range lab.Parts {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ")
}

// suggest suggests a part or a command for an unknown word.
func (c *Commands) suggest(lab *grader.Lab, word string) string {
	switch {
	case word == "hint" || word == "hints":
		return c.DidYouMean("--hints 3")
	case word == "test" || word == "./...":
		return strings.TrimSpace(c.DidYouMean(""))
	case strings.HasPrefix(word, "Test"):
		return c.DidYouMean("--run " + word)
	case strings.EqualFold(strings.TrimRight(word, "0123456789"), "lab"): // lab3 is no typo of the command lab
		return ""
	}
	words := slices.Clone(c.CommandNames)
	for _, p := range lab.Parts {
		words = append(words, p.Name)
	}
	for _, w := range words {
		if isTypo(strings.ToLower(word), w) {
			return c.DidYouMean(w)
		}
	}
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			if strings.EqualFold(word, t.Name) || isTypo(word, p.Name+"/"+t.Name) {
				return c.DidYouMean("--run " + p.Name + "/" + t.Name)
			}
		}
	}
	return ""
}

// isTypo reports whether a and b differ by at most one typo: a missing, additional or wrong
// letter, or two swapped letters.
func isTypo(a, b string) bool {
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	x, y := a[i:], b[i:]
	switch {
	case x == y:
		return true
	case len(x) == len(y):
		return x[1:] == y[1:] || (len(x) > 1 && x[0] == y[1] && x[1] == y[0] && x[2:] == y[2:])
	case len(x) == len(y)+1:
		return x[1:] == y
	case len(x)+1 == len(y):
		return x == y[1:]
	}
	return false
}

// compileRunPattern returns what run, the value of --run, selects. A test's full name selects only that test.
// Anything else is a regular expression that ignores case.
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
