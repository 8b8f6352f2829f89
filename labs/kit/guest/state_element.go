package guest

// This file looks up one element of a server's field for the debugger, such as log[20].Term. The text of the whole
// field can't answer that question, because it omits most of a long slice or a large map.

import (
	"reflect"
	"strconv"
	"strings"
)

// maxElementString is the number of bytes shown of a string that the user asked for. It is much more than maxValue,
// because appends to a key differ only at the end of the value.
const maxElementString = 16 << 10

// element returns the text of the value that the selectors reach from v, or "" if there is no such value.
func (d *describer) element(v reflect.Value, selectors []string) string {
	for _, selector := range selectors {
		v = indirect(v)
		switch v.Kind() {
		case reflect.Slice, reflect.Array:
			i, err := strconv.Atoi(selector)
			if err != nil || i < 0 || i >= v.Len() {
				return ""
			}
			v = v.Index(i)
			d.lists++ // the element must look as it does inside the list
		case reflect.Map:
			v = d.mapEntry(v, selector)
		case reflect.Struct:
			v = structField(v, selector)
		default:
			return ""
		}
	}

	if !v.IsValid() {
		return ""
	}
	if s := indirect(v); s.Kind() == reflect.String && s.Len() <= maxElementString {
		return strconv.Quote(s.String())
	}
	return d.text(v)
}

// text formats v. The values that d has already visited don't count toward the limits.
func (d *describer) text(v reflect.Value) string {
	fresh := describer{start: d.start, lists: d.lists}
	fresh.value(v, 0)
	return string(fresh.b)
}

// mapEntry returns the value for a key, which is given as text without quotes. It returns the zero Value if the map
// lacks the key.
func (d *describer) mapEntry(m reflect.Value, key string) reflect.Value {
	for _, k := range m.MapKeys() {
		text := d.text(k)
		if s := indirect(k); s.Kind() == reflect.String {
			text = s.String()
		}
		if text == key {
			return m.MapIndex(k)
		}
	}
	return reflect.Value{}
}

// structField returns the field of v with the given name, or the zero Value. It ignores case if no name matches exactly.
func structField(v reflect.Value, name string) reflect.Value {
	f, ok := v.Type().FieldByName(name)
	if !ok {
		f, ok = v.Type().FieldByNameFunc(func(other string) bool { return strings.EqualFold(other, name) })
	}
	if !ok {
		return reflect.Value{}
	}

	// Value.FieldByIndex would panic if the field is promoted through a nil pointer.
	for _, i := range f.Index {
		v = indirect(v)
		if !v.IsValid() {
			break
		}
		v = v.Field(i)
	}
	return v
}
