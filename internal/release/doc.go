// Package release contains only tests. They install the grade command in each way that the documentation and the labs'
// skeletons recommend, using only the files that Git tracks.
package release
