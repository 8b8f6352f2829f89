package racedetector

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// A File is one of the student's files.
type File struct {
	Path     string // in the student's folder
	Compiled string // in stack traces
	Data     []byte
}

// A Program is a module with probes. It can check several runs at the same time.
type Program struct {
	Wasm []byte

	symbols *instrument.Symbols
	roles   []role // of each function
	sites   []site
	files   map[string]File // by their compiled names
	source  func() *source  // only a race needs it
}

// A site is a probe, with what the detector does there.
type site struct {
	instrument.Site
	role role // of its function
	hook hook // nil for a load or a store
}

// A hook is called with the address of a function's arguments.
type hook func(d *detector, t *task, args uint32)

// A role says what a function is.
type role uint8

const (
	unwatched   role = iota
	studentCode      // has some of the student's lines
	library          // works on its caller's memory
	encoder          // reads it for labgob
	decoder          // writes it for labgob
	kit
	goRuntime
	noEdges // its atomics and pools order nothing that the student can rely on
)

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

// plainName removes the student's module from the name of a function of the kit. That leaves "kit/guest.Main" or
// "labgob.Marshal".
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
	case slices.ContainsFunc(f.Files, p.isStudentFile): // also if they were inlined into our adapter
		return studentCode
	case slices.ContainsFunc(libraries, isDefinedIn) && !strings.HasSuffix(name, ".Seed"): // which writes 607 words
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

func (p *Program) roleAt(pc instrument.PC) role {
	if p.symbols.At(pc) == nil {
		return goRuntime
	}
	return p.roles[pc.Function()]
}

// nameAt returns the plain name of the function that contains an address, or "".
func (p *Program) nameAt(pc instrument.PC) string {
	if f := p.symbols.At(pc); f != nil {
		return plainName(f.Name)
	}
	return ""
}

// maxSites limits the time and the memory for compiling the probes. A service with its Raft has about 3,000.
const maxSites = 60_000

// Prepare adds probes to a module. It fails if the check would not be reliable, as with an unknown Go release.
func Prepare(wasm []byte, files []File) (*Program, error) {
	symbols, err := instrument.ReadSymbols(wasm)
	if err != nil {
		return nil, err
	}
	if err := checkHooks(symbols.Functions); err != nil {
		return nil, err
	}
	p := &Program{symbols: symbols, files: map[string]File{}, source: sync.OnceValue(func() *source { return parse(files) })}
	for _, f := range files {
		p.files[f.Compiled] = f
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
		p.sites = append(p.sites, site{s, p.roleAt(s.First), p.hookAt(s)})
	}
	return p, nil
}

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

// checkHooks returns an error if the detector would miss some synchronization.
func checkHooks(functions []instrument.Function) error {
	words := map[string]int{}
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
