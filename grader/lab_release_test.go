package grader

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/lab/frozen"
	"github.com/raftlab/raftlab/labs"
)

const idlePart = "\npart('mine', points = 1)\ntest(lambda c: None, name = 'idle')\n"

// labFolder returns a lab of the given release. Its one part has the given load statements.
func labFolder(release, loads string) fstest.MapFS {
	setting := ""
	if release != frozen.Default {
		setting = fmt.Sprintf("release = %q", release)
	}
	return fstest.MapFS{
		"lab.star":  {Data: []byte("lab(name = 'mine', parts = ['mine.star'], " + setting + ")")},
		"mine.star": {Data: []byte(loads + idlePart)},
	}
}

func mustReadLab(t *testing.T, files fstest.MapFS) *Lab {
	t.Helper()
	lab, err := ReadLab(files)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// loadedVersions returns the versions of a built-in file that a lab has loaded.
func loadedVersions(lab *Lab, file string) (versions []string) {
	for _, release := range append(frozen.Releases(), frozen.Default) {
		if lab.File(frozen.Name(file, release)) != "" {
			versions = append(versions, release)
		}
	}
	if lab.File(file) != "" {
		versions = append(versions, "plain")
	}
	return versions
}

func fullTestNames(lab *Lab) (names []string) {
	for _, p := range lab.Parts {
		for _, test := range p.Tests {
			names = append(names, test.Names()[0]+" "+path.Base(test.Pos))
		}
	}
	return names
}

var topLevelNames = regexp.MustCompile(`(?m)^(?:def ([a-zA-Z]\w*)\(|([a-zA-Z][\w, ]*) = )`)

// releasedLoads returns a load statement for each name that a built-in lab has had, by release.
func releasedLoads(lab string) map[string]string {
	loads := make(map[string]string)
	copies := maps.Collect(frozen.All())
	n := 0
	for _, name := range slices.Sorted(maps.Keys(copies)) {
		file, release, _ := frozen.SplitName(name)
		if path.Dir(file) != lab {
			continue
		}
		var arguments []string
		for _, m := range topLevelNames.FindAllStringSubmatch(copies[name], -1) {
			for global := range strings.SplitSeq(m[1]+m[2], ", ") {
				n++
				arguments = append(arguments, fmt.Sprintf("x%d = %q", n, global))
			}
		}
		if arguments != nil {
			loads[release] += fmt.Sprintf("load(%q, %s)\n", file, strings.Join(arguments, ", "))
		}
	}
	return loads
}

func TestEveryReleasedNameLoads(t *testing.T) {
	for _, name := range labs.Names {
		builtin, err := OpenLab(name)
		if err != nil {
			t.Fatal(err)
		}
		settings := fmt.Sprintf("extends = %q, parts = [", name)
		if builtin.StrikeFile != "" {
			settings = fmt.Sprintf("strikes = '%s/%s', %s", name, builtin.StrikeFile, settings)
		}
		for _, p := range builtin.Parts {
			settings += fmt.Sprintf("'%s/%s', ", name, p.File)
		}

		loads := releasedLoads(name)
		loads[frozen.Default] = strings.Join(slices.Sorted(maps.Values(loads)), "")
		for release, statements := range loads {
			t.Run(name+"@"+release, func(t *testing.T) {
				files := labFolder(release, statements)
				files["lab.star"].Data = []byte(strings.Replace(string(files["lab.star"].Data), "parts = [", settings, 1))
				lab := mustReadLab(t, files)

				got := fullTestNames(lab)
				if diff := cmp.Diff(fullTestNames(builtin), got[:len(got)-1]); diff != "" {
					t.Errorf("the built-in parts must have today's tests (-want +got):\n%s", diff)
				}
				if notes := lab.Renamed(); len(notes) > 0 {
					t.Errorf("got the notes %v, want none about frozen files", notes)
				}
			})
		}
	}
}

func TestLoadSelectsTheLabsRelease(t *testing.T) {
	for _, c := range []struct{ release, load, file, want string }{
		{"0.10", `"kv/busy.star", "find_leader"`, "kv/busy.star", "0.10"},
		{"0.10", `"kv/busy.star", "find_leader"`, "kv/sweep.star", "0.10"}, // busy.star loads it
		{"0.10", `"./kv/busy.star", mine = "find_leader"`, "kv/busy.star", "0.10"},
		{"0.10", `"kv/freeze.star", "freeze"`, "kv/freeze.star", "0.11"},
		{frozen.Default, `"kv/busy.star", "depose_before_commit"`, "kv/busy.star", "default"},
		{frozen.Current(), `"kv/work.star", "join"`, "kv/work.star", "plain"},
	} {
		lab := mustReadLab(t, labFolder(c.release, "load("+c.load+")"))
		if got := strings.Join(loadedVersions(lab, c.file), " "); got != c.want {
			t.Errorf("load(%s) in %s: got the versions %q of %s, want %q", c.load, c.release, got, c.file, c.want)
		}
	}
}

func TestReleaseAppliesToLoadsBeforeItsDeclaration(t *testing.T) {
	files := labFolder("0.10", "")
	files["lab.star"].Data = append([]byte("\ufeffload('kv/work.star', 'join')\r\n"), files["lab.star"].Data...)
	if diff := cmp.Diff([]string{"0.10"}, loadedVersions(mustReadLab(t, files), "kv/work.star")); diff != "" {
		t.Errorf("versions of kv/work.star (-want +got):\n%s", diff)
	}
}

func TestFilesInTheLabsFolderHideFrozenCopies(t *testing.T) {
	for _, dir := range []string{"kv", "extends/kv"} {
		files := labFolder(frozen.Default, "load('kv/work.star', 'join')")
		files[dir+"/lab.star"] = &fstest.MapFile{}
		files[dir+"/work.star"] = &fstest.MapFile{Data: []byte("join = 1")}
		if diff := cmp.Diff([]string{"plain"}, loadedVersions(mustReadLab(t, files), "kv/work.star")); diff != "" {
			t.Errorf("versions of kv/work.star, with a file in %s (-want +got):\n%s", dir, diff)
		}
	}
}

func TestLoadingAPartsFileDeclaresTodaysTests(t *testing.T) {
	files := labFolder("0.2", "")
	files["mine.star"].Data = []byte("load('raft/election.star', 'initial')\ntest(initial, name = 'again')")
	listed := mustReadLab(t, fstest.MapFS{"lab.star": {Data: []byte("lab('x', parts = ['raft/election.star'])")}})

	want := append(fullTestNames(listed), "election/again mine.star:2")
	if diff := cmp.Diff(want, fullTestNames(mustReadLab(t, files))); diff != "" {
		t.Errorf("tests (-want +got):\n%s", diff)
	}
}

func TestStoredLabKeepsItsFrozenCopies(t *testing.T) {
	for _, release := range []string{frozen.Default, "0.9", frozen.Current()} {
		lab := mustReadLab(t, labFolder(release, "load('shardkv/walk.star', 'random_walk')\nload('kv/freeze.star', 'thaw')"))
		want := lab.Hash

		// A batch stores the lab, and a saved failure stores that copy again.
		for range 2 {
			kept, err := lab.KeepFiles()
			if err != nil {
				t.Fatal(err)
			}
			files := make(fstest.MapFS)
			for name, data := range kept {
				files[name] = &fstest.MapFile{Data: data}
			}
			lab = mustReadLab(t, files)
			if lab.Hash != want {
				t.Errorf("release %s: the stored lab has the hash %s, want %s", release, lab.Hash, want)
			}
		}
	}
}

func TestLintAsksForAMissingRelease(t *testing.T) {
	const loads = "load('kv/work.star', 'join')"
	for _, c := range []struct {
		release, loads string
		want           bool
	}{
		{frozen.Default, loads, true},
		{frozen.Default, "", false},
		{"0.11", loads, false},
		{frozen.Current(), loads, false},
	} {
		notes, _ := mustReadLab(t, labFolder(c.release, c.loads)).Lint()
		if got := strings.Contains(fmt.Sprint(notes), `Add release = "0.11"`); got != c.want {
			t.Errorf("release %s with %q: got the notes %q, want the line to add: %v", c.release, c.loads, notes, c.want)
		}
	}
}

func TestMistakesInRelease(t *testing.T) {
	for argument, want := range map[string]string{
		`release = "99.0"`:      `found "99.0". If that is a newer release, upgrade grade`,
		`release = "default"`:   `lab.star:1: release: expected "0.1" to`,
		`release = 0.10`:        "lab.star:1: release: write it in quotes",
		`release = "0." + "10"`: "directly in the call",
		`**{"release": "0.10"}`: "directly in the call",
		`release = "0.11"`:      "name depose_before_commit not found",
	} {
		files := labFolder(frozen.Default, "load('kv/busy.star', 'depose_before_commit')")
		files["lab.star"].Data = []byte("lab(name = 'mine', parts = ['mine.star'], " + argument + ")")
		if _, err := ReadLab(files); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got the error %v, want one with %q", argument, err, want)
		}
	}
}
