package submission

import (
	"go/version"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// goMod holds the parts of a go.mod or go.work file that affect a graded build.
type goMod struct {
	module string
	goLine string // the version in the go directive, such as "1.22", or ""
	line   int    // line number of the go directive
	// Both maps are keyed by module path. requires holds the required version. replaced holds the right side of a
	// replace directive, such as "../log" or "example.org/fork v0.3.0".
	requires, replaced map[string]string
	uses               []string // the folders in the use directives of a go.work
}

// parseGoMod parses a go.mod or go.work file, and skips directives that don't affect a graded build. A go.work has no
// module line, so it always causes a Problem, but m is valid nevertheless.
//
// golang.org/x/mod/modfile would not work here: it rejects a byte order mark, modfile.Parse rejects the directives of
// later Go releases, and modfile.ParseLax skips replace directives.
func parseGoMod(src []byte) (m goMod, bad *Problem) {
	m.requires = make(map[string]string)
	m.replaced = make(map[string]string)

	block := "" // the directive of the enclosing block, such as "require"
	for i, text := range strings.Split(string(src), "\n") {
		line := i + 1
		if i == 0 {
			text = strings.TrimPrefix(text, "\ufeff")
		}
		text, _, _ = strings.Cut(text, "//")
		if directive, opens := strings.CutSuffix(strings.TrimSpace(text), "("); opens {
			text = directive + " (" // Go also accepts "require("
		}
		words := strings.Fields(text)
		if len(words) == 0 {
			continue
		}

		if block != "" {
			if words[0] == ")" {
				block = ""
				continue
			}
			words = append([]string{block}, words...)
		} else if len(words) == 2 && words[1] == "(" {
			block = words[0]
			continue
		}

		if (words[0] == "module" || words[0] == "go") && len(words) != 2 {
			return m, &Problem{Line: line, Reason: i18n.Sprintf(
				"expected %q and one word, found %d words",
				"应为 %q 和一个词，实为 %d 个词", words[0], len(words)-1), Advice: i18n.New(
				"For example: module 6.5840",
				"例如：module 6.5840")}
		}
		switch words[0] {
		case "module":
			p := unquote(words[1])
			if !validImport(p) {
				return m, &Problem{Line: line, Reason: i18n.Sprintf(
					"%q is not a module path",
					"%q 不是模块路径", p), Advice: i18n.New(
					"Use letters, digits and - . _ ~ between slashes, for example: module 6.5840",
					"斜杠之间用字母、数字和 - . _ ~，例如：module 6.5840")}
			}
			m.module = p
		case "go":
			if !version.IsValid("go"+words[1]) || strings.Contains(words[1], "-") {
				return m, &Problem{Line: line, Reason: i18n.Sprintf(
					"%q is not a Go version",
					"%q 不是 Go 版本", words[1]), Advice: i18n.New(
					"For example: go 1.22",
					"例如：go 1.22")}
			}
			m.goLine = words[1]
			m.line = line
		case "require":
			if len(words) == 3 {
				m.requires[unquote(words[1])] = unquote(words[2])
			}
		case "use":
			if len(words) == 2 {
				m.uses = append(m.uses, unquote(words[1]))
			}
		case "replace":
			if i := slices.Index(words, "=>"); i > 1 {
				m.replaced[words[1]] = unquote(strings.Join(words[i+1:], " "))
			}
		}
	}

	if m.module == "" {
		return m, &Problem{Reason: i18n.New(
			"the module line is missing",
			"缺少 module 行"), Advice: i18n.New(
			"Add one, for example: module 6.5840",
			"请加上，例如：module 6.5840")}
	}
	return m, nil
}

// unquote returns a word of a go.mod without its quotes, if it has any.
func unquote(word string) string {
	if u, err := strconv.Unquote(word); err == nil && (word[0] == '"' || word[0] == '`') {
		return u
	}
	return word
}

// validImport reports whether the go command accepts p as the import path of a package in a module.
func validImport(p string) bool {
	if p == "" || len(p) > 200 || p[0] == '-' {
		return false
	}
	for elem := range strings.SplitSeq(p, "/") {
		if elem == "" || elem[0] == '.' || elem[len(elem)-1] == '.' {
			return false
		}
		for _, c := range elem {
			letter := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
			if !letter && !strings.ContainsRune("0123456789-._~+", c) {
				return false
			}
		}
	}
	return true
}

// GoMinor returns the minor number of a Go release, such as 26 for "go1.26.3" or "devel go1.26-abc". It returns 0 if v
// names no release.
func GoMinor(v string) int {
	i := strings.Index(v, "go1.")
	if i < 0 {
		return 0
	}
	v = v[i+len("go1."):]
	end := strings.IndexFunc(v, func(c rune) bool { return c < '0' || c > '9' })
	if end >= 0 {
		v = v[:end]
	}
	n, _ := strconv.Atoi(v)
	return n
}

// languageVersion returns the language version of a Go release, such as "1.26" for "go1.26.3".
func languageVersion(v string) string { return "1." + strconv.Itoa(GoMinor(v)) }

// releaseTags returns the build tags of a Go release: go1.1 to go1.N.
func releaseTags(v string) []string {
	var tags []string
	for i := 1; i <= GoMinor(v); i++ {
		tags = append(tags, "go1."+strconv.Itoa(i))
	}
	return tags
}

// needsNewerGo reports whether a go.mod's version, such as "1.27", is newer than the release v, such as "go1.26.1".
// It ignores patch numbers, because a patch release changes neither the language nor the API.
func needsNewerGo(goLine, v string) bool { return GoMinor("go"+goLine) > GoMinor(v) }
