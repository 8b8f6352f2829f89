package labgob

import (
	"reflect"
	"strconv"
	"sync"
	"sync/atomic"
)

// concrete is a registered type, which may be sent inside an interface value.
type concrete struct {
	name string
	info *info // for the type as it was registered, including pointers
	tag  byte  // 1 + the index in basicTypes, or 0 for other types
}

// registry holds the registered types. Like gob's registry, it is global. Its maps are copied on write, so reading
// needs no lock.
var registry struct {
	sync.Mutex
	basic sync.Once    // registers basicTypes on first use
	maps  atomic.Value // holds a struct of the type `registered`
}

type registered struct {
	byName map[string]*concrete
	byBase map[reflect.Type]*concrete // keyed by the type without its pointers
}

// basicTypes lists the types that interface values may contain without registration. Messages identify each of these
// types by a tag, which is its index in this list plus 1.
var basicTypes = []interface{}{
	int(0), int8(0), int16(0), int32(0), int64(0),
	uint(0), uint8(0), uint16(0), uint32(0), uint64(0),
	float32(0), float64(0), complex64(0), complex128(0), uintptr(0), false, "",
	[]byte(nil), []int(nil), []int8(nil), []int16(nil), []int32(nil), []int64(nil),
	[]uint(nil), []uint16(nil), []uint32(nil), []uint64(nil),
	[]float32(nil), []float64(nil), []complex64(nil), []complex128(nil), []uintptr(nil), []bool(nil), []string(nil),
}

// Tags of the basic types that are most frequent in commands.
const (
	tagInt    = 1
	tagInt64  = 5
	tagBool   = 16
	tagString = 17
)

// known returns the registry's maps, and creates them on first use. The grader starts thousands of servers, and many of
// them never need the maps, because their commands are only numbers and strings.
func known() registered {
	registry.basic.Do(func() {
		r := registered{make(map[string]*concrete, len(basicTypes)),
			make(map[reflect.Type]*concrete, len(basicTypes))}
		infos := addInfos(basicTypes)
		for i, in := range infos {
			c := &concrete{in.typ.String(), in, byte(i + 1)}
			r.byName[c.name], r.byBase[in.typ] = c, c
		}
		registry.maps.Store(r)
	})
	return registry.maps.Load().(registered)
}

func concreteOf(base reflect.Type) *concrete {
	if c := known().byBase[base]; c != nil {
		return c
	}
	return withShared().byBase[base]
}

func concreteNamed(name []byte) *concrete {
	if c := known().byName[string(name)]; c != nil {
		return c
	}
	return withShared().byName[string(name)]
}

// Register allows the argument's type, and pointers to that type, to be sent inside interface values. The sender and
// the receiver must both register the type. Register panics if another type has the same name, or if the type already
// has another name.
func Register(value interface{}) { register(defaultName(reflect.TypeOf(value)), value) }

// RegisterName is like Register, but uses the given name.
func RegisterName(name string, value interface{}) { register(name, value) }

// defaultName returns the same name as gob: the path of the package and the name of the type.
// Types without a name, and pointers, are written as in Go.
func defaultName(t reflect.Type) string {
	if t.Name() == "" || t.PkgPath() == "" {
		return t.String()
	}
	return t.PkgPath() + "." + t.Name()
}

func register(name string, value interface{}) {
	if name == "" {
		panic("labgob: attempt to register empty name")
	}
	in := infoOf(value)
	in.warnNames()
	base, _, err := flatten(in.typ)
	if err != nil {
		panic(err)
	}
	registry.Lock()
	defer registry.Unlock()
	old := known()
	if c := old.byName[name]; c != nil && c.info != in {
		panic("labgob: registering duplicate types for " + strconv.Quote(name) + ": " + c.info.typ.String() + " != " +
			in.typ.String())
	}
	if c := old.byBase[base]; c != nil {
		if c.name != name {
			panic("labgob: registering duplicate names for " + in.typ.String() + ": " + strconv.Quote(c.name) +
				" != " + strconv.Quote(name))
		}
		return
	}
	r := registered{make(map[string]*concrete, len(old.byName)+1),
		make(map[reflect.Type]*concrete, len(old.byBase)+1)}
	for k, v := range old.byName {
		r.byName[k] = v
	}
	for k, v := range old.byBase {
		r.byBase[k] = v
	}
	c := &concrete{name: name, info: in}
	r.byName[name], r.byBase[base] = c, c
	registry.maps.Store(r)
	share(name, in)
}
