package editor

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader/i18n"
)

// Rename returns the edits that give the thing at a position another name, everywhere in
// the folder. If the new name would change what other code means, it says why instead.
func (w *Workspace) Rename(texts Files, name string, at int, to string) (edits []Edit, problem i18n.Text) {
	if !isName(to) {
		return nil, i18n.Sprintf(
			"%q can't be a name. Use letters, digits and _, and none of Go's keywords.",
			"%q 不能用作名字。请使用字母、数字和 _，不要用 Go 的关键字。", to)
	}
	f := w.open(texts)
	x, p, id, decl := f.resolveAt(name, at)
	if f.place(decl) == nil {
		return nil, i18n.New(
			"Only names that are declared in your folder can be changed.",
			"只能修改在你的文件夹里声明的名字。")
	}
	if _, isImport := p.info.ObjectOf(id).(*types.PkgName); isImport {
		return nil, i18n.New("To change a package's name, edit its import.", "要改变包的名字，请编辑它的 import。")
	}
	old, start := id.Name, x.offset(id.Pos())
	uses := f.findUses(decl)
	edits = slices.Clone(uses)
	if m, ok := p.info.ObjectOf(id).(*types.Func); ok && m.Signature().Recv() != nil {
		// labrpc calls methods by their names.
		method := baseTypeName(m.Signature().Recv().Type()) + "."
		edits = append(edits, f.replaceLiterals(strconv.Quote(method+old), strconv.Quote(method+to))...)
	}
	for i := range uses {
		edits[i].Text = to
	}

	// There must be no new error, and the new name must mean the same in the same places.
	before := f.errors()
	changed := w.open(Apply(texts, edits))
	after := changed.errors()
	if len(after) > len(before) {
		isNew := func(msg string) bool { return !slices.Contains(before, msg) }
		return nil, i18n.Sprintf("%s can't be called %s: %s", "%s 不能改名为 %s：%s",
			old, to, after[max(0, slices.IndexFunc(after, isNew))])
	}
	for _, e := range edits {
		if e.File == name && e.From < x.offset(id.Pos()) {
			start += len(e.Text) - (e.To - e.From)
		}
	}
	if _, _, _, decl := changed.resolveAt(name, start); len(changed.findUses(decl)) != len(uses) {
		return nil, i18n.Sprintf(
			"%s can't be called %s: some of its uses would mean another %[2]s.",
			"%s 不能改名为 %s：有些地方会指向另一个 %[2]s。", old, to)
	}
	return edits, i18n.Text{}
}

// Apply returns the folder after edits that don't overlap.
func Apply(texts Files, edits []Edit) Files {
	texts = maps.Clone(texts)
	edits = slices.SortedFunc(slices.Values(edits), func(a, b Edit) int { return b.From - a.From })
	for _, e := range edits {
		t := texts[e.File]
		texts[e.File] = t[:e.From] + e.Text + t[e.To:]
	}
	return texts
}

// findUses returns an edit for each name that means what is declared at a position.
func (f *folder) findUses(decl token.Pos) []Edit {
	var uses []Edit
	for _, p := range f.loadAll() {
		for _, x := range p.files {
			var parents []ast.Node
			ast.Inspect(x.ast, func(n ast.Node) bool {
				if n == nil {
					parents = parents[1:]
					return true
				}
				if id, ok := n.(*ast.Ident); ok && decl.IsValid() && f.declarationPos(p, id, parents) == decl {
					uses = append(uses, x.edit(id.Pos(), id.End(), ""))
				}
				parents = append([]ast.Node{n}, parents...)
				return true
			})
		}
	}
	return uses
}

// replaceLiterals returns the edits that replace a literal.
func (f *folder) replaceLiterals(old, new string) []Edit {
	var edits []Edit
	for _, p := range f.loadAll() {
		for _, x := range p.files {
			ast.Inspect(x.ast, func(n ast.Node) bool {
				if lit, ok := n.(*ast.BasicLit); ok && lit.Value == old {
					edits = append(edits, x.edit(lit.Pos(), lit.End(), new))
				}
				return true
			})
		}
	}
	return edits
}

func (f *folder) errors() []string {
	var all []string
	for _, p := range f.loadAll() {
		for _, e := range p.errors {
			all = append(all, e.Msg)
		}
	}
	return all
}
