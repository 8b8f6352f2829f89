package racedetector

// This file decides which functions of a compiled program get probes, and how the detector reacts to each probe. A
// probe is a call to the host that is inserted before a load, a store or a call, or at a function's entry or exit.

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// A Program is a WebAssembly module that is instrumented for the race detector. It can check several runs
// concurrently.
type Program struct {
	Wasm []byte

	symbols *instrument.Symbols
	roles   []role                // indexed like symbols.Functions
	sites   []site                // indexed by probe number
	files   map[string]SourceFile // keyed by SourceFile.Module

	// source parses the files on first use, because only the description of a race needs them.
	source func() *source
}

// A site is a place at which the instrumented code calls the race detector. Such a call is a "probe".
type site struct {
	instrument.Site
	role role // the role of the function that contains the probe
	hook hook // nil for a load or a store
}

// A hook is the detector's reaction when the program calls, enters or leaves a certain function. t represents the
// running goroutine. The function's arguments, followed by its results, are in memory at the address `args`, and
// d.word(args, n) reads the nth word of them.
type hook func(d *detector, t *task, args uint32)

// A role classifies a function by how the detector treats it.
type role uint8

const (
	unwatched   role = iota // none of the following
	studentCode             // contains at least one of the student's lines
	library                 // accesses its caller's memory, as slices.Sort does
	encoder                 // reads the student's values for labgob, the RPC codec
	decoder                 // writes the student's values for labgob
	kit                     // our code that calls the student's methods (package kit/guest)
	goRuntime               // Go's runtime
	noEdges                 // such as fmt: its internal atomics and pools don't count as synchronization
)

// Patterns for roleOf. The strings are prefixes of file paths, and the regular expressions match function names.
var (
	libraries = []string{
		"slices/", "maps/", "sort/", "container/", "internal/reflectlite/swapper.go",
		"math/rand/rand.go", "math/rand/rng.go", "math/rand/v2/pcg.go",
	}
	encoders        = regexp.MustCompile(`^labgob\.\(\*encoder\)\.(value|field|slice|element)$`)
	decoders        = regexp.MustCompile(`^labgob\.\(\*decoder\)\.(value|field|slice|byteSlice)$`)
	noEdgeFunctions = regexp.MustCompile(`^(sync\.\(\*(Pool|poolChain|poolDequeue)\)|sync/atomic\.\w+Pointer$|fmt\.|` +
		`labgob\.(Marshal|Unmarshal|\(\*buffers\)|\(\*LabEncoder\)\.Encode$))`)
)

// plainName shortens the name of a function in one of our support packages by removing the student's module path. That
// leaves a name such as "kit/guest.Main" or "labgob.Marshal". Other names are returned unchanged.
func plainName(name string) string {
	path, _, _ := strings.Cut(name, "[") // type arguments have paths too
	for _, start := range []string{"kit/guest.", "kit/sync.", "kit/sched.", "labgob.", "labrpc."} {
		if i := strings.LastIndex(path, start); i >= 0 {
			return name[i:]
		}
	}
	return name
}

func (p *Program) isStudentFile(file string) bool { return p.files[file].Path != "" }

func (p *Program) roleOf(f *instrument.Function) role {
	name := plainName(f.Name)
	isDefinedIn := func(prefix string) bool { return strings.HasPrefix(f.Files[0], prefix) }
	switch {
	case len(f.Files) == 0, strings.HasPrefix(name, "runtime."):
		return goRuntime
	case slices.ContainsFunc(f.Files, p.isStudentFile):
		// This includes our adapter functions if the compiler inlined the student's code into them.
		return studentCode
	case slices.ContainsFunc(libraries, isDefinedIn) && !strings.HasSuffix(name, ".Seed"):
		// The Seed methods are not watched, because seeding math/rand writes 607 words, which would be costly to
		// check.
		return library
	case strings.HasPrefix(name, "kit/guest."):
		return kit
	case encoders.MatchString(name):
		return encoder
	case decoders.MatchString(name):
		return decoder
	case noEdgeFunctions.MatchString(name):
		return noEdges
	}
	return unwatched
}

// roleAt returns the role of the function that contains pc. An unknown address counts as Go's runtime.
func (p *Program) roleAt(pc instrument.PC) role {
	if p.symbols.At(pc) == nil {
		return goRuntime
	}
	return p.roles[pc.Function()]
}

// nameAt returns the plainName of the function that contains pc, or "" for an unknown address.
func (p *Program) nameAt(pc instrument.PC) string {
	if f := p.symbols.At(pc); f != nil {
		return plainName(f.Name)
	}
	return ""
}

// maxSites limits the number of instrumented places in a program, and so the time and the memory needed to compile it.
// A service together with its Raft has about 3,000.
const maxSites = 60_000

// Prepare instruments a WebAssembly module for the race detector. It fails if race detection would be unreliable, as
// with an unknown Go release.
func Prepare(wasm []byte, files []SourceFile) (*Program, error) {
	symbols, err := instrument.ReadSymbols(wasm)
	if err != nil {
		return nil, err
	}
	if err := checkHooks(symbols.Functions); err != nil {
		return nil, err
	}

	p := &Program{
		symbols: symbols,
		files:   map[string]SourceFile{},
		source:  sync.OnceValue(func() *source { return parse(files) }),
	}
	for _, f := range files {
		p.files[f.Module] = f
	}
	for i := range symbols.Functions {
		p.roles = append(p.roles, p.roleOf(&symbols.Functions[i]))
	}

	var sites []instrument.Site
	p.Wasm, sites, err = instrument.Accesses(wasm, symbols, p.probesFor)
	if err != nil {
		return nil, err
	}
	if len(sites) > maxSites {
		return nil, i18n.Errorf("the program needs %d probes, but the limit is %d",
			"程序需要 %d 个探针，但上限是 %d", len(sites), maxSites)
	}

	for _, s := range sites {
		p.sites = append(p.sites, site{Site: s, role: p.roleAt(s.First), hook: p.hookAt(s)})
	}
	return p, nil
}

// probesFor decides where to instrument the function with the given index. A function that works on the student's data
// reports its memory accesses. A function that synchronizes goroutines reports its entry or exit.
func (p *Program) probesFor(function int) instrument.Watch {
	switch r := p.roles[function]; r {
	case studentCode, library, encoder, decoder:
		accesses := func(callee *instrument.Function) bool {
			return goruntime.CopyBy(callee.Name) != nil || (r == studentCode && channelCalls[callee.Name] != nil)
		}
		return instrument.Watch{Loads: r != decoder, Stores: r != encoder, Calls: accesses}
	}

	h := hooksOf(plainName(p.symbols.Functions[function].Name))
	return instrument.Watch{Entry: h.entry != nil, Exit: h.exit != nil}
}

// hookAt returns the function that the detector runs when the program reaches s. It returns nil if s is a plain load
// or store.
func (p *Program) hookAt(s instrument.Site) hook {
	switch s.Kind {
	case instrument.SiteCall:
		read := goruntime.CopyBy(s.Callee.Name)
		useChannel := channelCalls[s.Callee.Name]
		return func(d *detector, t *task, args uint32) {
			if read != nil {
				d.accessCopy(t, read(d.word, args))
			}
			if useChannel != nil && d.site.role == studentCode {
				useChannel(d, t, args)
			}
		}
	case instrument.SiteEntry:
		return hooksOf(p.nameAt(s.First)).entry
	case instrument.SiteExit:
		return hooksOf(p.nameAt(s.First)).exit
	}
	return nil
}

// checkHooks checks the functions that the detector must intercept, such as channel operations. Each must exist, must
// not be inlined, and must have arguments of the expected size. Otherwise the detector would miss synchronization and
// report false races.
func checkHooks(functions []instrument.Function) error {
	words := map[string]int{} // the size of the arguments and results, by function name
	inlined := map[string]bool{}
	for _, f := range functions {
		words[plainName(f.Name)] = (f.Args + wordSize - 1) / wordSize
		for _, name := range f.Inlined {
			inlined[plainName(name)] = true
		}
	}

	has := func(name string) bool { _, ok := words[name]; return ok || inlined[name] }
	for _, h := range slices.Concat(goruntime.Hooks, kitHooks) {
		switch needed := h.NeededBy == "" || has(h.NeededBy); {
		case inlined[h.Name]:
			return i18n.Errorf("the function %s is inlined", "函数 %s 被内联了", h.Name)
		case needed && !has(h.Name):
			return i18n.Errorf("the function %s is missing", "缺少函数 %s", h.Name)
		case has(h.Name) && words[h.Name] != h.Words:
			return i18n.Errorf("the function %s has %d words of arguments, expected %d",
				"函数 %s 的参数占 %d 个字，应为 %d 个", h.Name, words[h.Name], h.Words)
		}
	}

	if has(goruntime.EarlyFree) {
		return i18n.Errorf("the function %s reuses memory early", "函数 %s 会提前重用内存", goruntime.EarlyFree)
	}
	return nil
}
