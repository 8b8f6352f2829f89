package editor

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Rename returns the edits that rename an identifier in all of the student's files. The identifier is in the file
// `name` at the byte offset `at`, and `to` is its new name. If the rename is invalid, Rename returns no edits, and an
// explanation for the user.
//
// Rename validates the edits by applying them to a copy of the files, and type-checking that copy. That catches
// shadowing and broken interfaces without a special case for each.
func (w *Workspace) Rename(texts Files, name string, at int, to string) (edits []Edit, problem i18n.Text) {
	if !isName(to) {
		return nil, i18n.Sprintf(
			"%q can't be a name. Use letters, digits and _, and none of Go's keywords.",
			"%q 不能用作名字。请使用字母、数字和 _，不要用 Go 的关键字。", to)
	}

	f := w.open(texts)
	file, p, id, decl := f.resolveAt(name, at)
	if f.place(decl) == nil {
		return nil, i18n.New(
			"Only names that are declared in your folder can be changed.",
			"只能修改在你的文件夹里声明的名字。")
	}
	if _, isImport := p.info.ObjectOf(id).(*types.PkgName); isImport {
		return nil, i18n.New("To change a package's name, edit its import.", "要改变包的名字，请编辑它的 import。")
	}

	old := id.Name
	start := file.offset(id.Pos())
	uses := f.findUses(decl)
	edits = slices.Clone(uses)
	if m, ok := p.info.ObjectOf(id).(*types.Func); ok && m.Signature().Recv() != nil {
		// An RPC names its handler in a string such as "Raft.RequestVote", so these strings must change too.
		method := baseTypeName(m.Signature().Recv().Type()) + "."
		edits = append(edits, f.replaceLiterals(strconv.Quote(method+old), strconv.Quote(method+to))...)
	}
	for i := range uses {
		edits[i].Text = to
	}

	// The rename must not add compile errors.
	before := f.errors()
	changed := w.open(Apply(texts, edits))
	after := changed.errors()
	if len(after) > len(before) {
		isNew := func(msg string) bool { return !slices.Contains(before, msg) }
		return nil, i18n.Sprintf("Can't rename %s to %s: %s", "%s 不能改名为 %s：%s",
			old, to, after[max(0, slices.IndexFunc(after, isNew))])
	}

	// The renamed declaration must have as many uses as before. A different number means that it now shadows another
	// declaration, or is shadowed. To find the identifier in the edited file, shift its offset by the preceding edits.
	for _, e := range edits {
		if e.File == name && e.From < file.offset(id.Pos()) {
			start += len(e.Text) - (e.To - e.From)
		}
	}
	if _, _, _, decl := changed.resolveAt(name, start); len(changed.findUses(decl)) != len(uses) {
		return nil, i18n.Sprintf(
			"Can't rename %s to %s: some of its uses would refer to another %[2]s.",
			"%s 不能改名为 %s：有些地方会指向另一个 %[2]s。", old, to)
	}
	return edits, i18n.Text{}
}

// Apply returns a copy of texts with the edits applied. The edits must not overlap.
func Apply(texts Files, edits []Edit) Files {
	texts = maps.Clone(texts)
	// Apply the last edit first, so that the offsets of the earlier edits stay valid.
	edits = slices.SortedFunc(slices.Values(edits), func(a, b Edit) int { return b.From - a.From })
	for _, e := range edits {
		t := texts[e.File]
		texts[e.File] = t[:e.From] + e.Text + t[e.To:]
	}
	return texts
}

// findUses returns an Edit with empty Text for each identifier that refers to the declaration at decl, including the
// declaration itself.
func (f *folder) findUses(decl token.Pos) []Edit {
	var uses []Edit
	for _, p := range f.loadAll() {
		for _, file := range p.files {
			ast.PreorderStack(file.ast, nil, func(n ast.Node, stack []ast.Node) bool {
				id, ok := n.(*ast.Ident)
				if ok && decl.IsValid() && f.declarationPos(p, id, stack[len(stack)-1]) == decl {
					uses = append(uses, file.edit(id.Pos(), id.End(), ""))
				}
				return true
			})
		}
	}
	return uses
}

// replaceLiterals returns the edits that replace every occurrence of one literal with another. Both arguments are
// source text, including quotes.
func (f *folder) replaceLiterals(old, new string) []Edit {
	var edits []Edit
	for _, p := range f.loadAll() {
		for _, file := range p.files {
			for lit := range nodes.Of[*ast.BasicLit](file.ast) {
				if lit.Value == old {
					edits = append(edits, file.edit(lit.Pos(), lit.End(), new))
				}
			}
		}
	}
	return edits
}

// errors returns the messages of all type errors in the student's packages.
func (f *folder) errors() []string {
	var all []string
	for _, p := range f.loadAll() {
		for _, e := range p.errors {
			all = append(all, e.Msg)
		}
	}
	return all
}
