package submission

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// A folder gives access to the student's files. It never reads anything outside of fsys, and never follows a symbolic
// link.
type folder struct {
	fsys         fs.FS
	base         string        // the folder that the student passed, as a path in fsys
	searchDir    string        // the folder to search for packages; "" means the same as base
	root         *os.Root      // the folder on disk that backs fsys; nil if fsys is Source.Files
	dir          string        // absolute path of that folder on disk
	buildContext build.Context // selects the files that go compiles for the sandbox
	goVersion    string
	limits       Limits
	private      []fs.FileInfo   // the files and folders in Source.Private that exist
	dirs         map[string]*dir // cached results of the method list, including nil results, by path in fsys

	replaced []source // the student's files that Lab.Given replaces, named by their display paths
}

// A dir is the listing of one folder, with its entries grouped by their role in the build.
type dir struct {
	path       string        // path in folder.fsys
	sources    []source      // the .go files that the go command would compile
	skipped    []Skipped     // skipped files, with the reason
	testFiles  []string      // names of _test.go files
	linuxFiles []string      // names of .go files that go compiles on Linux, but not for this build
	nonGoFiles []fs.DirEntry // source files in other languages, such as C or assembly
	links      []string      // names of symbolic links, and of .go files that are not regular files
	subdirs    []string      // names of folders to search
	laterGo    *Problem      // names a skipped file that a later Go would compile, or is nil
	hasGoMod   bool
	entries    int  // number of entries of any kind, which counts toward the limit searchEntries
	truncated  bool // the list of sources is incomplete, because the folder exceeds Limits.Files
}

// source is an unparsed .go file.
type source struct {
	name      string
	src       []byte // the contents; incomplete if readError is set
	readError string // why reading failed, for example because the file is too large; "" on success
	givenPath string // for a file from Lab.Given, its path in the lab's folder; "" for a student's file
}

// openFolder opens the student's folder, either in src.Files or on disk. The caller must close it.
func openFolder(src *Source) (*folder, error) {
	f := &folder{limits: src.Limits, goVersion: src.GoVersion, dirs: make(map[string]*dir)}
	f.buildContext = build.Context{
		GOOS: "wasip1", GOARCH: "wasm", Compiler: "gc",
		ReleaseTags: releaseTags(src.GoVersion),
	}

	if src.Files != nil {
		f.fsys = src.Files
		f.base = path.Clean(filepath.ToSlash(src.Dir))
		if !fs.ValidPath(f.base) {
			return nil, fail(Usage, nil, i18n.Sprintf(
				"%q is not a path inside of the submission",
				"%q 不是提交内容里的路径", src.Dir), i18n.New(
				"Use a path relative to its root, with slashes.",
				"请使用相对于其根目录的路径，用斜杠分隔。"))
		}
		return f, nil
	}

	name := cmp.Or(src.Dir, ".")
	abs, err := filepath.Abs(name)
	if err != nil {
		return nil, fail(Internal, err, i18n.Verbatim(err.Error()), i18n.Text{})
	}

	fi, err := os.Stat(abs)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fail(Usage, err, i18n.Sprintf(
			"there is no folder %s",
			"没有文件夹 %s", name), i18n.New(
			"Pass the folder that contains your lab.",
			"请指定你的实验所在的文件夹。"))
	case err != nil:
		return nil, unreadableError(name, err)
	case !fi.IsDir():
		return nil, fail(Usage, nil, i18n.Sprintf(
			"%s is a file, not a folder",
			"%s 是文件，不是文件夹", name), i18n.New(
			"Pass the folder that contains it.",
			"请指定它所在的文件夹。"))
	}

	if err := f.open(abs, "."); err != nil {
		return nil, unreadableError(name, err)
	}
	for _, name := range src.Private {
		if info, err := os.Stat(name); err == nil {
			f.private = append(f.private, info)
		}
	}
	return f, nil
}

// isPrivate reports whether p is in Source.Private, or is below one of its folders.
func (f *folder) isPrivate(p string) bool {
	// Stop at the folders around the student's. A lab's author may keep a solution inside the lab's folder.
	for ; f.private != nil && p != "." && !strings.HasPrefix(f.base+"/", p+"/"); p = path.Dir(p) {
		info, err := fs.Lstat(f.fsys, p)
		if err == nil && slices.ContainsFunc(f.private, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
			return true
		}
	}
	return false
}

func unreadableError(name string, err error) *Error {
	return fail(Usage, err, i18n.Sprintf(
		"cannot read %s: %v",
		"无法读取 %s：%v", name, unwrapPathError(err)), i18n.New(
		"Check the folder's permissions.",
		"请检查文件夹的权限。"))
}

// open points f.fsys at the folder with the absolute path abs. base is the path from abs to the student's folder.
func (f *folder) open(abs, base string) error {
	root, err := os.OpenRoot(abs)
	if err != nil {
		return err
	}

	f.close()
	f.root = root
	f.dir = abs
	f.fsys = root.FS()
	f.base = base
	f.dirs = make(map[string]*dir)
	return nil
}

func (f *folder) close() {
	if f.root != nil {
		f.root.Close()
		f.root = nil
	}
}

// searchRoot returns the folder to search for packages.
func (f *folder) searchRoot() string { return cmp.Or(f.searchDir, f.base) }

// displayPath converts a path in fsys to the form used in messages, which is relative to the student's folder.
func (f *folder) displayPath(p string) string {
	rel, err := filepath.Rel(filepath.FromSlash(f.base), filepath.FromSlash(p))
	if err != nil {
		return p
	}
	return filepath.ToSlash(rel)
}

// isDir reports whether p is a folder that can be reached without following a symbolic link. If an element of p is a
// symbolic link, isDir also returns the path of that link.
func (f *folder) isDir(p string) (ok bool, link string) {
	at := "."
	for elem := range strings.SplitSeq(p, "/") {
		at = path.Join(at, elem)
		fi, err := fs.Lstat(f.fsys, at)
		if err != nil {
			return false, ""
		}
		if fi.Mode()&fs.ModeSymlink != 0 {
			return false, at
		}
		if !fi.IsDir() {
			return false, ""
		}
	}
	return true, ""
}

// readFile returns the contents of the regular file p, and fails if it is larger than max bytes. After an error, it
// returns the bytes that it could read. The caller should check the file's folder with isDir first.
func (f *folder) readFile(p string, max int64) ([]byte, error) {
	fi, err := fs.Lstat(f.fsys, p)
	if err != nil {
		return nil, err
	}
	if !fi.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}

	r, err := f.fsys.Open(p)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, max+1))
	if err == nil && int64(len(b)) > max {
		return b[:max], fmt.Errorf("larger than %s, the limit for one file", limits.Size(max))
	}
	return b, err
}

// list returns the listing of the folder p, and caches it. It returns nil if the folder doesn't exist, can't be read,
// or is behind a symbolic link.
func (f *folder) list(p string) *dir {
	if d, ok := f.dirs[p]; ok {
		return d
	}

	f.dirs[p] = nil
	if ok, _ := f.isDir(p); !ok {
		return nil
	}
	entries, err := fs.ReadDir(f.fsys, p)
	if err != nil {
		return nil
	}

	d := &dir{path: p, entries: len(entries)}
	for _, e := range entries {
		name := e.Name()
		typ := e.Type()
		ext := path.Ext(name)
		hidden := name[0] == '.' || name[0] == '_'
		switch {
		case typ&fs.ModeSymlink != 0:
			if !hidden {
				d.links = append(d.links, name)
			}
		case typ.IsDir():
			if !hidden && !slices.Contains([]string{"vendor", "testdata", "node_modules"}, name) {
				d.subdirs = append(d.subdirs, name)
			}
		case name == "go.mod":
			d.hasGoMod = typ.IsRegular()
		case hidden:
			if ext == ".go" && name[0] == '_' {
				d.skipped = append(d.skipped, Skipped{f.displayPath(path.Join(p, name)), i18n.New(
					"go ignores files whose names start with _",
					"go 忽略名字以 _ 开头的文件")})
			}
		case !nonGoLanguages[ext].IsZero():
			d.nonGoFiles = append(d.nonGoFiles, e)
		case ext != ".go":
		case strings.HasSuffix(name, "_test.go"):
			if typ.IsRegular() {
				d.testFiles = append(d.testFiles, name)
			}
		case !typ.IsRegular():
			d.links = append(d.links, name)
		case len(d.sources) <= f.limits.Files:
			// Read one file more than Limits.Files, so that a later check notices that there are too many.
			f.addSource(d, name)
		default:
			d.truncated = true
		}
	}

	f.dirs[p] = d
	return d
}

// addSource reads a Go file and adds it to d.sources, or to d.skipped if build constraints exclude it.
func (f *folder) addSource(d *dir, name string) {
	s := source{name: name}
	p := path.Join(d.path, name)

	var err error
	s.src, err = f.readFile(p, f.limits.FileSize)
	if err != nil {
		s.readError = unwrapPathError(err).Error()
	} else {
		ctx := f.buildContext
		ctx.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(s.src)), nil }
		// MatchFile fails if the file has a syntax error. Keep the file then, so that the parser reports the error
		// later.
		if ok, err := ctx.MatchFile(d.path, name); err == nil && !ok {
			later := ctx
			later.ReleaseTags = releaseTags("go1.99")
			if ok, _ := later.MatchFile(d.path, name); ok {
				why := i18n.Sprintf("its //go:build line needs a later Go than %s",
					"它的 //go:build 行需要比 %s 更新的 Go", f.goVersion)
				d.laterGo = &Problem{File: f.displayPath(p), Reason: why, Advice: i18n.New(
					"Remove that line, or grade with a newer Go.", "请删除这一行，或用更新的 Go 评分。")}
				d.skipped = append(d.skipped, Skipped{f.displayPath(p), why})
				return
			}

			ctx.GOOS = "linux"
			ctx.GOARCH = "amd64"
			if ok, _ := ctx.MatchFile(d.path, name); ok {
				d.linuxFiles = append(d.linuxFiles, name)
			}
			d.skipped = append(d.skipped, Skipped{f.displayPath(p), i18n.New(
				"its name or its //go:build line excludes GOOS=wasip1 GOARCH=wasm",
				"它的名字或 //go:build 行排除了 GOOS=wasip1 GOARCH=wasm")})
			return
		}
	}
	d.sources = append(d.sources, s)
}

// packageClause returns the name and the line number of the file's package clause, or "" and 0 if it has none.
func (s *source) packageClause() (name string, line int) {
	fset := token.NewFileSet()
	file, _ := parser.ParseFile(fset, s.name, s.src, parser.PackageClauseOnly)
	if file.Name == nil || file.Name.Name == "_" {
		return "", 0
	}
	return file.Name.Name, fset.PositionFor(file.Name.Pos(), false).Line
}

// unwrapPathError removes the operation and the path from an error of package os.
func unwrapPathError(err error) error {
	if pe, ok := errors.AsType[*fs.PathError](err); ok {
		return pe.Err
	}
	return err
}
