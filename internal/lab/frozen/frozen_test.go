package frozen

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSearchOrder(t *testing.T) {
	for release, want := range map[string]string{
		Default: "default 0.11 0.10 0.9 0.8 0.7 0.6 0.5 0.4 0.3 0.2 0.1",
		"0.9":   "0.9 0.10 0.11",
	} {
		if got := strings.Join(SearchOrder(release), " "); !strings.HasPrefix(got, want) {
			t.Errorf("SearchOrder(%q) = %s, want it to begin with %s", release, got, want)
		}
	}
}

// A lab can declare each release in the changelog. The newest one stands for the files in labs/, and the archive has all
// others. The first heading is "Unreleased", or the release that is being tagged, which has no commit to list yet.
func TestLabsCanDeclareEveryRelease(t *testing.T) {
	changelog, err := os.ReadFile("../../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	headings := regexp.MustCompile(`(?m)^## (Unreleased|\d+\.\d+)$`).FindAllStringSubmatch(string(changelog), -1)
	rows := regexp.MustCompile(`(?m)^\| \[?(\d+\.\d+)\b`).FindAllStringSubmatch(string(changelog), -1)
	if len(rows) < len(headings)-1 {
		t.Errorf("the changelog's table has %d releases, want at least %d", len(rows), len(headings)-1)
	}
	for _, release := range append(rows, headings[1:]...) {
		if !slices.Contains(Releases(), release[1]) {
			t.Errorf("releases.txt lacks release %s: see docs/maintaining.md", release[1])
		}
	}

	var archived []string
	for name := range All() {
		_, release, _ := SplitName(name)
		archived = append(archived, release)
	}
	slices.Sort(archived)
	if diff := cmp.Diff(slices.Sorted(slices.Values(SearchOrder(Default))), slices.Compact(archived)); diff != "" {
		t.Errorf("releases in the archive (-want +got):\n%s", diff)
	}
}

func TestOurLabsDeclareTheCurrentRelease(t *testing.T) {
	want := fmt.Sprintf("release = %q", Current())
	for _, pattern := range []string{
		"labs/*/lab.star", "labs/*/*/lab.star", "internal/*/*/*/lab.star", "docs/lab-authors/write-a-test.md",
	} {
		names, _ := filepath.Glob("../../../" + pattern)
		if names == nil {
			t.Errorf("no file matches %s", pattern)
		}
		for _, name := range names {
			if text, _ := os.ReadFile(name); !strings.Contains(string(text), want) {
				t.Errorf("%s lacks %s. Does internal/dev/freeze update it?", name, want)
			}
		}
	}
}

func TestArchiveIsSmall(t *testing.T) {
	if limit := 1_000_000; len(archive) > limit {
		t.Errorf("the archive has %d bytes, want at most %d", len(archive), limit)
	}
}
