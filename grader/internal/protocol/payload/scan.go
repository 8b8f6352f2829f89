package payload

import "iter"

// Flat is a message or saved state without its structure. It is much cheaper than Values.
type Flat struct {
	Numbers []Number // outside of lists
	Blobs   [][]byte // bytes and strings that aren't empty, outside of interfaces
	Items   []Item   // the structs in lists and maps
	// First has the numbers of the first item.
	First []Number
	// Other is set if there is a value that none of the fields above shows.
	Other bool
}

// Number is an integer or a bool. Name is empty unless it is a field.
type Number struct {
	Name  string
	Value int64
	Bool  bool
}

// Item is a struct in a list, such as an entry of a log.
type Item struct {
	Term    int64 // or 0 if it has no such field
	Command Command
}

// Command identifies an int or a string in an interface. The zero value stands for neither.
type Command struct {
	set    bool
	number int64    // or the length of a string
	start  [16]byte // of a string
}

// IntCommand returns the Command for an int.
func IntCommand(n int64) Command { return Command{set: true, number: n} }

// TextCommand returns the Command for a string. Strings with the same length and the same first 16
// bytes get the same one.
func TextCommand(b []byte) Command {
	c := Command{set: true, number: int64(len(b))}
	copy(c.start[:], b)
	return c
}

// Tags of interface values. See tagged.
const (
	tagInt    = 1
	tagString = 17
)

// Scan reads a stream. It returns nil if that is damaged, has another format or is too long.
// The term of an item is its field Term.
func Scan(data []byte) *Flat { return ScanTerms(data, "Term") }

// recoverDecodeError is deferred. It ends a panic of the reader and calls f.
func recoverDecodeError(f func()) {
	switch p := recover().(type) {
	case nil:
	case decodeError:
		f()
	default:
		panic(p)
	}
}

// ScanTerms is like Scan, but the term of an item is the field with this name.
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

// scan adds a value to f. item is the Item that contains it, or nil.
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
			r.b, f.Other = start, true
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
		r.countValue(depth)
		if field.typ.isNumeric() {
			r.addNumber(f, Number{field.name, 0, field.typ.kind == "bool"}, item)
		}
	}
}

func (w *wireType) isNumeric() bool { return w.kind == "int" || w.kind == "uint" || w.kind == "bool" }

// usesFieldMask reports whether a struct begins with a mask of the fields that follow. In a large one, each field has its
// distance from the one before it.
func (w *wireType) usesFieldMask() bool { return len(w.fields) <= 8 }

// fieldsSent yields the position of each field of a struct, and whether it was sent. If so, the caller must read it.
func (r *reader) fieldsSent(w *wireType) iter.Seq2[int, bool] {
	return func(yield func(int, bool) bool) {
		mask, next := byte(0), -1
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
