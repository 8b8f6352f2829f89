package exectrace

// This file defines the tree that holds the state of a service, and compares two such trees.

import (
	"go/token"
	"slices"
	"strconv"
	"strings"
)

// A Value is a copy of a Go value in a server. Pointers and interfaces are replaced by what they refer to, and nil
// becomes a nil *Value. A Value is never modified, and successive states share the parts that did not change.
type Value struct {
	Kind   ValueKind
	Number int64  // for a Number or Bool; see also MinEntries
	Text   string // for a Text
	Parts  []Part // for a Struct, List or Map; a map's entries are in no particular order

	// Address identifies a Map in the memory of its server. It is 0 for a nil map.
	Address uint64
}

// ValueKind is the type of a Value.
type ValueKind uint8

// The kinds of values.
const (
	Number ValueKind = iota
	Bool
	Text // a string or a byte slice
	Struct
	List // a slice or an array
	Map
	Unread // a channel, a function, or a map or slice that is too large
)

// A Part is a field, an element or a map entry of a Value.
type Part struct {
	Step  Step
	Value *Value
}

// A Step selects a part of a Value.
type Step struct {
	Kind StepKind
	Name string
}

// IsEntry reports whether the step selects an element of a list or an entry of a map, and not a field.
func (s Step) IsEntry() bool { return s.Kind == Index || s.Kind == Key }

// StepKind is the type of a Step.
type StepKind uint8

// The kinds of steps.
const (
	Field    StepKind = iota + 1
	Embedded          // a field whose name the code can omit
	Index             // an index of a list, or a map's key that isn't a string
	Key               // a map's key that is a string
)

// A Path leads from a server to one of its values.
type Path []Step

// String returns the path in Go's syntax, such as shards[4].Data["k"].
func (p Path) String() string {
	var b strings.Builder
	for _, s := range p {
		switch s.Kind {
		case Field:
			b.WriteString("." + s.Name)
		case Index:
			b.WriteString("[" + s.Name + "]")
		case Key:
			b.WriteString("[" + strconv.Quote(s.Name) + "]")
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

// Last returns the last step of the path. For the empty path, it returns the zero Step, which is of no kind.
func (p Path) Last() Step {
	if len(p) == 0 {
		return Step{}
	}
	return p[len(p)-1]
}

// Fields returns the names of the fields in the path, without its indexes and keys.
func (p Path) Fields() (names []string) {
	for _, s := range p {
		if s.Kind == Field {
			names = append(names, s.Name)
		}
	}
	return names
}

// LastField returns the name of the last field in the path, or "".
func (p Path) LastField() string {
	for _, s := range slices.Backward(p) {
		if s.Kind == Field {
			return s.Name
		}
	}
	return ""
}

// Is reports whether v is of the given kind. v may be nil.
func (v *Value) Is(kind ValueKind) bool { return v != nil && v.Kind == kind }

// IsScalar reports whether v is a Number, a Bool or a Text. v may be nil.
func (v *Value) IsScalar() bool { return v != nil && v.Kind <= Text }

// MinEntries returns the length of a map or list, or a lower bound if it is Unread. It returns 0 for other values.
func (v *Value) MinEntries() int {
	switch {
	case v == nil || v.Kind == Struct:
		return 0
	case v.Kind == Unread:
		return int(v.Number)
	}
	return len(v.Parts)
}

// String returns a scalar in Go's syntax, but without quotation marks.
func (v *Value) String() string {
	switch v.Kind {
	case Number:
		return strconv.FormatInt(v.Number, 10)
	case Bool:
		return strconv.FormatBool(v.Number != 0)
	}
	return v.Text
}

// Field returns a struct's field, or nil. v may be nil.
func (v *Value) Field(name string) *Value { return v.At(Path{{Field, name}}) }

// EachScalar calls f for each scalar in v. v may be nil.
func (v *Value) EachScalar(f func(*Value)) {
	if v.IsScalar() {
		f(v)
	}
	for _, p := range v.parts() {
		p.Value.EachScalar(f)
	}
}

func (v *Value) parts() []Part {
	if v == nil {
		return nil
	}
	return v.Parts
}

func (v *Value) byStep() map[Step]*Value {
	index := make(map[Step]*Value, len(v.parts()))
	for _, p := range v.parts() {
		index[p.Step] = p.Value
	}
	return index
}

// Compare calls visit for each path at which two states may differ, a container before its parts. A value that one
// state lacks is nil. If visit returns false, Compare skips the value's parts. The parts of an Unread value are always
// skipped, because they are unknown. The path is valid only during the call.
func Compare(before, after *Value, visit func(p Path, before, after *Value) bool) {
	compare(make(Path, 0, 2*maxDepth), before, after, visit)
}

func compare(p Path, before, after *Value, visit func(Path, *Value, *Value) bool) {
	if before == after || !visit(p, before, after) || after.Is(Unread) {
		return
	}

	sameStep := func(a, b Part) bool { return a.Step == b.Step }
	if slices.EqualFunc(before.parts(), after.parts(), sameStep) {
		for i, part := range after.parts() {
			compare(append(p, part.Step), before.Parts[i].Value, part.Value, visit)
		}
		return
	}

	remaining := before.byStep()
	for _, part := range after.parts() {
		compare(append(p, part.Step), remaining[part.Step], part.Value, visit)
		delete(remaining, part.Step)
	}
	for _, part := range before.parts() {
		if _, removed := remaining[part.Step]; removed {
			compare(append(p, part.Step), part.Value, nil, visit)
		}
	}
}

// A Difference is a scalar in which two values differ. It is nil in a value that lacks it.
type Difference struct {
	Path          Path
	Before, After *Value
}

// Differences lists the scalars in which two values differ, sorted by path. Like gob, it doesn't tell a zero from an
// absent value. It skips the parts that are Unread in either value.
func Differences(before, after *Value) (list []Difference) {
	content := func(v *Value) (int64, string) {
		if !v.IsScalar() {
			return 0, ""
		}
		return v.Number, v.Text
	}
	Compare(before, after, func(p Path, a, b *Value) bool {
		oldNumber, oldText := content(a)
		if number, text := content(b); number != oldNumber || text != oldText {
			list = append(list, Difference{slices.Clone(p), a, b})
		}
		return !a.Is(Unread)
	})
	slices.SortFunc(list, func(a, b Difference) int {
		return slices.CompareFunc(a.Path, b.Path, func(x, y Step) int { return strings.Compare(x.Name, y.Name) })
	})
	return list
}

// EncodedDifferences is like Differences, but lists only the scalars that an encoder sees.
func EncodedDifferences(before, after *Value) []Difference {
	return slices.DeleteFunc(Differences(before, after), func(d Difference) bool { return !d.Path.IsExported() })
}

// IsExported reports whether all fields in the path are exported, so that an encoder sees the value.
func (p Path) IsExported() bool {
	return !slices.ContainsFunc(p, func(s Step) bool {
		return (s.Kind == Field || s.Kind == Embedded) && !token.IsExported(s.Name)
	})
}

// At returns the part of v that a path leads to, or nil. v may be nil.
func (v *Value) At(p Path) *Value {
	for _, step := range p {
		i := slices.IndexFunc(v.parts(), func(part Part) bool { return part.Step == step })
		if i < 0 {
			return nil
		}
		v = v.Parts[i].Value
	}
	return v
}
