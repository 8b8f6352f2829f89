// Package release contains only tests. They install the grade command in each way that the documentation and the CI
// templates use, using only the files that Git tracks.
package release
