// Package release has only tests. They check that users can install grade in each way that the
// docs and the skeletons recommend, with nothing but what Git tracks.
package release
