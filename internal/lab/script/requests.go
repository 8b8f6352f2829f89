package script

import (
	"slices"

	"go.starlark.net/starlark"
)

// mRequests implements c.requests. It returns the RPC method names of the recent requests on a link, newest first. A
// test uses the list to find a rare request, such as a snapshot among heartbeats, and then duplicates it with
// c.repeat.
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
