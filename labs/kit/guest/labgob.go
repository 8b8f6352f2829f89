package guest

// This file reports to the host what the student's code does with package labgob.

import (
	"fmt"

	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// reportRegistry sends labgob's registrations to the host if they have grown. The host passes them to the other nodes.
func (s *server) reportRegistry() {
	if !s.habits.Has(wire.KeepsTypes) {
		return
	}
	if registry := labgob.ShareRegistry(nil); len(registry) > s.registrySize {
		s.registrySize = len(registry)
		f := wire.Frame{Kind: wire.FxNote, Name: wire.NoteRegistry, X: registry}
		emit(f.Append(nil))
	}
}

// reportDecodeError reports the node's first error from Decode. Later errors usually follow from it.
func (s *server) reportDecodeError(receiver interface{}, err error) {
	s.decodeFailed.Do(func() {
		text := fmt.Sprintf("Decode(%T): %v", receiver, err)
		s.emit(&wire.Frame{Kind: wire.FxNote, Name: wire.NoteDecodeError, X: []byte(text)})
	})
}
