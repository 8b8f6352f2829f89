package datafile

// This file follows the requests of one run, and explains those that the sandbox denied.

import (
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A Kind classifies a Request.
type Kind string

// The wrappers in package submission use these values too.
const (
	Open   Kind = "open"   // the program needed a file that doesn't exist
	Stat   Kind = "stat"   // the program checked for a file that doesn't exist
	List   Kind = "list"   // the program listed the files that match the pattern in Path
	Create Kind = "create" // the program created a file
	Refuse Kind = "refuse" // the sandbox refused or faked what Name identifies, a key of `refusals`
)

// The names of the refusals that the sandbox reports itself.
const (
	DiskFull    = "disk full"
	TooManyOpen = "too many open files"
)

// A Request is a program's use of the operating system that may have had another result than under "go test".
type Request struct {
	Kind  Kind
	Name  string // the path as the program wrote it
	Path  string // the clean, absolute path in the sandbox
	Stack string // the callers, as lines of the form "file:line"; "" if the sandbox made the report

	// Boot identifies the node and its incarnation. Each boot has a separate file system.
	Boot int
}

// ParseRequest decodes a wrapper's report, in which NUL bytes separate Kind, Name, Path and Stack. The input is
// untrusted.
func ParseRequest(report []byte) (r Request, ok bool) {
	const maxReport = 16 << 10
	fields := strings.Split(string(report[:min(len(report), maxReport)]), "\x00")
	if len(fields) != 4 {
		return Request{}, false
	}
	return Request{Kind: Kind(fields[0]), Name: fields[1], Path: path.Clean("/" + fields[2]), Stack: fields[3]}, true
}

// A Withheld is something that a program asked for, and that only "go test" would have given it.
type Withheld struct {
	Name    string    `json:"name"`           // the path or the function, such as "config.json" or "os.UserHomeDir"
	Code    string    `json:"code,omitempty"` // the student's line that asked, as "file:line", if it is known
	Message i18n.Text `json:"message"`        // what is missing, why, and what to do about it
}

// Text returns the message with its line.
func (w Withheld) Text() i18n.Text {
	if w.Code == "" {
		return w.Message
	}
	return i18n.Sprintf("%s: %v", "%s：%v", w.Code, w.Message)
}

const (
	maxWithheld = 11   // a report lists 10, and needs one more to know that it must mark a cut
	maxRequests = 1000 // distinct requests that a Monitor examines, so that a program can't keep it busy
	maxLists    = 20   // the same for requests of the kind List, each of which takes a search of the checkout
)

// A Monitor follows the requests of one run.
type Monitor struct {
	// Checkout is nil if the checkout is unknown, as for a saved failure. Saved then has the failure's earlier result.
	Checkout *Checkout
	Saved    []Withheld
	// Line returns the student's line in a stack, or "".
	Line func(stack string) string

	denied   []denial
	creators map[string]int // by Request.Path, the first boot that created the file
	seen     map[requestKey]bool
	lists    int
}

type requestKey struct {
	kind              Kind
	name, path, stack string
	hasVanished       bool
}

// A denial is a request that "go test" would have granted.
type denial struct {
	Request
	message i18n.Text
}

// Add examines a request.
func (m *Monitor) Add(r Request) {
	if m.seen == nil {
		m.seen = make(map[requestKey]bool)
		m.creators = make(map[string]int)
	}
	creator, wasCreated := m.creators[r.Path]
	if r.Kind == Create {
		if !wasCreated && len(m.creators) < maxRequests {
			m.creators[r.Path] = r.Boot
		}
		return
	}

	// A file that this boot has created and deleted would be missing under "go test" too.
	hasVanished := wasCreated && creator != r.Boot && r.Kind == Open
	if !m.isNew(r, hasVanished) {
		return
	}
	message := lacks(printable(r.Name), vanished)
	if !hasVanished {
		message = m.explain(r, printable(r.Name))
	}
	if !message.IsZero() {
		m.denied = append(m.denied, denial{r, message})
	}
}

// Withheld returns the first few things that the sandbox has withheld. Files that the program needed come first.
func (m *Monitor) Withheld() (list []Withheld) {
	for _, needed := range []bool{true, false} {
		for _, d := range m.denied {
			// A program that checks for a file and then creates it was only looking for its earlier output.
			_, wasCreated := m.creators[d.Path]
			if (d.Kind == Open) != needed || (d.Kind == Stat && wasCreated) || len(list) == maxWithheld {
				continue
			}

			// A library may probe its surroundings by itself, for example when it is initialized.
			w := Withheld{Name: printable(d.Name), Code: m.Line(d.Stack), Message: d.message}
			if (w.Code != "" || d.Stack == "") && !slices.ContainsFunc(list, w.hasSameName) {
				list = append(list, w)
			}
		}
	}
	return list
}

func (w Withheld) hasSameName(other Withheld) bool { return w.Name == other.Name }

// isNew reports whether r is still to be examined. Each boot repeats the requests of the one before.
func (m *Monitor) isNew(r Request, hasVanished bool) bool {
	key := requestKey{r.Kind, r.Name, r.Path, r.Stack, hasVanished}
	if m.seen[key] || len(m.seen) >= maxRequests {
		return false
	}
	m.seen[key] = true
	if r.Kind == List {
		m.lists++
		return m.lists <= maxLists
	}
	return true
}

// explain returns the message for a request, or the zero Text if the request would have had the same result under
// "go test". `shown` is the printable form of r.Name.
func (m *Monitor) explain(r Request, shown string) i18n.Text {
	if i := slices.IndexFunc(m.Saved, Withheld{Name: shown}.hasSameName); i >= 0 {
		return m.Saved[i].Message
	}
	if r.Kind == Refuse {
		return refusals[r.Name]
	}

	rest, inModule := strings.CutPrefix(r.Path+"/", Root+"/")
	name := path.Clean(rest)
	switch {
	case strings.HasPrefix(r.Path+"/", "/tmp/"):
		return i18n.Text{} // a program can't expect anything there
	case !inModule || isHidden(name):
		// Verdicts and reports must not depend on the machine, so nobody looks whether such a file exists. A mere
		// check for it, as before creating a folder for logs, is therefore no evidence.
		if r.Kind == Stat {
			return i18n.Text{}
		}
		if inModule {
			return lacks(shown, hidden)
		}
		return lacks(shown, outside)
	}

	why := m.Checkout.reasonFor(name)
	if r.Kind == List && why == 0 {
		if first := m.Checkout.firstMatch(name); first != "" {
			return i18n.Sprintf("The sandbox's listing of %q lacks %q. %v", "沙箱列出的 %q 里缺少 %q。%v",
				shown, printable(path.Base(first)), m.Checkout.withheld[first].Text())
		}
	}
	if why == 0 || (why == isLog && r.Kind != Open) {
		return i18n.Text{}
	}
	return lacks(shown, why)
}

func lacks(name string, why Reason) i18n.Text {
	return i18n.Sprintf("Your code asked for %q, which the sandbox lacks. %v", "你的代码要用 %q，但沙箱里没有。%v", name, why.Text())
}

// printable shortens an untrusted name, and removes its control characters.
func printable(name string) string {
	const maxRunes = 200
	runes := []rune(name)
	return strings.Map(func(r rune) rune {
		if r < ' ' || (r >= 0x7f && r < 0xa0) {
			return '?'
		}
		return r
	}, string(runes[:min(len(runes), maxRunes)]))
}

// refusals has the message for each request of the kind Refuse, by Request.Name.
var refusals = map[string]i18n.Text{
	"os.Executable":    fails("os.Executable", useRelativePath),
	"os.UserHomeDir":   fails("os.UserHomeDir", useRelativePath),
	"os.UserCacheDir":  fails("os.UserCacheDir", useRelativePath),
	"os.UserConfigDir": fails("os.UserConfigDir", useRelativePath),
	"os.Symlink":       fails("os.Symlink", noLinks),
	"os.Link":          fails("os.Link", noLinks),
	"os.Rename":        fails("os.Rename", i18n.New("It can rename only files, not folders.", "那里只能给文件改名，不能给文件夹改名。")),
	"user.Current":     fails("user.Current", i18n.New("It has no users.", "那里没有用户。")),
	"time.LoadLocation": fails("time.LoadLocation",
		i18n.New("It has no time zones, so use time.UTC or time.FixedZone.", "那里没有时区数据，请使用 time.UTC 或 time.FixedZone。")),
	"runtime.NumCPU": i18n.New(
		"Your code called runtime.NumCPU, which is always 1 in the sandbox. Check that your code works with that number.",
		"你的代码调用了 runtime.NumCPU，它在沙箱里总是 1。请检查代码在这个值下能否工作。"),
	DiskFull: i18n.New(
		"A server's files reached the sandbox's limit of 8 MiB or 1024 files, so a write failed. Write fewer logs, or print them.",
		"某台服务器的文件达到了沙箱的上限（8 MiB 或 1024 个文件），写入因此失败。请少写日志，或改为打印。"),
	TooManyOpen: i18n.New(
		"A server reached the sandbox's limit of 256 open files, so opening another one failed. Close each file after use.",
		"某台服务器达到了沙箱的上限（256 个打开的文件），再打开文件因此失败。请在用完后关闭文件。"),
}

var (
	useRelativePath = i18n.New("Use a path relative to your package instead.", "请改用相对于你的包的路径。")
	noLinks         = i18n.New("It has no links.", "那里不支持链接。")
)

func fails(function string, advice i18n.Text) i18n.Text {
	return i18n.Sprintf("Your code called %s, which fails in the sandbox. %v", "你的代码调用了 %s，它在沙箱里会失败。%v", function, advice)
}
