package labgob

import (
	"os"
	"reflect"
	"sync"
	"unsafe"
)

// warnings remembers the reported mistakes, so that each is reported only once. Like MIT's labgob, this file warns
// about lower-case fields, and about decoding into a used variable (one that contains nonzero values).
var warnings struct {
	sync.Mutex
	tell  func(string)          // set by SetWarn
	types map[reflect.Type]bool // the types that were checked for lower-case fields
	used  map[string]bool       // the names of the variables and fields that warnUsed reported
}

// SetWarn sets the function that receives warnings. Each warning is one line without a line break. By default, warnings
// are written to the standard output.
func SetWarn(warn func(string)) {
	warnings.Lock()
	defer warnings.Unlock()
	warnings.tell = warn
}

// warn prints a warning. The caller must hold warnings.Mutex.
func warn(s string) {
	if warnings.tell != nil {
		warnings.tell(s)
		return
	}
	os.Stdout.WriteString(s + "\n")
}

// warnNames warns about lower-case fields on the first use of a type. It also sets in.mayWarn and in.valueSize.
func (in *info) warnNames() {
	in.warnOnce.Do(func() {
		warnings.Lock()
		defer warnings.Unlock()
		if warnings.types == nil {
			warnings.types = make(map[reflect.Type]bool)
		}
		warnLower(in.typ)
		if in.pointer {
			in.valueSize = in.typ.Elem().Size()
			in.mayWarn = mayBeUsed(in.typ.Elem(), 2)
		}
	})
}

func warnLower(t reflect.Type) { // warns about each lower-case field in t and in the types nested in t
	if warnings.types[t] {
		return
	}
	warnings.types[t] = true
	if ext, _ := external(t, gobEncoderType, marshalerType); ext != 0 {
		return // a type that encodes itself can send its unexported fields
	}
	switch t.Kind() {
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			f := t.Field(i)
			if !exported(f.Name) {
				warn("labgob error: lower-case field " + f.Name + " of " + t.Name() +
					" in RPC or persist/snapshot will break your Raft")
			}
			warnLower(f.Type)
		}
	case reflect.Map:
		warnLower(t.Key())
		warnLower(t.Elem())
	case reflect.Ptr, reflect.Slice, reflect.Array:
		warnLower(t.Elem())
	}
}

// usedDepth limits how deep warnUsed searches for nonzero values. The three levels are the pointer, the struct, and the
// struct's fields. MIT's labgob has the same limit.
const usedDepth = 3

// mayBeUsed reports whether t contains a value that warnUsed checks: a bool, integer or string within usedDepth levels.
func mayBeUsed(t reflect.Type, depth int) bool {
	if depth > usedDepth {
		return false
	}
	switch k := t.Kind(); {
	case k == reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			if mayBeUsed(t.Field(i).Type, depth+1) {
				return true
			}
		}
		return false
	case k == reflect.Ptr:
		return mayBeUsed(t.Elem(), depth+1)
	default:
		return (k >= reflect.Bool && k <= reflect.Uintptr) || k == reflect.String
	}
}

// warnUsed warns if the variable that v points to contains nonzero values. Messages omit zero fields, so decoding
// would leave the old values in those fields.
func (in *info) warnUsed(v interface{}) {
	if !in.mayWarn || zeroMemory(unpack(&v).data, in.valueSize) {
		return
	}
	warnings.Lock()
	defer warnings.Unlock()
	warnUsed(reflect.ValueOf(v), 1, "")
}

func warnUsed(v reflect.Value, depth int, name string) { // checks v recursively; name is v's field path
	if depth > usedDepth {
		return
	}
	t := v.Type()
	switch k := t.Kind(); {
	case k == reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			field := t.Field(i).Name
			if name != "" {
				field = name + "." + field
			}
			warnUsed(v.Field(i), depth+1, field)
		}
	case k == reflect.Ptr:
		if !v.IsNil() {
			warnUsed(v.Elem(), depth+1, name)
		}
	case (k >= reflect.Bool && k <= reflect.Uintptr) || k == reflect.String:
		if v.IsZero() {
			return
		}
		if name == "" {
			name = t.Name()
		}
		if !warnings.used[name] {
			if warnings.used == nil {
				warnings.used = make(map[string]bool)
			}
			warnings.used[name] = true
			warn("labgob warning: Decoding into a non-default variable/field " + name + " may not work")
		}
	}
}

func zeroMemory(q unsafe.Pointer, size uintptr) bool { // reports whether all size bytes at q are zero
	i := uintptr(0)
	for ; i+8 <= size; i += 8 {
		if *(*uint64)(at(q, i)) != 0 {
			return false
		}
	}
	for ; i < size; i++ {
		if *(*byte)(at(q, i)) != 0 {
			return false
		}
	}
	return true
}
