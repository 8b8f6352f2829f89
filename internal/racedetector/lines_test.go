package racedetector

import (
	"flag"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

var programsFlag = flag.String("programs", fixtures+"variants/*", "compare the lines in the Rafts that match this `pattern`")

// A listingKey identifies a load or a store in the compiler's assembly listing. Unlike the binary, the listing
// contains the source line of every instruction.
type listingKey struct {
	function string
	pc       instrument.PC // relative to the start of the function
	kind     instrument.SiteKind
	offset   uint32
}

var listingLine = regexp.MustCompile(`^\t0x\w+ (\d+) \((.*:\d+)\)\t[IF]\d\d(Load|Store)\w*\t\$(\d+)$`)

// listing compiles the student's package with -S, and returns the source lines of its loads and stores in the form
// "raft.go:12".
func listing(t *testing.T, src submission.Source, s testProgram) map[listingKey][]string {
	src.GoVersion = s.built.Go
	tree := must(submission.Prepare(src))
	dir := t.TempDir()
	for name, data := range tree.Files {
		must(0, os.MkdirAll(filepath.Join(dir, path.Dir(name)), 0o777))
		must(0, os.WriteFile(filepath.Join(dir, name), data, 0o666))
	}

	cmd := exec.Command("go", "build", "-trimpath", "-gcflags=-S", path.Dir(s.built.Sources[0].Module))
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	kinds := map[string]instrument.SiteKind{"Load": instrument.SiteLoad, "Store": instrument.SiteStore}
	places := map[listingKey][]string{}
	function := ""
	for line := range strings.SplitSeq(string(out), "\n") {
		if name, _, ok := strings.Cut(line, " STEXT"); ok {
			function = name
		} else if m := listingLine.FindStringSubmatch(line); m != nil {
			key := listingKey{function, instrument.PC(must(strconv.Atoi(m[1]))), kinds[m[3]], uint32(must(strconv.Atoi(m[4])))}
			places[key] = append(places[key], path.Base(m[2]))
		}
	}
	return places
}

// This test compares the source lines that the race detector infers with those in the compiler's assembly listing. It
// makes the detector ignore locks and channels, so that almost every memory access is reported as a race.
//
// A few differences are expected: the compiler attributes some loads to the line that uses the value, and two
// consecutive lines may read the same variable.
func TestLinesAreThoseOfTheCompiler(t *testing.T) {
	tier.Long(t)
	all, differ := 0, 0
	for _, dir := range must(filepath.Glob(*programsFlag)) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			src := raftSource(os.DirFS(dir))
			s := compile(t, src).withoutHooks(`^kit/sync|^sync|\.sem|\.chan|\.select`)
			places := listing(t, src, s)

			compared := map[*site]bool{}
			seen := map[[2]origin]bool{}
			for seed := range uint64(6) {
				sc := scenario{servers: 3, seed: seed}
				first := &pass{Program: s.Program, workLeft: ampleWork, seen: seen}
				s.run(sc, first.wrap, func() bool { return false })
				w := s.runPass(sc, newCollector(first.conflicts)).collector

				for _, c := range first.conflicts {
					r, ok := s.describeConflict(c, w)
					for _, access := range c.accesses {
						site := w.details[access.serial].site
						if want := s.listedAt(places, site); ok && want != nil && !compared[site] {
							compared[site] = true
							if !hasLine(t, r, site.Kind == instrument.SiteStore, want) {
								differ++
							}
						}
					}
				}
			}
			all += len(compared)
		})
	}

	t.Logf("%d of %d lines differ", differ, all)
	if 20*differ >= all {
		t.Error("want fewer than one in twenty")
	}
}

// listedAt returns the source lines that the compiler's assembly listing gives for the load or store `at`. It returns
// nil if any of them is outside of the student's files.
func (s testProgram) listedAt(places map[listingKey][]string, at *site) (list []string) {
	for pc := at.First; pc <= at.Last && at.Size > 0; pc++ {
		list = append(list, places[listingKey{s.symbols.At(pc).Name, pc - pc.Start(), at.Kind, at.Offset}]...)
	}
	for _, place := range list {
		if !slices.ContainsFunc(s.built.Sources, func(f submission.SourceFile) bool { return strings.HasPrefix(place, path.Base(f.Path)) }) {
			return nil // a library's function was inlined
		}
	}
	return list
}

// hasLine reports whether one of the wanted source lines appears in the race's stack traces. It looks only at the
// writing accesses if `writes` is true, and otherwise only at the reading ones.
func hasLine(t *testing.T, r Race, writes bool, want []string) bool {
	var got []string
	for _, a := range r.Accesses {
		if a.Write != writes {
			continue
		}
		if slices.ContainsFunc(a.Stack, func(p Place) bool { return slices.Contains(want, path.Base(p.String())) }) {
			return true
		}
		got = append(got, a.Where().En)
	}
	t.Logf("%s, write %v: got %q, but the compiler says %q", r.Variable, writes, got, slices.Compact(want))
	return false
}
