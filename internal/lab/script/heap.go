package script

import (
	"errors"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim"
)

// mHeapSize implements c.heap_size. It returns the size in bytes of a server's heap after a garbage collection, or
// None if the server is down.
func (r *runner) mHeapSize(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err != nil {
		return nil, err
	}
	if r.lab.Service.Model == "" {
		return nil, errors.New("heap_size: only a service has a heap to measure: the lab needs a model")
	}

	var size starlark.Value = starlark.None
	id := r.cluster.Request(n, "heap size", 0, nil, func(e *sim.Effect) { size = starlark.MakeUint64(e.Index) })
	if id == 0 { // the server is down or booting
		return starlark.None, nil
	}

	_, err = r.waitWithin(clientTimeout, func() bool { return size != starlark.None || !r.cluster.Up(n) })
	return size, err
}
