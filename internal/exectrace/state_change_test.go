package exectrace

import "testing"

// Otherwise, a history would attribute the applier's write to a handler that stores something else at the same time.
func TestAStoreToAnotherFieldChangesNoShard(t *testing.T) {
	path := Path{{Kind: Field, Name: "shards"}, {Kind: Index, Name: "3"}, {Kind: Field, Name: "Serving"}}
	for text, want := range map[string]bool{
		"rsm.waiting[index] = w": false,
		"rsm.next++":             false,
		"s.Serving = true":       true,
		"kv.shards[i] = s":       true,
		"*s = shard{}":           true,
	} {
		code := Parse([]File{{Path: "a.go", Data: []byte("package a\nfunc f() {\n" + text + "\n}")}})
		if got := code.Statements[0].MayChange(path); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
