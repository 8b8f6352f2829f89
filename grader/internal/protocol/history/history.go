package history

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// Models are the services whose clients' answers can be judged.
var Models = []string{KV, Lock, Mutex}

const (
	KV   = "kv"   // key/value pairs with versions: get, put, append, test and set
	Lock = "lock" // locks with leases and fencing tokens

	Mutex = "mutex" // locks that a client holds until it releases them
)

// HasLocks reports whether the clients of a model acquire and release locks.
func HasLocks(model string) bool { return model == Lock || model == Mutex }

// History holds the operations of all clients. Invoke detects duplicates, lost updates, stale
// reads and locks with two holders as soon as they happen. [History.Linearize] checks the rest.
type History struct {
	ops   []*Operation
	count int // calls and returns
	keys  map[string]*keyInfo
	locks map[string]*lockInfo
}

// keyInfo is what is known about a key, regardless of the order of uncertain operations.
type keyInfo struct {
	version       uint64          // the highest version in a result so far
	versionSeenBy *Operation      // the operation with that result
	appended      map[string]int  // appended text -> number of Appends
	ambiguous     bool            // some text is not bracketed, so texts cannot be counted
	finished      map[string]bool // texts whose Append has returned
	otherWrites   bool            // there were writes other than Append
}

// New returns an empty history.
func New() *History {
	return &History{keys: map[string]*keyInfo{}, locks: map[string]*lockInfo{}}
}

func (h *History) key(k string) *keyInfo {
	f := h.keys[k]
	if f == nil {
		f = &keyInfo{appended: map[string]int{}, finished: map[string]bool{}}
		h.keys[k] = f
	}
	return f
}

// Invoke records the start of an operation. The caller sets the results and calls judge when the
// operation returns. judge compares them with what was known when the operation started.
func (h *History) Invoke(o *Operation) (judge func() *check.Violation) {
	h.count++
	o.Return = sim.Never
	o.callSeq = h.count
	h.ops = append(h.ops, o)
	f := h.key(o.Key)
	switch o.Op {
	case "append":
		f.appended[o.Value]++
		f.ambiguous = f.ambiguous || !isBracketed(o.Value)
	case "put", "testandset":
		f.otherWrites = true
	case "release":
		h.lock(o.Key).release(o)
	}
	before := *f
	var finished []string
	if o.Op == "get" {
		finished = slices.Sorted(maps.Keys(f.finished))
	}
	return func() *check.Violation {
		h.count++
		o.returnSeq = h.count
		return h.checkResult(o, &before, finished)
	}
}

// newViolation returns a violation of p that o's result shows. earlier holds the other operations
// that are needed to see it.
func newViolation(earlier []*Operation, o *Operation, p check.Property, message, expected i18n.Text) *check.Violation {
	shown := append(slices.Clone(earlier), o)
	var found []string
	for _, o := range shown {
		found = append(found, o.String())
	}
	return &check.Violation{
		Property: p, Time: o.Return, Server: -1, Peer: -1,
		Message: message, Expected: expected, Found: i18n.Verbatim(strings.Join(found, "; ")),
		History: sortedByCall(shown...),
	}
}

// checkResult checks the result of o.
func (h *History) checkResult(o *Operation, before *keyInfo, finished []string) *check.Violation {
	f := h.key(o.Key)
	if o.isUncertain() {
		return nil
	}
	switch o.Op {
	case "put":
		if o.Err == "OK" && !o.Unversioned && o.Version+1 > f.version {
			f.version = o.Version + 1
			f.versionSeenBy = o
		}
	case "append":
		f.finished[o.Value] = true
	case "acquire":
		return h.lock(o.Key).checkAcquire(o)
	case "get":
		return h.checkRead(o, before, finished)
	}
	return nil
}

// checkRead checks the result of a get. certain lists the texts whose Append had returned before.
func (h *History) checkRead(o *Operation, before *keyInfo, finished []string) *check.Violation {
	f := h.key(o.Key)
	if before.versionSeenBy != nil && o.GotVersion < before.version {
		return newViolation([]*Operation{before.versionSeenBy}, o, check.StaleRead,
			i18n.Sprintf(
				"client %d read version %d of %q, but version %d had been written before the read began",
				"客户端 %d 读到 %[3]q 的版本 %[2]d，但在读取开始之前已写入版本 %[4]d", o.Client, o.GotVersion, o.Key, before.version),
			i18n.Sprintf("version %d or later", "版本 %d 或更新的版本", before.version))
	}
	if o.GotVersion > f.version {
		f.version = o.GotVersion
		f.versionSeenBy = o
	}
	if f.otherWrites || f.ambiguous {
		return nil // the search will check it
	}
	for _, text := range finished {
		if f.appended[text] == 1 && strings.Count(o.Result, text) == 0 {
			return newViolation(h.findAppend(o.Key, text), o, check.LostUpdate,
				i18n.Sprintf(
					"%q is missing from %q, but its Append had returned before client %d started to read",
					"%[2]q 的值里缺少 %[1]q，但在客户端 %[3]d 开始读取之前，它的 Append 已经返回", text, o.Key, o.Client),
				i18n.Sprintf("a value that contains %q", "包含 %q 的值", text))
		}
	}
	twice := ""
	for text, n := range f.appended {
		if n == 1 && strings.Count(o.Result, text) > 1 && (twice == "" || text < twice) {
			twice = text
		}
	}
	if twice != "" {
		return newViolation(h.findAppend(o.Key, twice), o, check.ExactlyOnce,
			i18n.Sprintf(
				"%q appears twice in %q, but it was appended only once",
				"%[1]q 在 %[2]q 的值里出现两次，但只追加过一次", twice, o.Key),
			i18n.Sprintf("a value that contains %q once", "只包含一次 %q 的值", twice))
	}
	return nil
}

// DoubledAppend returns the last Get whose result has a text twice that was appended once, and that Append.
// It returns nil if there is none. A Put may have written the text too, so this is no proof. It is the
// evidence for a test that knows what it has written, and has rejected the result itself.
func (h *History) DoubledAppend() []check.Operation {
	for _, read := range slices.Backward(h.ops) {
		if read.Op != "get" {
			continue
		}
		appended := h.key(read.Key).appended
		for _, text := range slices.Sorted(maps.Keys(appended)) {
			if appended[text] == 1 && isBracketed(text) && strings.Count(read.Result, text) > 1 {
				return sortedByCall(h.findAppend(read.Key, text)[0], read)
			}
		}
	}
	return nil
}

// isBracketed reports whether a text has the form <...> without further brackets. Such texts can
// be counted in a value, because no combination of them contains another one.
func isBracketed(text string) bool {
	return len(text) > 2 && text[0] == '<' && text[len(text)-1] == '>' &&
		!strings.ContainsAny(text[1:len(text)-1], "<>")
}
