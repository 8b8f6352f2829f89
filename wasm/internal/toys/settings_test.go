package toys

import (
	"reflect"
	"testing"

	"github.com/raftlab/raftlab/raft"
)

func TestEachFieldOfUnsafeTurnsItsRuleOff(t *testing.T) {
	for _, rule := range reflect.VisibleFields(reflect.TypeFor[raft.Rules]()) {
		s := Default()
		reflect.ValueOf(&s.Unsafe).Elem().FieldByIndex(rule.Index).SetBool(true)
		if got := s.config().Unsafe; got != s.Unsafe {
			t.Errorf("with Unsafe.%s, the servers get %+v, expected %+v", rule.Name, got, s.Unsafe)
		}
	}
}
