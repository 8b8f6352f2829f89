package grader

import "testing"

// In a test script, c.requests(a, b) lists the recent requests from server a to server b, newest first. c.repeat must
// be able to send a duplicate of exactly those requests.
func TestRequestsListsWhatRepeatCanCopy(t *testing.T) {
	out, err := runInlineTest(t.Context(), "", "", `c.expect(c.requests(0, 1) == [], "Agreement", "nothing was sent yet")
    l = c.wait_leader(); f = (l + 1) % 3; c.commit()
    methods = c.requests(l, f)
    c.expect("Vote" in methods[-1] and "Vote" not in methods[0], "Agreement", "the order of %s" % methods)
    c.expect(c.repeat(l, f, len(methods) - 1), "Agreement", "the oldest request has no copy")
    c.expect(not c.repeat(l, f, len(methods)), "Agreement", "the list lacks a request")`)
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil {
		t.Error(out.Failure.Message)
	}

	if _, err := runInlineTest(t.Context(), "", "", "c.requests(0, 3)"); err == nil {
		t.Error("a node that doesn't exist is accepted")
	}
}
