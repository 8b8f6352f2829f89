package payload

import "iter"

// Flat lists the contents of a message or saved state, without their nesting. It is much cheaper to decode than a tree
// of Values.
type Flat struct {
	Numbers []Number // the integers and bools outside of slices, arrays and maps
	Blobs   [][]byte // the non-empty byte slices and strings outside of interfaces
	Items   []Item   // the structs in slices, arrays and maps
	// First contains the integer and bool fields of the struct Items[0].
	First []Number
	// Other is true if the data contains a value that the fields above don't represent, such as a float.
	Other bool
}

// Number is an integer, or a bool with the Value 0 or 1. Name is empty unless the number is a struct field.
type Number struct {
	Name  string
	Value int64
	Bool  bool
}

// Item is a struct in a slice, array or map, typically a log entry.
type Item struct {
	Term    int64 // 0 if the struct has no term field
	Command Command
}

// Command is a comparable fingerprint of the command in a log entry, which is an int or a string in an interface. The
// zero value means that the entry has no such command.
type Command struct {
	set    bool
	number int64    // the int, or the length of the string
	start  [16]byte // the first bytes of the string
}

// IntCommand returns the Command for an int.
func IntCommand(n int64) Command { return Command{set: true, number: n} }

// TextCommand returns the Command for a string. Strings with the same length and the same first 16 bytes get equal
// Commands.
func TextCommand(b []byte) Command {
	c := Command{set: true, number: int64(len(b))}
	copy(c.start[:], b)
	return c
}

// An encoded interface value starts with a tag that identifies its type. These are the tags of int and string. A tag
// is the type's position in taggedTypeNames, counted from 1.
const (
	tagInt    = 1
	tagString = 17
)

// Scan decodes a message or saved state that package labgob encoded. It returns nil if the data is malformed, has
// another format, or contains too many values. Item.Term comes from the field named Term.
func Scan(data []byte) *Flat { return ScanTerms(data, "Term") }

// recoverDecodeError recovers from a panic with a decodeError and calls f. It must be called with defer.
func recoverDecodeError(f func()) {
	switch p := recover().(type) {
	case nil:
	case decodeError:
		f()
	default:
		panic(p)
	}
}

// ScanTerms is like Scan, but takes Item.Term from the field named termField.
func ScanTerms(data []byte, termField string) (f *Flat) {
	defer recoverDecodeError(func() { f = nil })
	f = &Flat{Numbers: make([]Number, 0, 6)}
	for r := (&reader{b: data, termField: termField}); len(r.b) > 0; {
		w, rest := r.readHead()
		r.scan(f, w, "", nil, 0)
		r.b = rest
	}
	return f
}

// scan reads a value of type w and adds it to f. If the value is a struct field, `name` is the field's name. If the
// value is inside a list element, such as a log entry, `item` is that element. Otherwise `item` is nil.
func (r *reader) scan(f *Flat, w *wireType, name string, item *Item, depth int) {
	r.countValue(depth)
	switch w.kind {
	case "int":
		r.addNumber(f, Number{name, r.int(), false}, item)
	case "uint", "bool":
		r.addNumber(f, Number{name, int64(r.uint()), w.kind == "bool"}, item)
	case "bytes", "string":
		if b := r.bytes(); len(b) > 0 {
			f.Blobs = append(f.Blobs, b)
		}
	case "interface":
		start := r.b
		switch tag := r.uint(); {
		case tag == tagInt && item != nil && !item.Command.set:
			item.Command = IntCommand(r.int())
		case tag == tagString && item != nil && !item.Command.set:
			item.Command = TextCommand(r.bytes())
		case tag != 0:
			// The value is not a command. Go back to its tag, and skip it.
			r.b = start
			f.Other = true
			r.readInterface(Value{}, depth)
		}
	case "slice", "array", "map":
		r.scanList(f, w, depth)
	case "struct":
		r.scanFields(f, w, item, depth)
	default:
		f.Other = true
		r.readValue(w, unknownType, depth)
	}
}

func (r *reader) addNumber(f *Flat, n Number, item *Item) {
	if item == nil {
		f.Numbers = append(f.Numbers, n)
		return
	}
	if len(f.Items) == 0 {
		f.First = append(f.First, n)
	}
	if n.Name == r.termField {
		item.Term = n.Value
	}
}

func (r *reader) scanList(f *Flat, w *wireType, depth int) {
	n := r.count()
	if f.Items == nil {
		f.Items = make([]Item, 0, min(n, maxValues))
	}

	var item Item
	for range n {
		if w.kind == "map" {
			r.readValue(w.key, unknownType, depth+1)
		}
		item = Item{}
		r.scan(f, w.elem, "", &item, depth+1)
		if w.elem.kind == "struct" {
			f.Items = append(f.Items, item)
		} else {
			f.Other = true
		}
	}
}

func (r *reader) scanFields(f *Flat, w *wireType, item *Item, depth int) {
	for k, sent := range r.fieldsSent(w) {
		field := w.fields[k]
		if sent {
			r.scan(f, field.typ, field.name, item, depth+1)
			continue
		}

		// The encoder omits fields that are zero.
		r.countValue(depth)
		if field.typ.isNumeric() {
			r.addNumber(f, Number{field.name, 0, field.typ.kind == "bool"}, item)
		}
	}
}

func (w *wireType) isNumeric() bool { return w.kind == "int" || w.kind == "uint" || w.kind == "bool" }

// usesFieldMask reports whether an encoded struct of type w starts with a bit mask of the fields that are present. A
// struct with more than 8 fields has no mask. Instead, each present field starts with its index minus the index of the
// previous present field.
func (w *wireType) usesFieldMask() bool { return len(w.fields) <= 8 }

// fieldsSent yields the index of each field of a struct, and whether the field was sent. The caller must read each
// sent field before it continues.
func (r *reader) fieldsSent(w *wireType) iter.Seq2[int, bool] {
	return func(yield func(int, bool) bool) {
		var mask byte
		next := -1 // the index of the next sent field, if there is no mask
		if w.usesFieldMask() {
			mask = r.take(1)[0]
		} else {
			next += int(r.uint())
		}
		for k := range w.fields {
			if !yield(k, mask>>k&1 != 0 || k == next) {
				return
			}
			if k == next {
				next += int(r.uint())
			}
		}
	}
}
