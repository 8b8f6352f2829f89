package payload

// Flat is a message or saved state without its structure. It is much cheaper than Values.
type Flat struct {
	Numbers []Number // outside of lists
	Blobs   [][]byte // bytes and strings that aren't empty, outside of interfaces
	Items   []Item   // the structs in lists and maps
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
	Term    int64 // its field Term, or 0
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
func Scan(data []byte) (f *Flat) {
	defer func() {
		if _, damaged := recover().(damage); damaged {
			f = nil
		}
	}()
	f = &Flat{Numbers: make([]Number, 0, 6)}
	for r := (&reader{b: data}); len(r.b) > 0; {
		w, rest := r.head()
		r.scan(f, w, "", nil, 0)
		r.b = rest
	}
	return f
}

// scan adds a value to f. item is the Item that contains it, or nil.
func (r *reader) scan(f *Flat, w *wire, name string, item *Item, depth int) {
	r.countValue(depth)
	switch w.kind {
	case "int":
		f.addNumber(Number{name, r.int(), false}, item)
	case "uint", "bool":
		f.addNumber(Number{name, int64(r.uint()), w.kind == "bool"}, item)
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
			r.content(Value{}, depth)
		}
	case "slice", "array", "map":
		r.scanList(f, w, depth)
	case "struct":
		r.scanFields(f, w, item, depth)
	default:
		f.Other = true
		r.value(w, unclear, depth)
	}
}

func (f *Flat) addNumber(n Number, item *Item) {
	if item == nil {
		f.Numbers = append(f.Numbers, n)
	} else if n.Name == "Term" {
		item.Term = n.Value
	}
}

func (r *reader) scanList(f *Flat, w *wire, depth int) {
	n := r.count()
	if f.Items == nil {
		f.Items = make([]Item, 0, min(n, maxValues))
	}
	var item Item
	for range n {
		if w.kind == "map" {
			r.value(w.key, unclear, depth+1)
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

func (r *reader) scanFields(f *Flat, w *wire, item *Item, depth int) {
	// A small struct begins with a mask of the fields that follow. In a large one, each field has its
	// distance from the one before it.
	small, mask, next := len(w.fields) <= 8, byte(0), 0
	if small {
		mask = r.take(1)[0]
	} else {
		next = int(r.uint()) - 1
	}
	for k, field := range w.fields {
		if small && mask>>k&1 != 0 || !small && k == next {
			r.scan(f, field.typ, field.name, item, depth+1)
			if !small {
				next += int(r.uint())
			}
			continue
		}
		r.countValue(depth)
		if kind := field.typ.kind; kind == "int" || kind == "uint" || kind == "bool" {
			f.addNumber(Number{field.name, 0, kind == "bool"}, item)
		}
	}
}
