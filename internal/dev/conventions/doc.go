// Package conventions contains only tests. They enforce rules on the repository's Go code, such as the direction of
// imports and the atomic writing of users' files.
package conventions
