package acceptance

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
)

// A server that works only with a lucky schedule of goroutines must fail. Each of these servers makes one wrong
// assumption:
//
//   - apply-without-order: goroutines run in the order of their go statements.
//   - cond-without-loop: a later command makes up for a missed wake-up.
//   - late-candidate: no message arrives before a new goroutine starts to run.
func TestServersThatRelyOnTheScheduleFail(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, test, property string }{
		{"apply-without-order", "agreement/concurrent", "Apply Order"},
		{"cond-without-loop", "agreement/unread", "Recovery"},
		{"late-candidate", "election/rivals", "Election Safety"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := setup{Dir: writeCase(t, c.name), Match: regexp.MustCompile("^" + c.test + "$"), FailFast: true}
			f := firstFailure(grade(t, o))
			if f == nil {
				t.Fatalf("%s passes", c.test)
			}
			if f.Property != c.property {
				t.Errorf("%s: expected %s, found %s: %s", c.test, c.property, f.Property, f.Message)
			}
		})
	}
}

// clerkCounterEdits changes the correct key/value service for MIT's course of 2025 and later. Its clients ("clerks")
// then take their IDs from a package-level counter, and its servers use these IDs to detect duplicate requests. Each
// edit is three strings: a file name, an old text and a new text.
var clerkCounterEdits = []string{
	"src/kvsrv1/rpc/rpc.go", "\t\tVersion Tversion\n\t}\n\tPutReply",
	"\t\tVersion Tversion\n\t\tClient  int64\n\t\tSerial  Tversion\n\t}\n\tPutReply",
	"src/kvraft1/client.go", "\t\"time\"\n", "\t\"sync/atomic\"\n\t\"time\"\n",
	"src/kvraft1/client.go", "// Clerk is a client.", "var clerks int64 // how many there are\n\n// Clerk is a client.",
	"src/kvraft1/client.go", "\tleader  int\n", "\tleader  int\n\tme      int64\n\tserial  rpc.Tversion\n",
	"src/kvraft1/client.go", "servers: servers}", "servers: servers, me: atomic.AddInt64(&clerks, 1)}",
	"src/kvraft1/client.go",
	"\targs := rpc.PutArgs{Key: key, Value: value, Version: version}\n\tagain := false // an earlier one may have been done\n", "\tck.serial++\n\targs := rpc.PutArgs{Key: key, Value: value, Version: version, Client: ck.me, Serial: ck.serial}\n",
	"src/kvraft1/client.go", "\t\t\tif again && reply.Err == rpc.ErrVersion {\n\t\t\t\treturn rpc.ErrMaybe\n\t\t\t}\n", "",
	"src/kvraft1/client.go", "\t\t// A server that no longer leads may have let it into its log.\n\t\tagain = true\n", "",
	"src/kvraft1/server.go", "\t\"bytes\"\n", "\t\"bytes\"\n\t\"strconv\"\n",
	"src/kvraft1/server.go", "\tcase rpc.PutArgs:\n\t\te, ok := kv.data[r.Key]\n\t\tswitch {\n", `	case rpc.PutArgs:
		client := "client " + strconv.FormatInt(r.Client, 10)
		if last, ok := kv.data[client]; ok && last.Version >= r.Serial {
			return rpc.PutReply{Err: rpc.Err(last.Value)}
		}
		reply := kv.put(r)
		kv.data[client] = entry{string(reply.Err), r.Serial}
		return reply
	}
	panic("kvraft: an operation of no kind")
}

func (kv *KVServer) put(r rpc.PutArgs) rpc.PutReply {
	e, ok := kv.data[r.Key]
	switch {
`,
	"src/kvraft1/server.go",
	"\t\tkv.data[r.Key] = entry{r.Value, r.Version + 1}\n\t\treturn rpc.PutReply{Err: rpc.OK}\n\t}\n\tpanic(\"kvraft: an operation of no kind\")\n", "\tkv.data[r.Key] = entry{r.Value, r.Version + 1}\n\treturn rpc.PutReply{Err: rpc.OK}\n",
}

// Clerks may take their IDs from a package variable, because MIT's tests create all clerks in one process.
func TestClerksNumberedByAPackageVariablePass(t *testing.T) {
	t.Parallel()
	for _, year := range []string{"2022", "2024", "2025", "2026"} {
		t.Run(year, func(t *testing.T) {
			o := setup{Lab: labNamed(t, "kvraft").Files(), Match: narrowTo("service/(one_key|persist)"), Seeds: 1}
			if year == "2024" {
				o.Dir = writeCase(t, "kv-clerk-counter")
			} else {
				y := solutions.KVRaftYear(t, year)
				edits := clerkCounterEdits
				if year == "2022" {
					edits = []string{
						"src/kvraft/client.go", "\t\"crypto/rand\"\n\t\"encoding/binary\"\n", "\t\"sync/atomic\"\n",
						"src/kvraft/client.go", "// Clerk is a client.",
						"var clerks int64 // how many there are\n\n// Clerk is a client.",
						"src/kvraft/client.go",
						"\tvar b [8]byte\n\trand.Read(b[:])\n\treturn &Clerk{servers: servers, me: int64(binary.LittleEndian.Uint64(b[:]) >> 1)}", "\treturn &Clerk{servers: servers, me: atomic.AddInt64(&clerks, 1)}",
					}
				}
				y.Edit(t, edits)
				o.Dir = y.WriteSolution(t)
			}

			checkAllPass(t, grade(t, o))
		})
	}
}
