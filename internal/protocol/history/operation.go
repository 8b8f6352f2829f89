package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// Operation is an operation that a client sent to a service, and its result.
type Operation struct {
	ID     uint64
	Client int
	// Op is "get", "put", "append", "testandset", "acquire", "release" or "ask". An "ask" is an operation that the lab
	// defines and this package does not check. For an "ask", Key is the operation's name, and Value lists the
	// arguments.
	Op      string
	Key     string
	Value   string // put, append, testandset: the value to write
	Expect  string // testandset: the required current value
	Version uint64 // put: the required current version
	// Lasting marks an acquire without a lease: the client holds the lock until it releases it.
	Lasting bool
	// AnyToken turns off this package's check of an acquire's fencing token, because the lab's test checks the token.
	AnyToken bool
	// Unversioned means that the service has no versions: a put always succeeds, and there are no errors.
	Unversioned bool
	// Direct means that the lab's test called Submit on a server, bypassing the client library. Client is then the
	// server's ID, and an append returns the key's new version in GotVersion.
	Direct bool
	Maybe  bool // put: the clerk follows MIT's rules since 2025, so it may return "ErrMaybe"
	// Unjudged means that the test discards the result, so only later reads show whether a write took effect. A put
	// that returns OK must still take effect.
	Unjudged bool `json:"-"`

	Call, Return sim.Time // Return is sim.Never while the client waits
	// callSeq and returnSeq are positions in the sequence of all calls and returns, starting at 1. They order events
	// that have the same virtual time. returnSeq is 0 until the operation returns.
	callSeq, returnSeq int
	// Err is usually "OK", "ErrNoKey" or "ErrVersion". "ErrMaybe" means that a put may have taken effect, or may do so
	// later. Any other value means that the server does not know the outcome.
	Err        string
	Result     string   // get: the value
	Results    []string // ask: the answer
	GotVersion uint64   // get: the version; acquire: the fencing token
}

// isUncertain reports whether the operation's outcome is unknown: it may have taken effect, may do so later, or may
// never do so.
func (o *Operation) isUncertain() bool {
	return o.Return == sim.Never ||
		(o.Unjudged && (o.Op != "put" || o.Err != "OK")) ||
		(o.Maybe && o.Err == "ErrMaybe") ||
		o.isRefusedSubmit()
}

// isRefusedSubmit reports whether o is a call of Submit that returned an error, such as ErrWrongLeader.
func (o *Operation) isRefusedSubmit() bool { return o.Direct && o.Err != "OK" && o.Err != "ErrNoKey" }

// endSeq returns o.returnSeq, or math.MaxInt if the operation has not returned.
func (o *Operation) endSeq() int {
	if o.returnSeq == 0 {
		return math.MaxInt
	}
	return o.returnSeq
}

// asPending returns a copy of the operation that is marked as not yet returned.
func (o *Operation) asPending() *Operation {
	before := *o
	before.Return = sim.Never
	before.returnSeq = 0
	return &before
}

// CallText formats the operation as a Go call, such as Get("k").
func (o *Operation) CallText() string {
	switch {
	case o.Direct && o.Op == "get":
		return "Submit(look)"
	case o.Direct:
		return fmt.Sprintf("Submit(write %q)", o.Value)
	case o.Unversioned && o.Op == "put":
		return fmt.Sprintf("Put(%q, %q)", o.Key, o.Value)
	}

	switch o.Op {
	case "get":
		return fmt.Sprintf("Get(%q)", o.Key)
	case "put":
		return fmt.Sprintf("Put(%q, %q, %d)", o.Key, o.Value, o.Version)
	case "append":
		return fmt.Sprintf("Append(%q, %q)", o.Key, o.Value)
	case "testandset":
		return fmt.Sprintf("TestAndSet(%q, %q, %q)", o.Key, o.Expect, o.Value)
	case "acquire":
		return fmt.Sprintf("Acquire(%q)", o.Key)
	case "ask":
		return o.Key + "(" + o.Value + ")"
	}
	return fmt.Sprintf("Release(%q)", o.Key)
}

// ResultText returns the operation's results, or "..." if it has not returned.
func (o *Operation) ResultText() string {
	switch {
	case o.Return == sim.Never:
		return "..."
	case o.Unversioned && o.Op == "get":
		return fmt.Sprintf("%q", o.Result)
	case o.isRefusedSubmit():
		return o.Err
	case o.Direct && o.Op == "append":
		return fmt.Sprintf("OK, write %d", o.GotVersion)
	case o.Direct:
		return fmt.Sprintf("OK, %q", o.Result)
	case o.Op == "get":
		return fmt.Sprintf("%q, %d, %s", o.Result, o.GotVersion, o.Err)
	case o.Op == "acquire" && !o.Lasting:
		return fmt.Sprintf("%d", o.GotVersion)
	case o.Op == "acquire", o.Op == "release":
		return "()"
	}
	return o.Err
}

// caller returns the short name of the client, or of the server that was called directly.
func (o *Operation) caller() string {
	if o.Direct {
		return fmt.Sprintf("S%d", o.Client)
	}
	return fmt.Sprintf("C%d", o.Client)
}

// toCheck converts the operation to the form that a check.Violation stores.
func (o *Operation) toCheck() check.Operation {
	returned := o.Return
	if returned == sim.Never {
		returned = -1
	}
	return check.Operation{
		ID: o.ID, Client: o.caller(), Call: o.Call, Return: returned, Operation: o.CallText(), Result: o.ResultText(),
	}
}

// sortedByCall converts operations with toCheck, and returns them in the order of their calls.
func sortedByCall(ops ...*Operation) []check.Operation {
	ops = slices.Clone(ops)
	slices.SortStableFunc(ops, func(a, b *Operation) int { return cmp.Compare(a.callSeq, b.callSeq) })
	var all []check.Operation
	for _, o := range ops {
		all = append(all, o.toCheck())
	}
	return all
}

// findAppend returns the first Append of text to key as a slice with one element, or nil if there is none.
func (h *History) findAppend(key, text string) []*Operation {
	i := slices.IndexFunc(h.ops, func(o *Operation) bool {
		return o.Op == "append" && o.Key == key && o.Value == text
	})
	if i < 0 {
		return nil
	}
	return h.ops[i : i+1]
}

// String returns the operation with its client, times and results.
func (o *Operation) String() string {
	until := "..."
	if o.Return != sim.Never {
		until = fmt.Sprintf("%.1f", float64(o.Return)/float64(sim.Millisecond))
	}
	return fmt.Sprintf("%s [%.1f-%s ms] %s = %s",
		o.caller(), float64(o.Call)/float64(sim.Millisecond), until, o.CallText(), o.ResultText())
}

// keyState is the state of a key in a correct, sequential service. In a service with versions, version 0 means that
// the key does not exist.
type keyState struct {
	value   string
	version uint64
}

// applyTo is the sequential specification of the service. It reports whether a correct service in state s could return
// the results of o, and returns the state after o.
func (o *Operation) applyTo(s keyState) (bool, keyState) {
	write := func(value string) keyState {
		if o.Unversioned {
			return keyState{value: value}
		}
		return keyState{value, s.version + 1}
	}
	uncertain := o.isUncertain()

	if o.Unversioned {
		switch o.Op {
		case "get":
			return uncertain || o.Result == s.value, s
		case "append":
			return true, write(s.value + o.Value)
		}
		return true, write(o.Value)
	}

	switch o.Op {
	case "get":
		ok := "OK"
		if s.version == 0 {
			ok = "ErrNoKey"
		}
		return uncertain || (o.Err == ok && o.Result == s.value && o.GotVersion == s.version), s
	case "append":
		return uncertain || (o.Err == "OK" && (!o.Direct || o.GotVersion == s.version+1)), write(s.value + o.Value)
	case "put", "testandset":
		fits := o.Version == s.version
		if o.Op == "testandset" {
			fits = o.Expect == s.value
		}
		if !fits {
			return uncertain || o.isRightRefusal(s), s
		}
		return uncertain || o.Err == "OK", write(o.Value)
	}
	return true, s
}

// isRightRefusal reports whether o returned the right error for a write whose condition is false in state s.
func (o *Operation) isRightRefusal(s keyState) bool {
	switch {
	case s.version > 0:
		return o.Err == "ErrVersion"
	case o.Maybe: // MIT's services have a separate error for a missing key
		return o.Err == "ErrNoKey"
	}
	// Other services choose their own error for a missing key, and their labs' tests check it.
	return o.Err == "ErrVersion" || o.Err == "ErrNoKey"
}

// maxVersion returns the highest version that the key can have right before o, given the results of o. For example, a
// Get that returned version 3 cannot take effect at version 4. It returns math.MaxUint64 if there is no bound.
func (o *Operation) maxVersion() uint64 {
	switch {
	case o.Unversioned || o.isUncertain():
	case o.Op == "get":
		return o.GotVersion
	case o.Op == "put" && o.Err == "OK":
		return o.Version
	case o.Op == "append" && o.Direct:
		return o.GotVersion - 1
	}
	return math.MaxUint64
}
