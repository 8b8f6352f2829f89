package guest

import (
	"reflect"
	"runtime"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file formats the fields of a student's server as text, for the grader to show. These constants limit the text.
const (
	maxFields = 100  // fields of all structs together
	maxValue  = 400  // bytes of one field's value
	maxNodes  = 4000 // values visited in total
	maxDepth  = 6    // levels of nesting within one value
)

// state returns all fields of the student's server as alternating names and values. A service's fields have a prefix,
// as in "KVServer.data". The fields of the last value in Node.Remote, usually the Raft, have none. The grader undoes
// all changes to memory afterwards, so this code can allocate and iterate over maps without affecting the run.
//
// If path is not empty, state returns only the text of that element, as described for wire.FxState.
func (s *server) state(path []string) []string {
	if s.node == nil || s.unstarted {
		return nil
	}
	all := s.node.Remote
	d := describer{start: virtualStart(), path: path, servers: all}
	for i, x := range all {
		v := indirect(reflect.ValueOf(x))
		if v.Kind() != reflect.Struct || uninformative(v.Type()) {
			continue
		}
		prefix := ""
		if i < len(all)-1 {
			prefix = v.Type().Name() + "."
		}
		d.root = v.Type()
		d.fields(v, prefix, 0)
	}
	if len(path) > 0 {
		return []string{d.element(d.found, path[1:])}
	}
	return d.out
}

// A describer turns values into text.
type describer struct {
	servers []interface{} // pointers to the service and its Raft, whose fields are listed only once
	root    reflect.Type  // the server's type; pointers back to it, as in a logger, are skipped
	out     []string      // alternating field names and values
	visited int           // the number of values so far, limited by maxNodes
	start   int64         // virtual time at which the process's monotonic clock was 0
	lists   int           // how many lists enclose the current value; structs in lists omit field names
	b       []byte        // the text of the current field's value

	// If path is not empty, the method fields formats nothing, and stores the field named path[0] in `found`.
	path  []string
	found reflect.Value
}

// fields appends the fields of the struct v to d.out. It flattens two levels of nested structs, as in "log.entries".
func (d *describer) fields(v reflect.Value, prefix string, depth int) {
	for i := 0; i < v.NumField() && len(d.out) < 2*maxFields; i++ {
		t, f := v.Type().Field(i), v.Field(i)
		holdsOurs := f.Kind() == reflect.Interface && !f.IsNil() && uninformative(f.Elem().Type())
		if t.Name == "_" || uninformative(f.Type()) || holdsOurs {
			continue
		}
		if f.Kind() == reflect.Ptr && !f.IsNil() {
			if f = f.Elem(); f.Type() == d.root {
				continue
			}
		}
		if f.Kind() == reflect.Struct && depth < 2 && !opaque(f.Type()) && f.NumField() > 0 {
			if t.Anonymous {
				d.fields(f, prefix, depth+1)
			} else {
				d.fields(f, prefix+t.Name+".", depth+1)
			}
			continue
		}
		if len(d.path) > 0 {
			if prefix+t.Name == d.path[0] {
				d.found = f
			}
			continue
		}
		d.b = d.b[:0]
		d.value(f, 0)
		if len(d.b) > maxValue {
			d.b = append(d.b[:maxValue-3], "..."...)
		}
		d.out = append(d.out, prefix+t.Name, string(d.b))
	}
}

// uninformative reports whether values of type t reveal nothing about the server's state, and so are left out. Examples
// are functions, ClientEnd, Persister and WaitGroup.
func uninformative(t reflect.Type) bool {
	for t.Kind() == reflect.Ptr || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Func, reflect.UnsafePointer:
		return true
	case reflect.Struct:
		switch t.Name() {
		case "ClientEnd", "Persister", "WaitGroup", "Once", "Cond", "Pool", "noCopy":
			return true
		}
		return strings.HasSuffix(t.PkgPath(), "/coreraft") // the reference Raft
	}
	return false
}

// opaque reports whether t is a library type, such as time.Time or sync.Mutex, whose internal fields are not shown.
func opaque(t reflect.Type) bool {
	switch t.PkgPath() {
	case "time", "sync", "sync/atomic", "math/rand":
		return true
	}
	return strings.HasSuffix(t.PkgPath(), "/sync")
}

func (d *describer) value(v reflect.Value, depth int) { // appends the text for v to d.b
	if d.visited++; d.visited > maxNodes || depth > maxDepth || len(d.b) > maxValue {
		d.b = append(d.b, "..."...)
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		d.b = strconv.AppendBool(d.b, v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if v.Type().PkgPath() == "time" && v.Type().Name() == "Duration" {
			d.b = append(d.b, time.Duration(v.Int()).String()...)
			return
		}
		d.b = strconv.AppendInt(d.b, v.Int(), 10)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		d.b = strconv.AppendUint(d.b, v.Uint(), 10)
	case reflect.Float32, reflect.Float64:
		d.b = strconv.AppendFloat(d.b, v.Float(), 'g', -1, 64)
	case reflect.String:
		d.b = strconv.AppendQuote(d.b, cut(v.String()))
	case reflect.Ptr, reflect.Interface:
		if v.IsNil() {
			d.b = append(d.b, "nil"...)
			return
		}
		if d.isServer(v) {
			d.b = append(append(d.b, '*'), v.Type().Elem().Name()...)
			return
		}
		d.value(v.Elem(), depth+1)
	case reflect.Chan:
		if v.IsNil() {
			d.b = append(d.b, "nil"...)
			return
		}
		d.b = append(d.b, "holds "...)
		d.b = strconv.AppendInt(d.b, int64(v.Len()), 10)
		if v.Cap() > 0 {
			d.b = append(d.b, " of "...)
			d.b = strconv.AppendInt(d.b, int64(v.Cap()), 10)
		}
	case reflect.Func, reflect.UnsafePointer:
		d.b = append(d.b, v.Kind().String()...)
	case reflect.Slice, reflect.Array:
		d.list(v, depth)
	case reflect.Map:
		d.mapping(v.MapKeys(), v.MapIndex, depth)
	case reflect.Struct:
		d.structure(v, depth)
	default:
		d.b = append(d.b, v.Kind().String()...)
	}
}

// isServer reports whether v points to one of d.servers. A command that asks for v by its path gets its fields anyway.
func (d *describer) isServer(v reflect.Value) bool {
	for _, x := range d.servers {
		if server := reflect.ValueOf(x); v.Kind() == reflect.Ptr && v.Type() == server.Type() && v.Pointer() == server.Pointer() {
			return len(d.path) == 0
		}
	}
	return false
}

func cut(s string) string { // shortens a long string
	if len(s) > maxValue/4 {
		return s[:maxValue/4] + "..."
	}
	return s
}

// list formats a slice or an array. If there are many elements, it shows only the first 2 and the last 6.
func (d *describer) list(v reflect.Value, depth int) {
	n := v.Len()
	if v.Type().Elem().Kind() == reflect.Uint8 {
		d.bytes(v)
		return
	}
	const first, last = 2, 6
	d.b = append(d.b, '[')
	for i := 0; i < n; i++ {
		if i > 0 {
			d.b = append(d.b, ' ')
		}
		if n > first+last+1 && i == first {
			d.b = append(d.b, "..."...)
			d.b = strconv.AppendInt(d.b, int64(n-first-last), 10)
			d.b = append(d.b, " more... "...)
			i = n - last
		}
		d.lists++
		d.value(v.Index(i), depth+1)
		d.lists--
	}
	d.b = append(d.b, ']')
}

// bytes formats a byte slice or array as a quoted string if it is short and printable, and as "N bytes" otherwise.
func (d *describer) bytes(v reflect.Value) {
	b := make([]byte, v.Len())
	printable := len(b) <= maxValue/4
	for i := 0; printable && i < len(b); i++ {
		b[i] = byte(v.Index(i).Uint())
		printable = ' ' <= b[i] && b[i] <= '~'
	}
	if printable {
		d.b = strconv.AppendQuote(d.b, string(b))
		return
	}
	d.b = append(strconv.AppendInt(d.b, int64(len(b)), 10), " bytes"...)
}

// mapping formats up to 16 entries of a map, sorted.
func (d *describer) mapping(keys []reflect.Value, valueOf func(key reflect.Value) reflect.Value, depth int) {
	const most = 16
	var pairs []string
	keep := d.b
	for _, k := range keys {
		d.b = nil
		d.value(k, depth+1)
		d.b = append(d.b, ':')
		d.value(valueOf(k), depth+1)
		pairs = append(pairs, string(d.b))
	}
	sort.Strings(pairs)
	if len(pairs) > most {
		pairs = append(pairs[:most:most], "...")
	}
	d.b = append(keep, '{')
	d.b = append(d.b, strings.Join(pairs, " ")...)
	d.b = append(d.b, '}')
}

func (d *describer) syncMap(m *sync.Map, depth int) {
	var keys []reflect.Value
	m.Range(func(key, _ interface{}) bool {
		keys = append(keys, reflect.ValueOf(&key).Elem())
		return true
	})
	d.mapping(keys, func(key reflect.Value) reflect.Value {
		value, _ := m.Load(key.Interface())
		return reflect.ValueOf(&value).Elem()
	}, depth)
}

func (d *describer) structure(v reflect.Value, depth int) { // appends the text for the struct v to d.b
	t := v.Type()
	switch {
	case t.PkgPath() == "time" && t.Name() == "Time":
		d.time(v.Field(0).Uint(), v.Field(1).Int())
		return
	case t.PkgPath() == "time":
		d.b = append(d.b, strings.ToLower(t.Name())...)
		return
	case t.PkgPath() == "sync/atomic":
		if f := v.FieldByName("v"); f.IsValid() {
			d.value(f, depth+1)
		}
		return
	case t == reflect.TypeOf(sync.Map{}) && v.CanAddr():
		d.syncMap((*sync.Map)(unsafe.Pointer(v.UnsafeAddr())), depth)
		return
	case opaque(t):
		if f := v.FieldByName("held"); f.IsValid() && f.Kind() == reflect.Struct {
			d.lock(f)
		} else {
			d.b = append(d.b, t.Name()...)
		}
		return
	}
	d.b = append(d.b, '{')
	some := false
	for i := 0; i < v.NumField(); i++ {
		if t.Field(i).Name == "_" || uninformative(v.Field(i).Type()) {
			continue
		}
		if some {
			d.b = append(d.b, ' ')
		}
		some = true
		if d.lists == 0 {
			d.b = append(append(d.b, t.Field(i).Name...), ':')
		}
		d.value(v.Field(i), depth+1)
	}
	d.b = append(d.b, '}')
}

// lock formats a lock as "free" or as "locked at raft/raft.go:42". Its argument is the lock's sched.Held.
func (d *describer) lock(held reflect.Value) {
	if held.FieldByName("position").Int() == 0 {
		d.b = append(d.b, "free"...)
		return
	}
	f, _ := runtime.CallersFrames([]uintptr{uintptr(held.FieldByName("pc").Uint())}).Next()
	d.b = append(append(d.b, "locked at "...), f.File...)
	d.b = strconv.AppendInt(append(d.b, ':'), int64(f.Line), 10)
}

// time formats a time.Time as virtual seconds since the start of the run. wall and ext are the Time's private fields.
func (d *describer) time(wall uint64, ext int64) {
	const monotonic = 1 << 63
	switch {
	case wall&monotonic != 0:
		d.b = strconv.AppendFloat(d.b, float64(d.start+ext)/1e9, 'f', 6, 64)
		d.b = append(d.b, " s"...)
	case wall == 0 && ext == 0:
		d.b = append(d.b, "never"...)
	default:
		d.b = append(d.b, "a date"...)
	}
}

// virtualStart returns the virtual time at which this process's monotonic clock was 0.
func virtualStart() int64 {
	return sched.Now() - reflect.ValueOf(time.Now()).Field(1).Int()
}

func indirect(v reflect.Value) reflect.Value { // follows all pointers and interfaces in v
	for v.Kind() == reflect.Ptr || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

func (s *server) emitState(encodedPath []byte) {
	path, _ := wire.ParseTexts(encodedPath) // the grader encoded it
	s.emit(&wire.Frame{Kind: wire.FxState, X: wire.AppendTexts(nil, s.state(path)...)})
}
