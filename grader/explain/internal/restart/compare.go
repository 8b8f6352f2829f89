package restart

// This file finds the first difference between the two sides, and the code that is missing.

import (
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
)

// Compare returns both sides with their first difference, or nil if they agree. `persistent` lists the variables that
// must survive a restart. A program may encode other variables and then ignore them, so a difference counts only if one
// of these variables lost its value, if Decode failed, or if Make didn't return.
func (r *Restart) Compare(persistent []variable) *grader.Encoding {
	differing, difference := r.findDifference(slices.DeleteFunc(slices.Clone(persistent), r.survived))
	if difference.IsZero() {
		return nil
	}

	e := &grader.Encoding{
		Encoder: r.encoder.name(), Decoder: r.decoder.name(),
		Saved: r.trace.Time(r.save), Restarted: r.trace.Time(r.boot), Difference: difference,
	}
	const valueWidth = 16
	for i, row := range r.rows {
		shown := grader.EncodingRow{Differs: i == differing}
		if row.encode != nil {
			shown.Encoded, shown.Value = row.encode.String(), row.value.Brief(valueWidth)
		}
		if row.decode != nil {
			shown.Decoded, shown.Skipped = row.decode.String(), r.neverRan(row.decode)
		}
		// After an error, a variable may hold a value that was never decoded.
		if r.decodeError == "" {
			shown.Assigned = r.spell(slices.DeleteFunc(r.executed(row.stores), store.isDirect))
		}
		e.Rows = append(e.Rows, shown)
	}
	return e
}

// String returns the call's argument.
func (c *call) String() string { return types.ExprString(c.argument) }

func (s store) isDirect() bool { return s.statement == nil }

func (r *Restart) spell(stores []store) (names []string) {
	for _, s := range stores {
		names = append(names, r.decoder.spell(s.field))
	}
	return names
}

// executed returns the stores that ran during the restart. The compiler merges small statements, so a later statement
// within the same braces is evidence too.
func (r *Restart) executed(stores []store) []store {
	return slices.DeleteFunc(slices.Clone(stores), func(st store) bool {
		return !st.isDirect() && !r.ran(func(s *statement) bool {
			return s.First() == st.statement.First() && s.Node.Pos() >= st.statement.Node.Pos()
		})
	})
}

// restored returns the value of v when Make returned. The result is nil if it is unknown, or an empty list.
func (r *Restart) restored(v variable) []int64 {
	all := r.trace.Versions(r.server, v, len(r.trace.Marks))
	since := all[len(r.trace.Versions(r.server, v, r.boot)):]
	if !r.hasReturned || len(since) == 0 {
		return nil
	}
	return since[0].Value
}

// survived reports whether the restart gave v the value that it had at the save.
func (r *Restart) survived(v variable) bool {
	return r.hasReturned && slices.Equal(r.restored(v), r.trace.Version(r.server, v, r.save).Value)
}

// findDifference describes the first difference, and returns its row or -1. The text is empty if there is none.
func (r *Restart) findDifference(lost []variable) (int, i18n.Text) {
	broke := r.decodeError != "" || !r.hasReturned
	failed := r.findFailedDecode()
	for i, row := range r.rows {
		involves := func(v variable) bool { return row.source.overlaps(fieldOf(v)) || row.reaches(fieldOf(v)) }
		if text := r.describeMismatch(i); !text.IsZero() && (broke || slices.ContainsFunc(lost, involves)) {
			return i, text
		}
		if i == failed {
			return i, r.describeFailure(i)
		}
	}

	for _, v := range lost {
		if o := r.NotEncoded(v); o != nil {
			return -1, i18n.Sprintf("None of the values comes from %s.", "其中没有来自 %s 的值。", o.Variable)
		}
	}
	return -1, i18n.Text{}
}

// reaches reports whether one of the flow's stores is to the given field.
func (f flow) reaches(target field) bool {
	return slices.ContainsFunc(f.stores, func(s store) bool { return s.field.overlaps(target) })
}

// describeMismatch returns a sentence if the value in row i certainly doesn't get back to the field that it came from.
func (r *Restart) describeMismatch(i int) i18n.Text {
	row, decoder := r.rows[i], r.decoder.name()
	if row.source == nil {
		return i18n.Text{}
	}
	source := r.encoder.spell(row.source)
	if row.decode == nil {
		return i18n.Sprintf("Value %d comes from %s, but %s has no Decode call for it.",
			"第 %d 个值来自 %s，但 %s 没有与之对应的 Decode 调用。", i+1, source, decoder)
	}

	// If the restart broke off, its assignments had no chance to run.
	stores := row.stores
	if r.hasReturned && r.decodeError == "" {
		stores = r.executed(stores)
	}
	switch {
	case flow{stores: stores}.reaches(row.source):
		return i18n.Text{}
	case row.escapes && !r.neverAssigns(row.source):
		return i18n.Text{}
	case row.escapes || len(stores) == 0:
		return i18n.Sprintf("Value %d comes from %s, but %s doesn't assign it to %[2]s.",
			"第 %d 个值来自 %s，但 %s 没有把它赋给 %[2]s。", i+1, source, decoder)
	}
	return i18n.Sprintf("Value %d comes from %s, but %s reads it for %s.",
		"第 %d 个值来自 %s，但 %s 把它当作 %s 来读取。", i+1, source, decoder, strings.Join(r.spell(stores), ", "))
}

// neverAssigns reports whether the decoding function restores other fields, but has no code that changes this one. A
// function that restores no field leaves that to its caller.
func (r *Restart) neverAssigns(target field) bool {
	if !slices.ContainsFunc(r.rows, func(row row) bool { return row.stores != nil }) {
		return false
	}
	names := slices.Clone(target)
	for _, v := range r.trace.Variables {
		if fieldOf(v).overlaps(target) {
			names = append(names, fieldOf(v)...) // includes the names of embedded structs
		}
	}
	return !r.decoder.mayAssign(names)
}

// decodeErrorParts captures the argument's type and the message in a text such as "Decode(*int): EOF".
var decodeErrorParts = regexp.MustCompile(`(?s)^Decode\((.*?)\): (.*)`)

// packageName matches the qualifier in a type such as []raft.Entry.
var packageName = regexp.MustCompile(`\w+\.`)

// findFailedDecode returns the row whose Decode call failed first, or -1 if none failed or the row is uncertain.
func (r *Restart) findFailedDecode() int {
	if candidates := r.mayHaveFailed(); len(candidates) == 1 {
		return candidates[0]
	}
	return -1
}

// neverRan reports whether a Decode call certainly didn't run, whichever call failed.
func (r *Restart) neverRan(c *call) bool {
	candidates := r.mayHaveFailed()
	goesOn := func(i int) bool { return !r.rows[i].decode.shortCircuits(c) }
	return c.wasSkipped() || (candidates != nil && !slices.ContainsFunc(candidates, goesOn))
}

// mayHaveFailed returns the rows whose Decode call can be the first that failed. The error tells only the type of the
// call's argument.
func (r *Restart) mayHaveFailed() (candidates []int) {
	parts := decodeErrorParts.FindStringSubmatch(r.decodeError)
	if parts == nil {
		return nil
	}
	if parts[2] == "EOF" {
		if i := slices.IndexFunc(r.rows, func(row row) bool { return row.encode == nil }); i >= 0 {
			return []int{i}
		}
		return nil
	}

	failedType := packageName.ReplaceAllString(parts[1], "")
	for i, row := range r.rows {
		if row.decode == nil || row.decode.wasSkipped() || row.encode == nil {
			break
		}
		declared := r.decoder.typeOf(row.decode.argument)
		hasOtherType := declared != "" && declared != failedType
		fits := failedType == "*"+row.value.Kind // such as an int that is decoded into an int
		if !hasOtherType && !fits {
			candidates = append(candidates, i)
		}
	}
	return candidates
}

func (r *Restart) describeFailure(i int) i18n.Text {
	row := r.rows[i]
	if row.encode == nil {
		return i18n.Sprintf("Decode(%s) fails, because %s encodes no value %d.",
			"Decode(%s) 失败，因为 %s 没有编码第 %d 个值。", row.decode, r.encoder.name(), i+1)
	}
	return i18n.Sprintf("Value %d comes from %s, and Decode(%s) fails to read it.",
		"第 %d 个值来自 %s，而 Decode(%s) 读取它时失败。", i+1, row.encode, row.decode)
}

// NotEncoded returns the omission if the save certainly lacks v, and otherwise nil.
func (r *Restart) NotEncoded(v variable) *grader.Omission {
	mayHold := func(row row) bool { return row.encode != nil && (row.source == nil || row.source.overlaps(fieldOf(v))) }
	if slices.ContainsFunc(r.rows, mayHold) {
		return nil
	}
	return r.encoder.omission(fieldOf(v), notEncoded)
}

// NotAssigned returns the omission if v was encoded, and the decoding function has no code that assigns it. Otherwise
// it returns nil.
func (r *Restart) NotAssigned(v variable) *grader.Omission {
	i := slices.IndexFunc(r.rows, func(row row) bool { return row.source.overlaps(fieldOf(v)) })
	if i < 0 || !r.hasReturned || !r.neverAssigns(fieldOf(v)) {
		return nil
	}
	// Use the student's spelling, which may omit an embedded struct, unless that is the name of a larger struct.
	name := fieldOf(v)
	if source := r.rows[i].source; source[len(source)-1] == name[len(name)-1] {
		name = source
	}
	return r.decoder.omission(name, notAssigned)
}

// SnapshotNotRead returns the omission if a snapshot was saved, and the restart neither read it nor assigned v, which
// is the variable for its bytes. Otherwise it returns nil. The function is the one that reads the rest of the state.
func (r *Restart) SnapshotNotRead(v variable) *grader.Omission {
	touches := func(s *statement) bool { return s.Call("ReadSnapshot") != nil || s.Uses(fieldOf(v)...) }
	if len(r.trace.Record(r.save).More) == 0 || !r.hasReturned || r.ran(touches) {
		return nil
	}
	reads := r.trace.Statement(r.trace.Last(r.server, r.boot, r.end, readsState))
	if reads == nil {
		return nil
	}
	reader := newFunction(r.trace.Code, reads.Function, r.trace.ServerTypes[r.server])
	return reader.omission(fieldOf(v), notAssigned)
}

func notEncoded(function, variable string) sentence.Sentence {
	return sentence.New("not-encoded", "%s returns without encoding %s.", "%s 没有编码 %s 就返回了。", function, variable)
}

func notAssigned(function, variable string) sentence.Sentence {
	return sentence.New("not-assigned", "%s returns without assigning %s.", "%s 没有给 %s 赋值就返回了。", function, variable)
}

// omission returns nil if the server or the field has no name.
func (f *function) omission(missing field, describe func(function, variable string) sentence.Sentence) *grader.Omission {
	if f.server == "" || missing[0] == "" {
		return nil
	}
	file, _ := f.code.Position(f.decl.Pos())
	name := f.spell(missing)
	what := describe(f.name(), name)
	return &grader.Omission{File: file, Function: f.name(), Variable: name, What: what.Text, Sentence: what}
}

// RestoresAsSaved reports whether the integer v has the value that the saved bytes hold for it. If v is wrong
// nevertheless, it was wrong on the disk.
func (r *Restart) RestoresAsSaved(v variable) bool {
	restored := r.restored(v)
	for i, row := range r.rows {
		if row.reaches(fieldOf(v)) && r.describeMismatch(i).IsZero() {
			return len(restored) == 1 && row.value.Text == strconv.FormatInt(restored[0], 10)
		}
	}
	return false
}
