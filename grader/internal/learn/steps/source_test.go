package steps

import (
	"maps"
	"path"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// site/tests/unit/exams.test.ts runs the same cases through the website's code. The fixture explains its format.
func TestSourceEdits(t *testing.T) {
	folders := map[string]Files{}
	for _, f := range must(txtar.ParseFile("testdata/source.txtar")).Files {
		parts := strings.SplitN(f.Name, "/", 3)
		folder := parts[0] + "/" + parts[1]
		if folders[folder] == nil {
			folders[folder] = Files{}
		}
		folders[folder][parts[2]] = string(f.Data)
	}

	r := Rewrite{Methods: []string{"f"}, Removed: []string{"helper"}}
	edits := map[string]func(Files) Files{"copy": func(own Files) Files {
		if r.obstacle(own) != nil {
			return Files{"refused": ""}
		}
		return r.emptied(own, "en")
	}}
	for _, c := range Courses() {
		edits[c.Name] = c.Convert
	}

	toWindows := func(code string) string { return "\ufeff" + strings.ReplaceAll(code, "\n", "\r\n") }
	normalize := strings.NewReplacer("\ufeff", "", "\r", "", "\n\t\n", "\n").Replace
	for folder, want := range folders {
		name, edit := path.Split(folder)
		if edit == "own" {
			continue
		}
		own := folders[name+"own"]
		for _, files := range []Files{own, mapCode(own, toWindows)} {
			if got := mapCode(edits[edit](files), normalize); !maps.Equal(got, want) {
				t.Errorf("%s: got\n%q, want\n%q", folder, got, want)
			}
		}
	}
}

func mapCode(old Files, change func(string) string) Files {
	files := Files{}
	for name, code := range old {
		files[name] = change(code)
	}
	return files
}
