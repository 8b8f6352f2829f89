package labgob

// This file builds programs. A program tells decode.go how to decode a sender's type (a wireType) into a local Go type.

import (
	"errors"
	"reflect"
)

// A decLink describes how to decode into a variable: follow its pointers, and then decode the value with op.
type decLink struct {
	op   op
	ptrs int          // the number of pointers to follow, such as 2 for **int
	typ  reflect.Type // the variable's type, including the pointers
	prog *program     // nil for booleans, numbers, strings and []byte
}

// A program holds the details for decoding one of the sender's types into one Go type. It is immutable once compiled.
type program struct {
	typ      reflect.Type // the receiver's type, without pointers
	fields   []decField   // for structs: the sender's fields, in order
	matched  int          // for structs: how many of these fields exist in typ
	key      decLink      // for maps
	elem     decLink      // for slices, arrays and maps
	elemSize uintptr      // for slices and arrays, in bytes
	length   int          // for arrays
	skip     *wireType    // for opSkip: the type of the value to discard

	// These fields describe the method of a type that decodes itself.
	ext     int  // refGob for GobDecode, or refBinary for UnmarshalBinary
	pointer bool // whether the method is called on a pointer
}

type decField struct { // describes how to decode one field of the sender's struct
	decLink
	off  uintptr // the field's offset in the receiver's struct
	name string
	path []int // if the field is behind an embedded pointer: the field indexes that lead to it
}

type programKey struct {
	typ  reflect.Type
	wire *wireType
}

// A compiler creates the program for a sender's type and a local type, and the programs for their nested types.
type compiler struct {
	programs map[programKey]*program
}

// compile creates the program that decodes the sender's type w into the local type t.
func compile(t reflect.Type, w *wireType) (decLink, error) {
	base, _, err := flatten(t)
	if err != nil {
		return decLink{}, err
	}
	c := compiler{make(map[programKey]*program)}
	ext, _ := external(t, gobDecoderType, unmarshalerType)
	if ext == 0 && base.Kind() == reflect.Struct {
		l, err := c.link(t, w)
		if err == nil && l.prog.matched == 0 && base.NumField() > 0 && len(w.fields) > 0 {
			err = errors.New("labgob: type mismatch: no field of " + base.String() + " is among those received: " +
				w.String())
		}
		return l, err
	}
	if !compatible(t, w, make(map[reflect.Type]*wireType)) {
		return decLink{}, errors.New("labgob: decoding into local type " + t.String() + ", received " + w.String())
	}
	return c.link(t, w)
}

// compatible reports whether the sender's type w can be decoded into t, by the rules of gob. It accepts all structs,
// because their fields are checked later. The map `seen` holds the pairs of types that were already visited, so that a
// recursive type doesn't cause endless recursion.
func compatible(t reflect.Type, w *wireType, seen map[reflect.Type]*wireType) bool {
	if s, ok := seen[t]; ok {
		return s == w
	}
	seen[t] = w
	base, _, err := flatten(t)
	if err != nil {
		return false
	}
	ext, _ := external(t, gobDecoderType, unmarshalerType)
	if wext := w.ref; ext != 0 || wext == refGob || wext == refBinary {
		return ext == wext
	}
	switch k := base.Kind(); {
	case k >= reflect.Bool && k <= reflect.Complex128:
		return w.ref == refOf[op(k)]
	case k == reflect.String:
		return w.ref == refString
	case k == reflect.Interface:
		return w.ref == refInterface
	case k == reflect.Slice && base.Elem().Kind() == reflect.Uint8:
		return w.ref == refBytes
	case k == reflect.Slice:
		elem, _, err := flatten(base.Elem())
		return err == nil && w.comp == compSlice && compatible(elem, w.elem, seen)
	case k == reflect.Array:
		return w.comp == compArray && w.length == base.Len() && compatible(base.Elem(), w.elem, seen)
	case k == reflect.Map:
		return w.comp == compMap && compatible(base.Key(), w.key, seen) && compatible(base.Elem(), w.elem, seen)
	}
	return base.Kind() == reflect.Struct
}

func (c *compiler) link(t reflect.Type, w *wireType) (decLink, error) { // compiles the decoding of w into t
	base, ptrs, err := flatten(t)
	if err != nil {
		return decLink{}, err
	}
	l := decLink{ptrs: ptrs, typ: t}
	if ext, indir := external(t, gobDecoderType, unmarshalerType); ext != 0 || w.ref == refGob || w.ref == refBinary {
		if ext != w.ref {
			return l, mismatch(t, w)
		}
		rt := t
		for i := 0; i < indir; i++ {
			rt = rt.Elem()
		}
		l.op = opExternal
		l.prog = &program{typ: base, ext: ext, pointer: indir < 0 || rt.Kind() == reflect.Ptr}
		return l, nil
	}
	switch k := base.Kind(); {
	case k >= reflect.Bool && k <= reflect.Complex128 && w.ref == refOf[op(k)]:
		l.op = op(k)
		return l, nil
	case k == reflect.String && w.ref == refString:
		l.op = opString
		return l, nil
	case k == reflect.Slice && base.Elem().Kind() == reflect.Uint8 && w.ref == refBytes:
		l.op = opBytes
		return l, nil
	case k == reflect.Interface && w.ref == refInterface:
		l.op = opMethods
		if base.NumMethod() == 0 {
			l.op = opEmpty
		}
		l.prog = &program{typ: base}
		return l, nil
	}
	l.prog = c.programs[programKey{base, w}] // may be unfinished, because a type can contain itself
	if l.prog == nil {
		l.prog = &program{typ: base}
		c.programs[programKey{base, w}] = l.prog
		err = c.composite(l.prog, w)
	}
	switch base.Kind() {
	case reflect.Slice:
		l.op = opSlice
	case reflect.Array:
		l.op = opArray
	case reflect.Map:
		l.op = opMap
	case reflect.Struct:
		l.op = opStruct
	}
	return l, err
}

func mismatch(t reflect.Type, w *wireType) error {
	return errors.New("labgob: type mismatch: cannot decode " + w.String() + " into " + t.String())
}

func (c *compiler) composite(p *program, w *wireType) (err error) { // fills in p for a slice, array, map or struct
	t := p.typ
	switch {
	case t.Kind() == reflect.Slice && w.comp == compSlice:
		p.elemSize = t.Elem().Size()
		p.elem, err = c.link(t.Elem(), w.elem)
	case t.Kind() == reflect.Array && w.comp == compArray && w.length == t.Len():
		p.elemSize, p.length = t.Elem().Size(), t.Len()
		p.elem, err = c.link(t.Elem(), w.elem)
	case t.Kind() == reflect.Map && w.comp == compMap:
		if p.key, err = c.link(t.Key(), w.key); err == nil {
			p.elem, err = c.link(t.Elem(), w.elem)
		}
	case t.Kind() == reflect.Struct && w.comp == compStruct:
		p.fields = make([]decField, len(w.fields))
		for i := range w.fields {
			if err = c.field(p, &p.fields[i], &w.fields[i]); err != nil {
				break
			}
		}
	default:
		err = mismatch(t, w)
	}
	return err
}

func (c *compiler) field(p *program, f *decField, w *wireField) (err error) { // fills in f for the sender's field w
	f.name = w.name
	local, ok := p.typ.FieldByName(w.name)
	if !ok || !exported(w.name) {
		f.op, f.prog = opSkip, &program{skip: w.typ}
		return nil
	}
	if !compatible(local.Type, w.typ, make(map[reflect.Type]*wireType)) {
		return errors.New("labgob: wrong type (" + local.Type.String() + ") for received field " +
			p.typ.String() + "." + w.name + ", which was sent as " + w.typ.String())
	}
	if f.decLink, err = c.link(local.Type, w.typ); err != nil {
		return err
	}
	p.matched++
	t := p.typ // the loop adds up the field's offset, because the field may be in an embedded struct
	for _, i := range local.Index {
		if t.Kind() == reflect.Ptr {
			f.path = local.Index
			break
		}
		sf := t.Field(i)
		f.off += sf.Offset
		t = sf.Type
	}
	return nil
}

// decoding returns the cached decLink for the common case in which the sender's type equals the local type in.typ.
func (in *info) decoding() (*decLink, error) {
	in.decOnce.Do(func() {
		var enc *link
		if enc, in.decErr = in.encoding(); in.decErr != nil {
			return
		}
		w := basicWire[enc.ref()]
		if w == nil {
			var types []*wireType
			if types, in.decErr = parseTypes(enc.plan.block, func(int) *wireType { return nil }); in.decErr != nil {
				return
			}
			w = types[0]
		}
		in.dec, in.decErr = compile(in.typ, w)
	})
	return &in.dec, in.decErr
}
