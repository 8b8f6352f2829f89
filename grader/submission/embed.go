package submission

// This file turns each //go:embed of a string or a byte slice into a literal. The compiler then needs only Go files,
// which matters on the website, where there is no go command.

import (
	"fmt"
	"go/ast"
	"go/token"
	gotypes "go/types"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
)

// An embedReader returns the file that a //go:embed names, or sentences that explain why it can't be embedded.
type embedReader func(name string) (data []byte, why i18n.Text)

var embedOneFile = i18n.New(
	"Name one existing file in or below this folder, directly above a variable of type string or []byte.",
	"请写出这个文件夹之内的一个现有文件，并紧接着声明一个 string 或 []byte 类型的变量。")

// embedDataFiles inlines the embedded files of one of the student's Go files. They follow the rules for data files,
// because a batch stores no others.
func (c *checker) embedDataFiles(p *pkg, f *file) {
	edits, refused := c.inlineEmbedded(f, func(name string) ([]byte, i18n.Text) {
		name = path.Join(p.dir, name)
		isReachable, _ := c.folder.isDir(path.Dir(name))
		if _, err := fs.Lstat(c.folder.fsys, name); err != nil || !isReachable {
			return nil, embedOneFile
		}
		if c.folder.isPrivate(name) {
			return nil, datafile.Private.Text()
		}
		data, why := datafile.ReadFile(c.folder.fsys, p.dir, relativeTo(p.dir, name))
		return data, why.Text()
	})

	f.edits = append(f.edits, edits...)
	f.handlesEmbed = edits != nil || refused != nil
	if refused != nil {
		c.refusals.add(*refused)
	}
}

// readFromModule is the embedReader for a package of another module.
func (c *checker) readFromModule(at location, name string) ([]byte, i18n.Text) {
	name = path.Join(at.dir, name)
	if ok, _ := at.f.isDir(path.Dir(name)); !ok {
		return nil, embedOneFile
	}
	if at.f.isPrivate(name) { // go.mod can replace a module with a folder of the student's
		return nil, datafile.Private.Text()
	}
	data, err := at.f.readFile(name, c.folder.limits.FileSize)
	if err != nil {
		return nil, embedOneFile
	}
	return data, i18n.Text{}
}

// inlineEmbedded returns the edits that replace f's //go:embed lines, or the first line that can't be replaced. It
// returns neither if f has no blank import of package embed. The literals count toward Limits.SourceSize.
func (c *checker) inlineEmbedded(f *file, read embedReader) ([]edit, *Problem) {
	i := slices.IndexFunc(f.ast.Imports, func(s *ast.ImportSpec) bool {
		return s.Path.Value == `"embed"` && importName(s) == "_"
	})
	if i < 0 {
		return nil, nil
	}

	// Package embed is forbidden, so point the blank import at an allowed package.
	imp := f.ast.Imports[i].Path
	edits := []edit{f.replacement(imp.Pos(), imp.End(), `"errors"`)}
	variables := f.variablesByComment()
	for _, group := range f.ast.Comments {
		for _, line := range group.List {
			name, ok := datafile.Embedded(line.Text)
			if !ok {
				continue
			}

			v := variables[group]
			delete(variables, group) // a variable holds only one file
			data, why := []byte(nil), embedOneFile
			switch {
			case c.totalSize > c.folder.limits.SourceSize:
				why = c.tooMuchEmbedded()
			case v != nil && fs.ValidPath(name):
				data, why = read(name)
			}
			if !why.IsZero() {
				reason := i18n.Sprintf("%s can't be embedded", "无法嵌入 %s", strings.ToValidUTF8(name, "?"))
				return nil, new(f.problem(line.Pos(), reason, why))
			}

			value := fmt.Sprintf(" = %s(%q)", gotypes.ExprString(v.Type), data)
			c.addSize(path.Join(path.Dir(f.displayPath), name), len(value))
			edits = append(edits, f.replacement(line.Pos(), line.End(), "//"), f.replacement(v.End(), v.End(), value))
		}
	}
	return edits, nil
}

// variablesByComment returns the package variables that can hold an embedded file, by their doc comments.
func (f *file) variablesByComment() map[*ast.CommentGroup]*ast.ValueSpec {
	variables := make(map[*ast.CommentGroup]*ast.ValueSpec)
	for _, d := range f.ast.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok != token.VAR {
			continue
		}
		for _, spec := range g.Specs {
			v := spec.(*ast.ValueSpec)
			doc := g.Doc
			if g.Lparen.IsValid() {
				doc = v.Doc
			}
			if doc != nil && v.Type != nil && len(v.Names) == 1 && v.Values == nil {
				variables[doc] = v
			}
		}
	}
	return variables
}
