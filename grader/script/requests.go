package script

import (
	"slices"

	"go.starlark.net/starlark"
)

// mRequests returns the methods of the requests that repeat can copy on a link, the newest first. With them, a test
// can find a rare request, such as a snapshot among heartbeats, without knowing its name.
func (r *runner) mRequests(a call) (starlark.Value, error) {
	from, to, err := r.unpackLinkEnds(a)
	if err != nil {
		return nil, err
	}

	var methods []starlark.Value
	for _, m := range slices.Backward(r.requests[[2]int{from, to}]) {
		methods = append(methods, starlark.String(m.Method))
	}
	return starlark.NewList(methods), nil
}
