package datafile

// This file takes the data files from a checkout.

import (
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Limits on the data files of a program. Each server copies all of them whenever it starts.
const (
	MaxSize  = 256 << 10 // bytes of one file
	maxTotal = 1 << 20   // bytes of all files
	maxCount = 100       // number of files and folders

	maxFolders = 2000 // number of folders that Read searches
)

// Root is the folder in the sandbox that corresponds to the root of the student's module.
const Root = "/src"

// A Checkout is the student's module as a server sees it. Its paths are slash-separated, and relative to the module's
// root.
type Checkout struct {
	Files   map[string][]byte
	Folders []string // the folders that the program names

	withheld   map[string]Reason // the other files; a link or a folder stands for everything below it
	totalBytes int
}

// A Reason tells why servers don't get a file.
type Reason int

const (
	unnamed Reason = iota + 1
	notOpened
	isSource
	isLog
	isEmpty
	tooLarge
	overTotal
	notRegular
	unreadable
	unsearched
	hidden
	outside
	vanished

	Private // the file belongs to the lab or the course
)

// Text returns the reason and its remedy, as complete sentences.
func (r Reason) Text() i18n.Text { return reasons[r] }

var reasons = map[Reason]i18n.Text{
	unnamed: i18n.New(
		"Servers get only the files that your code names. Write the file's whole name in a string, instead of computing it.",
		"服务器只会得到代码里写有名字的文件。请在字符串里写出完整的文件名，不要拼接。"),
	notOpened: i18n.New(
		"Servers get no files if only another module opens them. Read the file with os.ReadFile, and pass on its contents.",
		"如果只有别的模块打开文件，服务器不会得到任何文件。请用 os.ReadFile 读取，再把内容传过去。"),
	isSource: i18n.New("Servers can't read Go files.", "服务器不能读取 Go 文件。"),
	isLog: i18n.New(
		"Servers get no files that end in .log or .out. Rename it if it isn't a log.",
		"服务器不会得到以 .log 或 .out 结尾的文件。如果它不是日志，请改名。"),
	isEmpty: i18n.New(
		"The file is empty, or only its name was stored with your code.",
		"这个文件是空的，或者随代码保存下来的只有它的名字。"),
	tooLarge: i18n.Sprintf("A data file may have at most %d KiB.", "一个数据文件最多 %d KiB。", MaxSize>>10),
	overTotal: i18n.Sprintf(
		"Servers get at most %d data files, with %d MiB in all.",
		"服务器最多得到 %d 个数据文件，总共 %d MiB。", maxCount, maxTotal>>20),
	notRegular: i18n.New(
		"Servers get only regular files, and follow no links. Copy the file instead.",
		"服务器只会得到普通文件，也不跟随链接。请改为复制这个文件。"),
	unreadable: i18n.New("grade can't read it. Check its permissions.", "grade 无法读取它。请检查它的权限。"),
	unsearched: i18n.Sprintf(
		"grade searches at most %d folders for data files, and none named vendor or node_modules.",
		"grade 最多在 %d 个文件夹里查找数据文件，并且不查找 vendor 和 node_modules。", maxFolders),
	hidden: i18n.New(
		"Servers get no hidden files. Choose a path without a leading dot.",
		"服务器不会得到隐藏文件。请改用不以点开头的路径。"),
	outside: i18n.New(
		"Servers get nothing from outside of your Go module. Put data next to your code, and use a relative path.",
		"服务器不会得到你的 Go 模块之外的任何内容。请把数据放在代码旁边，并使用相对路径。"),
	vanished: i18n.New(
		"Another server wrote it, or this one before its crash. Files are private and vanish in a crash, so use the Persister.",
		"它是别的服务器写的，或是这台服务器在崩溃前写的。文件不共享，崩溃后也会消失，所以请使用 Persister。"),
	Private: i18n.New(
		"Servers can't read the lab's folder or the course file. Keep your data elsewhere.",
		"服务器不能读取实验的文件夹和课程文件。请把数据放在别处。"),
}

// Read returns the data files of the module in the folder `root` of fsys. It follows no links, and withholds each
// path in fsys for which isPrivate returns true.
func Read(fsys fs.FS, root string, u *Usage, isPrivate func(string) bool) *Checkout {
	c := &Checkout{Files: make(map[string][]byte), withheld: make(map[string]Reason)}

	// The search is breadth first and sorted, so the same files always fit into the limits.
	folders := []string{"."}
	for i := 0; i < len(folders); i++ {
		entries, err := fs.ReadDir(fsys, path.Join(root, folders[i]))
		if err != nil {
			c.withheld[folders[i]] = unreadable
		}
		for _, e := range entries {
			name := path.Join(folders[i], e.Name())
			switch {
			case isHidden(name):
			case isPrivate(path.Join(root, name)):
				c.withheld[name] = Private
			case !e.IsDir():
				c.addFile(fsys, root, name, e.Type(), u)
			case len(folders) >= maxFolders || slices.Contains([]string{"vendor", "node_modules"}, e.Name()):
				c.withheld[name] = unsearched
			default:
				folders = append(folders, name)
				if u.reads && u.Names(name) && c.hasRoom(0) {
					c.Folders = append(c.Folders, name)
				}
			}
		}
	}
	return c
}

func (c *Checkout) hasRoom(size int) bool {
	return len(c.Files)+len(c.Folders) < maxCount && c.totalBytes+size <= maxTotal
}

// addFile adds a file either to c.Files or to c.withheld.
func (c *Checkout) addFile(fsys fs.FS, root, name string, mode fs.FileMode, u *Usage) {
	var data []byte
	why := reasonInName(name)
	switch {
	case !mode.IsRegular():
		why = notRegular
	case why != 0:
	case !u.names[path.Base(name)]:
		why = unnamed
	case !u.reads:
		why = notOpened
	default:
		data, why = ReadFile(fsys, root, name)
	}

	if why == 0 && !c.hasRoom(len(data)) {
		why = overTotal
	}
	if why != 0 {
		c.withheld[name] = why
		return
	}
	c.Files[name] = data
	c.totalBytes += len(data)
}

// ReadFile returns the contents of a data file below dir, or the reason why a server can't have it. The caller must have
// checked that no folder in the path is a link.
func ReadFile(fsys fs.FS, dir, name string) ([]byte, Reason) {
	if why := reasonInName(name); why != 0 {
		return nil, why
	}
	name = path.Join(dir, name)
	if info, err := fs.Lstat(fsys, name); err == nil && !info.Mode().IsRegular() {
		return nil, notRegular
	}

	f, err := fsys.Open(name)
	if err != nil {
		return nil, unreadable
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, MaxSize+1))
	switch {
	case err != nil:
		return nil, unreadable
	case len(data) > MaxSize:
		return nil, tooLarge
	case len(data) == 0:
		// If a submission was stored without its data files, each of them looks empty. A program that has defaults
		// for a missing config.json must not get an empty one instead.
		return nil, isEmpty
	}
	return data, 0
}

// reasonInName returns the reason why a file of this name is never a data file, or 0.
func reasonInName(name string) Reason {
	switch {
	case path.Ext(name) == ".go":
		return isSource
	case IsLog(name):
		return isLog
	case isHidden(name):
		return hidden
	}
	return 0
}

// isHidden reports whether an element of a clean, relative path starts with a dot.
func isHidden(name string) bool { return name != "." && strings.Contains("/"+name, "/.") }

// NamesUnopenedFile reports whether the code names one of the module's files, although it opens no file itself. It may
// pass that name to another module.
func (c *Checkout) NamesUnopenedFile() bool {
	return slices.Contains(slices.Collect(maps.Values(c.withheld)), notOpened)
}

// reasonFor returns the reason why servers lack a path of the module. It returns 0 if the module lacks it too.
func (c *Checkout) reasonFor(name string) Reason {
	for ; c != nil; name = path.Dir(name) {
		if why := c.withheld[name]; why != 0 || name == "." {
			return why
		}
	}
	return 0
}

// firstMatch returns the first withheld file, other than a log, that matches a pattern or is in a folder that does.
func (c *Checkout) firstMatch(pattern string) (first string) {
	if c == nil {
		return ""
	}
	for name, why := range c.withheld {
		if why == isLog || (first != "" && name > first) {
			continue
		}
		for at := name; at != "."; at = path.Dir(at) {
			if ok, _ := path.Match(pattern, at); ok {
				first = name
			}
		}
	}
	return first
}
