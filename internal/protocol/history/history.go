package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Models lists the kinds of service that this package can check.
var Models = []string{KV, Lock, Mutex}

const (
	KV   = "kv"   // key/value pairs with versions: get, put, append, test and set
	Lock = "lock" // locks with leases and fencing tokens

	Mutex = "mutex" // locks that a client holds until it releases them
)

// HasLocks reports whether a kind of service, which is one of Models, is a lock service.
func HasLocks(model string) bool { return model == Lock || model == Mutex }

// History holds the operations of all clients. Invoke detects duplicates, lost updates, stale
// reads and locks with two holders as soon as they happen. [History.Linearize] checks the rest.
type History struct {
	ops   []*Operation
	count int // number of calls and returns so far
	keys  map[string]*keyInfo
	locks map[string]*lockInfo
}

// keyInfo summarizes the operations on one key. It is enough to detect stale reads, and lost or duplicated appends.
type keyInfo struct {
	version       uint64          // the highest version in a result so far
	versionSeenBy *Operation      // the operation whose result showed that version
	appended      map[string]int  // appended text -> number of Appends
	ambiguous     bool            // an appended text is not of the form <...>, so occurrences cannot be counted
	finished      map[string]bool // texts whose Append has returned
	otherWrites   bool            // there were writes other than Append
}

// New returns an empty history.
func New() *History {
	return &History{keys: map[string]*keyInfo{}, locks: map[string]*lockInfo{}}
}

func (h *History) key(k string) *keyInfo {
	info := h.keys[k]
	if info == nil {
		info = &keyInfo{appended: map[string]int{}, finished: map[string]bool{}}
		h.keys[k] = info
	}
	return info
}

// Invoke records the start of an operation. When the operation returns, the caller must fill in its results and call
// the returned function. That function checks the results against the operations that completed earlier, and returns a
// violation or nil.
func (h *History) Invoke(o *Operation) (judge func() *check.Violation) {
	h.count++
	o.Return = sim.Never
	o.callSeq = h.count
	h.ops = append(h.ops, o)

	info := h.key(o.Key)
	switch o.Op {
	case "append":
		info.appended[o.Value]++
		info.ambiguous = info.ambiguous || !isBracketed(o.Value)
	case "put", "testandset":
		info.otherWrites = true
	case "release":
		h.lock(o.Key).release(o)
	}

	// A read must reflect everything that completed before its call, so capture that state now.
	before := *info
	var finished []string
	if o.Op == "get" {
		finished = slices.Sorted(maps.Keys(info.finished))
	}

	return func() *check.Violation {
		h.count++
		o.returnSeq = h.count
		return h.checkResult(o, &before, finished)
	}
}

// newViolation returns a violation of the property p for the wrong result of o. The first parameter lists the earlier
// operations that this result contradicts.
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

// checkResult records and checks the result of o. For a Get, `before` is the key's state when the Get was called, and
// `finished` lists the texts whose Append had returned by then.
func (h *History) checkResult(o *Operation, before *keyInfo, finished []string) *check.Violation {
	info := h.key(o.Key)
	if o.isUncertain() {
		return nil
	}

	switch o.Op {
	case "put":
		if o.Err == "OK" && !o.Unversioned && o.Version+1 > info.version {
			info.version = o.Version + 1
			info.versionSeenBy = o
		}
	case "append":
		info.finished[o.Value] = true
	case "acquire":
		return h.lock(o.Key).checkAcquire(o)
	case "get":
		// A Get that returns an error such as ErrMaybe has read nothing, so its version and value only seem wrong. If they
		// happen to fit, the lab's test or Linearize rejects the error.
		if v := h.checkRead(o, before, finished); v != nil {
			return cmp.Or(o.CheckError(), v)
		}
	}
	return nil
}

// checkRead checks a Get for a stale version, a lost append and a duplicated append. The parameter `before` is the
// key's summary at the time of the call, and `finished` lists the texts whose Append had returned by then.
func (h *History) checkRead(o *Operation, before *keyInfo, finished []string) *check.Violation {
	info := h.key(o.Key)
	if before.versionSeenBy != nil && o.GotVersion < before.version {
		return newViolation([]*Operation{before.versionSeenBy}, o, check.StaleRead,
			i18n.Sprintf(
				"client %d read version %d of %q, but version %d had been written before the read began",
				"客户端 %d 读到 %[3]q 的版本 %[2]d，但在读取开始之前已写入版本 %[4]d", o.Client, o.GotVersion, o.Key, before.version),
			i18n.Sprintf("version %d or later", "版本 %d 或更新的版本", before.version))
	}
	if o.GotVersion > info.version {
		info.version = o.GotVersion
		info.versionSeenBy = o
	}

	if info.otherWrites || info.ambiguous {
		return nil // counting texts proves nothing here, so leave the value to Linearize
	}
	for _, text := range finished {
		if info.appended[text] == 1 && strings.Count(o.Result, text) == 0 {
			return newViolation(h.findAppend(o.Key, text), o, check.LostUpdate,
				i18n.Sprintf(
					"%q is missing from %q, but its Append had returned before client %d started to read",
					"%[2]q 的值里缺少 %[1]q，但在客户端 %[3]d 开始读取之前，它的 Append 已经返回", text, o.Key, o.Client),
				i18n.Sprintf("a value that contains %q", "包含 %q 的值", text))
		}
	}

	// If several texts appear twice, report the first in sorted order, so that the result does not depend on map
	// order.
	twice := ""
	for text, n := range info.appended {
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

// DoubledAppend looks for a text that was appended once, but appears twice in the result of a Get. It returns the
// Append and the last such Get, or nil.
//
// This does not prove a violation, because a Put may have written the same text. It serves as evidence after a test
// has rejected the value itself.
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

// isBracketed reports whether a text has the form <...> with no brackets inside. The occurrences of such a text in a
// value can be counted, because concatenating other bracketed texts never produces it by accident.
func isBracketed(text string) bool {
	return len(text) > 2 && text[0] == '<' && text[len(text)-1] == '>' &&
		!strings.ContainsAny(text[1:len(text)-1], "<>")
}
