package pagetypes

import (
	"cmp"
	"fmt"
	"go/types"
	"iter"
	"reflect"
	"slices"
	"strings"
)

// An encoding is the way in which a value reaches the other side.
type encoding int

const (
	asJSON   encoding = iota // bytes are a string in base64
	asObject                 // bytes are a Uint8Array
)

// typeWriter writes Go types as TypeScript.
type typeWriter struct {
	strings.Builder
	*source
	declared map[string]string // the Go type of each interface so far, by the interface's name
}

// typeOf returns the TypeScript type of t. It also writes the declarations of any interfaces that the type refers to.
func (w *typeWriter) typeOf(t types.Type, e encoding) string {
	switch name := nameOf(t); {
	case exceptions[name] != "":
		return exceptions[name]
	case slices.Contains(enums, name):
		return w.union(name)
	case name == "grader/web.jsonText":
		return "Json<" + w.typeOf(typeArgument(t), asJSON) + ">"
	case name == "encoding/json.RawMessage", name == "encoding/json/jsontext.Value":
		return "unknown"
	case isBytes(t) && e == asJSON:
		return "string"
	case isBytes(t):
		return "Uint8Array"
	}

	switch u := t.Underlying().(type) {
	case *types.Struct:
		return w.declare(t, e)
	case *types.Pointer:
		return w.typeOf(u.Elem(), e)
	case *types.Slice:
		elem := w.typeOf(u.Elem(), e)
		if strings.Contains(elem, "|") {
			elem = "(" + elem + ")"
		}
		return elem + "[]"
	case *types.Array:
		return "[" + strings.Join(slices.Repeat([]string{w.typeOf(u.Elem(), e)}, int(u.Len())), ", ") + "]"
	case *types.Map:
		return "Record<string, " + w.typeOf(u.Elem(), e) + ">"
	case *types.Signature:
		return "(" + w.parameters(u) + ") => void"
	case *types.Basic:
		switch {
		case u.Info()&types.IsString != 0:
			return "string"
		case u.Info()&types.IsBoolean != 0:
			return "boolean"
		}
		return "number"
	}
	return "unknown"
}

// union lists the constants of a string type.
func (w *typeWriter) union(goType string) string {
	var values []string
	for _, c := range constants(w.lookUp(goType).Pkg()) {
		if nameOf(c.Type()) == goType {
			values = append(values, literal(c))
		}
	}
	return strings.Join(values, " | ")
}

// parameters returns a function's parameter list.
func (w *typeWriter) parameters(signature *types.Signature) string {
	var list []string
	for p := range signature.Params().Variables() {
		_, isScalar := p.Type().Underlying().(*types.Basic)
		_, isCallback := p.Type().(*types.Signature)

		var ts string
		switch {
		case nameOf(p.Type()) == "grader/web.lazyBytes":
			ts = "Uint8Array | undefined"
		case isScalar || isCallback || isBytes(p.Type()):
			ts = w.typeOf(p.Type(), asObject)
		default:
			ts = "Json<" + w.typeOf(p.Type(), asJSON) + ">"
		}
		list = append(list, p.Name()+": "+ts)
	}
	return strings.Join(list, ", ")
}

// declare writes the interface of a named struct type, unless it exists, and returns its name.
func (w *typeWriter) declare(t types.Type, e encoding) string {
	goType := nameOf(t)
	_, goName, ok := strings.Cut(goType, ".")
	if !ok {
		w.t.Fatalf("%s needs a name", t)
	}
	name := cmp.Or(names[goType], strings.ToUpper(goName[:1])+goName[1:])
	if earlier, ok := w.declared[name]; ok {
		if earlier != goType {
			w.t.Errorf("%s and %s are both called %s; add one of them to `names`", earlier, goType, name)
		}
		return name
	}
	w.declared[name] = goType

	var bases []string
	var lines strings.Builder
	for field, tag := range fieldsOf(t) {
		key, options, _ := strings.Cut(tag.Get("json"), ",")
		switch {
		case field.Embedded() && key == "":
			bases = append(bases, w.base(t, field.Type(), e))
			continue
		case !field.Exported() || key == "-":
			continue
		}

		key = cmp.Or(key, field.Name())
		if strings.HasPrefix(options, "omit") {
			key += "?"
		}
		ts := exceptions[goType+"."+field.Name()]
		if ts == "" {
			ts = w.typeOf(field.Type(), e)
		}
		fmt.Fprintf(&lines, "  %s: %s;\n", key, ts)
	}

	head := name
	if bases != nil {
		head += " extends " + strings.Join(bases, ", ")
	}
	fmt.Fprintf(w, "\n/** %s */\nexport interface %s {\n%s}\n", goType, head, &lines)
	return name
}

// base returns the type that the interface of `outer` extends for an embedded struct. It lacks the fields that `outer`
// replaces.
func (w *typeWriter) base(outer, embedded types.Type, e encoding) string {
	if pointer, ok := embedded.(*types.Pointer); ok {
		embedded = pointer.Elem()
	}

	var replaced []string
	for field, tag := range fieldsOf(outer) {
		inner, _, _ := types.LookupFieldOrMethod(embedded, false, field.Pkg(), field.Name())
		if _, isField := inner.(*types.Var); isField && !field.Embedded() {
			key, _, _ := strings.Cut(tag.Get("json"), ",")
			replaced = append(replaced, "'"+key+"'")
		}
	}
	if replaced == nil {
		return w.typeOf(embedded, e)
	}
	return "Omit<" + w.typeOf(embedded, e) + ", " + strings.Join(replaced, " | ") + ">"
}

func fieldsOf(t types.Type) iter.Seq2[*types.Var, reflect.StructTag] {
	s := t.Underlying().(*types.Struct)
	return func(yield func(*types.Var, reflect.StructTag) bool) {
		for i := range s.NumFields() {
			if !yield(s.Field(i), reflect.StructTag(s.Tag(i))) {
				return
			}
		}
	}
}
