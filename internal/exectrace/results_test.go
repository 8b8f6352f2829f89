package exectrace

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestAFunctionIsVoidIfNoNamesakeHasResults(t *testing.T) {
	code := Parse([]File{{Path: "kv.go", Compiled: "lab/kv.go", Data: []byte(`package kv
func (ck *Clerk) Put(key string) Err { return ck.send(key) }
func (ck *Clerk) Append(key string) { ck.send(key) }
func (kv *Server) Put(args *Args, reply *Reply) { kv.do(args) }
func (kv *Server) Append(args *Args, reply *Reply) { kv.do(args) }`)}})

	if diff := cmp.Diff(map[string]bool{"Put": false, "Append": true}, code.VoidFunctions()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
