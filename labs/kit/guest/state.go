package guest

import (
	"reflect"
	"runtime"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Limits for the description of a server's state.
const (
	maxFields = 100  // of all structs together
	maxValue  = 400  // bytes of one field's value
	maxNodes  = 4000 // values visited
	maxDepth  = 6
)

// state returns the fields of the student's server, unexported ones too, as alternating
// names and values. Fields of a struct that is not the Raft server have its type's name in
// front. The host undoes everything that this changes, so it may allocate and iterate maps.
func (s *server) state() []string {
	if s.node == nil || s.unstarted {
		return nil
	}
	d := describer{start: virtualStart()}
	all := s.node.Remote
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
	return d.out
}

// A describer turns values into text.
type describer struct {
	root    reflect.Type // of the server: its logger, for example, may point back to it
	out     []string
	visited int
	start   int64 // virtual time at which the process's monotonic clock was 0
	lists   int   // around the present value: structs in lists have no field names
	b       []byte
}

// fields appends the fields of a struct, and those of structs in it.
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
		d.b = d.b[:0]
		d.value(f, 0)
		if len(d.b) > maxValue {
			d.b = append(d.b[:maxValue-3], "..."...)
		}
		d.out = append(d.out, prefix+t.Name, string(d.b))
	}
}

// uninformative reports whether values of a type say nothing about the server: the lab's own
// objects, functions, and what only synchronizes.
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

// opaque reports whether a struct is shown as one value.
func opaque(t reflect.Type) bool {
	switch t.PkgPath() {
	case "time", "sync", "sync/atomic", "math/rand":
		return true
	}
	return strings.HasSuffix(t.PkgPath(), "/sync")
}

func (d *describer) value(v reflect.Value, depth int) {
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
		d.mapping(v, depth)
	case reflect.Struct:
		d.structure(v, depth)
	default:
		d.b = append(d.b, v.Kind().String()...)
	}
}

func cut(s string) string {
	if len(s) > maxValue/4 {
		return s[:maxValue/4] + "..."
	}
	return s
}

// list shows the first and the last elements of a long list.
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

// bytes shows text as it is, and the length of anything else.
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

func (d *describer) mapping(v reflect.Value, depth int) {
	const most = 16
	var pairs []string
	keep := d.b
	for _, k := range v.MapKeys() {
		d.b = nil
		d.value(k, depth+1)
		d.b = append(d.b, ':')
		d.value(v.MapIndex(k), depth+1)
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

func (d *describer) structure(v reflect.Value, depth int) {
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

// lock shows where a lock was taken; held is the sched.Held of a kit's lock.
func (d *describer) lock(held reflect.Value) {
	if held.FieldByName("position").Int() == 0 {
		d.b = append(d.b, "free"...)
		return
	}
	f, _ := runtime.CallersFrames([]uintptr{uintptr(held.FieldByName("pc").Uint())}).Next()
	d.b = append(append(d.b, "locked at "...), f.File...)
	d.b = strconv.AppendInt(append(d.b, ':'), int64(f.Line), 10)
}

// time shows a time.Time as a time of the simulation. wall and ext are its first fields.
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

func indirect(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Ptr || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

func (s *server) emitState() {
	s.emit(&wire.Frame{Kind: wire.FxState, X: wire.AppendTexts(nil, s.state()...)})
}
