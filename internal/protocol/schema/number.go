package schema

// A Number is a term or an index in a message. The zero value means that the number is unknown, because no field of
// the message is known to contain it.
type Number struct {
	name  string
	value int64
}

// Known reports whether the number was found in the message.
func (n Number) Known() bool { return n.name != "" }

// Name returns the field's name in the program, or "" if the number is unknown.
func (n Number) Name() string { return n.name }

// Get returns the value, and whether it is known.
func (n Number) Get() (value int64, known bool) { return n.value, n.Known() }

// Or returns the value, or fallback if the number is unknown.
func (n Number) Or(fallback int64) int64 {
	if !n.Known() {
		return fallback
	}
	return n.value
}

// Is reports whether the number is known to equal x.
func (n Number) Is(x int64) bool { return n.Known() && n.value == x }

// Below reports whether the number is known to be less than x.
func (n Number) Below(x int64) bool { return n.Known() && n.value < x }

// Above reports whether the number is known to be greater than x.
func (n Number) Above(x int64) bool { return n.Known() && n.value > x }
