package exectrace

// This file traces the contents of a key/value service's maps. After each statement that may store something, it reads
// all maps from the server's memory and records the keys whose values changed.
//
// It interprets the type descriptors that the Go compiler stores in the module. Parameters of type uint64 are named as
// in memory.go: `t` is the address of a type descriptor, and `at` is the address of a value.

import (
	"go/ast"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// A Slot identifies one entry in a key/value server's Go maps: which map, and which key.
type Slot struct {
	Path string // field path from the server to the map, such as ".shards.3.data"
	Key  string // keys that aren't strings have the prefix "#"
}

// Field returns the name of the field that holds the map.
func (s Slot) Field() string {
	for _, name := range slices.Backward(strings.Split(s.Path, ".")) {
		// Skip slice indexes and map keys, which begin with a digit or with '#'.
		if name != "" && name[0] > '9' {
			return name
		}
	}
	return ""
}

// Content summarizes the value of a map entry. The zero Content stands for a missing key.
type Content struct {
	Text string // the longest string in the value
	All  string // all strings and numbers in the value, concatenated for comparisons
}

// A Change records that a key in a map got a new value. When a server starts or restarts, each key that it begins with
// gets a Change in which Old is the zero Content.
type Change struct {
	Slot
	Server, At int // At is an index into Trace.Marks
	Old, New   Content
	Boot       bool // the value was written by the function that starts the server
}

// changeIndex is a pseudo-variable. Each change to a map is recorded as a write to it, which orders the change among
// the trace's other events. The written value is an index into Trace.changes.
const changeIndex Variable = "[]"

// Changes returns the changes to the maps of all servers, in execution order. It is empty unless Recorder.Maps was
// set.
func (t *Trace) Changes() (list []Change) {
	for server := range t.Servers {
		for _, v := range t.history[variableKey{server, changeIndex}] {
			c := t.changes[v.Element(0)]
			c.At = v.At
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b Change) int { return a.At - b.At })
	return list
}

// Stores reports whether the statement may modify a data structure: it assigns to something other than a plain
// identifier, or calls Decode, delete or clear.
func (s *Statement) Stores() bool {
	var targets []ast.Expr
	switch n := s.Node.(type) {
	case *ast.AssignStmt:
		targets = n.Lhs
	case *ast.IncDecStmt:
		targets = []ast.Expr{n.X}
	}

	return s.Call("Decode", "delete", "clear") != nil || slices.ContainsFunc(targets, func(e ast.Expr) bool {
		_, local := e.(*ast.Ident)
		return !local
	})
}

// A mapWatcher follows a server's maps until the server crashes.
type mapWatcher struct {
	roots     [][2]uint64      // the type and the address of each value with RPC handlers
	slots     map[Slot]Content // the contents at the last reading
	skipped   map[uint64]bool  // by struct type: whether it belongs to Raft or to a library
	readsLeft int              // how many of the next calls of watchMaps must read the maps
}

// watchMaps reads the server's maps if they may have changed. It is called at each probe (a callback inserted into the
// student's code), before that probe's events are added to the trace. `number` identifies the probe, and sp is the
// program's stack pointer.
func (s *tracedServer) watchMaps(m memory, number int, sp uint32) {
	w := &s.maps
	boot := number == instrument.ProbeServer
	if boot {
		// The server's RPC methods are being registered, and the server is on the stack as an interface value.
		at := uint64(sp) + wordSize
		w.roots = append(w.roots, [2]uint64{m.elem(m.word(at)), m.word(at + wordSize)})
		w.skipped = map[uint64]bool{}
		w.readsLeft = 1
	}

	if w.readsLeft > 0 && w.roots != nil {
		w.readsLeft--
		s.readMaps(m, boot)
	}

	blocks := s.r.trace.blocks
	b := number - instrument.ProbeBlock
	if 0 <= b && b < len(blocks) && slices.ContainsFunc(blocks[b], (*Statement).Stores) {
		// Read the maps at the next two probes, because m[k] = v spans two basic blocks: a runtime call finds the
		// entry's address, and the next block stores v there.
		w.readsLeft = 2
	}
}

// readMaps reads the server's maps, and records a Change for each entry that differs from the last reading.
func (s *tracedServer) readMaps(m memory, boot bool) {
	old := s.maps.slots
	r := mapReader{memory: m, slots: map[Slot]Content{}, seen: map[uint64]bool{}, skipped: s.maps.skipped}
	for _, root := range s.maps.roots {
		r.seen[root[1]] = true
		r.read(root[0], root[1], "", 0, new(contentBuilder))
	}

	s.r.spend(r.work / 4)
	if r.work > maxMapWork {
		// The reading is incomplete, so the unread keys would appear to be deleted. End the trace instead.
		s.r.trace.Full = true
		s.r.ended = true
		return
	}

	differ := map[Slot]bool{}
	for _, side := range []map[Slot]Content{old, r.slots} {
		for slot := range side {
			if old[slot] != r.slots[slot] {
				differ[slot] = true
			}
		}
	}

	t := &s.r.trace
	for _, slot := range slices.SortedFunc(maps.Keys(differ), func(a, b Slot) int {
		return strings.Compare(a.Path+" "+a.Key, b.Path+" "+b.Key)
	}) {
		s.markWrite(&cell{name: changeIndex, value: []int64{int64(len(t.changes))}})
		t.changes = append(t.changes, Change{Slot: slot, Server: s.node, Old: old[slot], New: r.slots[slot], Boot: boot})
		s.r.spend(1 + len(r.slots[slot].All)/bytesPerCost)
	}
	s.maps.slots = r.slots
}

// Byte offsets and flags from Go's packages internal/abi and internal/runtime/maps. There are more in memory.go.
const (
	arrayLength  = 64 // in an array type: the length
	mapGroupSpan = 80 // in a map type: the group size, followed by the slot size, the element offset and the flags
	indirectKey  = 4  // flag: slots hold pointers to the keys
	indirectElem = 8  // flag: slots hold pointers to the elements
	tableGroups  = 16 // in a map's table: the pointer to the groups, followed by their number minus 1
)

// maxMapWork limits the work for one reading of a server's maps. Visiting a value costs about 1.
const maxMapWork = 20_000

// A mapReader collects the entries of all maps that are reachable from a value. It skips the structs of Raft and of
// libraries.
type mapReader struct {
	memory
	slots   map[Slot]Content
	seen    map[uint64]bool // the pointers that lead to the current value, to detect cycles
	skipped map[uint64]bool // shared with mapWatcher.skipped
	work    int
}

// A contentBuilder collects the parts of a Content.
type contentBuilder struct {
	text    string
	all     []byte
	notData bool // the value contains a channel, a function or a map, so it isn't recorded as a map entry
}

func (v *contentBuilder) add(part string) { v.all = append(append(v.all, part...), 0) }

var raftPackage = regexp.MustCompile(`(^|/)(raft1?|coreraft|guest)$`)

// read visits the value at the address `at`, whose type descriptor is at the address t. It adds the value's strings
// and numbers to v, and the entries of its maps to r.slots.
func (r *mapReader) read(t, at uint64, path string, depth int, v *contentBuilder) {
	// Long paths cost extra, because a map key is copied into the path of every value below it.
	r.work += 1 + len(path)>>6
	if r.work > maxMapWork || depth > 2*maxDepth || at == 0 {
		return
	}

	switch k := r.kind(t); {
	case reflect.Bool <= k && k <= reflect.Uint64:
		v.add(strconv.FormatInt(r.integer(at, r.word(t)), 10))
	case k == reflect.String, k == reflect.Slice && r.kind(r.elem(t)) == reflect.Uint8:
		text := string(r.readBytes(r.word(at), r.word(at+wordSize)))
		r.work += len(text) >> 7
		v.add(text)
		if len(text) > len(v.text) {
			v.text = text
		}
	case k == reflect.Pointer:
		r.readTarget(r.elem(t), r.word(at), path, depth, v)
	case k == reflect.Interface:
		// The first word is the dynamic type or, if the interface has methods, an itab that points to the type.
		dynamic := r.word(at)
		if methods := r.word(t + typeList + wordSize); methods > 0 {
			dynamic = r.word(dynamic + wordSize)
		}
		if r.kind(dynamic) == reflect.Pointer {
			r.readTarget(r.elem(dynamic), r.word(at+wordSize), path, depth, v)
		}
	case k == reflect.Struct:
		r.readFields(t, at, path, depth, v)
	case k == reflect.Array:
		r.readList(r.elem(t), at, r.word(t+arrayLength), path, depth, v)
	case k == reflect.Slice:
		r.readList(r.elem(t), r.word(at), r.word(at+wordSize), path, depth, v)
	case k == reflect.Map:
		v.notData = true
		r.readMap(t, r.word(at), path, depth)
	case k == reflect.Chan, k == reflect.Func:
		v.notData = true
	}
}

// readTarget reads the value that a pointer refers to, unless the pointer closes a cycle.
func (r *mapReader) readTarget(t, at uint64, path string, depth int, v *contentBuilder) {
	if !r.seen[at] {
		r.seen[at] = true
		r.read(t, at, path, depth+1, v)
		delete(r.seen, at)
	}
}

func (r *mapReader) readFields(t, at uint64, path string, depth int, v *contentBuilder) {
	skip, known := r.skipped[t]
	if !known {
		pkg := r.name(r.word(t + typeElem))
		skip = libraryPackage.MatchString(pkg) || raftPackage.MatchString(pkg)
		r.skipped[t] = skip
	}

	for i := uint64(0); !skip && i < min(r.word(t+typeList+wordSize), maxCells); i++ {
		field := r.word(t+typeList) + fieldSize*i
		r.read(r.word(field+wordSize), at+r.word(field+2*wordSize), path+"."+r.name(r.word(field)), depth+1, v)
	}
}

// readList reads the n elements of a slice or array. It concatenates their strings, because a service may store the
// value of one key as a list of pieces.
func (r *mapReader) readList(t, at, n uint64, path string, depth int, v *contentBuilder) {
	var joined strings.Builder
	for i := uint64(0); i < n && r.work <= maxMapWork; i++ {
		var e contentBuilder
		r.read(t, at+i*r.word(t), path+"."+strconv.FormatUint(i, 10), depth+1, &e)
		joined.WriteString(e.text)
		v.all = append(v.all, e.all...)
		v.notData = v.notData || e.notData
	}
	if joined.Len() > len(v.text) {
		v.text = joined.String()
	}
}

// readMap reads all entries of a map. Go stores them in groups of eight slots. A small map points directly to its only
// group, and a large map points to a directory of tables with several groups each.
func (r *mapReader) readMap(t, at uint64, path string, depth int) {
	if r.word(at) == 0 {
		return
	}

	directory := r.word(at + mapGroup)
	tables := r.word(at + mapGroup + wordSize)
	if tables == 0 {
		r.readGroup(t, directory, path, depth)
	}
	for i := uint64(0); i < tables && r.work <= maxMapWork; i++ {
		table := r.word(directory + i*wordSize)
		r.work++
		for g := uint64(0); g <= r.word(table+tableGroups+wordSize) && r.work <= maxMapWork; g++ {
			r.readGroup(t, r.word(table+tableGroups)+g*r.word(t+mapGroupSpan), path, depth)
		}
	}
}

// readGroup reads the entries in one group of a map. A group begins with one control byte per slot, whose top bit is
// set if the slot is unused.
func (r *mapReader) readGroup(t, group uint64, path string, depth int) {
	r.work++
	size := r.word(t + mapGroupSpan + wordSize)
	offset := r.word(t + mapGroupSpan + 2*wordSize)
	flags := r.integer(t+mapGroupSpan+3*wordSize, 4)

	for i := range uint64(mapGroupSize) {
		if empty := r.integer(group+i, 1) < 0; empty {
			continue
		}

		keyAt := group + mapGroupSize + i*size
		elemAt := keyAt + offset
		if flags&indirectKey != 0 {
			keyAt = r.word(keyAt)
		}
		if flags&indirectElem != 0 {
			elemAt = r.word(elemAt)
		}

		var key, elem contentBuilder
		r.read(r.elem(t), keyAt, path, depth+1, &key)
		name := strings.TrimSuffix(string(key.all), "\x00")
		if r.kind(r.elem(t)) != reflect.String {
			name = "#" + name
		}

		r.read(r.word(t+typeList), elemAt, path+".#"+strings.ReplaceAll(name, ".", ""), depth+1, &elem)
		if !elem.notData {
			r.slots[Slot{Path: path, Key: name}] = Content{Text: elem.text, All: string(elem.all) + "."}
		}
	}
}
